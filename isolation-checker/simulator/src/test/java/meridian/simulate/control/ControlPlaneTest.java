package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.directory.Automation;
import meridian.directory.CachedDirectoryValue;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMap.State;
import meridian.directory.MapRecovery;
import meridian.directory.ReplicaPlanner;
import meridian.directory.ServerReplacement;
import meridian.identity.GatekeeperState;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.shard.Tuning;
import meridian.simulate.cluster.ClusterMapOracle;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.SimDataDirectory;
import meridian.simulate.kernel.Trace;
import meridian.simulate.report.Summary;
import meridian.storage.Feature;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Schedules for the production control plane, in virtual time.
@Tag("slow")
class ControlPlaneTest {
  private static final ShardId S0 = ShardId.DIRECTORY;
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final ShardId S3 = new ShardId(3);
  private static final Key USERS = Key.tuple("users");

  private static NodeId n(int number) {
    return new NodeId(number);
  }

  private static List<NodeId> nodes(int... numbers) {
    return Arrays.stream(numbers).mapToObj(ControlPlaneTest::n).toList();
  }

  private static RegionId region(int number) {
    return new RegionId("r" + number);
  }

  /// Runs a scenario, and then applies the final checks of a random simulation.
  private static void play(
      int servers, int replicas, BiConsumer<ControlCluster, SimOperator> schedule) {
    ControlCluster cluster =
        new ControlCluster(
            1, ControlPlan.of(servers, replicas, Tuning.DEFAULT, 1_000), Trace.silent());
    try {
      SimOperator operator = new SimOperator(cluster, 25 * SECONDS);
      operator.awaitSetup();
      operator.change("no automation", map -> map.with(Automation.NONE));
      schedule.accept(cluster, operator);
      ControlSimulation.verifyRun(cluster, operator);
    } finally {
      cluster.close();
    }
  }

  private static void lose(ControlCluster cluster, SimOperator operator, List<NodeId> lost) {
    operator.stopClients();
    operator.pause(2 * SECONDS);
    lost.forEach(cluster::remove);
    cluster.servers().forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
    operator.pause(SECONDS);
  }

  private static void rebuild(SimOperator operator, ShardId id) {
    operator.repeat(
        "the rebuild of " + id,
        server -> server.admin().rebuild(id),
        map -> MapRecovery.generation(map.shard(id).orElseThrow().configuration()) > 0);
  }

  /// Rebuilds all shards, and retires the lost servers.
  private static void recover(SimOperator operator, List<NodeId> lost) {
    rebuild(operator, S0);
    // The rebuild of one shard may bring back another.
    for (int round = 0; round < 2; round++) {
      operator.map().shards().keySet().forEach(shard -> rebuild(operator, shard));
      operator.pause(2 * SECONDS);
    }
    lost.forEach(id -> operator.set(id, State.RETIRED));
    operator.startClients();
  }

  private static void resize(SimOperator operator, ShardId id, int replicas) {
    operator.repeat(
        replicas + " replicas of " + id,
        SimOperator.ordering(planner -> planner.replicas(id, replicas)),
        map -> map.shard(id).orElseThrow().members().size() == replicas);
  }

  /// Gives a shard a single replica, which the planner would refuse.
  private static void moveAll(SimOperator operator, ShardId id, NodeId server) {
    operator.repeat(
        id + " on " + server,
        SimOperator.ordering(
            planner -> List.of(new ReplicaPlanner.MembershipOrder(id, 0, List.of(server)))),
        map -> map.shard(id).orElseThrow().members().equals(List.of(server)));
  }

  private static SimOperator.Command<ClusterMap> splitting(ShardId id, String at) {
    return server ->
        server.changeMap("a test", map -> server.admin().splitPlanner(map).split(id, Key.utf8(at)));
  }

  private static void split(SimOperator operator, ShardId id, String at) {
    operator.retryUntilDone("a split", splitting(id, at));
    operator.await("its end", () -> !operator.map().cuts().isChanging());
  }

