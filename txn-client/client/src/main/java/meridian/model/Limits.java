package meridian.model;

import java.util.Optional;

/// The limits that apply to user requests. A request that exceeds a limit is rejected entirely,
/// with an error that states the offending item, the limit and the remedy.
public final class Limits {
  /// The maximum size of a key, in bytes.
  public static final int KEY_BYTES_MAX = 4 * 1024;

  /// The maximum size of a value, in bytes.
  public static final int VALUE_BYTES_MAX = 2 * 1024 * 1024;

  /// The maximum size of a value that release 0.5.0 can read, in bytes. It applies until an upgrade
  /// is finished, in federations, and to the values that programs concatenate.
  public static final int PORTABLE_VALUE_BYTES_MAX = 1024 * 1024;

  /// The maximum total size of the keys and values that one commit writes, in bytes. A larger
  /// transaction needs stages.
  public static final int TXN_BYTES_MAX = 10 * 1024 * 1024;

  /// The maximum total size of the keys and values that one read operation returns, and that a
  /// transaction keeps of its earlier reads, in bytes.
  public static final int TXN_READ_BYTES_MAX = 64 * 1024 * 1024;

  /// The maximum total number of keys and ranges that one commit reads and writes.
  public static final int TXN_KEYS_MAX = 100_000;

  /// The maximum number of disjoint ranges that a transaction deletes.
  public static final int TXN_DELETED_RANGES_MAX = 100;

  /// The maximum duration of one read or commit, in milliseconds, regardless of its requested
  /// deadline.
  public static final long TXN_MILLIS_MAX = 60_000;

  /// The maximum duration of a whole transaction, in milliseconds.
  public static final long TXN_LIFETIME_MILLIS_MAX = 3_600_000;

  /// How long a transaction that its application ends by hand may go without an operation, in
  /// milliseconds.
  public static final long TXN_IDLE_MILLIS_MAX = 60_000;

  /// How far a timestamp supplied by a caller may be ahead of the clock, in milliseconds. The limit
  /// covers twice the longest network delay and twice the largest clock offset.
  public static final long AHEAD_MILLIS_MAX = 2_000;

  /// The maximum time that old versions are retained for a snapshot reader, in milliseconds. An
  /// older reader is considered abandoned, because its versions would otherwise fill the disk.
  public static final long SNAPSHOT_KEPT_MILLIS_MAX = 24 * 3_600_000;

  /// The time without contact after which a snapshot reader is considered gone, in microseconds.
  public static final long SNAPSHOT_SILENCE_MICROS_MAX = 30_000_000;

  /// The maximum number of rows in one page of a scan.
  public static final int PAGE_ROWS_MAX = 1_000;

  /// The maximum number of rows in one page of a scan that asks for more than [#PAGE_ROWS_MAX].
  public static final int STREAMED_PAGE_ROWS_MAX = 10_000;

  /// The approximate maximum size of the keys and values in one page of a scan, in bytes. A page
  /// can always hold one row.
  public static final int PAGE_BYTES_MAX = 512 * 1024;

  /// The maximum size of a message on any stream, in bytes. It accommodates an entire transaction
  /// and its envelope.
  public static final int MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

  /// The maximum size of a program and its arguments, in bytes.
  public static final int PROGRAM_BYTES_MAX = 64 * 1024;

  /// The maximum size of a procedure, in bytes. It leaves space for the arguments and keys that are
  /// added when the procedure is sent as a program.
  public static final int PROCEDURE_BYTES_MAX = 32 * 1024;

  /// The maximum total number of procedure versions in a cluster. All are listed in one response.
  public static final int PROCEDURES_MAX = 1_000;

  /// The maximum total number of keys that a program reads and writes.
  public static final int PROGRAM_KEYS_MAX = 1_000;

  /// The maximum number of steps that a program executes. Each evaluated expression counts as a
  /// step.
  public static final int PROGRAM_STEPS_MAX = 10_000;

  /// The maximum number of bytes that a program concatenates, compares and writes. The step limit
  /// alone bounds neither its running time nor the size of its writes.
  public static final int PROGRAM_WORK_BYTES_MAX = 4 * 1024 * 1024;

  /// The maximum total size of the values that the programs in a batch write, in bytes. Each
  /// replica holds all of them at once.
  public static final int BATCH_BYTES_MAX = 16 * 1024 * 1024;

