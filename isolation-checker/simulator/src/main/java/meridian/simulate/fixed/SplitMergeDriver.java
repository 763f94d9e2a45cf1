package meridian.simulate.fixed;

import java.util.List;
import java.util.Optional;
import meridian.directory.ClusterMap;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.simulate.cluster.AdminCommandSender;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.SeededRandom;

/// A simulated operator that splits and merges shards in quick succession, under client load.
final class SplitMergeDriver {
  private static final long POLL_MICROS = 100_000;

  /// The shard limit. Each shard costs simulation time, even while it is idle or awaits removal
  /// after a merge.
  private static final int SHARDS_MAX = 12;

  private final FixedCluster cluster;
  private final SeededRandom chance;
  private final AdminCommandSender commands;
  private boolean isPlanning;
  private ClusterMap counted;

  /// The percentage of polls that start a migration, if none is in progress.
  private final int eagerness;

  /// The percentage of polls that try to withdraw the migration in progress.
  private final int cancelPercent;

  SplitMergeDriver(FixedCluster cluster) {
    this.cluster = cluster;
    this.chance = cluster.world().chance("changes of shards");
    this.commands = new AdminCommandSender(cluster, chance.split("terminal"));
    this.counted = cluster.map();
    this.eagerness = cluster.isSwarm() ? chance.pick(List.of(20, 100, 100)) : 15;
    this.cancelPercent = chance.split("withdrawals").pick(List.of(0, 0, 20));
  }

  void begin() {
    isPlanning = true;
    cluster.mayConvertMapWithin(10 * POLL_MICROS);
    poll();
  }

  /// Stops starting and withdrawing migrations.
  void end() {
    isPlanning = false;
  }

  Optional<String> unfinished() {
    return Optional.of("a command to split or merge does not end")
        .filter(any -> !commands.isIdle());
  }

  private void poll() {
    ClusterMap map = cluster.map();
    if (map.changes() > counted.changes()) {
      count(counted.shardMap(), map.shardMap());
      counted = map;
    }
    if (isPlanning && !map.cuts().isChanging() && chance.percent(eagerness)) {
      splitOrMerge(map.shardMap());
    } else if (isPlanning && map.cuts().isChanging() && chance.percent(cancelPercent)) {
      commands.offer(server -> server.admin().cancelSplit(false));
    }
    cluster.world().after(POLL_MICROS, this::poll);
  }

  private void count(ShardMap before, ShardMap after) {
    if (after.migrations().count() > before.migrations().count()) {
      String end = after.migrations().last().orElseThrow().isWithdrawal() ? "withdrawn " : "";
      before
          .migrations()
          .plan()
          .ifPresent(plan -> cluster.count(end + (plan.founders().isEmpty() ? "merge" : "split")));
    } else if (after.all().size() < before.all().size()) {
      cluster.count("dissolved shard");
    }
  }

  private void splitOrMerge(ShardMap map) {
    Key drawn =
        Key.utf8((char) chance.between('a', 'z') + chance.pick(List.of("", "/list/5", "~")));
    Key at = cluster.splitKeyNear(drawn);
    ShardMap.Shard from = map.owner(at);
    Optional<ShardId> next = from.range().end().map(end -> map.owner(end).id());
    boolean maySplit = cluster.has(DisruptionKind.SPLITS) && map.all().size() < SHARDS_MAX;
    if (cluster.has(DisruptionKind.MERGES)
        && next.isPresent()
        && (!maySplit || chance.percent(60))) {
      commands.offer(
          server ->
              server.changeMap(
                  "a merge",
                  read -> server.admin().splitPlanner(read).merge(from.id(), next.get())));
    } else if (maySplit) {
      commands.offer(
          server ->
              server.changeMap(
                  "a split", read -> server.admin().splitPlanner(read).split(from.id(), at)));
    }
  }
}
