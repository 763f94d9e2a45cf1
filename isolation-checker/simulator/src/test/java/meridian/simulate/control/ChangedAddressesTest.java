package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.join;
import static meridian.simulate.control.StalledChangeTest.move;
import static meridian.simulate.control.StalledChangeTest.play;

import java.util.List;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.State;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.simulate.cluster.InitialClusterConfig;
import org.junit.jupiter.api.Test;

/// Servers that start with another `--listen` (rule N18).
class ChangedAddressesTest {
  private static final NodeId N1 = new NodeId(1);

  /// One of the two servers leads the directory, and neither knows the other's new address.
  @Test
  void twoServersThatMoveAtOnceFindEachOther() {
    play(
        (cluster, operator) -> {
          List<NodeId> moving = join(operator, 2);
          move(operator, ShardId.DIRECTORY, List.of(moving.get(0), moving.get(1), N1));
          // n1 falls behind, so that it is not elected.
          cluster.world().machine(N1).crash();
          operator.set(N1, State.IN);
          restartElsewhere(cluster, operator, moving);
          cluster.world().machine(N1).boot();
          awaitListedAddresses(cluster, operator, moving);
        });
  }

  /// The servers that have stayed have no replica of the directory.
  @Test
  void aDirectoryWhoseMembersAllMoveReunitesThroughOtherServers() {
    play(
        (cluster, operator) -> {
          List<NodeId> moving = join(operator, 3);
          move(operator, ShardId.DIRECTORY, moving);
          restartElsewhere(cluster, operator, moving);
          awaitListedAddresses(cluster, operator, moving);
        });
  }

  /// Only n4 knows of a join that the rebuild has lost, and it reaches only a follower.
  @Test
  void aServerThatHasMovedKeepsWhatARebuildHasLost() {
    play(
        (cluster, operator) -> {
          NodeId witness = join(operator, 1).getFirst();
          List<NodeId> lost = List.of(N1, new NodeId(2));
          NodeId survivor = new NodeId(3);
          operator.pause(SECONDS);
          cluster.world().machine(survivor).crash();
          NodeId forgotten = join(operator, 1).getFirst();
          operator.pause(2 * SECONDS);
          Stream.concat(lost.stream(), Stream.of(forgotten)).forEach(cluster::remove);
          cluster.world().machine(witness).crash();
          cluster.world().machine(survivor).boot();
          operator.retryUntilDone("a rebuild", server -> server.admin().rebuild(ShardId.DIRECTORY));
          List<NodeId> next = join(operator, 2);
          move(operator, ShardId.DIRECTORY, next);
          move(operator, ShardId.DIRECTORY, List.of(next.get(0), next.get(1), survivor));

          restartElsewhere(cluster, operator, List.of(witness));
          operator.pause(8 * SECONDS);
          move(operator, ShardId.DIRECTORY, List.of(survivor));
          operator.await("the lost join", () -> operator.map().node(forgotten).isPresent());
          operator.set(forgotten, State.RETIRED);
          for (ShardId id : List.of(new ShardId(1), new ShardId(2))) {
            operator.retryUntilDone("the rebuild of " + id, server -> server.admin().rebuild(id));
          }
          lost.forEach(id -> operator.set(id, State.RETIRED));
          awaitListedAddresses(cluster, operator, List.of(witness));
        });
  }

  private static void restartElsewhere(
      ControlCluster cluster, SimOperator operator, List<NodeId> servers) {
    operator.pause(SECONDS);
    servers.forEach(id -> cluster.readdress(id, InitialClusterConfig.address(900 + id.number())));
    operator.restart(servers);
  }

  /// Fails unless the directory records the address on which each server now listens.
  private static void awaitListedAddresses(
      ControlCluster cluster, SimOperator operator, List<NodeId> servers) {
    for (NodeId id : servers) {
      var address = cluster.machine(id).address();
      operator.await(
          "the map to list " + id + " at " + address,
          () -> operator.map().node(id).orElseThrow().address().equals(address));
    }
  }
}
