package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.join;
import static meridian.simulate.control.StalledChangeTest.move;
import static meridian.simulate.control.StalledChangeTest.play;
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
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.client.UnknownOutcomeException;
import meridian.client.Watch;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.control.RecoveryGate;
import meridian.control.SingleShardRebuild;
import meridian.directory.ClusterMap.State;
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
import org.junit.jupiter.api.Test;

/// What clients see of a transaction whose vote in `s2` a rebuild has lost (rule N12).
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

  /// N33.
  @Test
  void noRetryRepeatsTheAppliedHalf() {
    commitAcrossRebuild(0);
  }

  /// N33, for a coordinator that already has the new map.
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
                              server::epoch,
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
          assertTrue(
              operator
                  .ask(other, server -> new SingleShardRebuild(server, server.local()).run(S2))
                  .isPresent());
          drop(cluster, (from, to, m) -> false);

          operator.await("the read", read::isDone);
          assertTrue(read.isCompletedExceptionally());
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  @Test
  void sqlWritesWaitForTheInvalidation() {
    play(
        (cluster, operator) -> {
          NodeId other = prepare(cluster, operator);
          var client = new ScriptedClient(cluster, other);
          cluster.messageFaults().stallRebuildCompletion();
          loseAndRebuild(cluster, operator, other);
          Key row = Key.utf8("sql-row");
          client.call(operator, db -> db.put(REBUILT, ONE));
          client.call(
              operator, db -> assertThrows(MeridianException.class, () -> db.put(row, ONE)));
          var waiting = client.start(db -> db.put(row, ONE));
          operator.pause(SECONDS);
          complete(operator, other);
          operator.await("the write", waiting::isDone);
          var _ = waiting.join();
          assertEquals(1, client.call(operator, Database::epoch).number());
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  @Test
  void aCountThatTheDirectoryLacksIsRestored() {
    play(
        (cluster, operator) -> {
          NodeId other = join(operator, 1).getFirst();
          reportRebuild(operator, SURVIVOR);
          operator.pause(SECONDS);
          new ScriptedClient(cluster, other).call(operator, db -> db.put(KEPT, ONE));
        });
  }

  @Test
  void aRebuildDoesNotReuseACountThatTheDirectoryLacks() {
    play(
        (cluster, operator) -> {
          NodeId other = prepare(cluster, operator);
          cluster.messageFaults().stallRebuildCompletion();
          reportRebuild(operator, other);
          loseAndRebuild(cluster, operator, other);
          assertEquals(
              2, new ScriptedClient(cluster, other).call(operator, Database::epoch).number());
          LOST.forEach(id -> operator.set(id, State.RETIRED));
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
            assertTrue(
                operator
                    .ask(
                        other,
                        server -> new SingleShardRebuild(server, server.local()).run(rebuilt))
                    .isPresent());
            operator.pause(3 * SECONDS);
            var created =
                new ScriptedClient(cluster, other)
                    .start(
                        db ->
                            db.transact(
                                tx -> {
                                  Catalog.EMPTY.nextVersion(Catalog.EMPTY).write(tx, Catalog.EMPTY);
                                  return true;
                                }));
            operator.await("the schema change", created::isDone);
            assertEquals(rebuilt.equals(S2), created.isCompletedExceptionally());
            LOST.forEach(id -> operator.set(id, State.RETIRED));
          });
    }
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
    assertTrue(
        operator
            .ask(at, server -> new SingleShardRebuild(server, server.local()).run(S2))
            .isPresent());
  }

  private static void complete(SimOperator operator, NodeId at) {
    operator.ask(
        at,
        server -> {
          new SingleShardRebuild(server, server.local()).periodicTask(_ -> List.of()).work().run();
          return true;
        });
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
