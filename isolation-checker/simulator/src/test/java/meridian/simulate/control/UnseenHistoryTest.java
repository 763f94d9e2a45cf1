package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.join;
import static meridian.simulate.control.StalledChangeTest.move;
import static meridian.simulate.control.StalledChangeTest.rebuild;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.v1.Failure;
import dev.meridian.v1.PutRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.OpenTransaction;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.UnknownOutcomeException;
import meridian.control.ClusterRecovery;
import meridian.directory.Automation;
import meridian.directory.RebuildHistory;
import meridian.entry.Configuration;
import meridian.gateway.kv.SimulatedGateway;
import meridian.identity.Gatekeeper;
import meridian.model.ClusterEpoch;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Trace;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.DatabaseId;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Rebuilds by servers that have missed an earlier rebuild, or a later time (rules N36 to N42).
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
  void twoRecoveriesBeginDifferentEpochs() {
    NodeId joined = breakS1WithoutN3();
    recover(N3, joined);
    Seen lost = seenAt(N1);
    leaveOnlyN3();
    recover(N1, N2, joined);
    assertDistinct(lost, seenAt(N3));
  }

  /// What happens to the rebuilt shard in a schedule.
  enum Change {
    NONE,
    SPLIT,
    MERGE,
    MEMBERS
  }

  @Test
  void aReadDoesNotSurviveARebuildWithTheSameCount() {
    commitAcrossIndependentRebuilds(Change.NONE);
  }

  @ParameterizedTest
  @EnumSource(names = {"SPLIT", "MERGE", "MEMBERS"})
  void noChangeRevivesALostRead(Change change) {
    commitAcrossIndependentRebuilds(change);
  }

  private void commitAcrossIndependentRebuilds(Change change) {
    NodeId joined = breakS1WithoutN3(List.of(N1, N3));
    assertTrue(rebuild(N1, S1));
    Seen lost = seenAt(N2);
    int lostCount = rebuildsOfS1();
    var client = new ScriptedClient(cluster, N1);
    OpenTransaction open =
        client.call(
            operator,
            db -> {
              // The read's slot must exceed that of the newer write.
              for (int i = 0; i < 60; i++) {
                db.put(IN_S1, ONE);
              }
              return readAndWrite(db, List.of(IN_S1), IN_S1);
            });

    leaveOnlyN3();
    cluster.maps().loseRebuild(S1);
    recover(N1, N2, joined);
    assertEquals(lostCount, rebuildsOfS1());
    apply(change, IN_S1);
    client.moveTo(N3);
    client.call(operator, db -> db.put(IN_S1, Value.number(10)));

    var failure = failureOf(client, open);
    assertTrue(failure.getMessage().contains("rebuilt"), failure::toString);
    client.call(operator, db -> readAndWrite(db, List.of(IN_S1), IN_S1).commit());
    assertEquals(Optional.of(Value.number(11)), client.call(operator, db -> db.get(IN_S1)));
    assertDistinct(lost, seenAt(N3));
  }

  @Test
  void aReadThatWaitsForARebuildBelongsToTheEarlierEpoch() {
    breakS1WithoutN3();
    var client = new ScriptedClient(cluster, N1);
    var open = client.start(db -> readAndWrite(nearby(db), List.of(IN_S1, IN_S2), IN_S2));
    operator.pause(SECONDS / 4);
    assertTrue(rebuild(N1, S1));
    operator.await("the read", open::isDone);

    assertTrue(failureOf(client, open.join()).getMessage().contains("rebuilt"));
  }

  @Test
  void aWaitingCommitIsNotSentAgainInAnotherEpoch() {
    var client = new ScriptedClient(cluster, N2);
    loseMajorityOfS1(List.of(N1));
    // The leader has resigned by now. Later, n2 would refuse the commit (rule C22).
    operator.pause(SECONDS);
    var commit = client.start(db -> readAndWrite(nearby(db), List.of(IN_S2), IN_S1).commit());
    operator.pause(SECONDS / 4);
    assertTrue(rebuild(N1, S1));
    operator.await("the commit", commit::isDone);

    assertEquals(Optional.empty(), client.call(operator, db -> db.get(IN_S1)));
  }

  /// Begins a transaction that reads as `transact` does. It asks no leader for a snapshot, so it
  /// can read before a rebuild.
  private static OpenTransaction nearby(Database db) {
    return db.beginUnconfirmed(Duration.ofMinutes(1));
  }

  /// Begins a transaction that writes the sum of some keys, plus one.
  private static OpenTransaction readAndWrite(Database db, List<Key> read, Key written) {
    return readAndWrite(db.begin(), read, written);
  }

  private static OpenTransaction readAndWrite(OpenTransaction tx, List<Key> read, Key written) {
    long sum =
        tx.getAll(read).values().stream().mapToLong(one -> one.asNumber().orElseThrow()).sum();
    tx.put(written, Value.number(sum + 1));
    return tx;
  }

  private MeridianException failureOf(ScriptedClient client, OpenTransaction open) {
    return client.call(operator, _ -> assertThrows(MeridianException.class, open::commit));
  }

  private int rebuildsOfS1() {
    return Configuration.rebuilds(operator.map().shard(S1).orElseThrow().configuration());
  }

  private void apply(Change change, Key key) {
    ShardId owner = operator.map().shardMap().owner(key).id();
    if (change == Change.MEMBERS) {
      move(operator, owner, List.of(join(operator, 1).getFirst(), N3));
    } else if (change != Change.NONE) {
      operator.retryUntilDone(
          "a migration",
          server ->
              server.changeMap(
                  "a migration",
                  map ->
                      change == Change.SPLIT
                          ? server.admin().splitPlanner(map).split(owner, key.next())
                          : server.admin().splitPlanner(map).merge(S1, S2)));
      operator.await("its end", () -> !operator.map().cuts().isChanging());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SPLIT", "MERGE", "MEMBERS"})
  void noChangeRevivesALostSnapshot(Change change) {
    continueUnseenSnapshot(change);
  }

  @Test
  void aSnapshotEndsAlthoughNoSurvivorHasSeenItsTime() {
    continueUnseenSnapshot(Change.NONE);
  }

  private void continueUnseenSnapshot(Change change) {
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
    apply(change, IN_S2);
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
  void aLostSnapshotOverwritesNoNewerWrite() {
    ScriptedClient client = clientAheadOfN3();
    client.call(operator, db -> db.put(IN_S1, ONE));
    Function<Database, OpenTransaction> increment =
        db -> readAndWrite(db.at(Isolation.SNAPSHOT), List.of(IN_S1), IN_S1);
    OpenTransaction open = client.call(operator, increment);
    leaveOnlyN3();
    recover(N1, N2);
    new ScriptedClient(cluster, N3).call(operator, db -> db.put(IN_S1, Value.number(10)));
    advanceClocks(40, N3);
    client.moveTo(N3);

    assertTrue(failureOf(client, open).getMessage().contains("rebuilt"));
    client.call(operator, db -> increment.apply(db).commit());
    assertEquals(Optional.of(Value.number(11)), client.call(operator, db -> db.get(IN_S1)));
  }

  /// The resent commit is refused for its read, so the client queries its outcome.
  @Test
  void aQueryDoesNotReportALostCommitAsAborted() {
    resendLostCommit(addition().require(IN_S1, Optional.empty()));
  }

  /// The rebuilt shard rejects the addition.
  @Test
  void aResendDoesNotReportALostCommitAsAborted() {
    resendLostCommit(addition());
  }

  /// The deadline keeps this batch from running as a program.
  private static Batch addition() {
    return new Batch().putUntil(IN_S1, ONE, Timestamp.ofMillis(4_000_000_000_000L)).add(IN_S2, 1);
  }

  private void resendLostCommit(Batch batch) {
    ScriptedClient client = clientAheadOfN3();
    client.dropOutcomes(true);
    var commit = client.start(db -> db.withTimeout(Duration.ofSeconds(30)).batch(batch));
    operator.pause(SECONDS);
    assertEquals(
        Optional.of(ONE), new ScriptedClient(cluster, N2).call(operator, db -> db.get(IN_S2)));
    leaveOnlyN3();
    recover(N1, N2);
    new ScriptedClient(cluster, N3).call(operator, db -> db.put(IN_S2, Value.utf8("text")));
    advanceClocks(40, N3);
    client.moveTo(N3);
    client.dropOutcomes(false);
    operator.await("the outcome", commit::isDone);

    assertInstanceOf(UnknownOutcomeException.class, commit.exceptionNow());
  }

  /// The id is derived from the request (rule C41). After its abort, the gateway would try to write
  /// with a receipt, and report that attempt's failure.
  @Test
  void aGatewayDoesNotReportALostPutAsFailed() {
    ScriptedClient gateway = clientAheadOfN3();
    PutRequest put =
        PutRequest.newBuilder()
            .setKey("a-half")
            .setValue("lost")
            .setRequestId("id")
            .setRecentVersion(gateway.call(operator, db -> db.put(IN_S1, ONE)).packed())
            .setTimeout("20s")
            .build();
    gateway.dropOutcomes(true);
    var response = gateway.start(db -> SimulatedGateway.call(db, put));
    operator.pause(SECONDS);
    assertEquals(
        Optional.of(Value.utf8("lost")),
        new ScriptedClient(cluster, N2).call(operator, db -> db.get(IN_S1)));
    leaveOnlyN3();
    recover(N1, N2);
    gateway.moveTo(N3);
    gateway.dropOutcomes(false);
    gateway.dropRequests(request -> request instanceof ClientMessage.Read);
    operator.await("the response", response::isDone);

    assertEquals("OUTCOME_UNKNOWN", assertInstanceOf(Failure.class, response.join()).getReason());
  }

  @Test
  void abortsAfterARecoveryStayDefinite() {
    var client = new ScriptedClient(cluster, N3);
    client.call(operator, db -> db.put(IN_S2, Value.utf8("text")));
    operator.pause(2 * SECONDS);
    cluster.world().machine(N3).crash();
    leaveOnlyN3();
    recover(N1, N2);
    operator.pause(3 * SECONDS);

    // The client learns of the epoch from the first abort.
    for (boolean isResent : List.of(false, true)) {
      client.dropOutcomes(isResent);
      var commit = client.start(db -> db.batch(addition()));
      operator.pause(SECONDS / 2);
      client.dropOutcomes(false);
      operator.await("the outcome", commit::isDone);
      assertInstanceOf(PermanentException.class, commit.exceptionNow());
    }
  }

  private ScriptedClient clientAheadOfN3() {
    cluster.world().machine(N3).crash();
    advanceClocks(40, N1, N2);
    return new ScriptedClient(cluster, N1);
  }

  @Test
  void aRebuildIsRefusedUntilTheClocksHavePassedEverySurvivor() {
    rebuildWithLaggingClock();
  }

  @ParameterizedTest
  @EnumSource(names = {"SPLIT", "MERGE", "MEMBERS"})
  void noChangeHidesASurvivorsTime(Change change) {
    apply(change, IN_S2);
    rebuildWithLaggingClock();
  }

  private void rebuildWithLaggingClock() {
    List<NodeId> ahead = List.copyOf(cluster.servers());
    NodeId joined = join(operator, 1).getFirst();
    if (operator.map().shardMap().owner(IN_S1).id().equals(S1)) {
      move(operator, S1, List.of(joined));
    }
    move(operator, ShardId.DIRECTORY, List.of(joined));
    operator.pause(2 * SECONDS);
    cluster.world().machine(joined).crash();
    advanceClocks(60, ahead.toArray(NodeId[]::new));
    Timestamp at = new ScriptedClient(cluster, N1).call(operator, db -> db.put(IN_S2, ONE));
    operator.pause(2 * SECONDS);
    ahead.stream().filter(id -> !id.equals(N3)).forEach(cluster::remove);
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
              db.withReservedKeys()
                  .transact(
                      tx -> {
                        assertTrue(CatalogFence.raiseIfEmpty(db, tx, DatabaseId.DEFAULT));
                      });
              return new Seen(db.epoch(), db.read(ReadOptions.STRICT, Catalog::read));
            });
  }

  private static void assertDistinct(Seen lost, Seen present) {
    assertEquals(lost.epoch().number(), present.epoch().number());
    assertTrue(present.epoch().mayHaveLostCommitsOf(lost.epoch()));
    assertTrue(present.catalog().isOfOtherEpoch(lost.catalog()));
  }

  private NodeId breakS1WithoutN3() {
    return breakS1WithoutN3(List.of(N1));
  }

  private NodeId breakS1WithoutN3(List<NodeId> others) {
    NodeId joined = loseMajorityOfS1(others);
    operator.pause(3 * SECONDS);
    return joined;
  }

  /// Moves s1 to some servers and a new one, stops n3, and loses the new server, which it returns.
  private NodeId loseMajorityOfS1(List<NodeId> others) {
    NodeId joined = join(operator, 1).getFirst();
    move(operator, S1, Stream.concat(others.stream(), Stream.of(joined)).toList());
    operator.pause(2 * SECONDS);
    cluster.world().machine(N3).crash();
    cluster.remove(joined);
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

  /// Recovers one shard. The servers that it fences never hear of that.
  private boolean rebuild(NodeId at, ShardId id) {
    return operator
        .ask(
            at,
            server ->
                RecoveryEpisode.on(server)
                    .rebuild(id, server.askGatekeeper(Gatekeeper::absent), _ -> List.of()))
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
