package meridian.federation.node;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementMessage.Commit;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.block.SignedVote;
import meridian.federation.courier.Courier;
import meridian.federation.courier.Shipment;
import meridian.federation.entry.PeerMessage;
import meridian.federation.membership.Committee;
import meridian.federation.replica.ReplicaMessage;
import meridian.ledger.format.Hash;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Envelope;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Now;

/// Injects a [ByzantineFault] by rewriting what an honest node sends.
public record ByzantineNode(FederatedNode node, Supplier<ByzantineFault> fault)
    implements ForwardingNode {
  @Override
  public void step(Input input, Now now, Effects out) {
    node.step(input, now, out);
  }

  @Override
  public void finish(Now now, Effects out) {
    node.finish(now, out);
    if (fault.get() != ByzantineFault.OFF) {
      rewrite(out.sendsAhead());
      rewrite(out.sends());
    }
  }

  /// Returns what a server with a fault sends to a peer federation in place of a parcel.
  public static Optional<Courier.Parcel> distort(Courier.Parcel parcel, ByzantineFault fault) {
    byte[] bytes = parcel.shipment().unsafeBytes();
    Optional<byte[]> sent =
        switch (fault) {
          case OFF -> Optional.of(bytes);
          case SILENT -> Optional.empty();
          case GARBAGE -> Optional.of(Arrays.copyOf(bytes, bytes.length / 2));
          case TWINS -> Optional.of(withOtherBodies(Shipment.decode(bytes)).encode());
        };
    return sent.map(body -> new Courier.Parcel(parcel.receivers(), Value.wrap(body)));
  }

  private static Shipment withOtherBodies(Shipment honest) {
    return new Shipment(
        honest.configurations(),
        honest.proven(),
        honest.messages().stream()
            .map(one -> new PeerMessage(one.name(), Value.utf8("forged")))
            .toList());
  }

  private void rewrite(List<Effects.Send> sends) {
    List<Effects.Send> honest = List.copyOf(sends);
    sends.clear();
    for (Effects.Send send : honest) {
      if (send.message() instanceof Envelope envelope) {
        replacements(envelope, send.to())
            .forEach(message -> sends.add(new Effects.Send(send.to(), message)));
      } else {
        sends.add(send);
      }
    }
  }

  private List<Message> replacements(Envelope envelope, NodeId to) {
    return switch (fault.get()) {
      case OFF -> List.of(envelope);
      case SILENT -> List.of();
      case GARBAGE ->
          List.of(
              new Envelope(
                  Arrays.copyOf(envelope.body(), envelope.body().length / 2),
                  envelope.waitsForDisk()));
      case TWINS ->
          EnvelopeCodec.open(envelope)
                  instanceof ReplicaMessage.Consensus(ShardId shard, AgreementMessage message)
              ? equivocate(message, to, node.replica(shard).orElseThrow().agreement().committee())
                  .map(one -> EnvelopeCodec.wrap(new ReplicaMessage.Consensus(shard, one)))
                  .toList()
              : List.of(envelope);
    };
  }

  private Stream<AgreementMessage> equivocate(
      AgreementMessage message, NodeId to, Committee committee) {
    return switch (message) {
      case PrePrepare proposal when committee.replicas().indexOf(to) % 2 == 0 -> {
        Block twin = twinOf(proposal.block());
        yield Stream.of(
            new PrePrepare(
                proposal.view(),
                twin,
                sign(BlockVote.of(Phase.PREPARE, proposal.view(), twin.header()), committee)
                    .signature(),
                proposal.viewChanges()));
      }
      case Commit(SignedVote(BlockVote vote, _)) ->
          Stream.of(
              message,
              new Commit(
                  sign(
                      new BlockVote(
                          vote.phase(), vote.view(), vote.height(), Hash.of(vote.block().bytes())),
                      committee)));
      default -> Stream.of(message);
    };
  }

  private SignedVote sign(BlockVote vote, Committee committee) {
    return new SignedVote(
        vote, vote.sign(committee, node.identity().self(), node.identity().signer()));
  }

  private static Block twinOf(Block block) {
    Header header = block.header();
    return new Block(
        new Header(
            header.shard(),
            header.height(),
            header.view(),
            header.opensView(),
            header.time().next(),
            header.settled(),
            header.entryCount(),
            header.entriesRoot(),
            header.parent(),
            header.historyRoot(),
            header.nextConfiguration()),
        block.entries(),
        block.nextConfiguration());
  }
}
