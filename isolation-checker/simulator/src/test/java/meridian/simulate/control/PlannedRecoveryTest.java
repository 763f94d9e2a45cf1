package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.play;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.v1.AddRequest;
import dev.meridian.v1.AddResponse;
import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.Failure;
import dev.meridian.v1.StatusRequest;
import dev.meridian.v1.StatusResponse;
import dev.meridian.v1.WriteResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.control.ClusterRecovery;
import meridian.directory.ClusterMap;
import meridian.directory.PendingMemberChanges;
import meridian.directory.RecoveryFinding;
import meridian.directory.RecoveryPlan;
import meridian.directory.RecoveryState;
import meridian.directory.ReplicaPlanner;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.shard.Tuning;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.kernel.Trace;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.DatabaseId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `admin recover` in the simulator (rules N26 to N28).
@Tag("slow")
class PlannedRecoveryTest {
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId SURVIVOR = new NodeId(3);
  private static final List<NodeId> LOST = List.of(new NodeId(1), new NodeId(2));
  private static final Value ONE = Value.number(1);

  @Test
  void onlyTheTornTransactionIsReportedAndReplicasReturn() {
    play(
        (cluster, operator) -> {
          var writer = new ScriptedClient(cluster, LOST.getFirst());
          writer.call(operator, db -> db.execute(both("whole")));
          lagIn(S2, cluster, operator);
          writer.call(operator, db -> db.execute(both("torn")));
          lose(cluster, operator);
          Runnable restart = () -> operator.restart(List.of(SURVIVOR));
          restart.run();
          var recovery = new RecoveryEpisode(cluster, operator, LOST);

          List<RecoveryFinding> damage =
              recovery.recover(restart).stream().filter(RecoveryFinding::isDamage).toList();

          assertEquals(1, damage.size(), damage::toString);
          assertTrue(
              damage.getFirst().subject().endsWith(" in s2")
                  && damage.getFirst().detail().contains("a-torn"),
              damage::toString);
          recovery.replaceLostServers(() -> {});
          operator
              .map()
              .shards()
              .values()
              .forEach(shard -> assertEquals(3, shard.members().size()));
          recovery.returnOldCopy();
        });
  }

  @Test
  void aTornTransactionIsNotReportedAsAborted() {
    play(
        (cluster, operator) -> {
          var writer = new ScriptedClient(cluster, LOST.getFirst());
          var client = new ScriptedClient(cluster, SURVIVOR);
          lagIn(S2, cluster, operator);
          TxnId torn = writer.call(operator, db -> db.execute(both("torn")).txn());
          lose(cluster, operator);
          new RecoveryEpisode(cluster, operator, LOST).recover(() -> {});

          assertInstanceOf(
              Outcome.Unknown.class, client.call(operator, db -> outcomeInS2(db, torn)));
          assertInstanceOf(
              Outcome.Aborted.class,
              client.call(
                  operator, db -> outcomeInS2(db, new TxnId(db.now(), torn.incarnation(), 99, 0))));
        });
  }

  /// N32, N35: the counter is in s1, and its receipt and the lock are in s2.
  @Test
  void aRequestWhoseReceiptIsLostIsNotAppliedAgain() {
    play(
        (cluster, operator) -> {
          var first = new ScriptedGateway(cluster, operator, LOST.getFirst());
          var second = new ScriptedGateway(cluster, operator, SURVIVOR);
          String epoch = second.call(StatusRequest.newBuilder(), StatusResponse.class).getEpoch();
          lagIn(S2, cluster, operator);
          var add = AddRequest.newBuilder().setKey("a-torn").setDelta(1).setRequestId("torn");
          first.call(add, AddResponse.class);
          long lostToken = first.lock(first.claim("z-lock")).getToken();
          lose(cluster, operator);
          new RecoveryEpisode(cluster, operator, LOST).recover(() -> {});

          assertEquals("OUTCOME_UNKNOWN", second.failure(add));
          Failure refusal = second.call(add.setFirstEpoch(epoch), Failure.class);
          assertEquals("OUTCOME_UNKNOWN never", refusal.getReason() + " " + refusal.getRetry());
          add.setRequestId("next").setFirstEpoch(refusal.getEpoch());
          assertEquals(2, second.call(add, AddResponse.class).getValue());
          assertTrue(second.lock(second.claim("z-lock")).getToken() > lostToken);
          assertEquals(2, second.call(add.clearFirstEpoch(), AddResponse.class).getValue());

          operator.ask(
              SURVIVOR,
              server -> {
                RecoveryEpisode.on(server).acceptRepeats();
                return true;
              });
          assertEquals(3, second.call(add.setRequestId("last"), AddResponse.class).getValue());
          add.setRequestId("torn").setFirstEpoch(epoch);
          assertEquals("OUTCOME_UNKNOWN", second.failure(add));
        });
  }

