package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import meridian.control.ClusterAdmin;
import meridian.control.ClusterMapSync;
import meridian.control.ControlPlaneHost;
import meridian.directory.Automation;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ReplicaPlanner;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.paxos.PaxosMessage;
import meridian.shard.ShardReplica;
import meridian.shard.Tuning;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.kernel.Trace;
import meridian.storage.LogWrite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rebuilds after a change of members that the directory has not recorded (rules N9, N15).
@Tag("slow")
class StalledChangeTest {
  private static final ShardId S0 = ShardId.DIRECTORY;
  private static final ShardId S1 = new ShardId(1);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final RegionId REGION = new RegionId("r1");

  @Test
  void aStalledChangeIsRebuiltWithoutStoppingAnyServer() {
    play(
        (cluster, operator) -> {
          NodeId lost = operator.join(REGION);
          choose(cluster, operator, S1, List.of(lost, N2, N3));
          cluster.remove(lost);
          cluster.world().machine(N3).crash();
          cluster.machine(N3).openLog().commit(List.of(new LogWrite.Lost(S1)));
          restartIntoStall(cluster, operator, S1);

          assertEquals(Optional.empty(), rebuild(operator, N3, S0));
          ClusterAdmin.Rebuild rebuild = rebuild(operator, N3, S1).orElseThrow();
          assertEquals(List.of(N2, N1), rebuild.shard().members());
          assertEquals(List.of(lost), rebuild.lost());
          move(operator, S1, List.of(N1, N2, N3));
        });
  }

  @Test
  void theSurvivorOfAMoveThatTheDirectoryHasNotRecordedIsFound() {
    play(
        (cluster, operator) -> {
          List<NodeId> next = join(operator, 3);
          choose(cluster, operator, S1, next);
          List.of(N1, N2, N3).forEach(id -> cluster.machine(id).setWithheld(Optional.of(S0)));
          operator.await("the old members to leave", () -> holders(cluster, S1).equals(next));
          next.subList(0, 2).forEach(cluster::remove);
          List.of(N1, N2, N3).forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
          operator.pause(3 * SECONDS);
          assertEquals(0, operator.map().shard(S1).orElseThrow().configuration());

          ClusterAdmin.Rebuild rebuild = rebuild(operator, N2, S1).orElseThrow();
          assertEquals(next.subList(2, 3), rebuild.shard().members());
          assertEquals(next.subList(0, 2), rebuild.lost());
        });
  }

  /// The new members have a majority, but cannot elect a leader without a majority of the previous
  /// members, which may hold chosen entries (N2).
  @Test
  void theNextMembersGoOnWhenAllMembersBeforeAreLost() {
    play(
        (cluster, operator) -> {
          List<NodeId> old = join(operator, 1);
          move(operator, S1, old);
          List<NodeId> next = List.of(N1, N2, N3);
          choose(cluster, operator, S1, next);
          awaitClosely(cluster, operator, () -> knowing(cluster, S1, 2) >= 2);
          old.forEach(cluster::remove);
          restartIntoStall(cluster, operator, S1);
          assertEquals(2, rebuild(operator, N2, S1).orElseThrow().shard().members().size());
        });
  }

  /// The current leader keeps serving, but no successor could be elected.
  @Test
  void theMembersBeforeGoOnUnderLoadWhenAllNextMembersAreLost() {
    play(
        (cluster, operator) -> {
          List<NodeId> lost = join(operator, 3);
          operator.startClients();
          choose(cluster, operator, S1, lost);
          lost.forEach(cluster::remove);
          operator.pause(3 * SECONDS);
          assertEquals(2, rebuild(operator, N1, S1).orElseThrow().shard().members().size());
          move(operator, S1, List.of(N1, N2, N3));
        });
  }

