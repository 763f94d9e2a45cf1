package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.commit.CoordinatorMessage;
import meridian.control.ClusterAdmin;
import meridian.control.ControlPlaneHost;
import meridian.directory.Automation;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap.State;
import meridian.directory.MapRecovery;
import meridian.directory.PendingMemberChanges;
import meridian.directory.ReplicaPlanner;
import meridian.directory.ServerReplacement;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.shard.Tuning;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The commands that cannot be undone: `retire`, `rebuild` and `--replaces`.
@Tag("slow")
class AdminScheduleTest {
  private static final ShardId S1 = new ShardId(1);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private static void play(BiConsumer<ControlCluster, SimOperator> schedule) {
    ControlCluster cluster =
        new ControlCluster(1, ControlPlan.of(3, 3, Tuning.DEFAULT, 1_000), Trace.silent());
    try {
      SimOperator operator = new SimOperator(cluster, 25 * SECONDS);
      operator.awaitService();
      operator.stopClients();
      operator.change("no automation", map -> map.with(Automation.NONE));
      schedule.accept(cluster, operator);
    } finally {
      cluster.close();
    }
  }

  /// N7: a delayed membership change could make a retired server a member. No leader has received
  /// this request, so no report shows it.
  @Test
  void aServerIsRetiredOnlyOnceEveryOrderThatNamesItHasExpired() {
    play(
        (cluster, operator) -> {
          NodeId target = operator.join(new RegionId("r1"));
          List<NodeId> members = operator.map().shard(S1).orElseThrow().members();
          var late = new ReplicaPlanner.MembershipOrder(S1, 0, List.of(target));
          members.forEach(id -> cluster.machine(id).setWithheld(Optional.of(S1)));
          assertTrue(operator.ask(N1, SimOperator.ordering(planner -> List.of(late))).isPresent());
          assertEquals(
              Optional.empty(),
              operator.ask(N2, server -> server.admin().set(target, State.RETIRED)));

          members.forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
          operator.set(target, State.RETIRED);
          assertEquals(1, operator.map().shard(S1).orElseThrow().configuration());
          assertEquals(members, operator.map().shard(S1).orElseThrow().members());
          assertEquals(List.of(), List.copyOf(operator.map().wishes().settings().keySet()));
        });
  }

  /// N7: retiring a member would lose a replica. The shard has moved to a server that is down, and
  /// the directory has lost its record of the move.
  @Test
  void aMemberThatARebuiltDirectoryDoesNotKnowIsNotRetired() {
    play(
        (cluster, operator) -> {
          NodeId target = operator.join(new RegionId("r3"));
          NodeId idle = operator.join(new RegionId("r3"));
          StalledChangeTest.move(operator, S1, List.of(N3));
          operator.pause(SECONDS);
          cluster.machine(target).setWithheld(Optional.of(S1));
          cluster.machine(N3).setWithheld(Optional.of(ShardId.DIRECTORY));
          operator.retryUntilDone(
              "a move", SimOperator.ordering(planner -> planner.move(S1, N3, target)));
          List.of(N1, N2).forEach(cluster::remove);
          List.of(N3, target).forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
          operator.await(
              "the end of the move",
              () ->
                  StalledChangeTest.replicas(cluster, S1)
                      .allMatch(one -> one.replica().membership().self().equals(target)));
          List.of(target, idle).forEach(id -> cluster.world().machine(id).crash());
          operator.retryUntilDone("a rebuild", server -> server.admin().rebuild(ShardId.DIRECTORY));
          operator.set(idle, State.RETIRED);
          operator.pause(5 * SECONDS); // The last report of n3 still shows the copy.
          assertEquals(0, operator.map().replicasOf(target));
          String refusal = refusalToRetire(operator, target);
          assertTrue(refusal.contains("the rebuilt directory has not recorded"), refusal);

          cluster.world().machine(target).boot();
          operator.await("the shard's report", () -> operator.map().replicasOf(target) == 1);
        });
  }

