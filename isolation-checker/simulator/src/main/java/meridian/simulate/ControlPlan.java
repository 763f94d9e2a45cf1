package meridian.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.directory.ClockRows;
import meridian.directory.ClusterMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.node.Input;
import meridian.participant.Settings;
import meridian.paxos.FastPath;
import meridian.paxos.Timing;
import meridian.shard.Layout;
import meridian.shard.Tuning;
import meridian.sim.Chance;

/// The cluster file of a run of the control plane, drawn from its seed.
///
/// @param farMicros the one-way delay between regions
record ControlPlan(ClusterMap firstMap, Layout layout, Tuning tuning, long farMicros) {
  private static final String BOUND = "clocks.bound";
  private static final long AHEAD_MILLIS = 50;
  private static final long SECONDS = 1_000_000;

  static ControlPlan draw(Chance chance) {
    int servers = chance.percent(70) ? 3 : 5;
    return of(
        servers,
        servers == 5 && chance.percent(30) ? 5 : 3,
        tuning(chance),
        chance.pick(List.of(1_000L, 10_000L, 40_000L)));
  }

  /// Servers in regions of their own, the directory, and two shards.
  static ControlPlan of(int servers, int replicas, Tuning tuning, long farMicros) {
    SortedMap<NodeId, ClusterMap.Node> nodes = new TreeMap<>();
    for (int i = 1; i <= servers; i++) {
      NodeId id = new NodeId(i);
      nodes.put(
          id, new ClusterMap.Node(id, new RegionId("r" + i), address(i), 0, ClusterMap.State.IN));
    }
    List<KeyRange> ranges =
        List.of(KeyRange.of(Key.EMPTY, Key.utf8("m")), KeyRange.from(Key.utf8("m")));
    List<ShardMap.Shard> shards = new ArrayList<>();
    for (int i = 1; i <= ranges.size(); i++) {
      shards.add(
          new ShardMap.Shard(new ShardId(i), ranges.get(i - 1), 1, group(i, replicas, servers)));
    }
    Layout layout = new Layout(new ShardMap(1, shards), group(0, replicas, servers));
    SortedMap<ShardId, ClusterMap.Shard> all = new TreeMap<>();
    layout.shards().forEach(shard -> all.put(shard.id(), new ClusterMap.Shard(shard, 0)));
    return new ControlPlan(new ClusterMap(0, nodes, all), layout, tuning, farMicros);
  }

  private static List<NodeId> group(int first, int replicas, int servers) {
    return IntStream.range(first, first + replicas)
        .mapToObj(i -> new NodeId(i % servers + 1))
        .toList();
  }

  static HostPort address(long machine) {
    return new HostPort("machine" + machine, 7101);
  }

  /// Short logs and memories, so that states are transferred and shards dissolve within a run.
  private static Tuning tuning(Chance chance) {
    Settings base = Settings.DEFAULT;
    Settings settings =
        new Settings(
            base.orphanMicros(),
            20_000,
            SECONDS,
            base.closedLagMillis(),
            base.closeMicros(),
            10_000,
            base.aheadMillisMax(),
            base.waitersMax(),
            base.unappliedMax(),
            10_000);
    return new Tuning(
        Timing.WIDE_AREA,
        settings,
        1 << 20,
        200,
        chance.pick(List.of(SECONDS, 5 * SECONDS)),
        chance.pick(List.of(10L, 500L)),
        Tuning.DEFAULT.clockOffsetMillisMax(),
        chance.pick(List.of(FastPath.OFF, FastPath.NEAREST)));
  }

  /// A map that asks for a clock bound; 0 for none.
  static ClusterMap withClockBound(ClusterMap map, long millis) {
    return map.with(map.wishes().with(Map.of(BOUND, String.valueOf(millis))));
  }

  static ClockBound wantedClocks(ClusterMap map) {
    long millis = Long.parseLong(map.wishes().settings().getOrDefault(BOUND, "0"));
    return millis == 0 ? ClockBound.NONE : new ClockBound(millis, AHEAD_MILLIS);
  }

  static ClockRule rule(ClusterMap map) {
    return ClockRows.rule(map, ClockBound.NONE);
  }

  /// A map as an input of a node.
  Input mapped(ClusterMap map) {
    ClockRule rule = rule(map);
    Settings closing = tuning.under(rule.bound()).settings();
    var clocks = new Input.Mapped.Clocks(rule, closing.closedLagMillis(), closing.closeMicros());
    return new Input.Mapped(
        map.shardMap(),
        map.directory(),
        Optional.empty(),
        Optional.of(clocks).filter(any -> rule.isChanged()));
  }
}