  /// N35: each request outgrows the gateway's buffer of four keys.
  @Test
  void aLargeRequestWhoseReceiptIsLostIsNotAppliedAgain() {
    play(
        (cluster, operator) -> {
          var first = new ScriptedGateway(cluster, operator, LOST.getFirst());
          var second = new ScriptedGateway(new ScriptedClient(cluster, SURVIVOR, 4), operator);
          second.client().call(operator, Database::epoch);
          lagIn(S2, cluster, operator);
          first.call(additions("torn", 5), WriteResponse.class);
          lose(cluster, operator);
          new RecoveryEpisode(cluster, operator, LOST).recover(() -> {});

          assertEquals("OUTCOME_UNKNOWN", second.failure(additions("torn", 5)));
          String epoch = second.call(StatusRequest.newBuilder(), StatusResponse.class).getEpoch();
          // The buffer fills at each point around the receipt.
          for (int count = 1; count <= 10; count++) {
            second.call(additions("next" + count, count).setFirstEpoch(epoch), WriteResponse.class);
          }
          assertEquals(
              Optional.of(Value.number(11)),
              second.client().call(operator, db -> db.get(Key.utf8("a-0"))));
        });
  }

  private static CommitRequest.Builder additions(String requestId, int count) {
    var request = CommitRequest.newBuilder().setRequestId(requestId);
    request.addConditionsBuilder().setKey("a-absent").setAbsent(true);
    for (int i = 0; i < count; i++) {
      request.addAddBuilder().setKey("a-" + i).setDelta(1);
    }
    return request;
  }

  @Test
  void anIntactShardLosesItsSnapshotsButKeepsItsReceipts() {
    play(
        (cluster, operator) -> {
          StalledChangeTest.move(operator, S2, List.of(SURVIVOR));
          var gateway = new ScriptedGateway(cluster, operator, SURVIVOR);
          Key intact = Key.utf8("z-intact");
          var then = ReadOptions.at(gateway.client().call(operator, db -> db.put(intact, ONE)));
          lose(cluster, operator);
          new RecoveryEpisode(cluster, operator, LOST).recover(() -> {});

          var failure =
              gateway
                  .client()
                  .call(
                      operator,
                      db -> assertThrows(MeridianException.class, () -> db.get(intact, then)));
          assertEquals(ErrorReason.SNAPSHOT_TOO_OLD, failure.errorReason());
          gateway.call(
              AddRequest.newBuilder().setKey("a-new").setDelta(1).setRequestId("new"),
              AddResponse.class);
        });
  }

  private static Outcome outcomeInS2(Database db, TxnId txn) {
    return db.outcome(new Outcome.Token(txn, List.of(), Key.utf8("z-torn")));
  }

  @Test
  void nothingIsFencedWithoutNeedOrConsent() {
    play(
        (cluster, operator) -> {
          cluster.world().machine(LOST.getFirst()).crash();
          operator.pause(3 * SECONDS);
          assertEquals(Optional.of(Optional.empty()), step(operator, LOST.subList(0, 1)));
          cluster.world().machine(LOST.getLast()).crash();
          operator.pause(3 * SECONDS);
          assertEquals(Optional.empty(), step(operator, LOST.subList(0, 1)));
          operator.restart(LOST);
        });
  }

  /// N7: s1 keeps its majority, and s2 loses it.
  @Test
  void movesToAFencedServerEnd() {
    play(
        (cluster, operator) -> {
          NodeId member = operator.join(new RegionId("r1"));
          NodeId target = operator.join(new RegionId("r3"));
          StalledChangeTest.move(operator, S2, List.of(SURVIVOR, member));
          ClusterMap.Shard before = operator.map().shard(S1).orElseThrow();
          cluster.remove(target);
          for (ShardId id : List.of(S1, S2)) {
            ClusterMap.Shard shard = operator.map().shard(id).orElseThrow();
            List<NodeId> next =
                shard.members().stream().map(any -> any.equals(SURVIVOR) ? target : any).toList();
            var move = new ReplicaPlanner.MembershipOrder(id, shard.configuration(), next);
            operator.retryUntilDone("a move", SimOperator.ordering(_ -> List.of(move)));
          }
          cluster.remove(member);
          operator.pause(3 * SECONDS);

          new RecoveryEpisode(cluster, operator, List.of(member, target)).recover(() -> {});

          ClusterMap.Shard after = operator.map().shard(S1).orElseThrow();
          assertEquals(before.members(), after.members());
          assertEquals(before.configuration() + 1, after.configuration());
          assertEquals(List.of(), PendingMemberChanges.expiring(operator.map(), target));
        });
  }

