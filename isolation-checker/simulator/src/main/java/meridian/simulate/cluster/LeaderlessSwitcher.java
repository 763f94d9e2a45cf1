package meridian.simulate.cluster;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.participant.group.Settings;
import meridian.shard.Tuning;
import meridian.simulate.kernel.SeededRandom;
import meridian.storage.Feature;
import meridian.validation.WorkLimits;

/// Switches the leaderless policy of single shards on and off. Each node learns of a switch at a
/// different time.
///
/// Switches are not stored in the directory shard, because that would prevent the run from
/// injecting most other faults. A stored policy fixes shard boundaries and replica counts. Storing
/// it also changes the map, after which no server may restart with an empty disk.
/// [meridian.simulate.control.CommitPolicyEpisode] tests stored policies.
public final class LeaderlessSwitcher {
  private static final long SECONDS = 1_000_000;
  private static final long POLL_MICROS = 100_000;
  private static final int LEADERLESS_PERCENT = 80;

  private final SimulatedCluster cluster;
  private final SeededRandom chance;
  private final long pauseMicrosMax;
  private final Map<ShardId, Boolean> isLeaderless = new TreeMap<>();
  private boolean isSwitching = true;

  public LeaderlessSwitcher(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.chance = cluster.world().chance("leaderless policy");
    this.pauseMicrosMax = chance.pick(List.of(SECONDS, 4 * SECONDS, 20 * SECONDS));
    redraw();
    publish();
  }

  /// Returns the tuning with, in most runs, a higher contention threshold, so that shards stay
  /// leaderless under the contended workloads. Above the threshold a shard leaves leaderless mode,
  /// to avoid extra rounds and starvation (rule O15).
  public static Tuning tuning(Tuning usual, SeededRandom chance) {
    Settings base = usual.settings();
    var budgets =
        new WorkLimits(
            base.budgets().scanKeysMax(),
            base.budgets().horizonSamplesMax(),
            chance.split("claimed votes").percent(75)
                ? Long.SIZE
                : base.budgets().contendedKeysMax(),
            base.budgets().indexPositionsMin());
    return usual.toBuilder().settings(base.toBuilder().budgets(budgets).build()).build();
  }

  /// Stops switching policies. Leaving leaderless mode would clear stuck leaderless transactions,
  /// and so hide them from the checks.
  public void stopSwitching() {
    isSwitching = false;
  }

  private void redraw() {
    if (isSwitching) {
      isLeaderless.clear();
      cluster.world().after(chance.between(POLL_MICROS, pauseMicrosMax), this::redraw);
    }
  }

  private void publish() {
    cluster.request(Feature.LEADERLESS);
    List<ShardId> shards =
        cluster.map().shardMap().shards().stream()
            .map(ShardMap.Shard::id)
            .filter(
                shard ->
                    isLeaderless.computeIfAbsent(shard, _ -> chance.percent(LEADERLESS_PERCENT)))
            .toList();
    for (NodeId node : cluster.nodes()) {
      cluster
          .process(node)
          .filter(_ -> chance.flip())
          .ifPresent(process -> process.setLeaderless(shards));
    }
    cluster.world().after(POLL_MICROS, this::publish);
  }
}
