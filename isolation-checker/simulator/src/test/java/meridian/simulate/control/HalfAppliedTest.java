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

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.client.UnknownOutcomeException;
import meridian.client.Watch;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.control.ClusterRecovery;
import meridian.control.RecoveryGate;
import meridian.directory.ClusterMap.State;
import meridian.directory.ReplicaPlanner;
import meridian.directory.SplitPlanner;
import meridian.identity.Epoch;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.rights.RequestAuthorizer;
import meridian.sql.catalog.Catalog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What clients see of a transaction whose vote in `s2` a rebuild has lost (rule N12).
@Tag("slow")
class HalfAppliedTest {
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId SURVIVOR = new NodeId(3);
  private static final List<NodeId> LOST = List.of(new NodeId(1), new NodeId(2));
  private static final Key FIRST = Key.utf8("a-first");
  private static final Key KEPT = Key.utf8("a-kept");
  private static final Key REBUILT = Key.utf8("z-rebuilt");
  private static final Value ONE = Value.number(1);

  private interface Drop {
    boolean test(NodeId from, NodeId to, Message message);
  }

  /// N14: after a rebuild by release 0.3.0, which leaves no record, only the final confirmation
  /// detects that a snapshot shows half a transaction.
  @Test
  void aSnapshotThatHasShownHalfIsNotConfirmed() {
    readAcrossRebuild(false);
  }

  /// N34.
  @Test
  void aSnapshotNeverShowsTheOtherHalf() {
    readAcrossRebuild(true);
  }

