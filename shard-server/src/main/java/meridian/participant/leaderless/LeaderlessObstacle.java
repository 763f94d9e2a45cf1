package meridian.participant.leaderless;

import java.util.Locale;

/// Why a shard with the leaderless policy is leader-based.
public enum LeaderlessObstacle {
  CLOCK_BOUND,
  DISK_SPACE,
  /// A split or merge is due or under way.
  MIGRATION,
  /// A transaction has a stage, whose locks only the leader knows (rule L53).
  LARGE_TRANSACTION,

  /// Many keys have concurrent writers, or more requests need the leader than it can claim.
  CONTENTION,
  /// The members are changing, or one of them has lost its votes.
  REPLICA_CHANGE,
  /// The fate of a vote depended on replicas that did not report.
  SILENT_REPLICAS,
  /// The shard has neither three nor five replicas.
  REPLICA_COUNT,
  /// The cluster has not enabled the feature yet.
  UPGRADE,
  /// The leader waits for its own log entries to be applied.
  STARTING;

  /// Returns the name that the status and the metrics show.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
