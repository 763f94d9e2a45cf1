package meridian.txn;

import java.util.Optional;
import meridian.model.Isolation;
import meridian.model.Limits;
import meridian.model.TxnId;

/// The time limits, read mode and isolation level of a transaction.
///
/// @param timeoutMicros the timeout for all attempts together, in microseconds
/// @param operationMicros the timeout for each read and for the commit, in microseconds; a read
///   that exceeds it aborts the transaction
/// @param attemptsMax the maximum number of attempts; 1 for a body that cannot run again
/// @param reads the consistency mode of its reads
/// @param isolation the level at which its commit is validated, regardless of other transactions'
///   levels (rule S4)
/// @param moment the point in time for snapshot reads
/// @param hasLifetime whether `timeoutMicros` holds for a transaction of any size. Otherwise one
///   that outgrows its buffer may last as long as any
/// @param id see [#onceAs]
public record TxnOptions(
    long timeoutMicros,
    long operationMicros,
    int attemptsMax,
    Reads reads,
    Isolation isolation,
    Moment moment,
    boolean hasLifetime,
    Optional<TxnId> id) {
  /// The consistency mode of a transaction's reads.
  public enum Reads {
    /// The commit validates the reads.
    VALIDATED,
    /// A single read that is strictly serializable by itself if one shard can serve it, and so
    /// misses no commit (rule S5). Otherwise a commit without writes validates it.
    STRICT,
    /// Reads return what the nearest replica has applied. The data is committed but may be stale,
    /// by different amounts for different keys.
    NEAREST,
    /// All reads use one timestamp on every shard, so they never show part of a transaction (rule
    /// S8).
    SNAPSHOT,
    /// A snapshot at the current time, which is strictly serializable if the cluster has a clock
    /// bound. While clocks exceed that bound, this falls back to [#STRICT].
    NOW
  }

  private static final long MICROS_MAX = Limits.TXN_LIFETIME_MILLIS_MAX * 1_000;

  public TxnOptions {
    requireTime(timeoutMicros);
    requireTime(operationMicros);
    if (attemptsMax < 1) {
      throw new InvalidRequest(
          "the maximum number of attempts is " + attemptsMax + ": use 1 or more");
    }
    if (isolation.isSnapshot() && reads != Reads.SNAPSHOT) {
      throw new InvalidRequest(
          "a transaction of level " + isolation.label() + " reads a snapshot, not " + reads);
    }
  }

  /// Returns options for a strictly serializable transaction that is retried until its timeout.
  public static TxnOptions within(long timeoutMicros) {
    return new TxnOptions(
        timeoutMicros,
        timeoutMicros,
        Integer.MAX_VALUE,
        Reads.VALIDATED,
        Isolation.STRICT_SERIALIZABLE,
        Moment.OF_LATE,
        false,
        Optional.empty());
  }

  /// Returns a copy with the given timeout for each operation.
  public TxnOptions eachWithin(long micros) {
    return new TxnOptions(timeoutMicros, micros, attemptsMax, reads, isolation, moment, true, id);
  }

  /// Returns a copy with the given maximum number of attempts.
  public TxnOptions atMost(int attempts) {
    return new TxnOptions(
        timeoutMicros, operationMicros, attempts, reads, isolation, moment, hasLifetime, id);
  }

  /// Returns a copy for a single blind write that is attempted once, under a given ID and no other.
  /// Other clients may send the same write under that ID, so an abort only says that this copy has
  /// had no effect (rule C41).
  public TxnOptions onceAs(TxnId txn) {
    return new TxnOptions(
        timeoutMicros, operationMicros, 1, reads, isolation, moment, hasLifetime, Optional.of(txn));
  }

  /// Returns a copy with the given read mode.
  public TxnOptions reading(Reads other) {
    return new TxnOptions(
        timeoutMicros, operationMicros, attemptsMax, other, isolation, moment, hasLifetime, id);
  }

  /// Returns a copy that reads a snapshot at the given point in time.
  public TxnOptions readingAsOf(Moment other) {
    return new TxnOptions(
        timeoutMicros,
        operationMicros,
        attemptsMax,
        Reads.SNAPSHOT,
        isolation,
        other,
        hasLifetime,
        id);
  }

  /// Returns a copy with the given isolation level and the matching read mode.
  public TxnOptions at(Isolation level) {
    Reads suited =
        switch (level) {
          case STRICT_SERIALIZABLE, SERIALIZABLE -> Reads.VALIDATED;
          case SNAPSHOT, PARALLEL_SNAPSHOT -> Reads.SNAPSHOT;
          case READ_COMMITTED -> Reads.NEAREST;
        };
    return new TxnOptions(
        timeoutMicros,
        operationMicros,
        attemptsMax,
        suited,
        level,
        new Moment.Recent(Moment.SETTLED_MICROS, level != Isolation.PARALLEL_SNAPSHOT),
        hasLifetime,
        id);
  }

  private static void requireTime(long micros) {
    if (micros < 1) {
      throw new InvalidRequest(
          "the timeout is %s: use more than 0 s and at most %s"
              .formatted(SecondsFormatter.format(micros), SecondsFormatter.format(MICROS_MAX)));
    }
    if (micros > MICROS_MAX) {
      throw new InvalidRequest(
          "the timeout is %s, the limit is %s: use a shorter timeout and split the transaction"
              .formatted(SecondsFormatter.format(micros), SecondsFormatter.format(MICROS_MAX)));
    }
  }

  /// Returns the name, in recorded histories, of the guarantee for a read-only transaction. A
  /// transaction that writes is validated at its isolation level, and gets at least this guarantee.
  public String level() {
    if (moment instanceof Moment.Current current) {
      return current.isStrict() ? isolation.label() : "session-serializable";
    }
    boolean isOfSession = moment instanceof Moment.Recent(var ago, var after) && after;
    return switch (isolation) {
      case SNAPSHOT -> isOfSession ? "session-snapshot" : isolation.label();
      case PARALLEL_SNAPSHOT, READ_COMMITTED -> isolation.label();
      case STRICT_SERIALIZABLE, SERIALIZABLE ->
          switch (reads) {
            case VALIDATED, STRICT, NOW -> isolation.label();
            case SNAPSHOT -> isOfSession ? "session-serializable" : "serializable";
            case NEAREST -> "read-committed";
          };
    };
  }
}