  /// The maximum total size of the names and values that a program returns, in bytes. They are
  /// retained for as long as the program's outcome can be queried.
  public static final int PROGRAM_RETURN_BYTES_MAX = 4 * 1024;

  /// The maximum time to live of a key or a lease, in milliseconds: ten years.
  public static final long TTL_MILLIS_MAX = 3_653L * 24 * 3_600_000;

  /// The minimum time to live of a lease, in milliseconds.
  public static final long LEASE_MILLIS_MIN = 2_000;

  private static final int LEASE_OWNER_CHARS_MAX = 256;

  private Limits() {}

  /// Validates a key to be read or written, and returns an error message if it is invalid.
  public static Optional<String> complaintAbout(Key key) {
    if (key.isEmpty()) {
      return Optional.of("the key is empty: a key has 1 to " + KEY_BYTES_MAX + " bytes");
    }
    return complaintAboutBound(key);
  }

  /// Validates a range bound, which may be empty, and returns an error message if it is invalid.
  public static Optional<String> complaintAboutBound(Key key) {
    return key.size() > KEY_BYTES_MAX + 1
        ? Optional.of(
            "the key has "
                + key.size()
                + " bytes, the limit is "
                + KEY_BYTES_MAX
                + ": use a shorter key")
        : Optional.empty();
  }

  /// Validates a range and returns an error message if it is invalid.
  public static Optional<String> complaintAbout(KeyRange range) {
    Optional<String> start = complaintAboutBound(range.start());
    if (start.isPresent()) {
      return start;
    }
    if (range.end().isPresent()) {
      Key end = range.end().get();
      if (range.start().compareTo(end) > 0) {
        return Optional.of(
            "the range ends before it starts: from "
                + range.start()
                + " to "
                + end
                + "; swap them or scan in reverse");
      }
      return complaintAboutBound(end);
    }
    return Optional.empty();
  }

  /// Validates a value and returns an error message if it is too large.
  public static Optional<String> complaintAbout(Value value) {
    return value.size() > VALUE_BYTES_MAX
        ? Optional.of(
            "the value has "
                + value.size()
                + " bytes, the limit is "
                + VALUE_BYTES_MAX
                + ": cut it into several keys")
        : Optional.empty();
  }

  /// Validates a write and returns an error message if it is invalid.
  public static Optional<String> complaintAbout(Write write) {
    if (write instanceof Write.DeleteRange && !write.key().isEmpty()) {
      return complaintAbout(write.keys());
    }
    Optional<String> key = complaintAbout(write.key());
    if (key.isEmpty() && write.key().size() > KEY_BYTES_MAX) {
      key =
          Optional.of(
              "the key has "
                  + write.key().size()
                  + " bytes, the limit is "
                  + KEY_BYTES_MAX
                  + ": use a shorter key");
    }
    return key.isEmpty() && write instanceof Write.Put put
        ? complaintAbout(put.value()).or(() -> complaintAboutLifetime(put.lifetime()))
        : key;
  }

  /// Validates the size of a transaction and returns an error message if it is too large.
  public static Optional<String> complaintAboutSize(long keys, long bytes) {
    if (keys > TXN_KEYS_MAX) {
      return Optional.of(
          "the transaction touches " + keys + " keys, the limit is " + TXN_KEYS_MAX + ": split it");
    }
    return bytes > TXN_BYTES_MAX
        ? Optional.of(
            "the transaction writes "
                + bytes
                + " bytes, the limit is "
                + TXN_BYTES_MAX
                + ": split it")
        : Optional.empty();
  }

  /// Validates a lifetime and returns an error message if it is out of range.
  public static Optional<String> complaintAboutLifetime(Lifetime lifetime) {
    if (lifetime instanceof Lifetime.Ttl(long millis) && (millis < 1 || millis > TTL_MILLIS_MAX)) {
      return Optional.of("the time to live is " + millis + " ms: use 1 ms to 10 years");
    }
    if (lifetime instanceof Lifetime.Leased(LeaseId lease)
        && lease.owner().length() > LEASE_OWNER_CHARS_MAX) {
      return Optional.of(
          "the lease's owner has more than "
              + LEASE_OWNER_CHARS_MAX
              + " characters: use the id of a granted lease");
    }
    return Optional.empty();
  }
}
