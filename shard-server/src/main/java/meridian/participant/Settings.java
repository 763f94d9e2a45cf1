package meridian.participant;

import meridian.model.Limits;
import meridian.validation.Budgets;

/// How patient a participant is, and how long it remembers.
///
/// @param orphanMicros an undecided transaction this old is asked after; about 3 wide-area round
///   trips
/// @param outcomeMillis how long an outcome is remembered at least (rule G3); well above the
///   longest transaction
/// @param collectMicros how often the watermark moves on
/// @param closedLagMillis a ClosedTimestamp stays this far behind the clock, so that no write meets
///   it; less than 0 where it is ahead of the clock (rule S9)
/// @param closeMicros how often a leader logs one, so that the present can be read elsewhere soon
/// @param snapshotMillis so far back the state can be read at least: old versions are kept for it
/// @param aheadMillisMax a proposed timestamp further ahead of the clock is refused
/// @param waitersMax most transactions that wait for locks of one shard, and most reads that wait
/// @param unappliedMax most entries appended and not yet applied before new work is refused
/// @param txnMillisMax what a transaction has read can be validated for so long
public record Settings(
    long orphanMicros,
    long outcomeMillis,
    long collectMicros,
    long closedLagMillis,
    long closeMicros,
    long snapshotMillis,
    long aheadMillisMax,
    int waitersMax,
    int unappliedMax,
    long txnMillisMax,
    Budgets budgets) {
  /// Most bytes of undecided transactions in a shard, unless one alone is larger: they are part of
  /// the tables, which are sent as one message.
  static final long UNDECIDED_BYTES_MAX = 12L * 1024 * 1024;

  /// With more bytes of floors in the tables, votes wait until a ClosedTimestamp drops them (rule
  /// M8).
  static final long FLOOR_BYTES_MAX = 12L * 1024 * 1024;

  /// The link speed that a shard assumes while it waits for large parts (rule R4).
  public static final int SLOW_LINK_BYTES_PER_MICRO = 2;

  /// With the default budgets.
  public Settings(
      long orphanMicros,
      long outcomeMillis,
      long collectMicros,
      long closedLagMillis,
      long closeMicros,
      long snapshotMillis,
      long aheadMillisMax,
      int waitersMax,
      int unappliedMax,
      long txnMillisMax) {
    this(
        orphanMicros,
        outcomeMillis,
        collectMicros,
        closedLagMillis,
        closeMicros,
        snapshotMillis,
        aheadMillisMax,
        waitersMax,
        unappliedMax,
        txnMillisMax,
        Budgets.DEFAULT);
  }

  /// For transactions that take as long as they may.
  public Settings(
      long orphanMicros,
      long outcomeMillis,
      long collectMicros,
      long closedLagMillis,
      long closeMicros,
      long snapshotMillis,
      long aheadMillisMax,
      int waitersMax,
      int unappliedMax) {
    this(
        orphanMicros,
        outcomeMillis,
        collectMicros,
        closedLagMillis,
        closeMicros,
        snapshotMillis,
        aheadMillisMax,
        waitersMax,
        unappliedMax,
        Limits.TXN_MILLIS_MAX);
  }

  /// The same, with another way of closing the past and keeping it.
  public Settings closing(long lagMillis, long everyMicros, long keepMillis) {
    return new Settings(
        orphanMicros,
        outcomeMillis,
        collectMicros,
        lagMillis,
        everyMicros,
        keepMillis,
        aheadMillisMax,
        waitersMax,
        unappliedMax,
        txnMillisMax,
        budgets);
  }

  /// The same with another retention of outcomes. A short one also limits the duration of
  /// transactions, which their outcomes must outlast, and makes collection more frequent.
  public Settings retainingOutcomes(long millis) {
    return new Settings(
        orphanMicros,
        millis,
        Math.min(collectMicros, 1_000 * millis / 10),
        closedLagMillis,
        closeMicros,
        snapshotMillis,
        aheadMillisMax,
        waitersMax,
        unappliedMax,
        Math.min(txnMillisMax, millis / 2),
        budgets);
  }

  /// For production.
  public static final Settings DEFAULT =
      new Settings(
          1_000_000,
          600_000,
          10_000_000,
          300,
          300_000,
          90_000,
          Limits.AHEAD_MILLIS_MAX,
          10_000,
          50_000);
}
