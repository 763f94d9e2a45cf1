package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.COORDINATORS;
import static meridian.simulate.fixed.ThreeRegions.LAYOUT;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.ClockBound;
import meridian.node.Input;
import meridian.shard.Tuning;
import meridian.txn.Turns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Turns outlast changes of a shard's keys, members, leader and coordinator (rules L12, L13).
@Tag("slow")
class TurnsAcrossChangesTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final Key SHARD_END = Key.utf8("m");

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);
  private final FourServers servers = new FourServers(cluster);

  private SteppedTxn begin(int place) {
    return new SteppedTxn(cluster, place);
  }

  private void assertQueueOutlasts(Runnable change) {
    SteppedTxn holder = begin(0).lock(A);
    SteppedTxn older = begin(0).lock(A);
    SteppedTxn younger = begin(1).lock(A);
    change.run();
    cluster.run(5 * SECONDS);
    assertEquals(List.of("waiting", "waiting"), List.of(older.state, younger.state));
    assertTrue(holder.commits(A));
    assertEquals(List.of("locked", "waiting"), List.of(older.state, younger.state));
    assertTrue(older.commits(A));
    assertTrue(younger.commits(A));
    assertEquals(3, cluster.sum());
  }

  @Test
  void aQueueOutlastsASplitThatMovesItsKey() {
    assertQueueOutlasts(() -> servers.cede(1, 3, KeyRange.of(A, SHARD_END), SERVERS, () -> {}));
  }

  @Test
  void aQueueOutlastsASplitThatLeavesItsKey() {
    assertQueueOutlasts(
        () -> servers.cede(1, 3, KeyRange.of(Key.utf8("h"), SHARD_END), SERVERS, () -> {}));
  }

  @Test
  void aQueueOutlastsAMergeThatMovesItsKey() {
    assertQueueOutlasts(
        () -> servers.cede(1, 2, KeyRange.of(Key.EMPTY, SHARD_END), List.of(), () -> {}));
  }

  @Test
  void aQueueOutlastsAMergeIntoItsShard() {
    servers.cede(1, 3, KeyRange.of(A, SHARD_END), SERVERS, () -> {});
    assertQueueOutlasts(() -> servers.cede(1, 3, KeyRange.of(Key.EMPTY, A), List.of(), () -> {}));
  }

  @Test
  void aQueueOutlastsAMemberChange() {
    assertQueueOutlasts(() -> servers.replace(SHARD, SERVERS.getLast(), () -> {}));
  }

  @Test
  void aQueueOutlastsAHandOverToAMemberThatCoordinatorsDoNotList() {
    servers.replace(SHARD, SERVERS.getLast(), () -> {});
    assertQueueOutlasts(() -> handOver(FourServers.SPARE));
  }

  @Test
  void aQueueOutlastsACoordinatorRestart() {
    assertQueueOutlasts(
        () -> {
          cluster.world.machine(COORDINATORS.getFirst()).crash();
          cluster.world.machine(COORDINATORS.getFirst()).boot();
        });
  }

  @Test
  void aQueueOutlastsTheStartOfALeaderlessPeriod() {
    assertQueueOutlasts(this::makeLeaderless);
  }

  @Test
  void aLeaderlessShardCommitsEitherTheHolderOrAWriterOutOfTurn() {
    makeLeaderless();
    SteppedTxn holder = begin(0).lock(A);
    boolean hasOvertaken = begin(1).commits(A);
    assertEquals(!hasOvertaken, holder.commits(A));
    assertEquals(1, cluster.sum());
  }

  @Test
  void aClaimThatWaitsInItsSecondShardKeepsItsFirstKeyAtANewLeader() {
    SteppedTxn blocker = begin(0).lock(Z);
    SteppedTxn both = begin(0).lock(A, Z);
    SteppedTxn waiter = begin(1).lock(A);
    handOver(SERVERS.getFirst());
    cluster.run(3 * SECONDS);
    assertEquals("waiting", waiter.state);
    assertTrue(blocker.commits(Z));
    assertTrue(both.commits(A));
    assertTrue(waiter.commits(A));
  }

  @Test
  void aHolderKeepsItsTurnIfOnlyItsRenewalRevealsASplit() {
    for (long phase = 0; phase < Turns.RENEWAL_MICROS; phase += 60_000) {
      ThreeRegions local = localCluster();
      var operator = new FourServers(local);
      SteppedTxn holder = new SteppedTxn(local, 1).lock(A);
      SteppedTxn waiter = new SteppedTxn(local, 0).lock(A);
      local.run(phase);
      operator.cede(1, 3, KeyRange.of(A, SHARD_END), SERVERS, () -> {});
      local.run(3 * SECONDS);
      assertEquals("waiting", waiter.state, "phase " + phase);
      assertTrue(holder.commits(A), "phase " + phase);
    }
  }

  @Test
  void aNewLeaderRefusesAWriterBeforeTheHoldersNextRenewal() {
    for (long phase = 0; phase < Turns.RENEWAL_MICROS; phase += 100_000) {
      ThreeRegions local = localCluster();
      var operator = new FourServers(local);
      SteppedTxn holder = new SteppedTxn(local, 1).lock(A);
      SteppedTxn writer = new SteppedTxn(local, 0).read(A);
      local.run(phase);
      operator.handOver(SHARD, SERVERS.getFirst());
      operator.await(
          "the hand-over", () -> operator.ballot(SHARD).leader().equals(SERVERS.getFirst()));
      assertFalse(writer.commits(A), "phase " + phase);
      assertTrue(holder.commits(A), "phase " + phase);
    }
  }

  /// Returns a cluster in which a change takes less time than passes between two renewals.
  private static ThreeRegions localCluster() {
    return new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE, false, (_, _) -> 200);
  }

  private void handOver(NodeId to) {
    servers.handOver(SHARD, to);
    servers.await("the hand-over", () -> servers.ballot(SHARD).leader().equals(to));
  }

  private void makeLeaderless() {
    var mapped =
        new Input.Mapped(
            LAYOUT.map(), SERVERS, Optional.empty(), Optional.empty(), Map.of(), List.of(SHARD));
    cluster.world.machines().forEach(machine -> machine.arrive(mapped));
    servers.await(
        "the change of policy",
        () -> servers.replicas(SHARD).allMatch(one -> one.shardState().leaderless().isPresent()));
  }
}
