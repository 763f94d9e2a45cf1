package meridian.simulate;

import static meridian.simulate.Operator.SECONDS;
import static meridian.simulate.StalledChangeTest.play;

import java.util.List;
import meridian.directory.Succession;
import meridian.model.NodeId;
import meridian.runtime.NodeAdmission.Replaces;
import org.junit.jupiter.api.Test;

/// Servers that are to keep the directory before they have read its map (rule N18).
class NewDirectoryMembersTest {
  /// A new server knows only the addresses in the cluster file.
  @Test
  void theDirectoryMovesOnlyToServersThatCanReachEachOther() {
    play(
        (cluster, operator) -> {
          cluster.remove(ControlCluster.COORDINATOR);
          List<NodeId> founders = cluster.servers();
          cluster.interference().begin();
          List<NodeId> next =
              founders.stream().map(old -> joinWithLateMap(cluster, operator, old)).toList();
          // A command would make a new server read the map.
          var drain = Operator.ordering(planner -> planner.drain(founders));
          operator.await(
              "the directory on the new servers",
              () -> {
                var _ = operator.ask(founders.getFirst(), drain);
                operator.pause(SECONDS);
                return operator.map().directory().containsAll(next);
              });
          cluster.interference().end();
        });
  }

  /// Joins through a founder: a new server that admitted another would read the map to do so.
  private static NodeId joinWithLateMap(
      ControlCluster cluster, Operator operator, NodeId replaced) {
    long disk = 20 + replaced.number();
    var candidate =
        new Succession.Candidate(
            cluster.site(replaced).region(), ControlPlan.address(disk), disk, NodeId.NONE);
    Site site =
        operator
            .ask(new NodeId(1), server -> server.enroll(candidate, Replaces.NONE))
            .orElseThrow();
    cluster.interference().withholdMaps(site.id(), 5 * SECONDS);
    cluster.add(site);
    return site.id();
  }
}
