package meridian.simulate.federation.byzantine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.entry.Decision;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementMessage.Accusation;
import meridian.federation.agreement.AgreementMessage.ChainReply;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.block.SignedVote;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.fast.FastMessage;
import meridian.federation.fast.FastMessage.FastRequest;
import meridian.federation.fast.FastMessage.FastVote;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.View;
import meridian.federation.proxy.HeightMessage;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.PieceReply;
import meridian.ledger.format.Hash;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.simulate.kernel.SeededRandom;

/// Sends well-formed lies, signed with the server's own key.
final class Forgery implements Attack {
  private final AttackContext attacker;
  private final SeededRandom chance;
  private final BlockForger blocks;
  private final int proposalsPercent;

  /// The block sent in place of each original proposal. All followers get the same one, so that a
  /// forgery could win a quorum.
  private final Map<Header, Block> proposals = new LinkedHashMap<>();

  private final Map<NodeId, SignedVote> lastVotes = new TreeMap<>();

  Forgery(AttackContext attacker) {
    this.attacker = attacker;
    this.chance = attacker.chance();
    this.blocks = new BlockForger(attacker);
    this.proposalsPercent = chance.pick(List.of(3, 15, 50));
  }

  @Override
  public boolean admits(NodeId from, Message message) {
    switch (message) {
      case ReplicaMessage.Consensus(ShardId shard, AgreementMessage.Commit(SignedVote vote)) -> {
        SignedVote earlier = lastVotes.put(from, vote);
        if (earlier != null && chance.perMillion(5_000)) {
          frame(shard, vote, earlier);
        }
      }
      case ReplicaMessage.Fast(ShardId shard, FastRequest(SignedRequest signed))
          when signed.request() instanceof Request.Vote(TxnPart part) ->
          attacker.send(
              from,
              new ReplicaMessage.Fast(
                  shard,
                  new FastVote(
                      attacker.agreement(shard).view(),
                      Hash.of(signed.bytes().unsafeBytes()),
                      new Decision.Commit(part.ts()))));
      case ReplicaMessage.Fast(ShardId shard, FastMessage.StoreNote(Hash note)) -> {
        attacker.send(from, new ReplicaMessage.Fast(shard, new FastMessage.NoteStored(note)));
        return false;
      }
      case HeightMessage.Query query -> {
        attacker.send(
            from,
            new HeightMessage.Reply(
                query.shard(), query.round(), chance.percent(80) ? 0 : Long.MAX_VALUE));
        return false;
      }
      default -> {}
    }
    return true;
  }

  /// Broadcasts false evidence of equivocation against a peer: either two of its votes that do not
  /// conflict, or a real vote and a forged one.
  private void frame(ShardId shard, SignedVote signed, SignedVote earlier) {
    BlockVote vote = signed.vote();
    var invented =
        new SignedVote(
            new BlockVote(vote.phase(), vote.view(), vote.height(), Hash.ZERO), signed.signature());
    attacker.broadcast(
        new ReplicaMessage.Consensus(
            shard,
            new Accusation(new Evidence(shard, signed, chance.flip() ? earlier : invented))));
  }

  @Override
  public Optional<Message> rewrite(NodeId to, Message message) {
    Message forged =
        switch (message) {
          case ReplicaMessage.Consensus(ShardId shard, AgreementMessage inner) ->
              new ReplicaMessage.Consensus(shard, forge(shard, inner));
          case ReplicaMessage.StateReply(ShardId shard, PieceReply reply) ->
              new ReplicaMessage.StateReply(shard, forge(reply));
          default -> message;
        };
    if (!forged.equals(message)) {
      attacker.count(AttackKind.FORGERY);
    }
    return Optional.of(forged);
  }

  private PieceReply forge(PieceReply reply) {
    byte[] body = attacker.corrupt(reply.body().map(Value::unsafeBytes).orElse(new byte[1]));
    return new PieceReply(
        reply.query(), chance.flip() ? Hash.of(body) : reply.hash(), Optional.of(Value.wrap(body)));
  }

  private AgreementMessage forge(ShardId shard, AgreementMessage message) {
    return switch (message) {
      case PrePrepare proposal -> forgeProposal(shard, proposal);
      case ViewChange change -> forgeViewChange(shard, change);
      case ChainReply(List<CommittedBlock> chain) when !chain.isEmpty() -> {
        Block block = blocks.forge(chain.getFirst().block());
        yield new ChainReply(
            List.of(
                new CommittedBlock(
                    block, CommitProof.of(certify(block.header().view(), block.header())))));
      }
      case AgreementMessage.BlockReply(Block block) ->
          new AgreementMessage.BlockReply(blocks.forge(block));
      case AgreementMessage.Status(View view, long height) when chance.percent(10) ->
          new AgreementMessage.Status(
              chance.flip() ? view.next() : new View(view.configuration(), Long.MAX_VALUE),
              chance.pick(List.of(0L, height + 9, Long.MAX_VALUE)));
      default -> message;
    };
  }

  private PrePrepare forgeProposal(ShardId shard, PrePrepare proposal) {
    Block block =
        proposals.computeIfAbsent(
            proposal.block().header(),
            _ ->
                chance.percent(proposalsPercent)
                    ? blocks.forge(proposal.block())
                    : proposal.block());
    List<ViewChange> changes =
        proposal.viewChanges().stream()
            .map(change -> chance.percent(5) ? forgeViewChange(shard, change) : change)
            .toList();
    return new PrePrepare(
        proposal.view(),
        block,
        attacker
            .sign(shard, BlockVote.of(Phase.PREPARE, proposal.view(), block.header()))
            .signature(),
        changes);
  }

  /// Hides or falsifies the highest certificate and the fast votes.
  private ViewChange forgeViewChange(ShardId shard, ViewChange change) {
    boolean hides = change.attachment().size() == 0 || chance.flip();
    return ViewChange.sign(
        attacker.committee(shard),
        attacker.self(),
        attacker.signer(),
        change.view(),
        change
            .highest()
            .filter(_ -> chance.percent(20))
            .map(real -> certify(real.view(), real.header())),
        hides ? Value.EMPTY : Value.wrap(attacker.corrupt(change.attachment().unsafeBytes())));
  }

  /// Forges a quorum certificate by repeating this server's signature, under its own name or those
  /// of all replicas.
  private QuorumCertificate certify(View view, Header header) {
    ReplicaSignature own =
        attacker.sign(header.shard(), BlockVote.of(Phase.COMMIT, view, header)).signature();
    boolean impersonates = chance.flip();
    return new QuorumCertificate(
        Phase.COMMIT,
        view,
        header,
        attacker.committee(header.shard()).replicas().stream()
            .map(replica -> impersonates ? new ReplicaSignature(replica, own.bytes()) : own)
            .toList());
  }
}