  private static void holdBackDirectory(
      ControlCluster cluster, SimOperator operator, NodeId server) {
    operator.pause(SECONDS);
    cluster.machine(server).setWithheld(Optional.of(ShardId.DIRECTORY));
  }

  @Test
  void theWayBackToThreeReplicasWorksWithARestartAtEveryStep() {
    play(
        3,
        3,
        (cluster, operator) -> {
          lose(cluster, operator, nodes(1, 2));
          for (ShardId shard : List.of(S0, S1, S2)) {
            operator.restart(cluster.nodes());
            rebuild(operator, shard);
          }
          operator.startClients();
          for (int i = 1; i <= 2; i++) {
            operator.restart(cluster.nodes());
            operator.join(region(i));
            operator.awaitService();
          }
          List.of(S0, S1, S2).forEach(shard -> resize(operator, shard, 3));
          operator.restart(cluster.nodes());
          operator.awaitService();
          assertTrue(cluster.nodes().contains(ControlCluster.COORDINATOR));
          cluster.world().machine(n(3)).crash();
          long commits = cluster.clients().commits(n(4));
          operator.await("commits without n3", () -> cluster.clients().commits(n(4)) > commits + 1);
          cluster.world().machine(n(3)).boot();
        });
  }

  /// Each new member knows only the survivor's address, and needs the cluster time before it can
  /// read the other's address from the map.
  @Test
  void twoNewMembersOfTheDirectoryServeAlthoughNeitherHasAMap() {
    play(
        3,
        3,
        (cluster, operator) -> {
          lose(cluster, operator, nodes(1, 2));
          recover(operator, nodes(1, 2));
          List.of(region(1), region(2)).forEach(operator::join);
          resize(operator, S0, 3);
          // An earlier release accepted the directory without a stored map.
          for (NodeId id : nodes(4, 5)) {
            cluster.machine(id).store(cluster.plan().firstMap());
            cluster.machine(id).setMapFileBroken(true);
          }
          operator.restart(cluster.nodes());
          nodes(4, 5).forEach(id -> cluster.machine(id).setMapFileBroken(false));
        });
  }

  @Test
  void aClusterThatHasShrunkServesAfterARestartWhileAServerIsDown() {
    play(
        5,
        3,
        (cluster, operator) -> {
          AdminEpisodes episodes =
              new AdminEpisodes(cluster, operator, new ControlFaults(cluster, operator));
          nodes(4, 5).forEach(id -> operator.set(id, State.DRAINING));
          operator.await(
              "the drain",
              () -> operator.map().replicasOf(n(4)) + operator.map().replicasOf(n(5)) == 0);
          nodes(4, 5).forEach(cluster::remove);
          nodes(4, 5).forEach(episodes::retire);
          cluster.world().machine(n(3)).crash();
          operator.restart(nodes(1));
          long commits = cluster.clients().commits(n(1));
          operator.await("commits at n1", () -> cluster.clients().commits(n(1)) > commits);
          cluster.world().machine(n(3)).boot();
        });
  }

  @Test
  void aNewServerFindsADirectoryThatHasLeftAllFiveServersOfTheClusterFile() {
    play(
        5,
        5,
        (cluster, operator) -> {
          NodeId home = operator.join(region(1));
          for (ShardId shard : List.of(S0, S1, S2)) {
            moveAll(operator, shard, home);
          }
          nodes(1, 2, 3, 4, 5).forEach(cluster::remove);
          operator.join(region(2));
        });
  }