  /// N7: the directory has lost its record of a move, and the shard reports to the rebuilt
  /// directory before the move ends. The target must not be retired.
  @Test
  void aMemberThatALostOrderAddsLaterIsNotRetired() {
    play(
        (cluster, operator) -> {
          NodeId target = operator.join(new RegionId("r3"));
          StalledChangeTest.move(operator, S1, List.of(N3));
          operator.pause(SECONDS);
          cluster.machine(target).setWithheld(Optional.of(S1));
          cluster.machine(N3).setWithheld(Optional.of(ShardId.DIRECTORY));
          operator.retryUntilDone(
              "a move", SimOperator.ordering(planner -> planner.move(S1, N3, target)));
          List.of(N1, N2).forEach(cluster::remove);
          cluster.machine(N3).setWithheld(Optional.empty());
          operator.retryUntilDone("a rebuild", server -> server.admin().rebuild(ShardId.DIRECTORY));
          operator.await("the new map", () -> MapRecovery.generation(operator.map()) > 0);
          operator.await(
              "the first report", () -> !MapRecovery.awaited(operator.map()).contains("s1"));

          cluster.machine(target).setWithheld(Optional.of(ShardId.DIRECTORY));
          operator.await(
              "the end of the move",
              () ->
                  StalledChangeTest.replicas(cluster, S1)
                      .allMatch(one -> one.replica().membership().self().equals(target)));
          cluster.world().machine(target).crash();
          operator.pause(5 * SECONDS);
          assertEquals(0, operator.map().replicasOf(target));
          assertEquals(
              Optional.empty(),
              operator.ask(N3, server -> server.admin().set(target, State.RETIRED)));

          cluster.machine(target).setWithheld(Optional.empty());
          cluster.world().machine(target).boot();
          operator.await("the shard's report", () -> operator.map().replicasOf(target) == 1);
        });
  }

  /// N7: the move's source is down too, so no server reports the move. The source remembers it
  /// after a restart, so the target must not be retired.
  @Test
  void noServerIsRetiredWhileNoRecordedMemberOfAShardAnswers() {
    play(
        (cluster, operator) -> {
          NodeId source = operator.join(new RegionId("r3"));
          NodeId target = operator.join(new RegionId("r3"));
          StalledChangeTest.move(operator, S1, List.of(source));
          operator.pause(SECONDS);
          cluster.machine(target).setWithheld(Optional.of(S1));
          cluster.machine(N3).setWithheld(Optional.of(ShardId.DIRECTORY));
          operator.retryUntilDone(
              "a move", SimOperator.ordering(planner -> planner.move(S1, source, target)));
          List.of(N1, N2).forEach(cluster::remove);
          List.of(N3, target).forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
          operator.await(
              "the end of the move",
              () ->
                  StalledChangeTest.replicas(cluster, S1)
                      .allMatch(one -> one.replica().membership().self().equals(target)));
          List.of(source, target).forEach(id -> cluster.world().machine(id).crash());
          operator.retryUntilDone("a rebuild", server -> server.admin().rebuild(ShardId.DIRECTORY));
          operator.pause(3 * SECONDS);
          SimOperator.Command<String> retiring =
              server -> server.admin().set(target, State.RETIRED);
          assertEquals(Optional.empty(), operator.ask(N3, retiring));

          cluster.world().machine(source).boot();
          operator.pause(3 * SECONDS);
          assertEquals(Optional.empty(), operator.ask(N3, retiring));
          cluster.world().machine(target).boot();
          operator.await("the shard's report", () -> operator.map().replicasOf(target) == 1);
        });
  }

  @Test
  void aDirectoryOnFullDisksCanStillMove() {
    play(
        (cluster, operator) -> {
          NodeId target = operator.join(new RegionId("r1"));
          List.of(N1, N2, N3).forEach(id -> cluster.setFull(id, true));
          operator.pause(2 * SECONDS);
          var order = new ReplicaPlanner.MembershipOrder(ShardId.DIRECTORY, 0, List.of(target));
          operator.repeat(
              "the move",
              SimOperator.ordering(planner -> List.of(order)),
              map -> map.directory().equals(List.of(target)));
        });
  }

  /// N9: a rebuild from a replica that cannot lead would stop the shard permanently.
  @Test
  void aSurvivorThatCannotLeadRefusesTheRebuild() {
    play(
        (cluster, operator) -> {
          List.of(N1, N2).forEach(cluster::remove);
          SimOperator.Command<ClusterAdmin.Rebuild> rebuilding =
              server ->
                  new ClusterAdmin(withoutReplicas(server), server.local())
                      .rebuild(ShardId.DIRECTORY);
          assertEquals(Optional.empty(), operator.ask(N3, rebuilding));
          assertTrue(
              operator.ask(N3, server -> server.admin().rebuild(ShardId.DIRECTORY)).isPresent());
        });
  }

