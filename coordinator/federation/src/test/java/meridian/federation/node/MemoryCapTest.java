package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.entry.Decision;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.BlockVote;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Phase;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.validate.BlockBuilder;
import meridian.federation.validate.TestChain;
import meridian.federation.validate.TestParts;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.ClockStamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.program.Inputs;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecordDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests memory limits while a faulty member floods many shards of one server. Each flood exceeds
/// the heap, and the server reaches no quorum, so its queues never drain.
@Tag("slow")
class MemoryCapTest {
  private static final int SHARDS = 192;
  private static final NodeId SELF = new NodeId(1);
  private static final Timestamp TIME = Timestamp.ofMillis(TestParts.START_MILLIS);
  private static final NodeId FAULTY = new NodeId(4);
  private static final Now NOW = new Now(0, TestParts.START_MILLIS * 1_000);
  private static final Configuration FIRST =
      TestFederation.configuration(
          4, IntStream.rangeClosed(2, SHARDS).mapToObj(shard -> key(shard, 0)).toArray(Key[]::new));

  /// The 48 shards that the faulty member leads.
  private static final List<ShardId> LED =
      FIRST.shards().stream()
          .filter(shard -> committee(shard).leader(View.first(FIRST)).equals(FAULTY))
          .toList();

  @Test
  void aFloodOfAllShardsFitsInASmallHeap(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                MemoryCapTest.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(server.waitFor(2, TimeUnit.MINUTES));
      assertEquals(0, server.exitValue(), Files.readString(output));
    } finally {
      server.destroyForcibly();
    }
  }

  static void main() {
    requests(new Target());
    validBlocksAndFetches(new Target());
    earlyProposals(new Target());
    earlyNewViews(new Target());
    receipts(new Target());
  }

  private static void requests(Target target) {
    for (ShardId shard : LED) {
      List<Value> requests = List.of(Value.wrap(Encoder.encode(largeRequest(shard)::write)));
      target.turn(
          FAULTY,
          Stream.of(false, true)
              .map(forwarded -> new ReplicaMessage.Submit(shard, forwarded, requests)));
    }
  }

  private static void validBlocksAndFetches(Target target) {
    List<ReplicaMessage> fetches = new ArrayList<>();
    for (ShardId shard : LED) {
      Block block = validBlock(shard);
      target.propose(block, List.of());
      fetches.add(
          new ReplicaMessage.Consensus(
              shard, new AgreementMessage.FetchBlock(block.header().hash())));
    }
    assertTrue(target.hasPrepared(LED.getFirst()));
    target.turn(FAULTY, Collections.nCopies(30, fetches).stream().flatMap(List::stream));

    var ledByAnother = new ShardId(1);
    target.propose(validBlock(ledByAnother), List.of());
    assertTrue(target.hasPrepared(ledByAnother));
  }

  private static void earlyProposals(Target target) {
    LED.forEach(shard -> target.propose(earlyBlock(shard, View.first(FIRST)), List.of()));
  }

  private static void earlyNewViews(Target target) {
    var view = new View(0, 4);
    for (ShardId shard : LED) {
      target.propose(
          earlyBlock(shard, view),
          IntStream.of(2, 3, 4)
              .mapToObj(
                  server ->
                      AgreementMessage.ViewChange.sign(
                          committee(shard),
                          new NodeId(server),
                          TestFederation.signer(server),
                          view,
                          Optional.empty(),
                          Value.EMPTY))
              .toList());
      assertEquals(view, target.node.replica(shard).orElseThrow().agreement().view());
    }
  }

  /// The server's own replica relays the votes on transactions whose other parts never come.
  private static void receipts(Target target) {
    var source = new ShardId(1);
    CommitProof proof =
        CommitProof.of(
            TestFederation.certify(
                committee(source), Phase.COMMIT, ChainHead.genesis(FIRST, source).header()));
    var yes =
        new Decision.Commit(
            TIME,
            new Inputs(
                new TreeMap<>(
                    Map.of(
                        key(1, 0),
                        Optional.of(Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]))))));
    for (ShardId shard : LED) {
      List<ProvenReceipt> receipts =
          IntStream.range(0, 4)
              .mapToObj(
                  i ->
                      new Receipt(
                          MemberTxnIds.tag(new TxnId(TIME, 0, i, 0), 4),
                          List.of(source, shard),
                          Hash.ZERO,
                          yes))
              .map(receipt -> new ProvenReceipt(receipt, 0, List.of(), proof))
              .toList();
      target.turn(
          SELF,
          Stream.of(
              new ReplicaMessage.Relay(shard, source, 1, receipts, List.of(), Optional.empty())));
    }
  }

  private static final class Target {
    final FederatedNode node =
        new FederatedNode(
            new ServerIdentity(
                FIRST,
                SignatureScheme.SIMULATED,
                TestFederation.member(1),
                SELF,
                TestFederation.signer(1)),
            new MemoryRecordDisk(new WireRecordFormat()).open(),
            new MemoryDisk(new WireRecordFormat()).openState(),
            CoordinatorLimits.DEFAULT,
            new SplittableRandom(1));

    void turn(NodeId from, Stream<ReplicaMessage> messages) {
      var out = new Effects();
      messages.forEach(
          message ->
              node.step(
                  new Input.Deliver(from, ClockStamp.NONE, EnvelopeCodec.wrap(message)), NOW, out));
      node.finish(NOW, out);
      assertEquals(0, node.rejectedMessages());
    }

    void propose(Block block, List<AgreementMessage.ViewChange> changes) {
      Committee committee = committee(block.header().shard());
      View view = block.header().view();
      NodeId leader = committee.leader(view);
      var signature =
          BlockVote.of(Phase.PREPARE, view, block.header())
              .sign(committee, leader, TestFederation.signer(leader.number()));
      turn(
          leader,
          Stream.of(
              new ReplicaMessage.Consensus(
                  committee.shard(),
                  new AgreementMessage.PrePrepare(view, block, signature, changes))));
    }

    boolean hasPrepared(ShardId shard) {
      return !node.replica(shard).orElseThrow().agreement().prepared().isEmpty();
    }
  }

  private static Block validBlock(ShardId shard) {
    BlockBuilder block = TestChain.validator(FIRST, shard).begin(TIME);
    block.add(largeRequest(shard));
    return ChainHead.genesis(FIRST, shard).child(View.first(FIRST), false, TIME, block.finish());
  }

  private static Block earlyBlock(ShardId shard, View view) {
    return ChainHead.genesis(FIRST, shard)
        .child(
            view,
            view.round() > 0,
            TIME.plusMillis(60_000),
            new BlockContents(
                Timestamp.ZERO, List.of(Value.wrap(new byte[3 << 20])), Optional.empty()));
  }

  private static Committee committee(ShardId shard) {
    return new Committee(TestFederation.domain(FIRST), FIRST, shard);
  }

  /// Builds a request with many small reads, which take ten times as much memory as their encoding.
  private static SignedRequest largeRequest(ShardId shard) {
    TxnPart part =
        TestParts.part(
            MemberTxnIds.tag(new TxnId(TIME, 0, 0, 0), 4),
            shard,
            List.of(shard),
            IntStream.range(0, 12_000)
                .mapToObj(i -> new Observed(KeyRange.point(key(shard.number(), i)), 0))
                .toList(),
            List.of(
                new Write.Put(
                    key(shard.number(), 0),
                    Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]))));
    return SignedRequest.sign(
            List.of(new Request.Vote(part)), committee(shard), FAULTY, TestFederation.signer(4))
        .getFirst();
  }

  private static Key key(int shard, int index) {
    return Key.wrap(new Encoder().u8(shard).i32(index).toBytes());
  }
}
