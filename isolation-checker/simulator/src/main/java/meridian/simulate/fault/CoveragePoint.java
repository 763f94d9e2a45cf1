package meridian.simulate.fault;

import java.util.Locale;

/// A protocol step that some runs must reach, also called a mark. Faults are injected at these
/// steps, and a series of runs reports those that it never reached. [CoveragePointDetector] detects
/// them from outside, so that production code has no hooks.
///
/// Each name seeds a random stream, so renaming a constant changes the run of every seed.
public enum CoveragePoint {
  VOTE_REQUESTED,
  BATCH_SENT,
  DECISION_SENT,
  GROUP_LOGGED,
  PROGRAM_HANDED_ON,
  ID_AT_TWO_COORDINATORS,
  ID_IN_TWO_DIVISIONS,
  OUTCOME_UNKNOWN,
  OUTCOME_FORGOTTEN,
  ORPHAN_QUERIED,
  STALE_VOTE_REPORTED,
  READ_TOO_OLD,
  TURN_GRANTED,
  TURN_AWAITED,
  PROMISE_GIVEN,
  LOG_FETCHED,
  LOG_TRUNCATED,
  LEADERSHIP_HANDED_OVER,
  CONFIGURATION_PROPOSED,
  CONFIGURATION_BEGUN,
  REPLICA_LEFT,
  CESSION_PLANNED,
  KEYS_COPIED,
  PARCEL_ATTACHED,
  CESSION_PROPOSED,
  CESSION_WITHDRAWN,
  HEIR_TOLD,
  OLD_MAP_CORRECTED,
  SHARD_DISSOLVED,
  SNAPSHOT_OFFERED,
  SNAPSHOT_PIECE_SENT,
  ARCHIVED_ENTRIES_SENT,
  STATE_FLUSHED_IN_PIECES,
  GAP_SENT,
  STATE_ERASED,
  VERSION_REPAIRED,
  OUTCOME_REPAIRED,
  LOG_REPAIRED,
  PERIOD_BEGUN,
  PRE_ACCEPT_SENT,
  PRE_ACCEPT_ANSWERED,
  VOTE_PROVEN,
  TRANSACTION_CLAIMED,
  VOTES_REPORTED,
  PERIOD_ENDING,
  PERIOD_ENDED;

  /// Whether only runs with `--leaderless` can reach this step.
  public boolean isLeaderless() {
    return compareTo(PERIOD_BEGUN) >= 0;
  }

  /// Returns the name of this coverage point's counter.
  public String label() {
    return "mark: " + this;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
