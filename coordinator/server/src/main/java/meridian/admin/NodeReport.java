package meridian.admin;

import java.util.List;
import java.util.Optional;

/// One node's part of the [ClusterStatus].
///
/// @param recent the activity of the last ten seconds; absent just after a start
/// @param history the requested samples, oldest first
/// @param failingTasks the background tasks that keep failing
public record NodeReport(
    String version,
    HealthReport health,
    NodeStats stats,
    Optional<Sample> recent,
    List<Sample> history,
    Optional<List<FailingTask>> failingTasks,
    Optional<Resources> resources,
    List<String> clientReleases,
    Optional<Storage> storage) {
  /// The state store of a server. The counters start at zero with each process.
  ///
  /// @param runs the most sorted runs of any shard, which grow while merges lag
  /// @param damagedRanges the key ranges that await repair
  /// @param repairs how often damaged data has been replaced by a peer's copy
  public record Storage(
      long fileBytes,
      long runs,
      long scrubbedBytes,
      long scrubPasses,
      long damagedRanges,
      boolean encrypted,
      Optional<Long> repairs) {}

  /// What the node's process uses.
  ///
  /// @param cpuPercent its recent share of all `cores`
  public record Resources(
      Optional<Long> diskFreeBytes,
      Optional<Long> diskBytes,
      long cpuPercent,
      int cores,
      Optional<Long> residentBytes,
      long heapBytes,
      long heapBytesMax) {}

  /// Whether any replica has a log entry or state, unlike those on an empty disk.
  public boolean hasData() {
    return health.shards().orElse(List.of()).stream()
        .anyMatch(replica -> replica.slotLast() > 0 || replica.applied() > 0);
  }

  public boolean isFrom(String cluster, String node) {
    return stats.node().equals(node) && health.cluster().equals(Optional.of(cluster));
  }
}
