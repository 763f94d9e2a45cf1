package meridian.federation.replica;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static meridian.federation.validate.TestParts.across;
import static meridian.federation.validate.TestParts.part;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Receipt;
import meridian.federation.membership.TestFederation;
import meridian.federation.node.SimulatedFederation;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.state.ShardState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the relaying of receipts between shards (rule Z3) with many undecided transactions, each
/// in its own block.
@Tag("slow")
class ReceiptBacklogTest {
  private static final int TRANSACTIONS = 150;

  private final TestReplicas net = new TestReplicas(BOTH);
  private final List<ProvenReceipt> relayed = new ArrayList<>();

  /// Prepares cross-shard transactions. Drops all their receipts, and records those that member 1
  /// sends from shard 1.
  private void prepare(int transactions) {
    net.drops =
        packet -> {
          if (packet.message() instanceof ReplicaMessage.Relay relay
              && packet.from() == 1
              && relay.source().equals(S1)) {
            relayed.addAll(relay.receipts());
          }
          return packet.message() instanceof ReplicaMessage.Relay relay
              && !relay.receipts().isEmpty();
        };
    for (int i = 0; i < transactions; i++) {
      TxnId txn = net.id(1);
      net.submit(part(txn, S1, BOTH, List.of(), List.of(new Write.Add(Key.utf8("a" + i), 1))));
      net.submit(part(txn, S2, BOTH, List.of(), List.of(new Write.Add(Key.utf8("z" + i), 1))));
      net.settle();
    }
  }

  @Test
  void aBacklogIsProvenAtALimitedRateAndThenDecided() {
    prepare(TRANSACTIONS);
    Set<TxnId> proven = new TreeSet<>();
    for (int tick = 0; tick < 60; tick++) {
      relayed.clear();
      int before = proven.size();
      net.run(50);
      relayed.forEach(receipt -> proven.add(receipt.receipt().txn()));
      assertTrue(proven.size() - before <= 51, "over 1,000 blocks per second");
    }
    assertEquals(TRANSACTIONS, proven.size());
    net.drops = _ -> false;
    net.run(1_500);
    net.assertEverywhere(1, S1, "a" + (TRANSACTIONS - 1));
    net.assertEverywhere(1, S2, "z0");
  }

  /// Rule Z13: all receipts have arrived, but shard 1 cannot commit the decision.
  @Test
  void aDecisionThatWaitsForItsBlockNeedsNoFurtherReceipts() {
    TxnId txn = net.id(1);
    net.submit(across(txn, S1));
    net.run(50);
    net.drops =
        packet ->
            packet.message() instanceof ReplicaMessage.Consensus other && other.shard().equals(S1);
    net.submit(across(txn, S2));
    net.run(500);
    assertEquals(List.of(), repetitionsDuring(2_500));
    assertEquals(1, net.replica(1, S1).state().prepared().size());
  }

  /// Rule Z13: shard 2 decides, and so repeats nothing, while the queues of shard 1 overflow. Its
  /// leader lacks no receipt, so it proves none of its own again.
  @Test
  void aDecisionThatFoundItsQueueFullIsQueuedLater() {
    List<TxnId> txns = Stream.generate(() -> net.id(1)).limit(2_000).toList();
    submitAll(txns, S1, "a");
    var leader = net.site((int) net.replica(1, S1).agreement().leader().number(), S1);
    net.drops =
        packet ->
            packet.message() instanceof ReplicaMessage.Consensus other && other.shard().equals(S1);
    submitAll(txns, S2, "z");
    assertEquals(0, net.replica(1, S2).state().prepared().size());
    net.skip(5_000);
    assertEquals(txns.size(), net.replica(1, S1).state().prepared().size());
    assertEquals(0, txns.stream().filter(txn -> hasProvenAgain(leader, txn)).count());
    net.drops = _ -> false;
    net.run(10_000);
    assertEquals(0, net.replica(1, S1).state().prepared().size());
  }