  @Test
  void aRebuiltDirectoryGetsBackTheServersAndSplitsThatItLost() {
    play(
        3,
        3,
        (cluster, operator) -> {
          holdBackDirectory(cluster, operator, n(3));
          assertEquals(n(4), operator.join(region(1)));
          split(operator, S2, "t");
          long users = operator.retryUntilDone("users", server -> server.directory().add(USERS, 5));
          operator.setClockBound(10);
          operator.await("reads", () -> ClusterMapOracle.rule(operator.map()).readsByClock());
          lose(cluster, operator, nodes(1, 2));
          recover(operator, nodes(1, 2));
          assertTrue(
              operator.retryUntilDone("users", server -> server.directory().add(USERS, 0)) > users);
          assertEquals(n(5), operator.join(region(2)));
          split(operator, S1, "f");
          assertEquals(new ShardId(4), operator.map().shardMap().owner(Key.utf8("f")).id());
          assertTrue(ClusterMapOracle.rule(operator.map()).version() >= 2);
        });
  }

  @Test
  void aClockRuleThatNoSurvivorKnowsIsSuperseded() {
    play(
        3,
        3,
        (cluster, operator) -> {
          holdBackDirectory(cluster, operator, n(3));
          cluster.machine(n(3)).setMapFileBroken(true);
          operator.setClockBound(10);
          operator.await("a step", () -> ClusterMapOracle.rule(operator.map()).isChanged());
          lose(cluster, operator, nodes(1, 2));
          operator.restart(cluster.nodes());
          cluster.machine(n(3)).setMapFileBroken(false);
          recover(operator, nodes(1, 2));
          assertFalse(ClusterMapOracle.rule(operator.map()).isChanged());
          operator.setClockBound(20);
          operator.await("reads", () -> ClusterMapOracle.rule(operator.map()).readsByClock());
          assertEquals(20, ClusterMapOracle.rule(operator.map()).bound().millis());
        });
  }

  @Test
  void aSplitThatNoStoredMapHasComesBackFromTheLogs() {
    play(
        3,
        3,
        (cluster, operator) -> {
          holdBackDirectory(cluster, operator, n(3));
          cluster.machine(n(3)).setMapFileBroken(true);
          split(operator, S2, "t");
          lose(cluster, operator, nodes(1, 2));
          operator.restart(cluster.nodes());
          cluster.machine(n(3)).setMapFileBroken(false);
          assertEquals(Optional.empty(), operator.map().shard(S3));
          recover(operator, nodes(1, 2));
          assertEquals(nodes(3), operator.map().shard(S3).orElseThrow().members());
        });
  }

  /// n3 opens its replica of the target, and crashes before it has stored the map or any log entry.
  @Test
  void theNumberOfATargetThatNoMapOrLogHasIsNotUsedAgain() {
    play(
        3,
        3,
        (cluster, operator) -> {
          split(operator, S1, "c");
          ShardId target = operator.map().shardMap().nextId();
          ClusterMap planned =
              operator.retryUntilDone(
                  "a plan",
                  server -> server.admin().splitPlanner(operator.map()).split(S2, Key.utf8("t")));
          lose(cluster, operator, nodes(1, 2));
          operator.pause(3 * SECONDS); // No leader is left to log the plan.
          cluster.process(n(3)).orElseThrow().follow(planned);
          operator.pause(SECONDS);
          operator.restart(cluster.nodes());
          recover(operator, nodes(1, 2));
          split(operator, S2, "u");
          assertTrue(operator.map().shardMap().isDissolved(target));
          assertTrue(cluster.replicas().noneMatch(replica -> replica.shard().id().equals(target)));
        });
  }

  @Test
  void noSplitIsPlannedWhileAServerMayKnowMoreThanTheRebuiltDirectory() {
    play(
        3,
        3,
        (cluster, operator) -> {
          operator.join(region(1));
          lose(cluster, operator, nodes(1, 2));
          cluster.world().machine(n(4)).crash();
          rebuild(operator, S0);
          operator.set(n(4), State.DRAINING);
          assertEquals(
              nodes(1, 2, 4),
              operator
                  .ask(n(3), server -> server.admin().planRebuild(S1))
                  .orElseThrow()
                  .lost()
                  .stream()
                  .sorted()
                  .toList());
          recover(operator, nodes(1, 2));
          assertEquals(Optional.empty(), operator.ask(n(3), splitting(S2, "t")));
          cluster.world().machine(n(4)).boot();
          split(operator, S2, "t");
        });
  }

