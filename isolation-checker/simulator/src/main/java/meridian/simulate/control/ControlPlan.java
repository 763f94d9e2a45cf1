package meridian.simulate.control;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.directory.ClusterMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.ClockBound;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.cluster.LeaderlessSwitcher;
import meridian.simulate.cluster.RandomResourceLimits;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.workload.ListAppendWorkload;
import meridian.simulate.workload.RegisterWorkload;
import meridian.simulate.workload.StandardWorkloads;
import meridian.simulate.workload.Workload;

/// The initial configuration of a control-plane run, drawn from its seed.
///
/// @param farMicros the one-way delay between regions
/// @param mix the kinds of faults
/// @param mixesLevels whether clients use weaker isolation levels and snapshots
public record ControlPlan(
    ClusterMap firstMap,
    ShardLayout layout,
    Tuning tuning,
    long farMicros,
    ClusterProfile profile,
    Set<DisruptionKind> mix,
    Workload workload,
    long thinkMicrosMax,
    boolean mixesLevels)
    implements InitialClusterConfig {
  private static final long THINK_MICROS_MAX = 1_500_000;
  private static final long FAR_MICROS_MAX = 40_000;
  private static final String BOUND = "clocks.bound";
  private static final long AHEAD_MILLIS = 50;
  private static final long SECONDS = 1_000_000;

  /// The flush size in runs with little memory. A state transfer stores one chunk of this size per
  /// flush, and about 25 flushes per second give 1 MB/s. With a much smaller size, transfers would
  /// be so slow that the rebalancer would cancel them to unblock other changes (rule N10).
  private static final long SMALL_FLUSH_BYTES = 40_000;

  public static ControlPlan draw(SeededRandom chance) {
    return draw(chance, Optional.empty());
  }

  /// @param leaderless the number of replicas per shard, if shards use the leaderless policy
  static ControlPlan draw(SeededRandom chance, Optional<Integer> leaderless) {
    int servers = chance.percent(70) ? leaderless.orElse(3) : 5;
    int replicas = leaderless.orElse(servers == 5 && chance.percent(30) ? 5 : 3);
    ShardLayout layout = layout(servers, replicas, chance.percent(15) ? 1 : replicas);
    Set<DisruptionKind> mix = DisruptionKind.draw(chance.split("mix"));
    // No random server loss: only `AdminEpisodes` destroy servers, when the cluster can tolerate
    // it.
    mix.remove(DisruptionKind.LOST_SERVER);
    long farMicros = chance.pick(List.of(1_000L, 10_000L, FAR_MICROS_MAX));
    Tuning usual = tuning(chance, farMicros);
    Tuning tuning = leaderless.isPresent() ? LeaderlessSwitcher.tuning(usual, chance) : usual;
    return new ControlPlan(
        InitialClusterConfig.mapOf(servers, layout),
        layout,
        // Size the write buffer for the closed-timestamp entries that an idle shard logs if the
        // operator sets a clock bound. They accumulate for a round trip, plus the second that a
        // node needs to flush twenty shards.
        RandomResourceLimits.memory(
            tuning,
            (2 * farMicros + SECONDS) / ClockBound.CLOSE_MICROS,
            SMALL_FLUSH_BYTES,
            chance.split("memory")),
        farMicros,
        chance.percent(20) ? ClusterProfile.WITHOUT_IDENTITY : ClusterProfile.CURRENT,
        mix,
        chance.pick(StandardWorkloads.all()),
        chance.pick(List.of(THINK_MICROS_MAX / 3, THINK_MICROS_MAX)),
        chance.flip());
  }

  /// Returns a copy in which most votes can join a group: they rarely conflict, and none takes the
  /// fast path (rule E6).
  ControlPlan forGroups() {
    return new ControlPlan(
        firstMap,
        layout,
        tuning.withFastPath(FastPathSettings.OFF),
        farMicros,
        profile,
        mix,
        RegisterWorkload.blind(),
        THINK_MICROS_MAX,
        mixesLevels);
  }

  /// A new cluster without faults.
  public static ControlPlan of(int servers, int replicas, Tuning tuning, long farMicros) {
    ShardLayout layout = layout(servers, replicas, replicas);
    return new ControlPlan(
        InitialClusterConfig.mapOf(servers, layout),
        layout,
        tuning,
        farMicros,
        ClusterProfile.CURRENT,
        Set.of(),
        new ListAppendWorkload(),
        THINK_MICROS_MAX,
        false);
  }

  /// Returns a layout with the directory shard and two data shards.
  private static ShardLayout layout(int servers, int replicas, int replicasOfLast) {
    Key cut = Key.utf8("m");
    List<ShardMap.Shard> shards =
        List.of(
            new ShardMap.Shard(
                new ShardId(1), KeyRange.of(Key.EMPTY, cut), 1, group(1, replicas, servers)),
            new ShardMap.Shard(
                new ShardId(2), KeyRange.from(cut), 1, group(2, replicasOfLast, servers)));
    return new ShardLayout(new ShardMap(1, shards), group(0, replicas, servers));
  }

  boolean hasSoleReplica() {
    return founders().stream().anyMatch(server -> seat(server).holdsSoleReplica());
  }

  private static List<NodeId> group(int first, int replicas, int servers) {
    return IntStream.range(first, first + replicas)
        .mapToObj(i -> new NodeId(i % servers + 1))
        .toList();
  }

  /// Shortens log and data retention, so that state transfers occur and shards dissolve within a
  /// run.
  private static Tuning tuning(SeededRandom chance, long farMicros) {
    Settings settings =
        Settings.builder()
            .outcomeMillis(20_000)
            .collectMicros(SECONDS)
            .snapshotMillis(10_000)
            .txnMillisMax(10_000)
            .budgets(RandomResourceLimits.budgets(chance.split("budgets"), 2 * farMicros))
            .build();
    return Tuning.builder()
        .settings(settings)
        .flushBytes(1 << 20)
        .flushEntries(200)
        .flushMicros(chance.pick(List.of(SECONDS, 5 * SECONDS)))
        .retainedEntries(chance.pick(List.of(10L, 500L)))
        .fastPath(chance.pick(List.of(FastPathSettings.OFF, FastPathSettings.NEAREST)))
        .build();
  }

  /// Returns the map with a requested clock bound; 0 requests none.
  static ClusterMap withClockBound(ClusterMap map, long millis) {
    return map.with(map.wishes().with(Map.of(BOUND, String.valueOf(millis))));
  }

  @Override
  public ClockBound clocks() {
    return ClockBound.NONE;
  }

  @Override
  public ClockBound clocksWantedBy(ClusterMap map) {
    long millis = Long.parseLong(map.wishes().settings().getOrDefault(BOUND, "0"));
    return millis == 0 ? ClockBound.NONE : new ClockBound(millis, AHEAD_MILLIS);
  }
}
