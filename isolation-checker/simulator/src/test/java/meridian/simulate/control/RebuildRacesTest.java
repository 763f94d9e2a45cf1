package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.choose;
import static meridian.simulate.control.StalledChangeTest.join;
import static meridian.simulate.control.StalledChangeTest.move;
import static meridian.simulate.control.StalledChangeTest.play;
import static meridian.simulate.control.StalledChangeTest.rebuild;
import static meridian.simulate.control.StalledChangeTest.restartIntoStall;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import meridian.control.ClusterAdmin;
import meridian.control.ControlPlaneHost;
import meridian.control.LocalClusterMap;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMap.State;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.simulate.cluster.SimProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests rebuilds that race with other rebuilds, slow links and restarts (rules N15, N17).
@Tag("slow")
class RebuildRacesTest {
  private static final ShardId S0 = ShardId.DIRECTORY;
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final NodeId N4 = new NodeId(4);
  private static final NodeId N5 = new NodeId(5);

  /// Each command misses the answer of another replica.
  @Test
  void simultaneousRebuildsOfTheDirectoryDoNotBothTakeEffect() {
    playWithStalledDirectory(
        (cluster, operator) -> {
          cluster.messageFaults().begin();
          cluster.messageFaults().hold(List.of(N1), List.of(N4), 3 * SECONDS);
          cluster.messageFaults().hold(List.of(N3), List.of(N5), 3 * SECONDS);
          List<ClusterMap.Shard> done = new ArrayList<>();
          startRebuild(cluster, N4, done, N1);
          startRebuild(cluster, N5, done, N3);
          operator.pause(SECONDS);
          // Delays messages so that the two commands' announcements would cross.
          cluster.messageFaults().hold(List.of(N4, N5), List.of(N4, N5), 2 * SECONDS);
          operator.pause(4 * SECONDS);
          cluster.messageFaults().end();
          assertTrue(done.size() <= 1, done.toString());
          assertEquals(done.isEmpty(), rebuild(operator, N2, S0).isPresent());
        });
  }

  /// The second command begins before any replica has heard of the first.
  @Test
  void aRebuildOfTheDirectoryInTransitIsNotContradicted() {
    playWithStalledDirectory(
        (cluster, operator) -> {
          cluster.messageFaults().begin();
          cluster.messageFaults().hold(List.of(N1), List.of(N4), 3 * SECONDS);
          List<ClusterMap.Shard> done = new ArrayList<>();
          startRebuild(cluster, N4, done, N1);
          operator.pause(SECONDS);
          cluster.messageFaults().hold(List.of(N4), List.of(N1, N2, N3), 5 * SECONDS);
          operator.await("the first command", () -> !done.isEmpty());
          startRebuild(cluster, N5, done);
          operator.pause(6 * SECONDS);
          cluster.messageFaults().end();
          assertEquals(1, done.size(), done.toString());
        });
  }

  @Test
  void aLostAnnouncementOfTheDirectoryIsRepeated() {
    playWithStalledDirectory(
        (cluster, operator) -> {
          List<NodeId> replicas = List.of(N1, N2, N3);
          cluster.messageFaults().begin();
          cluster.messageFaults().hold(List.of(N1), List.of(N4), 3 * SECONDS);
          List<ClusterMap.Shard> done = new ArrayList<>();
          startRebuild(cluster, N4, done, N1);
          operator.pause(SECONDS);
          replicas.forEach(id -> cluster.machine(id).setWithheld(Optional.of(S0)));
          operator.pause(3 * SECONDS);
          cluster.messageFaults().end();
          replicas.forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
          List<NodeId> survivors = done.getFirst().members();
          operator.await("the rebuild", () -> operator.map().directory().equals(survivors));
        });
  }

