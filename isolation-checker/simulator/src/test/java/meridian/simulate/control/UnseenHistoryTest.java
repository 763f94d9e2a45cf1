package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.join;
import static meridian.simulate.control.StalledChangeTest.move;
import static meridian.simulate.control.StalledChangeTest.rebuild;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.client.Batch;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.control.ClusterRecovery;
import meridian.control.SingleShardRebuild;
import meridian.directory.Automation;
import meridian.directory.RebuildHistory;
import meridian.model.ClusterEpoch;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Trace;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rebuilds by servers that have missed an earlier rebuild, or a later time (rules N36 to N38).
@Tag("slow")
class UnseenHistoryTest {
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private static final Key IN_S1 = Key.utf8("a-half");
  private static final Key IN_S2 = Key.utf8("z-half");
  private static final Value ONE = Value.number(1);

  private final ControlCluster cluster =
      new ControlCluster(1, ControlPlan.of(3, 3, Tuning.DEFAULT, 10_000), Trace.silent());
  private final SimOperator operator = new SimOperator(cluster, 25 * SECONDS);

  @BeforeEach
  void start() {
    operator.awaitSetup();
    operator.change("no automation", map -> map.with(Automation.NONE));
    operator.awaitService();
    operator.stopClients();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aRecoveryDoesNotRepeatTheEpochOfARebuild() {
    NodeId joined = breakS1WithoutN3();
    assertTrue(rebuild(N1, S1));
    Seen lost = seenAt(N1);
    leaveOnlyN3();
    recover(N1, N2, joined);
    assertDistinct(lost, seenAt(N3));
  }

  @Test
  void twoRebuildsBeginDifferentEpochs() {
    breakS1WithoutN3();
    assertTrue(rebuild(N1, S1));
    Seen lost = seenAt(N1);
    int lostSerial = RebuildHistory.of(operator.map()).serial();
    leaveOnlyN3();
    assertTrue(rebuild(N3, ShardId.DIRECTORY));
    operator.await("the rebuild", () -> rebuild(N3, S2));
    assertDistinct(lost, seenAt(N3));
    assertTrue(RebuildHistory.of(operator.map()).serial() > lostSerial);
  }

  @Test
  void twoRecoveriesBeginDifferentEpochs() {
    NodeId joined = breakS1WithoutN3();
    recover(N3, joined);
    Seen lost = seenAt(N1);
    leaveOnlyN3();
    recover(N1, N2, joined);
    assertDistinct(lost, seenAt(N3));
  }

  @Test
  void aSnapshotEndsAlthoughNoSurvivorHasSeenItsTime() {
    cluster.world().machine(N3).crash();
    advanceClocks(20, N1, N2);
    var client = new ScriptedClient(cluster, N1);
    var both = new Batch().put(IN_S1, ONE).put(IN_S2, ONE);
    Timestamp at = client.call(operator, db -> db.execute(both).commitTimestamp().orElseThrow());
    var then = ReadOptions.at(at);
    assertEquals(Optional.of(ONE), client.call(operator, db -> db.get(IN_S1, then)));
    leaveOnlyN3();
    recover(N1, N2);
    assertTrue(RebuildHistory.of(operator.map()).lastMillis() < at.millis());
    operator.pause(20 * SECONDS);
    client.moveTo(N3);

    var failure =
        client.call(
            operator, db -> assertThrows(MeridianException.class, () -> db.get(IN_S2, then)));

    assertEquals(ErrorReason.SNAPSHOT_TOO_OLD, failure.errorReason());
    assertEquals(
        Optional.of(ONE),
        client.call(operator, db -> db.get(IN_S2, ReadOptions.at(db.put(IN_S2, ONE)))));
  }

  @Test
  void aRebuildIsRefusedUntilTheClocksHavePassedEverySurvivor() {
    NodeId joined = join(operator, 1).getFirst();
    List.of(S1, ShardId.DIRECTORY).forEach(id -> move(operator, id, List.of(joined)));
    operator.pause(2 * SECONDS);
    cluster.world().machine(joined).crash();
    advanceClocks(60, N1, N2, N3);
    Timestamp at = new ScriptedClient(cluster, N1).call(operator, db -> db.put(IN_S2, ONE));
    operator.pause(2 * SECONDS);
    List.of(N1, N2).forEach(cluster::remove);
    cluster.world().machine(joined).boot();
    operator.pause(5 * SECONDS);

    assertFalse(rebuild(joined, S2));

    advanceClocks(60, joined);
    assertTrue(rebuild(joined, S2));
    assertTrue(RebuildHistory.of(operator.map()).isAfter(at));

    advanceClocks(-60, joined, N3);
    assertTrue(
        new ScriptedClient(cluster, joined).call(operator, db -> db.put(IN_S2, ONE)).isAfter(at));
  }

  @Test
  void aSurvivorsFastClockDoesNotDelayARecovery() {
    recoverAfterFastClocks(N3);
  }

  @Test
  void correctedClocksDoNotDelayARecovery() {
    recoverAfterFastClocks(N1, N2, N3);
  }

  private void recoverAfterFastClocks(NodeId... fast) {
    advanceClocks(86_400, fast);
    Timestamp at = new ScriptedClient(cluster, N3).call(operator, db -> db.put(IN_S2, ONE));
    advanceClocks(-86_400, fast);
    cluster.world().machine(N3).crash();
    leaveOnlyN3();
    recover(N1, N2);
    assertTrue(RebuildHistory.of(operator.map()).isAfter(at));
  }

  private record Seen(ClusterEpoch epoch, Catalog catalog) {}

  private Seen seenAt(NodeId node) {
    operator.pause(3 * SECONDS);
    return new ScriptedClient(cluster, node)
        .call(
            operator,
            db -> {
              db.transact(
                  tx -> {
                    assertTrue(CatalogFence.raiseIfEmpty(db, tx));
                  });
              return new Seen(db.epoch(), db.read(ReadOptions.STRICT, Catalog::read));
            });
  }

  private static void assertDistinct(Seen lost, Seen present) {
    assertEquals(lost.epoch().number(), present.epoch().number());
    assertTrue(present.epoch().mayHaveLostCommitsOf(lost.epoch()));
    assertTrue(present.catalog().isOfOtherEpoch(lost.catalog()));
  }

  /// Stops n3, and loses the majority of s1. Returns the lost member. The shard avoids n3, since
  /// the simulator's oracle cannot follow two independent rebuilds of one shard.
  private NodeId breakS1WithoutN3() {
    NodeId joined = join(operator, 1).getFirst();
    move(operator, S1, List.of(N1, joined));
    operator.pause(2 * SECONDS);
    cluster.world().machine(N3).crash();
    cluster.remove(joined);
    operator.pause(3 * SECONDS);
    return joined;
  }

  private void leaveOnlyN3() {
    List.of(N1, N2).forEach(cluster::remove);
    cluster.world().machine(N3).boot();
    operator.pause(3 * SECONDS);
  }

  private void advanceClocks(int seconds, NodeId... nodes) {
    List.of(nodes).forEach(id -> cluster.world().machine(id).clock().step(seconds * SECONDS));
    operator.pause(3 * SECONDS);
  }

  private boolean rebuild(NodeId at, ShardId id) {
    return operator
        .ask(at, server -> new SingleShardRebuild(server, server.local()).run(id))
        .isPresent();
  }

  private void recover(NodeId... absent) {
    var consent = new ClusterRecovery.Consent(List.of(absent), true, false);
    operator.await(
        "the recovery",
        () ->
            operator
                .retryUntilDone(
                    "a step", server -> RecoveryEpisode.on(server).step(consent, _ -> List.of()))
                .isEmpty());
  }
}
