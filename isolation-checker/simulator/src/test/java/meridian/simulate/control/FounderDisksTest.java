package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap.State;
import meridian.directory.ServerReplacement;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.shard.Tuning;
import meridian.simulate.cluster.NodeMachine;
import meridian.simulate.kernel.Trace;
import org.junit.jupiter.api.Test;

/// Tests lost disks among the five initial servers of a cluster that has never changed. The members
/// of s2 are n3, n4 and n5.
class FounderDisksTest {
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N3 = new NodeId(3);
  private static final NodeId N4 = new NodeId(4);
  private static final NodeId N5 = new NodeId(5);

  private static void play(BiConsumer<ControlCluster, SimOperator> schedule) {
    ControlCluster cluster =
        new ControlCluster(1, ControlPlan.of(5, 3, Tuning.DEFAULT, 1_000), Trace.silent());
    try {
      schedule.accept(cluster, new SimOperator(cluster, 25 * SECONDS));
    } finally {
      cluster.close();
    }
  }

  /// N8: n5 still counts as running, but turns out to be lost. After a cluster change, s2 could
  /// never start.
  @Test
  void nothingChangesWhileAShardAwaitsASilentFounder() {
    play(
        (cluster, operator) -> {
          cluster.machine(N5).setWithheld(Optional.of(S2));
          operator.pause(3 * SECONDS);
          SimOperator.Command<?> setting = server -> server.changeMap("a setting", map -> map);
          assertFalse(operator.ask(N1, setting).isPresent());

          cluster.machine(N5).setWithheld(Optional.empty());
          startEmpty(cluster, List.of(N5));
          operator.awaitIntactReplicas();
          assertTrue(operator.ask(N1, setting).isPresent());
        });
  }

  /// N8: n5 has never run, and the members that could report this are down. After a cluster change,
  /// s2 could never start.
  @Test
  void nothingChangesWhileNoMemberOfAShardAnswers() {
    play(
        (cluster, operator) -> {
          cluster.world().machine(N5).crash();
          operator.pause(3 * SECONDS);
          List.of(N3, N4).forEach(id -> cluster.world().machine(id).crash());
          NodeMachine lost = cluster.machine(N5);
          var candidate =
              new ServerReplacement.Candidate(lost.region(), lost.address(), 100, NodeId.NONE);
          SimOperator.Command<?> replacing =
              server -> server.enroll(candidate, new Replaces.Server(N5));
          assertFalse(operator.ask(N1, replacing).isPresent());

          List.of(N3, N4, N5).forEach(id -> cluster.world().machine(id).boot());
          operator.awaitIntactReplicas();
        });
  }

  /// N8: all members of s2 are in the roster, which does not prove that s2 has started.
  @Test
  void aSilentShardCountsAsUnstartedAlthoughItsMembersHaveRun() {
    play(
        (cluster, operator) -> {
          cluster.machine(N5).setWithheld(Optional.of(S2));
          operator.pause(3 * SECONDS);
          List.of(N3, N4, N5).forEach(id -> cluster.world().machine(id).crash());
          SimOperator.Command<String> refusal =
              server ->
                  assertThrows(
                          ChangeRefusedException.class,
                          () -> server.changeMap("a setting", map -> map))
                      .toString();

          String answer = operator.ask(N1, refusal).orElseThrow();

          assertTrue(answer.contains("no member of s2 answers"), answer);
        });
  }

  /// I3: the empty disks wait for the rebuild, and then join under new numbers.
  @Test
  void aShardIsRebuiltWhileItsEmptyMajorityWaits() {
    List<NodeId> lost = List.of(N4, N5);
    play(
        (cluster, operator) -> {
          operator.awaitSetup();
          operator.awaitService();
          operator.stopClients();
          startEmpty(cluster, lost);
          operator.pause(2 * SECONDS);
          lost.forEach(id -> assertFalse(isConfirmed(cluster, id)));
          assertTrue(operator.ask(N1, server -> server.admin().rebuild(S2)).isPresent());
          for (NodeId id : lost) {
            operator.await(
                "a dismissal", () -> cluster.machine(id).volume().dismissal().isPresent());
            cluster.remove(id);
          }
          lost.forEach(operator::joinInPlaceOf);
          for (NodeId id : lost) {
            operator.await(
                id + " to retire",
                () -> operator.map().node(id).orElseThrow().state() == State.RETIRED);
          }
          StalledChangeTest.move(operator, S2, cluster.servers().subList(2, 5));
          operator.startClients();
          operator.awaitService();
        });
  }

  private static void startEmpty(ControlCluster cluster, List<NodeId> servers) {
    servers.forEach(id -> cluster.world().machine(id).loseDisk());
    servers.forEach(id -> cluster.world().machine(id).boot());
  }

  private static boolean isConfirmed(ControlCluster cluster, NodeId server) {
    return cluster.process(server).orElseThrow().peer().features().isConfirmed();
  }
}
