package meridian.state;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;

/// How far each shard of the cluster has settled its transactions, as far as this node has heard.
/// All replicas of the node share one instance.
public final class SettledShards {
  private final SortedMap<ShardId, Timestamp> resolved = new TreeMap<>();
  private final SortedMap<ShardId, Timestamp> closed = new TreeMap<>();
  private long closedVersion;

  /// Records a shard's [ShardState#resolvedThrough] and [ShardState#closedThrough].
  public void record(ShardId shard, Timestamp resolvedThrough, Timestamp closedThrough) {
    resolved.merge(shard, resolvedThrough, Timestamp::max);
    if (closedThrough.isAfter(closed(shard))) {
      closed.put(shard, closedThrough);
      closedVersion++;
    }
  }

  /// For each shard, the begin time up to which it has settled all transactions (rule G3).
  public SortedMap<ShardId, Timestamp> resolved() {
    return Collections.unmodifiableSortedMap(resolved);
  }

  /// The timestamp up to which a shard has settled all commits (rule Q4).
  Timestamp closed(ShardId shard) {
    return closed.getOrDefault(shard, Timestamp.ZERO);
  }

  /// A number that changes whenever a result of [#closed] does.
  long closedVersion() {
    return closedVersion;
  }

  public void forgetDissolved(ShardMap map) {
    resolved.keySet().removeIf(map::isDissolved);
    closed.keySet().removeIf(map::isDissolved);
  }
}
