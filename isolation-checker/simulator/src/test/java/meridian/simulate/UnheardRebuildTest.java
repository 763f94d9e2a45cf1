package meridian.simulate;

import static meridian.simulate.Operator.SECONDS;
import static meridian.simulate.StalledChangeTest.choose;
import static meridian.simulate.StalledChangeTest.join;
import static meridian.simulate.StalledChangeTest.play;
import static meridian.simulate.StalledChangeTest.rebuild;
import static meridian.simulate.StalledChangeTest.restartIntoStall;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.State;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.shard.Tuning;
import meridian.sim.Trace;
import org.junit.jupiter.api.Test;

/// Rebuilds that are announced, and that the directory or a survivor has not taken up (rules N9,
/// N15, N17).
class UnheardRebuildTest {
  private static final ShardId S0 = ShardId.DIRECTORY;
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final NodeId N4 = new NodeId(4);
  private static final NodeId N5 = new NodeId(5);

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
                  () -> survivors.forEach(id -> cluster.site(id).setWithheld(Optional.of(S0))));
          assertEquals(survivors, rebuild(operator, erased, S0).orElseThrow().shard().members());
          operator.pause(SECONDS);
          operator.restart(cluster.nodes());
          survivors.forEach(id -> cluster.site(id).setWithheld(Optional.empty()));
          operator.pause(4 * SECONDS);

          assertEquals(Optional.empty(), rebuild(operator, N1, S0));
          operator.await("the rebuild", () -> operator.map().directory().equals(survivors));
          operator.set(lost, State.RETIRED);
        });
  }

  /// n5 misses the first census, and counts as whole. Its pieces show slots that n4 lacks.
  @Test
  void aRebuildThatASurvivorInPiecesIgnoresIsRepeatedWithoutIt() {
    ControlCluster cluster =
        new ControlCluster(1, ControlPlan.of(5, 5, smallPieces(), 1_000), Trace.silent());
    try {
      Operator operator = new Operator(cluster, 25 * SECONDS);
      operator.awaitSetup();
      cluster.world().machine(N5).crash();
      operator.pause(8 * SECONDS);
      cluster.site(N4).setWithheld(Optional.of(S1));
      operator.pause(SECONDS);
      cluster.world().machine(N5).boot();
      StalledChangeTest.awaitClosely(
          cluster,
          operator,
          () -> StalledChangeTest.replicas(cluster, S1).anyMatch(one -> !one.ledger().isWhole()));
      List<NodeId> lost = List.of(N1, N2, N3);
      lost.forEach(cluster::remove);
      operator.pause(SECONDS);
      cluster.site(N4).setWithheld(Optional.empty());
      List.of(S0, S2).forEach(id -> insistOnRebuild(operator, id));

      cluster.site(N5).setWithheld(Optional.of(S1));
      assertEquals(List.of(N4, N5), rebuild(operator, N4, S1).orElseThrow().shard().members());
      cluster.site(N5).setWithheld(Optional.empty());
      operator.pause(3 * SECONDS);
      assertEquals(List.of(N4), rebuild(operator, N4, S1).orElseThrow().shard().members());
      lost.forEach(id -> operator.set(id, State.RETIRED));
      ControlSimulation.judge(cluster, operator);
    } finally {
      cluster.close();
    }
  }

  private static void insistOnRebuild(Operator operator, ShardId id) {
    operator.insist("the rebuild of " + id, server -> server.admin().rebuild(id));
  }

  private static Tuning smallPieces() {
    Tuning base = Tuning.DEFAULT;
    return new Tuning(
        base.timing(),
        base.settings(),
        256,
        20,
        SECONDS,
        10,
        base.clockOffsetMillisMax(),
        base.fastPath());
  }
}
