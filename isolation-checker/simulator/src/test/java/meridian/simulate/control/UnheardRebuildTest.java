package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.choose;
import static meridian.simulate.control.StalledChangeTest.join;
import static meridian.simulate.control.StalledChangeTest.play;
import static meridian.simulate.control.StalledChangeTest.rebuild;
import static meridian.simulate.control.StalledChangeTest.restartIntoStall;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.control.ControlPlaneHost;
import meridian.control.LocalClusterMap;
import meridian.control.LocalReplica;
import meridian.control.ReplicaCensus;
import meridian.directory.ClusterMap.State;
import meridian.directory.ServerReplacement;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.shard.Tuning;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.kernel.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests rebuilds that were announced, but that the directory or a survivor has not acted on (rules
/// N9, N15, N17).
@Tag("slow")
class UnheardRebuildTest {
  private static final ShardId S0 = ShardId.DIRECTORY;
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final NodeId N4 = new NodeId(4);
  private static final NodeId N5 = new NodeId(5);

  /// n4 has no replica, and has only heard the announcement. n6 has joined without its knowledge.
  @Test
  void noServerJoinsBeforeTheDirectoryHasRecordedItsRebuild() {
    play(
        (cluster, operator) -> {
          cluster.remove(ControlCluster.COORDINATOR);
          NodeId witness = join(operator, 2).getLast();
          operator.pause(2 * SECONDS);
          List.of(N3, N4).forEach(id -> cluster.world().machine(id).crash());
          join(operator, 1);
          operator.pause(2 * SECONDS);
          List<NodeId> down = List.of(witness, new NodeId(6));
          down.forEach(id -> cluster.world().machine(id).crash());
          List.of(N1, N2).forEach(cluster::remove);
          List.of(N3, N4).forEach(id -> cluster.world().machine(id).boot());
          cluster.messageFaults().begin();
          cluster.messageFaults().withholdMaps(N3, 25 * SECONDS);
          operator.pause(4 * SECONDS);
          assertTrue(rebuild(operator, N3, S0).isPresent());
          operator.pause(2 * SECONDS);

          var candidate =
              new ServerReplacement.Candidate(
                  new RegionId("r1"), InitialClusterConfig.address(9), 9, NodeId.NONE);
          SimOperator.Command<NodeMachine> joining =
              server -> server.enroll(candidate, Replaces.NONE);
          assertEquals(Optional.empty(), operator.ask(N4, joining));
          assertEquals(
              Optional.empty(),
              operator.ask(
                  N3,
                  server ->
                      new LocalClusterMap(restarted(server), server.local().map())
                          .change(map -> map)));

          cluster.messageFaults().withholdMaps(N3, 3 * SECONDS);
          NodeMachine joined = operator.ask(N4, joining).orElseThrow();
          assertEquals(new NodeId(105), joined.id());
          cluster.add(joined);
          cluster.messageFaults().end();
          down.forEach(id -> cluster.world().machine(id).boot());
          List.of(S1, S2).forEach(id -> insistOnRebuild(operator, id));
          List.of(N1, N2).forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  /// n3 has an old replica. n4 has the newest, and no map that lists it.
  @Test
  void aServerWithoutAMapKeepsItsOwnReplica() {
    play(
        (cluster, operator) -> {
          cluster.world().machine(N3).crash();
          join(operator, 1);
          StalledChangeTest.move(operator, S0, List.of(N1, N2, N4));
          List.of(N1, N2).forEach(cluster::remove);
          // An earlier release accepted the directory without a stored map.
          cluster.machine(N4).store(cluster.plan().firstMap());
          operator.restart(List.of(N4));
          operator.pause(3 * SECONDS);
          assertEquals(Optional.empty(), cluster.process(N4).orElseThrow().local().map().node(N4));
          assertEquals(
              Optional.of(List.of(N4)),
              operator.ask(N4, any -> any.admin().planRebuild(S0).shard().members()));

          cluster.world().machine(N3).boot();
          operator.pause(3 * SECONDS);
          assertEquals(Optional.empty(), rebuild(operator, N4, S0));
          assertEquals(List.of(N4), rebuild(operator, N3, S0).orElseThrow().shard().members());
          List.of(S1, S2).forEach(id -> insistOnRebuild(operator, id));
          List.of(N1, N2).forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  /// Only the replica that the rebuild erases hears of it, and then all servers restart.
  @Test
  void aRebuildOfTheDirectoryThatOnlyAnErasedReplicaKnowsIsFinished() {
    play(
        (cluster, operator) -> {
          NodeId lost = join(operator, 1).getFirst();
          choose(cluster, operator, S0, List.of(lost));
          cluster.remove(lost);
          restartIntoStall(cluster, operator, S0);
          List<NodeId> survivors =
              operator.ask(N1, any -> any.admin().planRebuild(S0)).orElseThrow().shard().members();
          NodeId erased =
              Stream.of(N1, N2, N3).filter(id -> !survivors.contains(id)).findFirst().orElseThrow();
          cluster
              .world()
              .after(
                  SECONDS / 12,
                  () -> survivors.forEach(id -> cluster.machine(id).setWithheld(Optional.of(S0))));
          assertEquals(survivors, rebuild(operator, erased, S0).orElseThrow().shard().members());
          operator.pause(SECONDS);
          operator.restart(cluster.nodes());
          survivors.forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
          operator.pause(4 * SECONDS);

          operator.ask(N1, any -> any.admin().planRebuild(S0));
          operator.pause(3 * SECONDS);
          assertTrue(
              StalledChangeTest.replicas(cluster, S0)
                  .noneMatch(one -> one.group().configuration().isRebuilt()),
              "a dry run changes nothing");

          operator.ask(
              N1,
              any -> {
                any.admin().repeatDirectoryRebuild();
                return true;
              });
          operator.await("the rebuild", () -> operator.map().directory().equals(survivors));
          operator.set(lost, State.RETIRED);
        });
  }

  /// n5 misses the first query for replicas, so its partial state is assumed to be complete. The
  /// chunks that it has received reflect slots that n4 lacks.
  @Test
  void aRebuildThatASurvivorInPiecesIgnoresIsRepeatedWithoutIt() {
    ControlCluster cluster =
        new ControlCluster(1, ControlPlan.of(5, 5, smallPieces(), 1_000), Trace.silent());
    try {
      SimOperator operator = new SimOperator(cluster, 25 * SECONDS);
      operator.awaitSetup();
      cluster.world().machine(N5).crash();
      operator.pause(8 * SECONDS);
      cluster.machine(N4).setWithheld(Optional.of(S1));
      operator.pause(SECONDS);
      cluster.world().machine(N5).boot();
      StalledChangeTest.awaitClosely(
          cluster,
          operator,
          () ->
              StalledChangeTest.replicas(cluster, S1)
                  .anyMatch(one -> !one.shardState().isComplete()));
      List<NodeId> lost = List.of(N1, N2, N3);
      lost.forEach(cluster::remove);
      operator.pause(SECONDS);
      cluster.machine(N4).setWithheld(Optional.empty());
      List.of(S0, S2).forEach(id -> insistOnRebuild(operator, id));

      cluster.machine(N5).setWithheld(Optional.of(S1));
      assertEquals(List.of(N4, N5), rebuild(operator, N4, S1).orElseThrow().shard().members());
      cluster.machine(N5).setWithheld(Optional.empty());
      operator.pause(3 * SECONDS);
      assertEquals(List.of(N4), rebuild(operator, N4, S1).orElseThrow().shard().members());
      lost.forEach(id -> operator.set(id, State.RETIRED));
      ControlSimulation.verifyRun(cluster, operator);
    } finally {
      cluster.close();
    }
  }

  /// A survivor that has heard no announcement, and does not see yet that its replica leads.
  private static ControlPlaneHost restarted(ControlPlaneHost host) {
    List<LocalReplica> following =
        host.replicas().stream()
            .map(
                own ->
                    new LocalReplica(
                        own.shard(),
                        own.range(),
                        own.ballot(),
                        own.configuration(),
                        false,
                        false,
                        own.logged(),
                        false,
                        own.copies(),
                        0,
                        0,
                        Optional.empty(),
                        ShardId.DIRECTORY))
            .toList();
    InvocationHandler handler =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "census" -> new ReplicaCensus();
              case "replicas" -> following;
              default -> method.invoke(host, arguments);
            };
    return (ControlPlaneHost)
        Proxy.newProxyInstance(
            ControlPlaneHost.class.getClassLoader(),
            new Class<?>[] {ControlPlaneHost.class},
            handler);
  }

  private static void insistOnRebuild(SimOperator operator, ShardId id) {
    operator.retryUntilDone("the rebuild of " + id, server -> server.admin().rebuild(id));
  }

  private static Tuning smallPieces() {
    return Tuning.builder()
        .flushBytes(256)
        .flushEntries(20)
        .flushMicros(SECONDS)
        .retainedEntries(10)
        .build();
  }
}
