package meridian.txn;

import java.util.function.UnaryOperator;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// The point in time at which a snapshot transaction reads.
public sealed interface Moment {
  /// The snapshot age at which the nearest replicas can normally answer without waiting, in
  /// microseconds.
  long SETTLED_MICROS = 1_000_000;

  /// A snapshot `agoMicros` before the coordinators' current time. If `isAfterSession` is set, it
  /// is no earlier than the latest timestamp that the session has observed.
  record Recent(long agoMicros, boolean isAfterSession) implements Moment {
    public Recent {
      if (agoMicros < 0) {
        throw new InvalidRequest(
            "the snapshot age is " + SecondsFormatter.format(agoMicros) + ": use 0 or more");
      }
    }
  }

  /// A snapshot at a fixed timestamp.
  record Exactly(Timestamp at) implements Moment {
    public Exactly {
      if (at.equals(Timestamp.ZERO)) {
        throw new InvalidRequest("cannot read at timestamp 0: use a later one");
      }
    }
  }

  /// A snapshot that includes every commit that was acknowledged before the transaction began,
  /// whatever the clocks say. The first read obtains it from the leaders.
  ///
  /// @param isStrict whether the commit validates the reads even without writes, which makes the
  ///   transaction strictly serializable. Its snapshot also follows the rows that it locks
  /// @param scope extends a range that is read to the keys whose leaders are asked with it. Later
  ///   reads of those keys cannot conflict
  record Current(boolean isStrict, UnaryOperator<KeyRange> scope) implements Moment {}

  /// The snapshot of a transaction that its caller commits or rolls back.
  Moment CURRENT = new Current(true, UnaryOperator.identity());

  /// A recent snapshot that includes everything that the session has observed. Nearby replicas
  /// serve it without waiting, unless the session has observed a newer timestamp.
  Moment OF_LATE = new Recent(SETTLED_MICROS, true);
}
