package meridian.harness.soak;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/// Reads the backlogs of one server from its metrics.
final class Backlogs {
  private static final Pattern SHARD = Pattern.compile("[{,]shard=\"(\\d+)\"");

  private volatile long lastShard = SoakCluster.LETTERS.size();
  private double lastSplitSecond;

  Map<Gauge, Long> read(String metrics, double second) {
    long[] shards =
        SHARD
            .matcher(metrics)
            .results()
            .mapToLong(match -> Long.parseLong(match.group(1)))
            .distinct()
            .toArray();
    long highest = LongStream.of(shards).max().orElse(0);
    if (highest > lastShard) {
      lastShard = highest;
      lastSplitSecond = second;
    }
    return Map.of(
        Gauge.UNAPPLIED, largest(metrics, "meridian_replica_lag_entries"),
        Gauge.QUEUED, largest(metrics, "meridian_queue_length"),
        Gauge.TOMBSTONES, largest(metrics, "meridian_range_tombstones"),
        Gauge.LEASES, largest(metrics, "meridian_leases"),
        Gauge.FEED_LAG, largest(metrics, "meridian_feed_lag_seconds"),
        Gauge.HISTORY, largest(metrics, "meridian_protected_history_seconds"),
        Gauge.SHARDS, (long) shards.length,
        Gauge.SINCE_SPLIT, Math.round(second - lastSplitSecond));
  }

  /// The shards that splits and merges have created.
  long newShards() {
    return lastShard - SoakCluster.LETTERS.size();
  }

  private static long largest(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
        .mapToLong(
            line -> Math.round(Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))))
        .max()
        .orElse(0);
  }
}
