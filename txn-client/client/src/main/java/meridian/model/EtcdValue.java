package meridian.model;

import java.nio.ByteBuffer;

/// Internal: the value of one of etcd's keys, with its metadata. A commit cannot know its own
/// revision, so a stored revision of 0 is derived from the row's timestamp by [#committedAt].
///
/// @param createRevision the revision that created the key; 0 if it is `modRevision`
/// @param modRevision the revision of the last change; 0 if it is that of the row's timestamp. Only
///   imports and restores store another
/// @param version the number of changes since the key was created, starting at 1; 0 in a plain put
///   that its leader has not completed yet (rule K40)
/// @param lease the id of the key's lease, or 0
/// @param data the client's value. It is not copied, and must not be changed
public record EtcdValue(
    long createRevision, long modRevision, long version, long lease, ByteBuffer data) {
  private static final byte FORMAT = 1;

  /// The number of bytes that precede the client's value in a row.
  public static final int HEADER_BYTES = 1 + 4 * Long.BYTES;

  /// Returns the value of a key that the running transaction creates.
  public static EtcdValue created(long lease, ByteBuffer data) {
    return new EtcdValue(0, 0, 1, lease, data);
  }

  /// Returns the value of a plain put, whose leader fills in its version and creation (rule K40).
  public static EtcdValue unversioned(ByteBuffer data) {
    return new EtcdValue(0, 0, 0, 0, data);
  }

  /// Returns the value with which the running transaction replaces this one. A committed value must
  /// have passed through [#committedAt].
  public EtcdValue replacedBy(long otherLease, ByteBuffer otherData) {
    return new EtcdValue(createRevision, 0, version + 1, otherLease, otherData);
  }

  /// Returns a copy with explicit revisions, for a row that was written at a timestamp.
  public EtcdValue committedAt(Timestamp ts) {
    long modified = modRevision != 0 ? modRevision : EtcdSpace.revision(ts);
    return new EtcdValue(
        createRevision != 0 ? createRevision : modified, modified, version, lease, data);
  }

  @Override
  public ByteBuffer data() {
    return data.duplicate();
  }

  public Value encode() {
    return Value.wrap(
        ByteBuffer.allocate(HEADER_BYTES + data.remaining())
            .put(FORMAT)
            .putLong(createRevision)
            .putLong(modRevision)
            .putLong(version)
            .putLong(lease)
            .put(data())
            .array());
  }

  /// Whether a row is well formed, and takes its revision from its commit.
  public static boolean isNew(Value row) {
    return isWellFormed(row) && decode(row).modRevision() == 0;
  }

  /// Whether a row is well formed, and names a lease.
  public static boolean hasLease(Value row, long lease) {
    return isWellFormed(row) && decode(row).lease() == lease;
  }

  static boolean isUnversioned(Value row) {
    return isWellFormed(row) && decode(row).version() == 0;
  }

  /// Returns the lease that a row names, or 0 if it names none or is malformed.
  public static long leaseOf(Value row) {
    return isWellFormed(row) ? decode(row).lease() : 0;
  }

  public static boolean isWellFormed(Value row) {
    return row.size() >= HEADER_BYTES && row.unsafeBytes()[0] == FORMAT;
  }

  /// @throws IllegalArgumentException if the row was not written by [#encode]
  public static EtcdValue decode(Value row) {
    if (!isWellFormed(row)) {
      throw new IllegalArgumentException(
          "a row under %s is not in the format of etcd's keys: delete it"
              .formatted(EtcdSpace.KEYS));
    }
    ByteBuffer in = ByteBuffer.wrap(row.unsafeBytes()).position(1);
    return new EtcdValue(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.slice());
  }
}
