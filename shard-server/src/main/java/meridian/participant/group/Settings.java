package meridian.participant.group;

import meridian.model.Limits;
import meridian.validation.WorkLimits;

/// A participant's timeouts, retention periods and queue limits.
///
/// @param orphanMicros how long a transaction stays undecided before recovery begins; about 3
///   wide-area round trips
/// @param outcomeMillis the minimum retention of an outcome (rule G3); well above the longest
///   transaction
/// @param collectMicros how often the watermark advances
/// @param closedLagMillis how far closed timestamps trail the clock, so that writes in flight stay
///   above them; negative if they lead the clock (rule S9)
/// @param closeMicros how often a leader closes a timestamp, so that followers can serve recent
///   snapshots
/// @param snapshotMillis the minimum retention of old versions for snapshot reads
/// @param aheadMillisMax a proposed timestamp further ahead of the clock is refused
/// @param waitersMax the limit per shard on transactions that wait for locks, and on waiting reads
/// @param unappliedMax the number of unapplied entries beyond which new work is refused
/// @param txnMillisMax how long a transaction's reads can still be validated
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
    WorkLimits budgets) {
  /// The maximum total size of a shard's undecided transactions, unless a single one is larger.
  /// They are part of the shard's metadata, which is sent as one message.
  public static final long UNDECIDED_BYTES_MAX = 12L * 1024 * 1024;

  /// The size limit for the per-range read timestamps in a shard's metadata. Above it, votes wait
  /// until a `ClosedTimestamp` entry makes those timestamps obsolete, so that the metadata fits in
  /// a message (rule M8).
  public static final long FLOOR_BYTES_MAX = 12L * 1024 * 1024;

  /// The link speed that a shard assumes while it waits for large parts (rule R4).
  public static final int SLOW_LINK_BYTES_PER_MICRO = 2;

  /// Returns a copy with another lag and interval for closed timestamps, and another snapshot
  /// retention.
  public Settings withClosedTimestamps(long lagMillis, long everyMicros, long keepMillis) {
    return toBuilder()
        .closedLagMillis(lagMillis)
        .closeMicros(everyMicros)
        .snapshotMillis(keepMillis)
        .build();
  }

  /// Returns a copy that retains transaction outcomes for `millis`. The retention must exceed the
  /// longest transaction, so the transaction time limit is capped at half of it. The garbage
  /// collection interval is capped at a tenth of it.
  public Settings retainingOutcomes(long millis) {
    return toBuilder()
        .outcomeMillis(millis)
        .collectMicros(Math.min(collectMicros, 1_000 * millis / 10))
        .txnMillisMax(Math.min(txnMillisMax, millis / 2))
        .build();
  }

  /// The production settings.
  public static final Settings DEFAULT = builder().build();

  /// Returns a builder that starts with the production settings.
  public static Builder builder() {
    return new Builder();
  }

  /// Returns a builder that starts with these values.
  public Builder toBuilder() {
    var copy = new Builder();
    copy.orphanMicros = orphanMicros;
    copy.outcomeMillis = outcomeMillis;
    copy.collectMicros = collectMicros;
    copy.closedLagMillis = closedLagMillis;
    copy.closeMicros = closeMicros;
    copy.snapshotMillis = snapshotMillis;
    copy.aheadMillisMax = aheadMillisMax;
    copy.waitersMax = waitersMax;
    copy.unappliedMax = unappliedMax;
    copy.txnMillisMax = txnMillisMax;
    copy.budgets = budgets;
    return copy;
  }

  /// A builder, which avoids mixing up the many constructor arguments of the same type.
  public static final class Builder {
    private long orphanMicros = 1_000_000;
    private long outcomeMillis = 600_000;
    private long collectMicros = 10_000_000;
    private long closedLagMillis = 300;
    private long closeMicros = 300_000;
    private long snapshotMillis = 90_000;
    private long aheadMillisMax = Limits.AHEAD_MILLIS_MAX;
    private int waitersMax = 10_000;
    private int unappliedMax = 50_000;
    private long txnMillisMax = Limits.TXN_MILLIS_MAX;
    private WorkLimits budgets = WorkLimits.DEFAULT;

    private Builder() {}

    public Builder orphanMicros(long value) {
      orphanMicros = value;
      return this;
    }

    public Builder outcomeMillis(long value) {
      outcomeMillis = value;
      return this;
    }

    public Builder collectMicros(long value) {
      collectMicros = value;
      return this;
    }

    public Builder closedLagMillis(long value) {
      closedLagMillis = value;
      return this;
    }

    public Builder closeMicros(long value) {
      closeMicros = value;
      return this;
    }

    public Builder snapshotMillis(long value) {
      snapshotMillis = value;
      return this;
    }

    public Builder waitersMax(int value) {
      waitersMax = value;
      return this;
    }

    public Builder unappliedMax(int value) {
      unappliedMax = value;
      return this;
    }

    public Builder txnMillisMax(long value) {
      txnMillisMax = value;
      return this;
    }

    public Builder budgets(WorkLimits value) {
      budgets = value;
      return this;
    }

    public Settings build() {
      return new Settings(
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
          budgets);
    }
  }
}
