package meridian.simulate;

import static meridian.simulate.Operator.SECONDS;
import static meridian.simulate.StalledChangeTest.join;
import static meridian.simulate.StalledChangeTest.move;
import static meridian.simulate.StalledChangeTest.play;

import java.util.List;
import meridian.directory.ClusterMap.State;
import meridian.model.NodeId;
import meridian.model.ShardId;
import org.junit.jupiter.api.Test;

/// Servers that start with another `--listen` (rule N18).
class ChangedAddressesTest {
  private static final NodeId N1 = new NodeId(1);

  /// One of them leads the directory, and neither has the other's address.
  @Test
  void twoServersThatMoveAtOnceFindEachOther() {
    play(
        (cluster, operator) -> {
          List<NodeId> moving = join(operator, 2);
          move(operator, ShardId.DIRECTORY, List.of(moving.get(0), moving.get(1), N1));
          // The founder falls behind, so that it is not elected.
          cluster.world().machine(N1).crash();
          operator.set(N1, State.IN);
          restartElsewhere(cluster, operator, moving);
          cluster.world().machine(N1).boot();
        });
  }

  /// The manual's remedy for a directory whose members have all moved.
  @Test
  void oneMemberAtItsOldAddressReunitesTheDirectory() {
    play(
        (cluster, operator) -> {
          List<NodeId> moving = join(operator, 3);
          move(operator, ShardId.DIRECTORY, moving);
          restartElsewhere(cluster, operator, moving);
          operator.pause(3 * SECONDS);
          NodeId last = moving.getLast();
          cluster.readdress(last, operator.map().node(last).orElseThrow().address());
          operator.restart(List.of(last));
        });
  }

  private static void restartElsewhere(
      ControlCluster cluster, Operator operator, List<NodeId> servers) {
    operator.pause(SECONDS);
    servers.forEach(id -> cluster.readdress(id, ControlPlan.address(900 + id.number())));
    operator.restart(servers);
  }
}
