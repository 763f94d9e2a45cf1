package meridian.admin;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The state of the whole cluster, as one node collected it from all servers.
///
/// @param verdict the worst severity of the problems, or [#HEALTHY] if there are only notices
/// @param problems worst first

public record ClusterStatus(
    String cluster,
    long atMillis,
    String verdict,
    List<Problem> problems,
    List<Server> servers,
    List<Shard> shards) {
  public static final String HEALTHY = "healthy";

  /// Worth attention, but no fault of the cluster.
  public static final String NOTICE = "notice";

  /// All shards serve, with less redundancy or speed than they should have.
  public static final String DEGRADED = "degraded";

  /// A shard cannot commit.
  public static final String UNAVAILABLE = "unavailable";

  /// Something that an operator should know, and what to do about it.
  public record Problem(String severity, String summary, String remedy) {}

  /// A server that is not retired, or the coordinator that collected the status.
  ///
  /// @param state as in the cluster map
  /// @param up whether it answered, if only with an error
  /// @param error why there is no report
  /// @param failed whether that error is a fault, rather than a refusal or an unknown route
  public record Server(
      String node,
      String region,
      String address,
      String state,
      boolean up,
      Optional<NodeReport> report,
      Optional<String> error,
      boolean failed) {}

  /// A shard, in key order after the directory.
  ///
  /// @param keys `hidden` unless the caller may read its boundaries
  /// @param lag by member that reported, the chosen log entries that it has not applied
  /// @param load recent requests per second
  /// @param changes moves, splits and merges in progress
  /// @param leaderless present during a leaderless period
  public record Shard(
      String shard,
      String keys,
      List<String> members,
      Optional<String> leader,
      SortedMap<String, Long> lag,
      long bytes,
      long load,
      List<String> changes,
      Optional<Boolean> leaderless) {
    /// A leader-based shard.
    public Shard(
        String shard,
        String keys,
        List<String> members,
        Optional<String> leader,
        SortedMap<String, Long> lag,
        long bytes,
        long load,
        List<String> changes) {
      this(shard, keys, members, leader, lag, bytes, load, changes, Optional.empty());
    }
  }
}