  private static boolean hasProvenAgain(TestReplicas.Site site, TxnId txn) {
    return LongStream.rangeClosed(1, site.replica.tipHeight())
        .anyMatch(height -> site.budget.relayed().get(site.shard, height, txn).isPresent());
  }

  /// Rule Z13: shard 2 repeats nothing unasked, and no replica of shard 1 keeps its queue.
  @Test
  void aQueuedDecisionIsAssembledAgainAfterARestart() {
    TxnId txn = net.id(1);
    net.submit(across(txn, S1));
    net.run(50);
    net.drops =
        packet ->
            packet.message() instanceof ReplicaMessage.Consensus other && other.shard().equals(S1);
    net.submit(across(txn, S2));
    net.run(3_000);
    for (int member = 1; member <= 4; member++) {
      net.site(member, S1).restart();
      net.site(member, S2).restart();
    }
    net.drops = _ -> false;
    net.run(10_000);
    net.assertEverywhere(1, S1, "a");
  }

  private void submitAll(List<TxnId> txns, ShardId shard, String prefix) {
    for (int i = 0; i < txns.size(); i++) {
      Write add = new Write.Add(Key.utf8(prefix + i), 1);
      net.submit(part(txns.get(i), shard, BOTH, List.of(), List.of(add)));
      if (i % 100 == 99) {
        net.settle();
      }
    }
    net.run(200);
  }

  /// Rule Z13: shard 2 cannot use the receipt before it has voted, or may fence.
  @Test
  void aReceiptIsRepeatedUnaskedOnlyForAFence() {
    net.submit(across(net.id(1), S1));
    net.run(500);
    assertEquals(
        List.of(),
        repetitionsDuring(3_000).stream().flatMap(relay -> relay.receipts().stream()).toList());
    net.run(4_000);
    net.assertEverywhere(0, S1, "a");
  }

  private List<ReplicaMessage.Relay> repetitionsDuring(long millis) {
    net.delivered.clear();
    net.run(millis);
    return net.delivered.stream()
        .map(TestReplicas.Packet::message)
        .filter(ReplicaMessage.Relay.class::isInstance)
        .map(ReplicaMessage.Relay.class::cast)
        .filter(relay -> !(relay.wanted().isEmpty() && relay.receipts().isEmpty()))
        .toList();
  }

  @Test
  void theReceiptsOfATransactionMayArriveFarApart() {
    var federation =
        new SimulatedFederation(TestFederation.withServerPerShard(Key.utf8("m"), Key.utf8("t")));
    federation.drop((_, message) -> message instanceof ReplicaMessage.Relay);
    federation.put(1, "value", "a", "n", "z");
    ShardState state = federation.node(11).replica(S1).orElseThrow().state();
    for (int source = 2; source <= 3; source++) {
      var open = new ShardId(source);
      federation.drop((_, message) -> message instanceof ReplicaMessage.Relay);
      federation.run((int) (ReceiptInbox.KEEP_MICROS / 1_000) + 2_000);
      assertEquals(1, state.prepared().size());
      federation.drop(
          (_, message) ->
              message instanceof ReplicaMessage.Relay relay && !relay.source().equals(open));
      federation.run(1_500);
    }
    assertEquals(0, state.prepared().size());
  }

  @Test
  void theCacheDistinguishesHeightsAndEvictsTheOldestReceipt() {
    prepare(1);
    ProvenReceipt first = relayed.getFirst();
    Receipt vote = first.receipt();
    long height = first.proof().header().height();
    var cache = new ReceiptCache();
    cache.put(first);
    assertEquals(Optional.of(first), cache.get(S1, height, vote.txn()));
    assertEquals(Optional.empty(), cache.get(S1, height + 1, vote.txn()));
    for (long bytes = 0; bytes < 8 << 20; bytes += first.sizeBytes()) {
      var other = new Receipt(net.id(1), vote.participants(), vote.plan(), vote.vote());
      cache.put(new ProvenReceipt(other, 0, List.of(), first.proof()));
      assertTrue(cache.get(S1, height, other.txn()).isPresent());
    }
    assertEquals(Optional.empty(), cache.get(S1, height, vote.txn()));
  }
}