  /// N11: rebuilding s2 now could give keys two owners. Of the remaining servers, only n4, which
  /// holds the target, knows that s2 has handed off keys.
  @Test
  void noShardIsRebuiltWhileAServerThatIsDownMayKnowOfItsLostMigration() {
    play(
        3,
        3,
        (cluster, operator) -> {
          operator.join(region(1));
          operator.stopClients();
          operator.pause(2 * SECONDS);
          cluster.world().machine(n(3)).crash();
          split(operator, S2, "t");
          operator.repeat(
              "the target on n4",
              SimOperator.ordering(
                  planner -> List.of(new ReplicaPlanner.MembershipOrder(S3, 1, nodes(4)))),
              map -> map.shard(S3).orElseThrow().members().equals(nodes(4)));
          operator.pause(2 * SECONDS);
          cluster.world().machine(n(4)).crash();
          lose(cluster, operator, nodes(1, 2));
          cluster.world().machine(n(3)).boot();
          rebuild(operator, S0);
          assertEquals(Optional.empty(), operator.map().shard(S3));
          assertEquals(Optional.empty(), operator.ask(n(3), server -> server.admin().rebuild(S2)));

          cluster.world().machine(n(4)).boot();
          List.of(S1, S2).forEach(shard -> rebuild(operator, shard));
          nodes(1, 2).forEach(id -> operator.set(id, State.RETIRED));
          operator.startClients();
          assertEquals(S3, operator.map().shardMap().owner(Key.utf8("t")).id());
        });
  }

  /// N11: n4 has joined without the survivor's knowledge, and holds the target of s2. It needs some
  /// seconds after its start to find the directory.
  @Test
  void noShardIsRebuiltBeforeAServerThatHasJustStartedHasReported() {
    play(
        3,
        3,
        (cluster, operator) -> {
          cluster.remove(ControlCluster.COORDINATOR);
          operator.stopClients();
          cluster.world().machine(n(3)).crash();
          operator.join(region(1));
          split(operator, S2, "n");
          operator.repeat(
              "the target on n4",
              SimOperator.ordering(
                  planner -> List.of(new ReplicaPlanner.MembershipOrder(S3, 1, nodes(4)))),
              map -> map.shard(S3).orElseThrow().members().equals(nodes(4)));
          lose(cluster, operator, nodes(1, 2));
          cluster.world().machine(n(4)).crash();
          cluster.world().machine(n(3)).boot();
          rebuild(operator, S0);

          cluster.world().machine(n(4)).boot();
          operator.await("a connection", () -> cluster.admits(n(3), n(4)));
          var rebuilt = operator.ask(n(3), server -> server.admin().rebuild(S2)).orElseThrow();
          assertEquals(Optional.of(Key.utf8("n")), rebuilt.shard().shard().range().end());
          rebuild(operator, S1);
          nodes(1, 2).forEach(id -> operator.set(id, State.RETIRED));
          operator.startClients();
        });
  }

  /// Of the nodes that are left, only the standalone coordinator knows of a migration. It is cut
  /// off until the rebuilt shards have taken writes.
  private static void loseMigration(SimOperator.Command<ClusterMap> migration) {
    play(
        3,
        3,
        (cluster, operator) -> {
          operator.stopClients();
          cluster.world().machine(n(3)).crash();
          operator.retryUntilDone("a migration", migration);
          operator.await("its end", () -> !operator.map().cuts().isChanging());
          ShardId unused = operator.map().shardMap().nextId();
          lose(cluster, operator, nodes(1, 2));
          new ControlFaults(cluster, operator).isolate(ControlCluster.COORDINATOR, 12 * SECONDS);
          cluster.world().machine(n(3)).boot();
          recover(operator, nodes(1, 2));
          var rebuilt = operator.map().shardMap().shards();
          var coordinator = cluster.process(ControlCluster.COORDINATOR).orElseThrow();
          assertEquals(0, MapRecovery.generation(coordinator.followed()));
          operator.await("its return", () -> MapRecovery.generation(coordinator.followed()) > 0);
          assertEquals(rebuilt, operator.map().shardMap().shards());
          operator.await(
              "the end of new targets", () -> operator.map().shardMap().nextId().equals(unused));
        });
  }