  /// I6: the first replacement has not started when the second asks, and must not be retired by it.
  @Test
  void ofTwoSimultaneousReplacementsOfOneServerTheSecondIsRefused() {
    for (long micros : new long[] {0, SECONDS}) {
      play(
          (cluster, operator) -> {
            cluster.remove(N3);
            operator.pause(2 * SECONDS);
            assertEquals(1, replaceAtOnce(cluster, operator, N3, N3, micros).size());
            assertEquals(4, operator.map().nodes().size());
          });
    }
  }

  @Test
  void twoServersAreReplacedAtOnce() {
    play(
        (cluster, operator) -> {
          NodeId empty = operator.join(new RegionId("r1"));
          operator.pause(2 * SECONDS);
          List.of(N3, empty).forEach(cluster::remove);
          operator.pause(2 * SECONDS);
          List<NodeId> joined = replaceAtOnce(cluster, operator, N3, empty, 0);
          assertEquals(2, joined.stream().distinct().count());
          for (NodeId lost : List.of(N3, empty)) {
            operator.await(
                lost + " to retire",
                () -> operator.map().node(lost).orElseThrow().state() == State.RETIRED);
          }
        });
  }

  /// N8: four of the five initial servers have created the cluster, and s2 waits for the fifth. If
  /// that server were replaced now, s2 would never start.
  @Test
  void aFounderIsNotReplacedBeforeItsShardsHaveStarted() {
    for (int replicas : new int[] {3, 1}) {
      ControlCluster cluster =
          new ControlCluster(1, ControlPlan.of(5, replicas, Tuning.DEFAULT, 1_000), Trace.silent());
      try {
        SimOperator operator = new SimOperator(cluster, 25 * SECONDS);
        NodeId late = operator.map().shard(new ShardId(2)).orElseThrow().members().getLast();
        cluster.world().machine(late).crash();
        operator.pause(3 * SECONDS);
        assertEquals(Optional.empty(), operator.ask(N1, replacing(cluster.machine(late))));

        cluster.world().machine(late).boot();
        operator.awaitIntactReplicas();
      } finally {
        cluster.close();
      }
    }
  }

  /// N8: the lost server was admitted, but its replica of s2 never answered its peers. After a
  /// cluster change, s2 could never start.
  @Test
  void nothingChangesWhileAShardAwaitsALostFounder() {
    ControlCluster cluster =
        new ControlCluster(1, ControlPlan.of(5, 3, Tuning.DEFAULT, 1_000), Trace.silent());
    try {
      SimOperator operator = new SimOperator(cluster, 25 * SECONDS);
      ShardId shard = new ShardId(2);
      NodeId late = operator.map().shard(shard).orElseThrow().members().getLast();
      cluster.machine(late).setWithheld(Optional.of(shard));
      operator.pause(3 * SECONDS);
      cluster.world().machine(late).crash();
      operator.pause(SECONDS);
      var candidate =
          new ServerReplacement.Candidate(
              new RegionId("r3"), InitialClusterConfig.address(100), 100, NodeId.NONE);
      SimOperator.Command<?> setting = server -> server.changeMap("a setting", map -> map);
      assertEquals(
          Optional.empty(), operator.ask(N1, server -> server.enroll(candidate, Replaces.NONE)));
      assertEquals(Optional.empty(), operator.ask(N1, setting));

      cluster.machine(late).setWithheld(Optional.empty());
      cluster.world().machine(late).boot();
      operator.awaitIntactReplicas();
      cluster.world().machine(late).crash();
      operator.pause(SECONDS);
      assertTrue(operator.ask(N1, setting).isPresent());
    } finally {
      cluster.close();
    }
  }

  /// N7: the rebalancer has begun the retirement, and waits for a pending membership change to
  /// expire.
  @Test
  void anUndrainStopsTheRetirementOfAReplacedServer() {
    play(
        (cluster, operator) -> {
          NodeId old = operator.join(new RegionId("r3"));
          var order = new ReplicaPlanner.MembershipOrder(S1, 0, List.of(old));
          operator.change("an order", map -> PendingMemberChanges.with(map, order));
          cluster.world().machine(old).crash();
          operator.pause(SECONDS);
          List.of(N1, N2, N3).forEach(id -> cluster.machine(id).setWithheld(Optional.of(S1)));
          cluster.add(operator.ask(N1, replacing(cluster.machine(old))).orElseThrow());
          operator.pause(SECONDS);
          cluster.world().machine(old).boot();
          assertTrue(operator.ask(N2, server -> server.admin().set(old, State.IN)).isPresent());

          List.of(N1, N2, N3).forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
          operator.pause(6 * SECONDS);
          assertEquals(State.IN, operator.map().node(old).orElseThrow().state());
        });
  }