  /// The members that n2 knows do not include the survivor.
  @Test
  void aReplicaThatMissesTheRebuildByALeavingMemberIsErased() {
    play(
        (cluster, operator) -> {
          List<NodeId> lost = join(operator, 2);
          move(operator, S1, List.of(N1));
          choose(cluster, operator, S1, List.of(N2, lost.get(0), lost.get(1)));
          lost.forEach(cluster::remove);
          operator.await("n2 to know the next members", () -> knowing(cluster, S1, 2) == 2);
          cluster.world().machine(N2).crash();
          operator.pause(SECONDS);
          assertEquals(List.of(N1), rebuild(operator, N1, S1).orElseThrow().shard().members());
          operator.pause(2 * SECONDS);
          cluster.world().machine(N2).boot();
        });
  }

  /// The operator has mistaken stopped servers for lost ones. They form a majority of their
  /// configuration.
  @Test
  void aRebuiltDirectoryEndsAMajorityThatReturns() {
    play(
        (cluster, operator) -> {
          move(operator, S0, List.of(N1));
          List<NodeId> stopped = List.of(N2, N3);
          choose(cluster, operator, S0, stopped);
          awaitClosely(
              cluster,
              operator,
              () ->
                  replicas(cluster, S0)
                      .anyMatch(one -> one.replica().acceptor().logBallot().configuration() == 2));
          cluster.machine(N1).setWithheld(Optional.of(S0));
          operator.await("the map", () -> operator.map().directory().equals(stopped));
          operator.pause(2 * SECONDS);
          stopped.forEach(id -> cluster.world().machine(id).crash());
          operator.pause(SECONDS);
          cluster.machine(N1).setWithheld(Optional.empty());
          operator.pause(SECONDS);
          assertEquals(List.of(N1), rebuild(operator, N1, S0).orElseThrow().shard().members());
          operator.pause(3 * SECONDS);
          // If the stopped servers elected a leader, they would read their own map, and only this
          // announcement would tell them of the rebuild.
          assertEquals(
              List.of(List.of(N1)), operator.ask(N1, StalledChangeTest::announced).orElseThrow());
          stopped.forEach(id -> cluster.world().machine(id).boot());
        });
  }

  @Test
  void aSoleMemberGoesOnWhenTheNextMembersAreLost() {
    play(
        (cluster, operator) -> {
          move(operator, S1, List.of(N1));
          NodeId lost = operator.join(REGION);
          choose(cluster, operator, S1, List.of(lost));
          cluster.remove(lost);
          restartIntoStall(cluster, operator, S1);
          ClusterAdmin.Rebuild rebuild = rebuild(operator, N1, S1).orElseThrow();
          assertEquals(List.of(N1), rebuild.shard().members());
          assertEquals(List.of(lost), rebuild.lost());
          assertEquals(Optional.empty(), rebuild(operator, N1, S1), "the command is repeated");
        });
  }

  @Test
  void aSoleMemberOfTheDirectoryIsRebuiltOnlyWithoutAMajorityOfTheNextMembers() {
    play(
        (cluster, operator) -> {
          move(operator, S0, List.of(N1));
          NodeId first = operator.join(REGION);
          NodeId second = operator.join(REGION);
          choose(cluster, operator, S0, List.of(N1, first, second));
          cluster.remove(first);
          cluster.machine(second).setWithheld(Optional.of(S0));
          restartIntoStall(cluster, operator, S0);
          assertEquals(Optional.empty(), rebuild(operator, N1, S0));
          cluster.remove(second);
          operator.pause(SECONDS);
          assertEquals(List.of(first, second), rebuild(operator, N1, S0).orElseThrow().lost());
          List.of(first, second).forEach(operator::joinInPlaceOf);
        });
  }

  /// Returns the member lists that a server announces in one round of map maintenance.
  private static List<List<NodeId>> announced(SimProcess server) throws ChangeRefusedException {
    List<List<NodeId>> announced = new ArrayList<>();
    InvocationHandler recorder =
        (proxy, method, arguments) -> {
          if (method.getName().equals("broadcast")
              && arguments[0] instanceof PaxosMessage.Members m) {
            announced.add(m.configuration().members());
          }
          return method.invoke(server, arguments);
        };
    var host =
        (ControlPlaneHost)
            Proxy.newProxyInstance(
                ControlPlaneHost.class.getClassLoader(),
                new Class<?>[] {ControlPlaneHost.class},
                recorder);
    new ClusterMapSync(host, server.local()).periodicTask().work().run();
    return announced;
  }