  /// N11: a lost migration that returned later would discard newer writes.
  @Test
  void aCoordinatorBringsNoLostSplitBack() {
    loseMigration(splitting(S2, "n"));
  }

  @Test
  void aCoordinatorBringsNoLostMergeBack() {
    loseMigration(
        server ->
            server.changeMap("a test", map -> server.admin().splitPlanner(map).merge(S1, S2)));
  }

  /// Loses a migration that n4 knows only from a reply of the lost servers, and therefore does not
  /// report. Just before the directory is rebuilt, n4's client begins a transaction on both sides
  /// of the shard boundary.
  private static void loseMigrationOfAReply(SimOperator.Command<ClusterMap> migration) {
    play(
        3,
        3,
        (cluster, operator) -> {
          cluster.remove(ControlCluster.COORDINATOR);
          NodeId stale = operator.join(region(1));
          operator.pause(2 * SECONDS);
          operator.stopClients();
          var client = new ScriptedClient(cluster, stale);
          List<Key> keys = List.of(Key.utf8("c-counter"), Key.utf8("t-counter"));
          Function<Database, Long> addBoth =
              db -> db.transaction(tx -> tx.add(keys.getFirst(), 1) + tx.add(keys.getLast(), 1));
          cluster.world().machine(n(3)).crash();
          cluster.messageFaults().begin();
          cluster.messageFaults().withholdMaps(stale, 60 * SECONDS);
          cluster
              .world()
              .network()
              .tamper((from, to, m) -> cluster.admits(from, to) ? List.of(0L) : List.of());
          operator.ask(n(1), migration);
          operator.await("its end", () -> operator.map().cuts().migrations().count() == 1);
          keys.forEach(key -> client.call(operator, db -> db.get(key)));
          nodes(1, 2).forEach(cluster::remove);
          cluster.messageFaults().end();
          cluster.world().machine(n(3)).boot();
          // Later, n4 would refuse the transaction for lack of a majority (rule C22).
          operator.pause(SECONDS / 2);
          var blind = new Batch().add(keys.getFirst(), 1).add(keys.getLast(), 1);
          var early = client.start(db -> db.execute(blind));
          recover(operator, nodes(1, 2));
          operator.await("the end of the transaction", early::isDone);
          assertEquals(2, operator.map().shardMap().shards().size());
          client.call(operator, addBoth);
          Optional<Value> first = client.call(operator, db -> db.get(keys.getFirst()));
          assertEquals(first, client.call(operator, db -> db.get(keys.getLast())));
        });
  }

  /// N11: coordinators forget a lost migration, or their transactions would wait forever.
  @Test
  void aServerStopsRoutingByALostMerge() {
    loseMigrationOfAReply(
        server ->
            server.changeMap("a test", map -> server.admin().splitPlanner(map).merge(S1, S2)));
  }

  @Test
  void aTransactionThatNamesALostTargetEnds() {
    loseMigrationOfAReply(splitting(S2, "n"));
  }