  /// N10: the shard's leader has missed the recovery's cancellation.
  @Test
  void aLeaderEndsItsMoveToAFencedServerByItself() {
    play(
        (cluster, operator) -> {
          NodeId member = operator.join(new RegionId("r1"));
          NodeId target = operator.join(new RegionId("r3"));
          StalledChangeTest.move(operator, S2, List.of(SURVIVOR, member));
          List.of(target, member).forEach(cluster::remove);
          operator.pause(3 * SECONDS);
          new RecoveryEpisode(cluster, operator, List.of(member, target)).recover(() -> {});

          ClusterMap.Shard shard = operator.map().shard(S1).orElseThrow();
          List<NodeId> next =
              shard.members().stream().map(any -> any.equals(SURVIVOR) ? target : any).toList();
          SimProcess server = cluster.process(SURVIVOR).orElseThrow();
          var move = new ReplicaPlanner.MembershipOrder(S1, shard.configuration(), next);
          server.spawn(() -> server.local().order(move));
          BooleanSupplier isMoving =
              () ->
                  StalledChangeTest.replicas(cluster, S1).anyMatch(one -> !one.copies().isEmpty());
          StalledChangeTest.awaitClosely(cluster, operator, isMoving);

          StalledChangeTest.awaitClosely(cluster, operator, () -> !isMoving.getAsBoolean());
          StalledChangeTest.move(operator, S1, shard.members().subList(0, 2));
        });
  }

  @Test
  void anUnfinishedCopyIsRefused() {
    play(
        (cluster, operator) -> {
          lagIn(S2, cluster, operator);
          operator.retryUntilDone(
              "a merge",
              server ->
                  server.changeMap(
                      "a test", map -> server.admin().splitPlanner(map).merge(S1, S2)));
          operator.await("the merge", () -> operator.map().cuts().migrations().count() == 1);
          operator.pause(SECONDS);
          LOST.forEach(id -> cluster.world().machine(id).crash());
          operator.pause(3 * SECONDS);
          cluster.machine(SURVIVOR).setWithheld(Optional.empty());

          RecoveryPlan plan =
              operator
                  .ask(SURVIVOR, server -> RecoveryEpisode.on(server).preview())
                  .orElseThrow()
                  .plan();

          assertEquals(
              List.of(S2),
              plan.with(RecoveryPlan.Fate::losesKeys).stream()
                  .map(RecoveryPlan.Shard::id)
                  .toList());
          assertEquals(Optional.empty(), step(operator, LOST));
          operator.restart(LOST);
        });
  }

  @Test
  void clientsWaitUntilTheRecoveryHasFinished() {
    play(
        (cluster, operator) -> {
          var client = new ScriptedClient(cluster, SURVIVOR);
          lose(cluster, operator);
          operator.await(
              "the rebuilds",
              () ->
                  step(operator, LOST)
                      .flatMap(done -> done)
                      .filter(done -> done.contains("s2"))
                      .isPresent());
          operator.pause(3 * SECONDS);
          client.call(
              operator, db -> assertThrows(MeridianException.class, () -> db.get(Key.utf8("a"))));
          operator.await(
              "the end", () -> step(operator, List.of()).equals(Optional.of(Optional.empty())));
          assertEquals(Optional.empty(), client.call(operator, db -> db.get(Key.utf8("a"))));
          assertEquals(Optional.empty(), cluster.process(ControlCluster.COORDINATOR));
          operator.restart(List.of(ControlCluster.COORDINATOR));
        });
  }

  /// A schema change that does not raise the fence would start an empty catalog at version 1.
  @Test
  void aFirstSchemaChangeMustRaiseTheFence() {
    play(
        (cluster, operator) -> {
          lose(cluster, operator);
          operator.await(
              "the end", () -> step(operator, LOST).equals(Optional.of(Optional.empty())));
          operator.pause(3 * SECONDS);
          var client = new ScriptedClient(cluster, SURVIVOR);
          MeridianException refused =
              client.call(
                  operator,
                  db ->
                      assertThrows(
                          MeridianException.class,
                          () ->
                              db.withReservedKeys()
                                  .transact(
                                      tx -> {
                                        Catalog empty = Catalog.read(tx);
                                        empty.nextVersion(empty).write(tx, empty);
                                      })));
          assertTrue(
              refused.getMessage().contains("could reuse table versions"), refused::toString);
          boolean isRaised =
              client.call(
                  operator,
                  db ->
                      db.withReservedKeys()
                          .transact(
                              tx -> {
                                return CatalogFence.raiseIfEmpty(db, tx, DatabaseId.DEFAULT);
                              }));
          assertTrue(isRaised);
          operator.restart(List.of(ControlCluster.COORDINATOR));
        });
  }

