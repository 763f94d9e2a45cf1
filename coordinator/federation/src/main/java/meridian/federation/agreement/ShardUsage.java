package meridian.federation.agreement;

import java.util.Map;
import java.util.TreeMap;
import meridian.model.ShardId;

/// The memory that the shards of a server use for one purpose.
public final class ShardUsage {
  /// A shard that uses no more than this is not counted.
  public static final long RESERVED_BYTES = 64L * 1024;

  private final Map<ShardId, Long> byShard = new TreeMap<>();
  private long total;

  public void set(ShardId shard, long bytes) {
    total -= byShard.getOrDefault(shard, 0L);
    if (bytes > RESERVED_BYTES) {
      byShard.put(shard, bytes);
      total += bytes;
    } else {
      byShard.remove(shard);
    }
  }

  public long total() {
    return total;
  }

  /// A limit on this admits one shard of any size, whatever the order of arrival.
  public long totalWithoutLargest() {
    return total - byShard.values().stream().reduce(0L, Math::max);
  }
}