  /// N11: n2 has left the directory, which its survivor has missed. The command does not name n2 as
  /// lost, so it may return with a migration.
  @Test
  void noShardIsRebuiltWhileAFormerMemberOfTheDirectoryIsDown() {
    play(
        5,
        3,
        (cluster, operator) -> {
          cluster.remove(ControlCluster.COORDINATOR);
          operator.stopClients();
          cluster.world().machine(n(3)).crash();
          operator.repeat(
              "s0 off n2",
              SimOperator.ordering(
                  planner -> List.of(new ReplicaPlanner.MembershipOrder(S0, 0, nodes(1, 4, 3)))),
              map -> map.directory().contains(n(4)));
          lose(cluster, operator, nodes(1, 4));
          cluster.world().machine(n(2)).crash();
          cluster.world().machine(n(3)).boot();
          operator.pause(3 * SECONDS);
          var rebuilt = operator.ask(n(5), server -> server.admin().rebuild(S0)).orElseThrow();
          assertEquals(nodes(1, 4), rebuilt.lost());
          operator.await(
              "the merge of the map of n5",
              () ->
                  MapRecovery.generation(operator.map()) == 1
                      && !MapRecovery.awaitedServers(operator.map()).contains(n(5)));
          assertTrue(MapRecovery.awaitedServers(operator.map()).contains(n(2)));
          cluster.world().machine(n(2)).boot();
          nodes(1, 4).forEach(operator::joinInPlaceOf);
          nodes(1, 4).forEach(operator::replace);
          operator.startClients();
        });
  }

  @Test
  void aDrainAfterAnUndrainDoesNotRetireAServerThatWasOnceReplaced() {
    play(
        3,
        3,
        (cluster, operator) -> {
          cluster.world().machine(n(3)).crash();
          operator.pause(SECONDS);
          NodeId next = operator.joinInPlaceOf(n(3));
          operator.set(n(3), State.IN);
          cluster.world().machine(n(3)).boot();
          operator.set(n(3), State.DRAINING);
          operator.await("the drain", () -> operator.map().replicasOf(next) == 3);
          operator.pause(3 * SECONDS);
          assertEquals(State.DRAINING, operator.map().node(n(3)).orElseThrow().state());
        });
  }

  /// n4 and n5 survive. The second command comes before the replica on n4 has heard of the first,
  /// and n5 is then lost.
  @Test
  void aSecondRebuildGoesOnFromTheFirst() {
    play(
        5,
        5,
        (cluster, operator) -> {
          moveAll(operator, S0, n(4));
          lose(cluster, operator, nodes(1, 2, 3));
          cluster.machine(n(4)).setWithheld(Optional.of(S1));
          var first = operator.ask(n(5), server -> server.admin().rebuild(S1)).orElseThrow();
          assertEquals(nodes(4, 5), first.shard().members());
          assertEquals(Optional.empty(), operator.ask(n(4), server -> server.admin().rebuild(S1)));
          cluster.remove(n(5));
          operator.pause(SECONDS);
          cluster.machine(n(4)).setWithheld(Optional.empty());
          var second = operator.ask(n(4), server -> server.admin().rebuild(S1)).orElseThrow();
          assertEquals(first.shard().configuration() + 1_000, second.shard().configuration());
          rebuild(operator, S2);
          operator.startClients();
        });
  }

  @Test
  void aSurvivorThatMissesARebuildLearnsOfItFromTheMap() {
    play(
        5,
        3,
        (cluster, operator) -> {
          lose(cluster, operator, nodes(3, 4));
          cluster.machine(n(5)).setWithheld(Optional.of(S2));
          rebuild(operator, S2);
          cluster.machine(n(5)).setWithheld(Optional.empty());
          rebuild(operator, S1);
          operator.replace(n(3));
          operator.startClients();
        });
  }

  @Test
  void aServerFollowsAMapThatItCannotStoreAndConfirmsNoClockRule() {
    play(
        3,
        3,
        (cluster, operator) -> {
          cluster.machine(n(2)).setMapFileBroken(true);
          operator.setClockBound(10);
          operator.pause(8 * SECONDS);
          assertEquals(operator.map(), cluster.process(n(2)).orElseThrow().followed());
          assertFalse(ClusterMapOracle.rule(operator.map()).readsByClock());
          cluster.machine(n(2)).setMapFileBroken(false);
        });
  }

