package meridian.federation.agreement;

import java.util.Map;
import java.util.TreeMap;
import meridian.model.ShardId;

/// Tracks the memory that each shard of a server uses for one purpose, and the total.
public final class ShardMemoryUsage {
  /// The memory that each shard may use without counting toward the total.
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

  /// Returns the total minus the usage of the shard that uses the most. Limiting this value instead
  /// of the total lets one shard use any amount, whether it allocates before or after the others.
  public long totalWithoutLargest() {
    return total - byShard.values().stream().reduce(0L, Math::max);
  }
}
