package meridian.model;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// Internal: the rows that store etcd's leases. Deadlines are readings of the *lease clock*, a row
/// that counts the milliseconds during which leases could be renewed (rule X31).
///
/// A renewal leaves a lease's [#state] alone, so it does not conflict with puts that attach keys.
public final class EtcdLeaseRows {
  /// The most by which the stored clock is behind any gateway's count.
  public static final long CLOCK_LAG_MILLIS_MAX = 1_000;

  /// The lease clock, as a [Value#number]. The first grant creates it, with the value 0.
  public static final Key CLOCK = row('c');

  /// The time to live of [#CLOCK]. It never passes, but servers look for leases only in shards that
  /// have expiring keys, so that other clusters pay nothing.
  public static final Duration CLOCK_TTL = Duration.ofMillis(Limits.TTL_MILLIS_MAX);

  public static final KeyRange STATES = KeyRange.prefix(row('f'));

  public static final KeyRange DEADLINES = KeyRange.prefix(row('d'));

  /// The index of deadlines, whose rows are [#due] and empty.
  public static final KeyRange DUE = KeyRange.prefix(row('e'));

  /// The rows that a renewal reads or writes.
  public static final KeyRange RENEWED = KeyRange.of(CLOCK, row('g'));

  /// The row that holds the [ClusterEpoch#id] in which these rows were last repaired (rule X39).
  public static final Key REPAIRED = row('b');

  /// The prefix of the rows [#attached].
  public static final Key ATTACHED = row('k');

  private EtcdLeaseRows() {}

  /// Returns the rows of a lease without keys.
  ///
  /// @param deadline see [#deadlineAfter]
  public static Map<Key, Value> granted(long id, long ttlSeconds, long deadline) {
    Map<Key, Value> rows = new TreeMap<>();
    rows.put(state(id), Value.number(ttlSeconds));
    rows.put(deadline(id), Value.number(deadline));
    rows.put(due(deadline, id), Value.EMPTY);
    return rows;
  }

  /// Returns the deadline that the clock reaches no earlier than `seconds` after it was read.
  public static long deadlineAfter(long clock, long seconds) {
    return clock + CLOCK_LAG_MILLIS_MAX + seconds * 1_000;
  }

  /// The row that exists as long as a lease. It holds the granted seconds, as a [Value#number].
  public static Key state(long id) {
    return row('f', id);
  }

  /// The row that holds a lease's deadline, as a [Value#number].
  public static Key deadline(long id) {
    return row('d', id);
  }

  /// A lease's row in the index of deadlines.
  public static Key due(long deadline, long id) {
    return row('e', deadline, id);
  }

  /// Returns the rows of the index with deadlines from `first` through `last`.
  public static KeyRange dueBetween(long first, long last) {
    return KeyRange.of(row('e', first), row('e', last + 1));
  }

  /// Returns the id in a row of [#STATES], [#DEADLINES] or [#DUE].
  public static long id(Key row) {
    return ByteBuffer.wrap(row.unsafeBytes()).getLong(row.size() - Long.BYTES);
  }

  /// Returns the id in a row [#attached].
  public static long attachedLease(Key row) {
    return ByteBuffer.wrap(row.unsafeBytes()).getLong(ATTACHED.size());
  }

  /// The empty row that exists exactly while a key's value names a lease (rule X33).
  ///
  /// @param stored a key below [EtcdSpace#KEYS]
  public static Key attached(long id, Key stored) {
    return row('k', EtcdSpace.visible(stored), id);
  }

  /// Returns all rows [#attached] of a lease.
  public static KeyRange attachedTo(long id) {
    return KeyRange.prefix(row('k', id));
  }

  /// Returns the stored key that a row [#attached] names.
  public static Key attachedKey(Key row) {
    return EtcdSpace.stored(
        Arrays.copyOfRange(row.unsafeBytes(), ATTACHED.size() + Long.BYTES, row.size()));
  }

  private static Key row(char kind, long... numbers) {
    return row(kind, new byte[0], numbers);
  }

  private static Key row(char kind, byte[] suffix, long... numbers) {
    var bytes =
        ByteBuffer.allocate(
            EtcdSpace.LEASES.size() + 1 + numbers.length * Long.BYTES + suffix.length);
    bytes.put(EtcdSpace.LEASES.unsafeBytes()).put((byte) kind);
    Arrays.stream(numbers).forEach(bytes::putLong);
    return Key.wrap(bytes.put(suffix).array());
  }
}
