package meridian.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.RoundTripMatrix;
import org.junit.jupiter.api.Test;

/// Rule N31.
class ConcurrentMovesTest {
  private final ReplicaMover mover = new ReplicaMover(ReplicaMover.Limits.DEFAULT);

  private static ClusterMap draining(int servers) {
    return Maps.in(ClusterMap.State.DRAINING, 2, Maps.ofShards(servers, 20, 8));
  }

  private List<NodeId> targets(ClusterMap map) {
    return mover.next(map, _ -> true, ClusterMeasurements.NONE, 0).stream()
        .map(action -> action.order().members().get(1))
        .toList();
  }

  @Test
  void aServerReceivesTwoCopiesAtOnce() {
    assertEquals(Maps.nodes(4, 4), targets(draining(4)));
    assertEquals(Maps.nodes(4, 4), targets(draining(4)));
    assertEquals(
        Maps.nodes(4, 4), targets(draining(4).with(Maps.S1, Maps.configuration(1, 1, 4, 3))));
  }

  @Test
  void aServerSendsFourCopiesAtOnceToDifferentTargets() {
    assertEquals(Maps.nodes(4, 5, 6, 7), targets(draining(9)));
  }

  /// Reports that s1 and s2 have 100 bytes each, and these copies.
  private static ClusterMeasurements reports(
      ClusterMap map, Map<NodeId, Long> copies, Map<NodeId, Long> spareBytes) {
    var shards = new TreeMap<ShardId, ClusterMeasurements.Shard>();
    var amount = new ClusterMeasurements.Amount(100, Optional.empty());
    for (ShardId id : List.of(Maps.S1, Maps.S2)) {
      KeyRange keys = map.shard(id).orElseThrow().shard().range();
      shards.put(
          id,
          new ClusterMeasurements.Shard(
              Ballot.ZERO, keys, amount, 0, amount, new TreeMap<>(copies)));
    }
    return new ClusterMeasurements(shards, RoundTripMatrix.UNKNOWN, new TreeMap<>(spareBytes));
  }

  private List<List<NodeId>> ordersWhileN4Copies(long lag, long millis) {
    ClusterMap map = draining(4);
    return mover
        .next(map, _ -> true, reports(map, Map.of(Maps.n(4), lag), Map.of()), millis)
        .stream()
        .map(action -> action.order().members())
        .toList();
  }

  @Test
  void inheritedCopiesCountUntilTheyStallAndAreWithdrawn() {
    long stall = ReplicaMover.STALL_TIMEOUT_MILLIS + 1;
    assertEquals(List.of(), ordersWhileN4Copies(700, 0));
    assertEquals(List.of(), ordersWhileN4Copies(600, stall));
    assertEquals(Collections.nCopies(2, Maps.nodes(1, 2, 3)), ordersWhileN4Copies(600, 2 * stall));
    assertEquals(Collections.nCopies(2, Maps.nodes(1, 4, 3)), ordersWhileN4Copies(600, 2 * stall));
  }

  @Test
  void anOperatorsStalledCopiesStopCountingWithoutAWithdrawal() {
    assertEquals(List.of(), targets(Maps.ofServers(4)));
    assertEquals(List.of(), ordersWhileN4Copies(700, ForeignCopies.TAKEOVER_MILLIS));
    assertEquals(
        Collections.nCopies(2, Maps.nodes(1, 4, 3)),
        ordersWhileN4Copies(700, 2 * ReplicaMover.STALL_TIMEOUT_MILLIS));
  }

  @Test
  void copiesToOneServerDoNotShareItsFreeSpace() throws ChangeRefusedException {
    NodeId server = Maps.n(1);
    ClusterMap map =
        SiblingMapOperations.joined(
            SiblingMapOperations.joined(Maps.ofServers(3), server, 77), server, 78);
    NodeId first = map.ofDisk(77).orElseThrow().id();
    NodeId second = map.ofDisk(78).orElseThrow().id();
    var planner =
        new ReplicaPlanner(
            map, _ -> true, reports(map, Map.of(), Map.of(first, 150L, second, 150L)));
    assertTrue(planner.moveWithinServer(planner.shard(Maps.S2), server, second).isPresent());
    planner
        .selector()
        .assume(planner.moveWithinServer(planner.shard(Maps.S1), server, first).orElseThrow());
    assertEquals(
        Optional.empty(), planner.moveWithinServer(planner.shard(Maps.S2), server, second));
  }
}