  private static void readAcrossRebuild(boolean isRecorded) {
    play(
        (cluster, operator) -> {
          NodeId other = prepare(cluster, operator);
          var writer = new ScriptedClient(cluster, LOST.getFirst());
          var reader = new ScriptedClient(cluster, other);
          Timestamp healthy = writer.call(operator, db -> db.put(FIRST, ONE));
          assertEquals(healthy, reader.call(operator, db -> confirm(db, healthy)));
          drop(
              cluster,
              (from, to, m) ->
                  LOST.contains(from)
                      && to.equals(other)
                      && (m instanceof ParticipantMessage.Decided
                          || m instanceof ParticipantMessage.StatusReport));
          var both = new Batch().put(KEPT, ONE).put(REBUILT, ONE);
          Timestamp at =
              writer.call(operator, db -> db.execute(both).commitTimestamp().orElseThrow());
          ReadOptions then = ReadOptions.at(at);
          assertEquals(Optional.of(ONE), reader.call(operator, db -> db.get(REBUILT, then)));
          if (isRecorded) {
            loseAndRebuild(cluster, operator, other);
            // The second client has read nothing, so only the coordinator can refuse it.
            for (var client : List.of(reader, new ScriptedClient(cluster, SURVIVOR))) {
              client.call(
                  operator, db -> assertThrows(PermanentException.class, () -> db.get(KEPT, then)));
            }
          } else {
            lose(cluster, operator);
            assertTrue(rebuild(operator, other, S2).isPresent());
            assertEquals(Optional.empty(), reader.call(operator, db -> db.get(KEPT, then)));
          }
          var failure =
              assertThrows(
                  CompletionException.class, () -> reader.call(operator, db -> confirm(db, at)));
          assertInstanceOf(PermanentException.class, failure.getCause());
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  /// W17: the watch must fail, since its client has seen a value that the cluster no longer has.
  @Test
  void aRebuildEndsAWatchThatHasShownALostCommit() {
    play(
        (cluster, operator) -> {
          NodeId other = prepare(cluster, operator);
          var client = new ScriptedClient(cluster, other);
          Watch watch = client.call(operator, db -> db.watch(KeyRange.point(REBUILT), From.now()));
          Timestamp lost = client.call(operator, db -> db.put(REBUILT, ONE));
          assertEquals(lost, client.call(operator, db -> watch.next().timestamp()));
          loseAndRebuild(cluster, operator, other);
          var failure =
              client.call(
                  operator,
                  db ->
                      assertThrows(PermanentException.class, () -> watch.forEach(revision -> {})));
          assertEquals(ErrorReason.SNAPSHOT_TOO_OLD, failure.errorReason());
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  /// N29.
  @Test
  void noRetryRepeatsTheAppliedHalf() {
    commitAcrossRebuild(0);
  }

  /// N29, for a rebuild by release 0.4.0, which records its time but begins no epoch.
  @Test
  void onlyTransactionsFromBeforeARebuildMayHaveLostVotes() {
    play(
        (cluster, operator) -> {
          NodeId other = prepare(cluster, operator);
          var client = new ScriptedClient(cluster, other);
          Timestamp before = client.call(operator, db -> db.put(KEPT, ONE));
          loseAndRebuild(cluster, operator, other);
          operator.pause(10 * SECONDS);
          Timestamp after = client.call(operator, db -> db.put(KEPT, ONE));
          RecoveryGate gate =
              operator
                  .ask(
                      other,
                      server ->
                          new RecoveryGate(
                              RequestAuthorizer.OPEN,
                              () -> Epoch.FIRST,
                              server::reportedRebuilds,
                              Optional::empty,
                              server.local()::map,
                              _ -> false))
                  .orElseThrow();
          var user = new NodeId(300_000);
          assertTrue(gate.mayHaveLostVotes(user, new TxnId(before, 1, 1, 0)));
          assertFalse(gate.mayHaveLostVotes(user, new TxnId(after, 1, 2, 0)));
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  @Test
  void aCoordinatorWithAnOldMapHearsOfTheRebuild() {
    commitAcrossRebuild(15 * SECONDS);
  }

  /// N34: the read is admitted before the rebuild, and answered by a replica that still has the
  /// snapshot. A survivor's refusal would not have ended it (rule W7).
  @Test
  void aCoordinatorWithAnOldMapWithholdsAWaitingSnapshot() {
    play(
        (cluster, operator) -> {
          NodeId via = join(operator, 1).getFirst();
          NodeId other = prepare(cluster, operator);
          var reader = new ScriptedClient(cluster, via);
          ReadOptions then = ReadOptions.at(reader.call(operator, db -> db.put(KEPT, ONE)));
          lose(cluster, operator);
          cluster.messageFaults().begin();
          cluster.messageFaults().withholdMaps(via, 15 * SECONDS);
          drop(
              cluster,
              (from, to, m) -> to.equals(via) && m instanceof CoordinatorMessage.ReadReply);
          var read = reader.start(db -> db.get(KEPT, then));
          operator.pause(SECONDS / 4);
          assertTrue(RecoveryEpisode.rebuild(operator, other, S2));
          drop(cluster, (from, to, m) -> false);

          operator.await("the read", read::isDone);
          assertTrue(read.isCompletedExceptionally());
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  /// N43: the SQL keys are in s2, so s1 does not wait for it.
  @Test
  void aRebuiltShardServesBesideOneThatAwaitsItsRebuild() {
    play(
        (cluster, operator) -> {
          NodeId other = join(operator, 1).getFirst();
          move(operator, ShardId.DIRECTORY, List.of(other));
          lose(cluster, operator);
          var client = new ScriptedClient(cluster, other);

          assertTrue(RecoveryEpisode.rebuild(operator, other, S1));
          assertTrue(RecoveryEpisode.rebuild(operator, other, S1), "a repeat succeeds");
          client.call(operator, db -> db.put(KEPT, ONE));
          assertEquals(1, client.call(operator, Database::epoch).number());
          assertEquals(3, operator.map().shard(S2).orElseThrow().members().size());

          assertTrue(RecoveryEpisode.rebuild(operator, other, S2));
          client.call(operator, db -> db.put(REBUILT, ONE));
        });
  }

  /// N43.
  @Test
  void clientsWaitForTheLastShardWithSqlKeys() {
    play(
        (cluster, operator) -> {
          NodeId other = join(operator, 1).getFirst();
          move(operator, ShardId.DIRECTORY, List.of(other));
          Key cut = Key.utf8("sql-cut");
          operator.change(
              "a split",
              map -> new SplitPlanner(map, new ReplicaPlanner(map, _ -> true)).split(S2, cut));
          operator.await("its end", () -> !operator.map().cuts().isChanging());
          ShardId last = operator.map().shardMap().owner(cut).id();
          move(operator, last, List.of(LOST.getFirst(), LOST.getLast(), SURVIVOR));
          lose(cluster, operator);

          assertTrue(RecoveryEpisode.rebuild(operator, other, S1));
          assertTrue(RecoveryEpisode.rebuild(operator, other, S2));
          var client = new ScriptedClient(cluster, other);
          var write = client.start(db -> db.put(KEPT, ONE));
          operator.pause(2 * SECONDS);
          assertFalse(write.isDone());

          assertTrue(RecoveryEpisode.rebuild(operator, other, last));
          operator.await("the write", write::isDone);
          client.call(operator, db -> db.put(KEPT, ONE));
        });
  }

  /// N43: the only replica of s1 is on a server that is down.
  @Test
  void aRebuildFencesNoServerThatAnotherShardNeeds() {
    play(
        (cluster, operator) -> {
          NodeId holder = join(operator, 1).getFirst();
          NodeId other = prepare(cluster, operator);
          move(operator, S1, List.of(holder));
          cluster.world().machine(holder).crash();
          lose(cluster, operator);
          assertFalse(RecoveryEpisode.rebuild(operator, other, S2));

          cluster.world().machine(holder).boot();
          operator.pause(3 * SECONDS);
          assertTrue(RecoveryEpisode.rebuild(operator, other, S2));
        });
  }

  /// N33: the server that has run the rebuild reports it, and is upgraded before it completes it.
  @Test
  void aRebuildByThePreviousReleaseCountsAsAnUnfinishedRecovery() {
    play(
        (cluster, operator) -> {
          NodeId other = join(operator, 1).getFirst();
          reportRebuild(operator, SURVIVOR);
          operator.pause(SECONDS);
          var client = new ScriptedClient(cluster, other);
          var write = client.start(db -> db.put(KEPT, ONE));
          operator.pause(2 * SECONDS);
          assertFalse(write.isDone());

          var consent = new ClusterRecovery.Consent(List.of(), false, false);
          operator.await(
              "the recovery",
              () ->
                  operator
                      .retryUntilDone(
                          "a step",
                          server -> RecoveryEpisode.on(server).step(consent, _ -> List.of()))
                      .isEmpty());
          operator.await("the write", write::isDone);
          client.call(operator, db -> db.put(KEPT, ONE));
          assertEquals(2, client.call(operator, Database::epoch).number());
        });
  }

  /// The SQL keys are in s2.
  @Test
  void aReleasedDriverCreatesTheFirstTableUnlessSqlKeysMayBeLost() {
    for (ShardId rebuilt : List.of(S1, S2)) {
      play(
          (cluster, operator) -> {
            NodeId other = join(operator, 1).getFirst();
            move(operator, rebuilt.equals(S1) ? S2 : S1, List.of(other));
            move(operator, ShardId.DIRECTORY, List.of(other));
            LOST.forEach(cluster::remove);
            operator.pause(5 * SECONDS);
            assertTrue(RecoveryEpisode.rebuild(operator, other, rebuilt));
            operator.pause(3 * SECONDS);
            var created =
                new ScriptedClient(cluster, other)
                    .start(
                        db ->
                            db.withReservedKeys()
                                .transact(
                                    tx -> {
                                      Catalog before = Catalog.read(tx);
                                      before.nextVersion(before).write(tx, before);
                                      return true;
                                    }));
            operator.await("the schema change", created::isDone);
            assertEquals(rebuilt.equals(S2), created.isCompletedExceptionally());
            LOST.forEach(id -> operator.set(id, State.RETIRED));
          });
    }
  }

  /// Plays a schedule, and restarts the standalone coordinator that it has fenced.
  private static void play(BiConsumer<ControlCluster, SimOperator> schedule) {
    StalledChangeTest.play(
        (cluster, operator) -> {
          schedule.accept(cluster, operator);
          new RecoveryEpisode(cluster, operator, LOST).restartCoordinator();
        });
  }

  private static void reportRebuild(SimOperator operator, NodeId at) {
    operator.ask(
        at,
        server ->
            server.askGatekeeper(
                gatekeeper -> {
                  gatekeeper.noteRebuilds(1);
                  return true;
                }));
  }

  private static void commitAcrossRebuild(long mapDelayMicros) {
    play(
        (cluster, operator) -> {
          NodeId via = join(operator, 1).getFirst();
          NodeId other = prepare(cluster, operator);
          var writer = new ScriptedClient(cluster, via);
          var reader = new ScriptedClient(cluster, other);
          drop(
              cluster,
              (from, to, m) ->
                  to.equals(via)
                      && ((LOST.contains(from) && m instanceof CoordinatorMessage.Voted)
                          || (!from.equals(SURVIVOR) && m instanceof CoordinatorMessage.Status)));
          var result =
              writer.start(db -> db.transaction(tx -> tx.add(KEPT, 1) + tx.add(REBUILT, 1)));
          operator.pause(3 * SECONDS);
          cluster.messageFaults().begin();
          cluster.messageFaults().withholdMaps(via, mapDelayMicros);
          loseAndRebuild(cluster, operator, other);
          operator.pause(3 * SECONDS);
          drop(cluster, (from, to, m) -> false);
          operator.await("the end of the transaction", result::isDone);
          assertInstanceOf(
              UnknownOutcomeException.class,
              assertThrows(CompletionException.class, result::join).getCause());
          assertEquals(
              Map.of(KEPT, ONE), reader.call(operator, db -> db.getAll(List.of(KEPT, REBUILT))));
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  /// Moves the other shards to a new server, and stops the survivor.
  private static NodeId prepare(ControlCluster cluster, SimOperator operator) {
    List<NodeId> other = join(operator, 1);
    List.of(S1, ShardId.DIRECTORY).forEach(id -> move(operator, id, other));
    operator.pause(2 * SECONDS);
    cluster.world().machine(SURVIVOR).crash();
    operator.pause(3 * SECONDS);
    return other.getFirst();
  }

  private static void lose(ControlCluster cluster, SimOperator operator) {
    LOST.forEach(cluster::remove);
    cluster.world().machine(SURVIVOR).boot();
    operator.pause(2 * SECONDS);
  }

  private static void loseAndRebuild(ControlCluster cluster, SimOperator operator, NodeId at) {
    lose(cluster, operator);
    assertTrue(RecoveryEpisode.rebuild(operator, at, S2));
  }

  private static void drop(ControlCluster cluster, Drop drop) {
    cluster
        .world()
        .network()
        .tamper(
            (from, to, m) ->
                cluster.admits(from, to) && !drop.test(from, to, m) ? List.of(0L) : List.of());
  }

  private static Timestamp confirm(Database database, Timestamp at) {
    try (Snapshot snapshot = database.snapshotAt(at)) {
      snapshot.confirm(KeyRange.ALL);
      return snapshot.at();
    }
  }
}