  /// N10: a stale report of a copy must not block a retirement. The report commits although its
  /// write times out, and the idle server's next report equals the last acknowledged one.
  @Test
  void anUnacknowledgedReportOfACopyDoesNotBlockARetirement() {
    play(
        (cluster, operator) -> {
          NodeId leader = operator.join(new RegionId("r3"));
          NodeId target = operator.join(new RegionId("r3"));
          StalledChangeTest.move(operator, S1, List.of(leader));
          operator.pause(12 * SECONDS); // The next flush changes the reported size.
          cluster.machine(target).setWithheld(Optional.of(S1));
          SimNetwork network = cluster.world().network();
          network.tamper(
              (from, to, message) ->
                  to.equals(leader)
                          && message instanceof CoordinatorMessage
                          && !(message instanceof CoordinatorMessage.ReadReply)
                      ? List.of()
                      : List.of(0L));
          var _ =
              operator.ask(N1, SimOperator.ordering(planner -> planner.move(S1, leader, target)));
          operator.pause(2 * SECONDS);
          String refusal = refusalToRetire(operator, target);
          assertTrue(refusal.contains("is copying s1"), refusal);

          var cancel = new ReplicaPlanner.MembershipOrder(S1, 1, List.of(leader));
          var _ = operator.ask(N1, SimOperator.ordering(planner -> List.of(cancel)));
          operator.pause(6 * SECONDS);
          network.tamper((from, to, message) -> List.of(0L));

          operator.await(
              "the retirement",
              () -> {
                operator.pause(SECONDS);
                return operator
                    .ask(N1, server -> server.admin().set(target, State.RETIRED))
                    .isPresent();
              });
        });
  }

  private static String refusalToRetire(SimOperator operator, NodeId id) {
    SimOperator.Command<ChangeRefusedException> retiring =
        server ->
            assertThrows(ChangeRefusedException.class, () -> server.admin().set(id, State.RETIRED));
    return String.valueOf(operator.ask(N3, retiring).orElseThrow().getMessage());
  }

  private static SimOperator.Command<NodeMachine> replacing(NodeMachine lost) {
    var candidate =
        new ServerReplacement.Candidate(
            lost.region(), InitialClusterConfig.address(100), 100, NodeId.NONE);
    return server -> server.enroll(candidate, new Replaces.Server(lost.id()));
  }

  /// Two new servers ask n1 and n2. Each starts two seconds after it is admitted.
  private static List<NodeId> replaceAtOnce(
      ControlCluster cluster, SimOperator operator, NodeId first, NodeId second, long gapMicros) {
    List<NodeId> joined = new ArrayList<>();
    for (NodeId at : List.of(N1, N2)) {
      NodeId lost = at.equals(N1) ? first : second;
      long disk = 100 + at.number();
      var candidate =
          new ServerReplacement.Candidate(
              cluster.machine(lost).region(),
              InitialClusterConfig.address(disk),
              disk,
              NodeId.NONE);
      var replaces = new Replaces.Server(lost);
      SimProcess server = cluster.process(at).orElseThrow();
      server.spawn(
          () -> {
            try {
              NodeMachine site = server.enroll(candidate, replaces);
              joined.add(site.id());
              cluster.world().after(2 * SECONDS, () -> cluster.add(site));
            } catch (ChangeRefusedException refusal) {
              assertTrue(String.valueOf(refusal.getMessage()).contains("replaced n3"));
            }
          });
      operator.pause(gapMicros);
    }
    operator.pause(8 * SECONDS);
    return joined;
  }

  private static ControlPlaneHost withoutReplicas(ControlPlaneHost host) {
    return (ControlPlaneHost)
        Proxy.newProxyInstance(
            ControlPlaneHost.class.getClassLoader(),
            new Class<?>[] {ControlPlaneHost.class},
            (proxy, method, arguments) ->
                method.getName().equals("replicas") ? List.of() : method.invoke(host, arguments));
  }
}
