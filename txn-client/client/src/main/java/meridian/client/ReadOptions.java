package meridian.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.InvalidRequest;
import meridian.txn.Moment;
import meridian.txn.TxnOptions;

/// Options for reads outside a read-write transaction.
///
/// @param reads the consistency mode; `STRICT` is strictly serializable
/// @param moment the point in time for snapshot reads
/// @param timeout the timeout, or empty to use that of the database
public record ReadOptions(TxnOptions.Reads reads, Moment moment, Optional<Duration> timeout) {
  /// Strictly serializable reads, which reflect a single point in time between request and
  /// response. Requires a round trip to the shard's leader and from there to a majority of
  /// replicas.
  public static final ReadOptions STRICT =
      new ReadOptions(TxnOptions.Reads.STRICT, Moment.OF_LATE, Optional.empty());

  /// Reads from the nearest replica. The data is committed but may be stale, by different amounts
  /// for different keys. Needs no wide-area round trip if a replica is nearby.
  public static final ReadOptions NEAREST =
      new ReadOptions(TxnOptions.Reads.NEAREST, Moment.OF_LATE, Optional.empty());

  /// Reads a consistent snapshot of all shards from the nearest replicas. The snapshot is about one
  /// second old, or as of the session's latest read or write if that is later. A session therefore
  /// sees its own writes, and its reads are monotonic.
  ///
  /// Needs no wide-area round trip if a replica is nearby, but may wait up to one second for a
  /// recent write to reach that replica. All callers of a [Database] share one session unless they
  /// use [Database#newSession].
  public static final ReadOptions SESSION = asOf(Moment.OF_LATE);

  /// Strictly serializable reads from the nearest replicas, at the current time of their clocks.
  /// Needs no wide-area round trip if a replica is nearby.
  ///
  /// The cluster file must specify a maximum clock skew, which increases the latency of every
  /// write. While the observed skew exceeds that bound, reads go to the leaders as with [#STRICT].
  public static final ReadOptions NOW =
      new ReadOptions(TxnOptions.Reads.NOW, Moment.OF_LATE, Optional.empty());

  /// Returns options like [#SESSION] with the given snapshot age. If the session has observed a
  /// later timestamp, reads use that timestamp and may wait as with `SESSION`; [#maxStaleness]
  /// avoids this wait.
  ///
  /// @throws PermanentException if `age` is negative
  public static ReadOptions stale(Duration age) {
    try {
      return asOf(new Moment.Recent(TimeUnit.MICROSECONDS.convert(age), true));
    } catch (InvalidRequest wrong) {
      throw BlockingSession.translated(wrong);
    }
  }

  /// Returns options that read a consistent snapshot of all shards no older than `age`, regardless
  /// of what the session has read or written. With an age of two seconds or more, reads do not wait
  /// unless the nearest replicas lag by more than that.
  ///
  /// @throws PermanentException if `age` is negative
  public static ReadOptions maxStaleness(Duration age) {
    try {
      return asOf(new Moment.Recent(TimeUnit.MICROSECONDS.convert(age), false));
    } catch (InvalidRequest wrong) {
      throw BlockingSession.translated(wrong);
    }
  }

  /// Returns options that read at the given timestamp, regardless of what the session has observed.
  /// Reads throw [PermanentException] if the timestamp is in the future or older than the history
  /// that the shards retain.
  ///
  /// @throws PermanentException if the timestamp is zero
  public static ReadOptions at(Timestamp ts) {
    try {
      return asOf(new Moment.Exactly(ts));
    } catch (InvalidRequest wrong) {
      throw BlockingSession.translated(wrong);
    }
  }

  /// Internal: returns options that read a snapshot with every acknowledged commit; see
  /// [Moment.Current].
  public static ReadOptions current(UnaryOperator<KeyRange> scope) {
    return asOf(new Moment.Current(false, scope));
  }

  private static ReadOptions asOf(Moment moment) {
    return new ReadOptions(TxnOptions.Reads.SNAPSHOT, moment, Optional.empty());
  }

  /// Returns a copy with the given timeout.
  public ReadOptions within(Duration time) {
    return new ReadOptions(reads, moment, Optional.of(time));
  }
}
