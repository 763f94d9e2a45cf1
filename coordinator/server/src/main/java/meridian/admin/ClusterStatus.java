package meridian.admin;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The state of the whole cluster, as one node collected it from all servers.
///
/// @param verdict the worst severity of the problems, or [#HEALTHY] if there are only notices
/// @param problems worst first
/// @param backups the newest first; absent if the node does not know them

public record ClusterStatus(
    String cluster,
    long atMillis,
    String verdict,
    List<Problem> problems,
    List<Server> servers,
    List<Shard> shards,
    Optional<List<BackupStatus>> backups) {
  public static final String HEALTHY = "healthy";

  /// The severity of a condition that deserves attention but is not a cluster fault.
  public static final String NOTICE = "notice";

  /// The severity when all shards serve, but with reduced redundancy or speed.
  public static final String DEGRADED = "degraded";

  /// The severity when a shard cannot commit.
  public static final String UNAVAILABLE = "unavailable";

  /// Something that an operator should know, and what to do about it.
  public record Problem(String severity, String summary, String remedy) {}

  /// A server that is not retired, or the coordinator that collected the status.
  ///
  /// @param state as in the cluster map
  /// @param up whether the server answered, even if the answer was an error
  /// @param error why there is no report
  /// @param failed whether that error is a fault, rather than a refusal or an unknown route
  /// @param silent present if not even its host answered, so that it may be running beyond a
  ///   partition
  public record Server(
      String node,
      String region,
      String address,
      String state,
      boolean up,
      Optional<NodeReport> report,
      Optional<String> error,
      boolean failed,
      Optional<Boolean> silent) {
    public Server(
        String node,
        String region,
        String address,
        String state,
        boolean up,
        Optional<NodeReport> report,
        Optional<String> error,
        boolean failed) {
      this(node, region, address, state, up, report, error, failed, Optional.empty());
    }
  }

  /// A shard's status. Shards are listed in key order, after the directory.
  ///
  /// @param keys the key range, or `hidden` if the caller may not read its boundaries
  /// @param lag for each member that reported, the number of chosen log entries that it has not
  ///   applied
  /// @param load recent requests per second
  /// @param changes the moves, splits and merges in progress
  /// @param leaderless present while the shard is in leaderless mode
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
    /// Creates the status of a leader-based shard.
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