  static void play(BiConsumer<ControlCluster, SimOperator> schedule) {
    play(3, schedule);
  }

  static void play(int founders, BiConsumer<ControlCluster, SimOperator> schedule) {
    play(founders, Tuning.DEFAULT, schedule);
  }

  static void play(int founders, Tuning tuning, BiConsumer<ControlCluster, SimOperator> schedule) {
    ControlCluster cluster =
        new ControlCluster(1, ControlPlan.of(founders, founders, tuning, 10_000), Trace.silent());
    try {
      SimOperator operator = new SimOperator(cluster, 25 * SECONDS);
      operator.awaitSetup();
      operator.change("no automation", map -> map.with(Automation.NONE));
      operator.awaitService();
      operator.stopClients();
      schedule.accept(cluster, operator);
      operator.startClients();
      ControlSimulation.verifyRun(cluster, operator);
    } finally {
      cluster.close();
    }
  }

  static void move(SimOperator operator, ShardId id, List<NodeId> next) {
    int present = operator.map().shard(id).orElseThrow().configuration();
    operator.repeat(
        id + " on " + next,
        SimOperator.ordering(
            planner -> List.of(new ReplicaPlanner.MembershipOrder(id, present, next))),
        map -> map.shard(id).orElseThrow().members().equals(next));
  }

  /// Requests a membership change, and returns as soon as a replica knows that the next
  /// configuration is chosen.
  static void choose(ControlCluster cluster, SimOperator operator, ShardId id, List<NodeId> next) {
    operator.pause(2 * SECONDS);
    int present = operator.map().shard(id).orElseThrow().configuration();
    SimProcess server = cluster.process(N1).orElseThrow();
    // Sends the request in the background, since its reply would come too late.
    server.spawn(() -> server.local().order(new ReplicaPlanner.MembershipOrder(id, present, next)));
    awaitClosely(cluster, operator, () -> knowing(cluster, id, present + 1) > 0);
  }

  /// Polls a condition in steps so short that no further message crosses the network once it holds.
  static void awaitClosely(ControlCluster cluster, SimOperator operator, BooleanSupplier isDone) {
    long due = cluster.world().nowMicros() + 5 * SECONDS;
    while (!isDone.getAsBoolean()) {
      assertTrue(cluster.world().nowMicros() < due, "the change does not get that far");
      operator.pause(500);
    }
  }

  private static long knowing(ControlCluster cluster, ShardId id, int configuration) {
    return replicas(cluster, id)
        .filter(one -> one.replica().membership().newest().number() >= configuration)
        .count();
  }

  private static List<NodeId> holders(ControlCluster cluster, ShardId id) {
    return replicas(cluster, id).map(one -> one.replica().membership().self()).toList();
  }

  static List<NodeId> join(SimOperator operator, int servers) {
    return Stream.generate(() -> operator.join(REGION)).limit(servers).toList();
  }

  static void restartIntoStall(ControlCluster cluster, SimOperator operator, ShardId id) {
    operator.pause(SECONDS);
    operator.restart(cluster.nodes());
    operator.pause(4 * SECONDS);
    assertTrue(replicas(cluster, id).allMatch(one -> one.replica().leader().isEmpty()));
  }

  static Stream<ShardReplica> replicas(ControlCluster cluster, ShardId id) {
    return cluster.replicas().filter(replica -> replica.shard().id().equals(id));
  }

  static Optional<ClusterAdmin.Rebuild> rebuild(SimOperator operator, NodeId at, ShardId id) {
    return operator.ask(at, server -> server.admin().rebuild(id));
  }
}