  @Test
  void aServerThatHasJustBegunToCopyIsNotRetired() {
    play(
        3,
        3,
        (cluster, operator) -> {
          NodeId target = operator.join(region(1));
          operator.pause(2 * SECONDS);
          // A copy that ends in time would be drained again, and the server rightly retired.
          cluster.machine(target).setWithheld(Optional.of(S1));
          operator.retryUntilDone(
              "a move", SimOperator.ordering(planner -> planner.move(S1, n(1), target)));
          assertEquals(
              Optional.empty(),
              operator.ask(n(2), server -> server.admin().set(target, State.RETIRED)));
          assertEquals(State.IN, operator.map().node(target).orElseThrow().state());
          cluster.machine(target).setWithheld(Optional.empty());
          operator.await("the move", () -> operator.map().replicasOf(target) == 1);
        });
  }

  @Test
  void aServerWithACopyThatStallsIsRetiredOnlyAfterTheCopyIsCancelled() {
    play(
        3,
        3,
        (cluster, operator) -> {
          NodeId target = operator.join(region(1));
          cluster.machine(target).setWithheld(Optional.of(S1));
          operator.retryUntilDone(
              "a move", SimOperator.ordering(planner -> planner.move(S1, n(1), target)));
          assertEquals(
              Optional.empty(),
              operator.ask(n(2), server -> server.admin().set(target, State.RETIRED)));
          ReplicaPlanner.MembershipOrder cancel =
              new ReplicaPlanner.MembershipOrder(
                  S1, 0, operator.map().shard(S1).orElseThrow().members());
          operator.retryUntilDone("to cancel", SimOperator.ordering(planner -> List.of(cancel)));
          operator.pause(2 * SECONDS);
          assertTrue(
              operator.ask(n(2), server -> server.admin().set(target, State.RETIRED)).isPresent());
          cluster.remove(target);
          ReplicaPlanner.MembershipOrder late =
              new ReplicaPlanner.MembershipOrder(S1, 0, nodes(2, 3, 4));
          assertEquals(
              Optional.empty(), operator.ask(n(2), SimOperator.ordering(planner -> List.of(late))));
          assertEquals(
              Optional.empty(), operator.ask(n(2), server -> server.admin().set(target, State.IN)));
        });
  }

  /// N10: the command that requested the move has ended, so the rebalancer does not know of it. The
  /// copy must still be withdrawn, or the server is never retired.
  @Test
  void aServerThatIsLostWhileItCopiesIsRetiredOnceItIsReplaced() {
    play(
        3,
        3,
        (cluster, operator) -> {
          NodeId target = operator.join(region(1));
          cluster.machine(target).setWithheld(Optional.of(S1));
          operator.retryUntilDone(
              "a move", SimOperator.ordering(planner -> planner.move(S1, n(1), target)));
          operator.pause(2 * SECONDS);
          cluster.remove(target);
          operator.joinInPlaceOf(target);
          operator.await(
              "the retirement",
              () -> operator.map().node(target).orElseThrow().state() == State.RETIRED);
        });
  }

  /// N9: only n4 and n5 know of n6, a member of their shard. They are down during the join.
  @Test
  void aNewServerDoesNotGetANumberThatOnlyServersThatAreDownKnow() {
    play(
        5,
        3,
        (cluster, operator) -> {
          cluster.remove(ControlCluster.COORDINATOR);
          cluster.world().machine(n(3)).crash();
          NodeId forgotten = operator.join(region(3));
          operator.repeat(
              "s2 on n6",
              SimOperator.ordering(planner -> planner.move(S2, n(3), forgotten)),
              map -> map.replicasOf(forgotten) == 1);
          lose(cluster, operator, nodes(1, 2, 6));
          nodes(4, 5).forEach(id -> cluster.world().machine(id).crash());
          cluster.world().machine(n(3)).boot();
          rebuild(operator, S0);
          assertEquals(Optional.empty(), operator.map().node(forgotten));
          assertEquals(n(105), operator.joinInPlaceOf(n(1)));

          nodes(4, 5).forEach(id -> cluster.world().machine(id).boot());
          operator.await("the merge", () -> operator.map().node(forgotten).isPresent());
          operator.joinInPlaceOf(forgotten);
          operator.replace(n(2));
          operator.startClients();
        });
  }