  /// n3 was down while n4 joined and became a member. Only n4 has the directory's later commits.
  @Test
  void aServerWhoseMapLacksARunningServerDoesNotRebuildTheDirectory() {
    play(
        (cluster, operator) -> {
          operator.finishUpgrade();
          cluster.world().machine(N3).crash();
          List<NodeId> next = join(operator, 2);
          for (ShardId id : List.of(S1, S2)) {
            move(operator, id, List.of(N4));
          }
          move(operator, S0, next);
          operator.pause(2 * SECONDS);
          List<NodeId> lost = List.of(N1, N2, N5);
          lost.forEach(cluster::remove);
          cluster.world().machine(N3).boot();
          operator.pause(3 * SECONDS);
          assertEquals(Optional.empty(), rebuild(operator, N3, S0));
          assertEquals(List.of(N4), rebuild(operator, N4, S0).orElseThrow().shard().members());
          lost.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  /// n3 does not know that n4 has taken its place. Only n4 has the directory's later commits.
  @Test
  void aRebuildErasesNoReplicaOfAServerThatAnswersLate() {
    play(
        (cluster, operator) -> {
          join(operator, 1);
          operator.pause(2 * SECONDS);
          cluster.machine(N3).setWithheld(Optional.of(S0));
          cluster.messageFaults().begin();
          cluster.messageFaults().withholdMaps(N3, 25 * SECONDS);
          move(operator, S0, List.of(N1, N2, N4));
          List.of(N1, N2).forEach(cluster::remove);
          cluster.machine(N3).setWithheld(Optional.empty());
          operator.pause(SECONDS);
          cluster.messageFaults().hold(List.of(N4), List.of(N3), 3 * SECONDS);
          assertEquals(Optional.empty(), rebuild(operator, N3, S0));
          cluster.messageFaults().end();
          assertEquals(List.of(N4), rebuild(operator, N3, S0).orElseThrow().shard().members());
          for (ShardId id : List.of(S1, S2)) {
            operator.retryUntilDone("the rebuild of " + id, server -> server.admin().rebuild(id));
          }
          List.of(N1, N2).forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  @Test
  void aCoordinatorRebuildsAnyShardButTheDirectory() {
    play(
        (cluster, operator) -> {
          List.of(N2, N3).forEach(cluster::remove);
          operator.pause(2 * SECONDS);
          List<ClusterMap.Shard> done = new ArrayList<>();
          startRebuild(cluster, ControlCluster.COORDINATOR, done);
          operator.pause(3 * SECONDS);
          assertEquals(List.of(), done);
          assertTrue(rebuild(operator, N1, S0).isPresent());
          operator.pause(4 * SECONDS);
          for (ShardId id : List.of(S1, S2)) {
            assertEquals(
                List.of(N1),
                rebuild(operator, ControlCluster.COORDINATOR, id).orElseThrow().shard().members());
          }
        });
  }

  @Test
  void aSecondRebuildFollowsAChangeThatStallsAfterTheFirst() {
    play(
        (cluster, operator) -> {
          List.of(N2, N3).forEach(cluster::remove);
          operator.pause(2 * SECONDS);
          for (ShardId id : List.of(S0, S1, S2)) {
            assertTrue(rebuild(operator, N1, id).isPresent());
            operator.pause(3 * SECONDS);
          }
          List.of(N2, N3).forEach(id -> operator.set(id, State.RETIRED));
          for (ShardId id : List.of(S0, S1)) {
            List<NodeId> next = join(operator, 2);
            choose(cluster, operator, id, List.of(N1, next.get(0), next.get(1)));
            next.forEach(server -> cluster.world().machine(server).crash());
            operator.pause(2 * SECONDS);
            operator.restart(List.of(N1));
            operator.pause(4 * SECONDS);
            assertEquals(List.of(N1), rebuild(operator, N1, id).orElseThrow().shard().members());
            operator.pause(2 * SECONDS);
            next.forEach(server -> cluster.world().machine(server).boot());
            operator.pause(4 * SECONDS);
          }
        });
  }

  /// A node that first sees a rebuilt directory in its own change needs a second transaction to
  /// adopt the map (rule C12).
  @Test
  void aChangeSucceedsIfTheRebuiltDirectoryStopsBeforeItsMapIsAdopted() {
    playWithStalledDirectory(
        (cluster, operator) -> {
          ClusterMap old = operator.map();
          List<NodeId> survivors = rebuild(operator, N1, S0).orElseThrow().shard().members();
          operator.await("the rebuild", () -> operator.map().directory().equals(survivors));
          operator.pause(3 * SECONDS);
          Runnable stop =
              () -> survivors.forEach(id -> cluster.machine(id).setWithheld(Optional.of(S0)));
          SimOperator.Command<ClusterMap> drain =
              server -> {
                LocalClusterMap local =
                    new LocalClusterMap(beforeSecondTransaction(server, stop), old);
                ClusterMap changed =
                    local.change(map -> map.with(map.node(N5).orElseThrow().in(State.DRAINING)));
                assertEquals(old, local.map(), "the map is not adopted");
                return changed;
              };
          ClusterMap changed = operator.ask(N4, drain).orElseThrow();
          assertEquals(State.DRAINING, changed.node(N5).orElseThrow().state());
          survivors.forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
        });
  }

  private static ControlPlaneHost beforeSecondTransaction(ControlPlaneHost host, Runnable fault) {
    AtomicInteger transactions = new AtomicInteger();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("directory") && transactions.incrementAndGet() == 2) {
            fault.run();
          }
          return method.invoke(host, arguments);
        };
    return (ControlPlaneHost)
        Proxy.newProxyInstance(
            ControlPlaneHost.class.getClassLoader(),
            new Class<?>[] {ControlPlaneHost.class},
            handler);
  }

  /// Runs a scenario in which the directory is stalled because the only member of its next
  /// configuration is lost. n4 and n5 have no replica.
  private static void playWithStalledDirectory(BiConsumer<ControlCluster, SimOperator> schedule) {
    play(
        (cluster, operator) -> {
          NodeId lost = join(operator, 3).getLast();
          choose(cluster, operator, S0, List.of(lost));
          cluster.remove(lost);
          restartIntoStall(cluster, operator, S0);
          schedule.accept(cluster, operator);
          operator.set(lost, State.RETIRED);
        });
  }

  /// Starts `rebuild s0`, which adds its result to a list unless it is refused.
  ///
  /// @param dropped servers whose connections close at the end of a census of two seconds
  private static void startRebuild(
      ControlCluster cluster, NodeId at, List<ClusterMap.Shard> done, NodeId... dropped) {
    SimProcess node = cluster.process(at).orElseThrow();
    long closeMicros = cluster.world().nowMicros() + 19 * SECONDS / 10;
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.getName().equals("isUp")
                    && List.of(dropped).contains(arguments[0])
                    && cluster.world().nowMicros() > closeMicros
                ? false
                : method.invoke(node, arguments);
    var host =
        (ControlPlaneHost)
            Proxy.newProxyInstance(
                ControlPlaneHost.class.getClassLoader(),
                new Class<?>[] {ControlPlaneHost.class},
                handler);
    node.spawn(
        () -> {
          try {
            done.add(new ClusterAdmin(host, node.local()).rebuild(S0).shard());
          } catch (ChangeRefusedException refused) {
            cluster.trace("refused", at, String.valueOf(refused.getMessage()));
          }
        });
  }
}
