package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.archive.ArchiveMessage;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Phase;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Rekey;
import meridian.federation.entry.Request;
import meridian.federation.entry.Submission;
import meridian.federation.fast.KeyFilter;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.proxy.HeightMessage;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.Query;
import meridian.federation.validate.TestParts;
import meridian.fuzz.Fuzzer;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.node.ClockStamp;
import meridian.node.Effects;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.node.Now;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecordDisk;
import org.junit.jupiter.api.Test;

/// Gives a whole server damaged messages of the kinds that ordinary traffic lacks. Only decoding
/// may fail.
class EnvelopeFuzzTest {
  private static final Configuration FIRST = TestParts.CONFIGURATION;
  private static final Configuration NEXT = FIRST.successor(FIRST.members().reversed());
  private static final ShardId SHARD = TestParts.S1;
  private static final NodeId FAULTY = new NodeId(4);
  private static final Timestamp TIME = Timestamp.ofMillis(TestParts.START_MILLIS);
  private static final Block LAST =
      ChainHead.genesis(FIRST, ShardId.DIRECTORY)
          .child(
              View.first(FIRST),
              false,
              TIME,
              new BlockContents(Timestamp.ZERO, List.of(), Optional.of(NEXT)));
  private static final CommitProof PROOF =
      CommitProof.of(
          TestFederation.certify(
              TestParts.committee(ShardId.DIRECTORY), Phase.COMMIT, LAST.header()));

  private final FederatedNode node =
      new FederatedNode(
          new ServerIdentity(
              FIRST,
              SignatureScheme.SIMULATED,
              FIRST.members().getFirst(),
              new NodeId(1),
              TestFederation.signer(1)),
          new MemoryRecordDisk(new WireRecordFormat()).open(),
          new MemoryDisk(new WireRecordFormat()).openState(),
          CoordinatorLimits.DEFAULT,
          new SplittableRandom(1));
  private long micros;

  @Test
  void aDamagedEnvelopeStopsNoServer() {
    List<Fuzzer.Target> targets =
        samples()
            .map(
                message ->
                    target(
                        ((Envelope) EnvelopeCodec.wrap(message)).body(),
                        bytes -> EnvelopeCodec.open(new Envelope(bytes, false))))
            .toList();
    Fuzzer.run(random -> random.ints(4, 0, targets.size()).mapToObj(targets::get).toList());
  }

  @Test
  void aSignedApprovalOfADamagedConfigurationStopsNoServer() {
    Fuzzer.run(
        _ ->
            List.of(
                target(
                    Encoder.encode(NEXT::write),
                    bytes -> approval(Decoder.decode(bytes, Configuration::read)))));
  }

  @Test
  void aReplyHasAtMostOneConfiguration() {
    var committed = new CommittedBlock(LAST, PROOF);
    byte[] reply =
        Encoder.encode(new AgreementMessage.ChainReply(List.of(committed, committed))::write);
    assertThrows(InvalidChain.class, () -> Decoder.decode(reply, AgreementMessage::read));
  }

  private Fuzzer.Target target(byte[] valid, Function<byte[], Message> decoder) {
    return new Fuzzer.Target(
        "envelope", Value.wrap(valid), bytes -> deliver(decoder.apply(bytes)), InvalidChain.class);
  }

  private void deliver(Message message) {
    micros += 100_000; // Lets the penalty for invalid input expire.
    var now = new Now(micros, TestParts.START_MILLIS * 1_000);
    var out = new Effects();
    try {
      node.step(new Input.Deliver(FAULTY, ClockStamp.NONE, EnvelopeCodec.wrap(message)), now, out);
      node.finish(now, out);
    } catch (InvalidChain fatal) {
      throw new AssertionError(fatal);
    }
  }

  private static Stream<Message> samples() {
    var proven = new ProvenConfiguration(NEXT, PROOF);
    var txn = new TxnId(TIME, 0, 0, 0);
    Key key = Key.utf8("a");
    return Stream.concat(
        Stream.of(
                new Query.ManifestBytes(TIME, 0),
                new Query.VersionRows(TIME, key, TIME),
                new Query.OutcomeRows(TIME, Optional.of(txn)),
                new Query.IndexRows(TIME, key),
                new Query.OneVersion(key, TIME, 0),
                new Query.OneOutcome(txn, 0))
            .map(query -> new ReplicaMessage.FetchState(SHARD, query, true)),
        Stream.of(
            new ConfigurationMessage.Fetch(1),
            new ConfigurationMessage.Offer(proven),
            new HeightMessage.Query(SHARD, 1, KeyFilter.ALL),
            new ReplicaMessage.Archival(SHARD, new ArchiveMessage.Stored(0, 1)),
            new ReplicaMessage.Archival(SHARD, new ArchiveMessage.Fetch(1)),
            approval(NEXT),
            submit(
                ShardId.DIRECTORY,
                Rekey.sign(
                    TestParts.DOMAIN,
                    FAULTY,
                    TestFederation.signer(9),
                    TIME,
                    TestFederation.memberSigner(4))),
            submit(SHARD, proven),
            submit(SHARD, new Submission.Settled(PROOF)),
            submit(SHARD, TestParts.signed(4, SHARD, new Request.Note(Hash.ZERO)))));
  }

  private static Message approval(Configuration proposal) {
    return submit(
        ShardId.DIRECTORY,
        Approval.sign(TestParts.DOMAIN, proposal, 4, TIME, TestFederation.memberSigner(4)));
  }

  private static Message submit(ShardId shard, Submission submission) {
    return new ReplicaMessage.Submit(
        shard, false, List.of(Value.wrap(Encoder.encode(submission::write))));
  }
}