  /// The remaining servers have since been upgraded from a release that keeps no record of its
  /// peers.
  @Test
  void twoServersThatWereLostBeforeTheFirstChangeAreReplaced() {
    ControlCluster cluster =
        new ControlCluster(1, ControlPlan.of(5, 5, Tuning.DEFAULT, 1_000), Trace.silent());
    try {
      SimOperator operator = new SimOperator(cluster, 25 * SECONDS);
      operator.awaitSetup();
      nodes(1, 2).forEach(cluster::remove);
      for (NodeId id : nodes(3, 4, 5)) {
        cluster.world().machine(id).crash();
        SimDataDirectory volume = cluster.machine(id).volume();
        volume.keep(new GatekeeperState(volume.identity().orElseThrow()));
      }
      cluster.world().machine(n(3)).boot();
      var early =
          new ServerReplacement.Candidate(
              region(1), InitialClusterConfig.address(9), 9, NodeId.NONE);
      assertEquals(
          Optional.empty(),
          operator.ask(n(3), server -> server.enroll(early, new Replaces.Server(n(1)))));
      assertFalse(cluster.process(n(3)).orElseThrow().isInUse(Feature.CONFIGURATIONS));

      nodes(4, 5).forEach(id -> cluster.world().machine(id).boot());
      nodes(1, 2).forEach(operator::joinInPlaceOf);
      operator.await(
          "n2 to be retired",
          () -> operator.map().node(n(2)).orElseThrow().state() == State.RETIRED);
      ControlSimulation.verifyRun(cluster, operator);
    } finally {
      cluster.close();
    }
  }

  @Test
  void noSplitIsPlannedWithoutDiskSpace() {
    play(
        3,
        3,
        (cluster, operator) -> {
          cluster.setFull(n(3), true);
          operator.pause(3 * SECONDS);
          assertEquals(Optional.empty(), operator.ask(n(1), splitting(S2, "t")));
          cluster.setFull(n(3), false);
          split(operator, S2, "t");
        });
  }

  @Test
  void anOperatorCancelsASplitThatCannotGoOn() {
    play(
        3,
        3,
        (cluster, operator) -> {
          assertEquals(Optional.empty(), operator.ask(server -> server.admin().cancelSplit(false)));
          nodes(1, 2, 3).forEach(id -> cluster.machine(id).setWithheld(Optional.of(S3)));
          assertTrue(operator.ask(n(1), splitting(S2, "t")).isPresent());
          operator.pause(2 * SECONDS);
          assertTrue(operator.ask(n(2), server -> server.admin().cancelSplit(false)).isPresent());
          operator.pause(3 * SECONDS);
          assertEquals(List.of(1), operator.map().cuts().withdrawals());
          assertEquals(S2, operator.map().shardMap().owner(Key.utf8("t")).id());
          nodes(1, 2, 3).forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
        });
  }

  @Test
  void aWatchFollowsACounterThatHasGoneBack() {
    play(
        3,
        3,
        (cluster, operator) -> {
          SimOperator.Command<Long> goingBack =
              server -> {
                var watch =
                    new CachedDirectoryValue<Long>(
                        USERS, (tx, changes) -> changes, server::directory, () -> 0);
                server.directory().put(USERS, Value.number(7));
                assertEquals(7, watch.refresh());
                server.directory().put(USERS, Value.number(2));
                return watch.refresh();
              };
          assertEquals(Optional.of(2L), operator.ask(goingBack));
        });
  }

  @Test
  void aSeedIsOneRun() {
    Summary run = ControlSimulation.run(327, Optional.empty());
    assertTrue(run.commits() > 10, run::line);
    assertEquals(run, ControlSimulation.run(327, Optional.empty()));
  }
}
