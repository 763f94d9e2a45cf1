package meridian.directory;

import static meridian.directory.Maps.S0;
import static meridian.directory.Maps.S1;
import static meridian.directory.Maps.S2;
import static meridian.directory.Maps.configuration;
import static meridian.directory.Maps.in;
import static meridian.directory.Maps.n;
import static meridian.directory.Maps.nodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.directory.ClusterMap.State;
import meridian.log.Configuration;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import org.junit.jupiter.api.Test;

/// What a directory gets back after a rebuild from a replica that lagged (rule N10).
class RebuildsTest {
  private static final ShardId S3 = new ShardId(3);

  /// The directory goes on from n3. n4 is down, and was not a member.
  private final ClusterMap rebuilt =
      Rebuilds.begun(Maps.ofServers(4), configuration(1_000, 3), n(3)::equals);

  private static ClusterMap planned(ClusterMap map) throws Refused {
    return new Cutter(map, new Planner(map, node -> true)).split(S2, Key.utf8("t"));
  }

  private static ClusterMap split(ClusterMap map) throws Refused {
    return map.with(planned(map).shardMap().ceded(Timestamp.ofMicros(1_000_000)));
  }

  @Test
  void everyServerButTheLostMembersIsAwaitedUntilItIsHeardOrRetired() {
    assertEquals(1, Rebuilds.generation(rebuilt));
    assertEquals(nodes(3, 4), List.copyOf(Rebuilds.awaited(rebuilt)));
    ClusterMap heard = Rebuilds.heard(rebuilt, n(3));
    assertEquals(nodes(4), List.copyOf(Rebuilds.awaited(heard)));
    assertTrue(Rebuilds.awaited(in(State.RETIRED, 4, heard)).isEmpty());
    assertTrue(Rebuilds.heard(heard, n(4)).wishes().settings().isEmpty());
  }

  @Test
  void serversMembersSplitsAndTheClockRuleComeBack() throws Refused {
    ClockRule rule = new ClockRule(4, new ClockBound(10, 50), true);
    ClusterMap earlier =
        ClockRows.with(split(in(State.RETIRED, 4, Maps.ofServers(5))), rule)
            .with(S0, configuration(2, 1, 2, 3))
            .with(S3, configuration(2, 1, 3, 5));
    ClusterMap merged = Rebuilds.merged(rebuilt, earlier);
    assertEquals(earlier.nodes(), merged.nodes());
    assertEquals(earlier.shardMap(), merged.shardMap());
    assertEquals(nodes(3), merged.directory());
    assertEquals(rule, ClockRows.rule(merged, ClockBound.NONE));
    assertEquals(nodes(3, 5), List.copyOf(Rebuilds.awaited(merged)));
    assertEquals(merged, Rebuilds.merged(merged, earlier));
    assertEquals(merged, Rebuilds.merged(merged, Maps.ofServers(4)), "an older map adds nothing");
  }

  @Test
  void aSplitComesBackFromTheLogOfItsHeir() throws Refused {
    ShardMap planned = planned(Maps.ofServers(4)).shardMap();
    ShardMap made = split(Maps.ofServers(4)).shardMap();
    assertEquals(planned, Rebuilds.merged(rebuilt, S2, planned).shardMap());
    assertEquals(rebuilt, Rebuilds.merged(rebuilt, S2, made), "the heir may lack the keys");
    ClusterMap merged = Rebuilds.merged(rebuilt, S3, made);
    assertEquals(made, merged.shardMap());
    assertEquals(merged, Rebuilds.merged(merged, S2, planned));
  }

  @Test
  void aSecondRebuildWithFewerSurvivorsHasAHigherNumber() throws Refused {
    ClusterMap map = Maps.ofServers(5).with(S1, configuration(1, 1, 2, 3, 4, 5));
    Configuration first = new Planner(map, nodes(4, 5)::contains).rebuild(S1);
    Configuration second = new Planner(map, nodes(5)::contains).rebuild(S1);
    assertTrue(Rebuilds.generation(second.number()) > Rebuilds.generation(first.number()));
  }
}