  @Test
  void aLostShardNeedsConsentAndDoesNotBlockTheOthers() {
    var cluster =
        new ControlCluster(1, ControlPlan.of(3, 3, Tuning.DEFAULT, 10_000), Trace.silent());
    try {
      var operator = new SimOperator(cluster, 25 * SECONDS);
      operator.awaitSetup();
      operator.stopClients();
      StalledChangeTest.move(operator, S2, LOST.subList(0, 1));
      lose(cluster, operator);
      assertEquals(Optional.empty(), step(operator, LOST));

      List<RecoveryFinding> report = new RecoveryEpisode(cluster, operator, LOST).recover(() -> {});

      assertEquals(List.of("lost", "rebuild"), report.stream().map(RecoveryFinding::kind).toList());
      new ScriptedClient(cluster, SURVIVOR).call(operator, db -> db.put(Key.utf8("a"), ONE));
    } finally {
      cluster.close();
    }
  }

  @Test
  void aSurvivorThatIsLostMidwayIsFencedByAnotherEpoch() {
    play(
        5,
        (cluster, operator) -> {
          List<NodeId> first = List.of(new NodeId(1), new NodeId(2), new NodeId(4));
          NodeId later = new NodeId(5);
          first.forEach(cluster::remove);
          operator.pause(3 * SECONDS);
          operator.await(
              "the directory",
              () -> step(operator, first).equals(Optional.of(Optional.of("rebuilt s0"))));
          cluster.remove(later);
          new RecoveryEpisode(cluster, operator, List.of(later)).recover(() -> {});
          operator
              .map()
              .shards()
              .keySet()
              .forEach(id -> assertEquals(5, RecoveryState.wantedReplicas(operator.map(), id)));
        });
  }

  @Test
  void anOperatorsReplicaCountOverridesTheOneFromBeforeTheRecovery() {
    play(
        5,
        (cluster, operator) -> {
          List<NodeId> lost = List.of(new NodeId(1), new NodeId(2), new NodeId(4));
          lost.forEach(cluster::remove);
          operator.pause(3 * SECONDS);
          var recovery = new RecoveryEpisode(cluster, operator, lost);
          recovery.recover(() -> {});
          StalledChangeTest.move(operator, S1, List.of(SURVIVOR));
          recovery.replaceLostServers(() -> {});
          assertEquals(1, operator.map().shard(S1).orElseThrow().members().size());
          assertEquals(5, operator.map().shard(S2).orElseThrow().members().size());
        });
  }

  @Test
  void aLeaderlessVoteOfTwoSurvivorsIsNotReportedAsTorn() {
    play(
        5,
        (cluster, operator) -> {
          List<NodeId> lost = List.of(new NodeId(1), new NodeId(2), new NodeId(4));
          List<NodeId> survivors = List.of(SURVIVOR, new NodeId(5));
          new CommitPolicyEpisode(cluster, operator).begin();
          operator.pause(12 * SECONDS);
          survivors.forEach(node -> cluster.machine(node).setWithheld(Optional.of(S2)));
          operator.pause(4 * SECONDS);
          new ScriptedClient(cluster, lost.getFirst())
              .call(operator, db -> db.execute(both("kept")));
          operator.pause(SECONDS);
          lost.forEach(cluster::remove);
          operator.pause(2 * SECONDS);
          survivors.forEach(node -> cluster.machine(node).setWithheld(Optional.empty()));

          List<RecoveryFinding> report =
              new RecoveryEpisode(cluster, operator, lost).recover(() -> {});

          assertEquals(List.of(), report.stream().filter(RecoveryFinding::isDamage).toList());
          var reader = new ScriptedClient(cluster, SURVIVOR);
          assertEquals(Optional.of(ONE), reader.call(operator, db -> db.get(Key.utf8("z-kept"))));
        });
  }

  private static Batch both(String name) {
    return new Batch().put(Key.utf8("a-" + name), ONE).put(Key.utf8("z-" + name), ONE);
  }

  private static void lagIn(ShardId shard, ControlCluster cluster, SimOperator operator) {
    operator.pause(SECONDS);
    cluster.machine(SURVIVOR).setWithheld(Optional.of(shard));
    operator.pause(4 * SECONDS);
  }

  private static void lose(ControlCluster cluster, SimOperator operator) {
    operator.pause(SECONDS);
    LOST.forEach(cluster::remove);
    operator.pause(2 * SECONDS);
    cluster.machine(SURVIVOR).setWithheld(Optional.empty());
  }

  /// Returns the result of one step, or empty if it is refused.
  private static Optional<Optional<String>> step(SimOperator operator, List<NodeId> absent) {
    return operator.ask(
        SURVIVOR,
        server ->
            RecoveryEpisode.on(server)
                .step(new ClusterRecovery.Consent(absent, false, false), _ -> List.of()));
  }
}
