package meridian.directory;

import static meridian.directory.Maps.S0;
import static meridian.directory.Maps.S1;
import static meridian.directory.Maps.S2;
import static meridian.directory.Maps.n;
import static meridian.directory.Maps.nodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.Shard;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import org.junit.jupiter.api.Test;

/// Replica placement keeps a member in a policy's leader region, and on a pinned server (rule B16).
final class LeaderRegionTest {
  private ClusterMap map = Maps.ofServers(5);

  private static Policy ledIn(String region, List<RegionId> regions) {
    return new Policy(Key.EMPTY, regions, 3, false, false, Optional.of(new RegionId(region)));
  }

  private void leadIn(String region) {
    map = map.with(map.wishes().with(Key.EMPTY, Optional.of(ledIn(region, List.of()))));
  }

  private void relocate(int server, String region) {
    Node node = map.node(n(server)).orElseThrow();
    map =
        map.with(
            new Node(node.id(), new RegionId(region), node.address(), node.disk(), node.state()));
  }

  private ReplicaPlanner planner(int... down) {
    return new ReplicaPlanner(map, node -> !nodes(down).contains(node));
  }

  private Shard shard() {
    return map.shard(S1).orElseThrow();
  }

  @Test
  void aShardGainsAMemberInItsLeaderRegion() {
    leadIn("r5");
    assertEquals(Map.of(), map.preferredLeaders());
    assertEquals(nodes(5, 1, 2), planner().conform(shard()).orElseThrow().members());
  }

  @Test
  void membersInTheRegionArePreferredUnlessAllAreThere() {
    relocate(3, "r2");
    leadIn("r2");
    assertEquals(nodes(2, 3), map.preferredLeaders().get(S2));
    relocate(1, "r2");
    assertEquals(Map.of(), map.preferredLeaders());
  }

  @Test
  void theTargetOfASplitIsFirstLedInTheRegion() throws Exception {
    leadIn("r1");
    assertEquals(n(1), planner().founders(shard(), KeyRange.prefix(Key.utf8("c")), 0).getFirst());
  }

  @Test
  void theLastMemberInTheRegionMovesOnlyWithinIt() throws Exception {
    relocate(5, "r2");
    leadIn("r2");
    var refused = assertThrows(ChangeRefusedException.class, () -> planner().move(S1, n(2), n(4)));
    assertTrue(refused.getMessage().contains("leader region r2"), refused::getMessage);
    assertEquals(nodes(1, 5, 3), planner().drain(nodes(2)).getFirst().members());
    assertEquals(nodes(1, 5, 3), planner(2).moveOff(shard(), n(2)).orElseThrow().members());
  }

  @Test
  void aLostOrDrainedRegionIsReplacedElsewhere() throws Exception {
    leadIn("r2");
    assertEquals(nodes(1, 4, 3), planner(2).moveOff(shard(), n(2)).orElseThrow().members());
    assertEquals(nodes(1, 4, 3), planner().drain(nodes(2)).getFirst().members());
  }

  @Test
  void aLeaderRegionMustExistAndBeAllowed() {
    var unknown =
        assertThrows(ChangeRefusedException.class, () -> planner().check(ledIn("r9", List.of())));
    assertTrue(unknown.getMessage().contains("no server is in 'r9'"), unknown::getMessage);
    var outside =
        assertThrows(
            ChangeRefusedException.class,
            () -> planner().check(ledIn("r2", List.of(new RegionId("r1")))));
    assertTrue(outside.getMessage().contains("not among the regions"), outside::getMessage);
  }

  @Test
  void aLeaderRegionIsStoredAndSurvivesAChangeOfTheCommitMode() {
    leadIn("r2");
    Policy changed = new PolicyChange(Key.EMPTY, Optional.empty(), Optional.of(true)).policyIn(map);
    assertEquals(
        Optional.of(new RegionId("r2")), MapJson.policy(MapJson.encode(changed)).leaderRegion());
  }

  @Test
  void balancingLeavesAPinnedReplicaInPlace() {
    relocate(4, "r2");
    map = map.with(new Automation(Duration.ZERO, true));
    assertTrue(balances(Map.of()));
    assertFalse(balances(Map.of(S0, n(2), S1, n(2), S2, n(2))));
  }

  private boolean balances(Map<ShardId, NodeId> pins) {
    var mover = new ReplicaMover(ReplicaMover.Limits.DEFAULT, _ -> pins);
    return !mover.next(map, _ -> true, ClusterMeasurements.NONE, 0).isEmpty();
  }
}
