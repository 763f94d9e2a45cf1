package meridian.shard;

import java.util.Optional;
import meridian.entry.Command;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.paxos.Log;

/// Finds the shard map that a replica can give back to a rebuilt directory (rule N9).
public final class LoggedShardMapFinder {
  private LoggedShardMapFinder() {}

  /// Returns the newest map that a replica has received. It also searches unapplied log entries,
  /// because a restarted replica applies nothing beyond its last flush until it has a leader.
  public static Optional<ShardMap> newest(ShardReplica replica) {
    Log log = replica.group().log();
    long first = Math.max(log.slotFirst(), replica.shardState().slot() + 1);
    for (long slot = log.slotLast(); slot >= first; slot--) {
      if (log.get(slot).command() instanceof Command.Remap(ShardMap map)
          && !isEndedBy(replica.shard().id(), map)) {
        return Optional.of(map);
      }
    }
    return replica.participant().confirmedMap();
  }

  /// Returns whether this map completes or cancels a migration from `shard`. Such a map is valid
  /// only once its entry is chosen. Any other map was final before it reached this log.
  private static boolean isEndedBy(ShardId shard, ShardMap map) {
    return map.migrations().plan().isEmpty()
        && map.migrations().last().filter(made -> made.from().equals(shard)).isPresent();
  }
}
