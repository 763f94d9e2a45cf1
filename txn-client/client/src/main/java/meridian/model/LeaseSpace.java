package meridian.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import meridian.base.Sha256;

/// Internal: the layout of the keys that store leases. Writing a key with a lease reads the lease's
/// state row, while renewing the lease writes its keep-alive row. The rows are separate so that
/// these two operations do not conflict (rule X6).

public final class LeaseSpace {
  /// The prefix of all keys that store leases. No UTF-8 text and no tuple begins with its first
  /// byte.
  public static final Key ROOT = Key.wrap("\377lease/".getBytes(StandardCharsets.ISO_8859_1));

  private LeaseSpace() {}

  /// Whether a key is a row of a lease. Checking the prefix is not enough: a store may hold keys
  /// that an application wrote under it before it was reserved.
  public static boolean contains(Key key) {
    return key.startsWith(ROOT)
        && (UserSpace.LEASES.matches(key, Long.class)
            || UserSpace.KEEP_ALIVES.matches(key, Long.class)
            || UserSpace.LEASED_KEYS.matches(key, Long.class, byte[].class));
  }

  /// Returns the key of a lease's state row, which holds its time to live in milliseconds, or 0
  /// while its keys are being deleted.
  public static Key state(LeaseId lease) {
    return UserSpace.LEASES.key(lease.owner(), lease.number());
  }

  /// Returns the key of a lease's keep-alive row, which expires unless the lease is renewed.
  public static Key keepAlive(LeaseId lease) {
    return UserSpace.KEEP_ALIVES.key(lease.owner(), lease.number());
  }

  /// Returns the range of a lease's attachment rows. The value of each is a key that was written
  /// with the lease.
  public static KeyRange attachments(LeaseId lease) {
    return KeyRange.prefix(UserSpace.LEASED_KEYS.key(lease.owner(), lease.number()));
  }

  /// Returns the row that attaches a key to a lease. Its name contains a hash, since the key may
  /// already have the maximum length.
  public static Key attachment(LeaseId lease, Key key) {
    return UserSpace.LEASED_KEYS.key(lease.owner(), lease.number(), hash(key));
  }

  /// Returns the leading attachment rows of a lease, which list its locks and its entries in lock
  /// queues.
  public static KeyRange lockAttachments(LeaseId lease) {
    byte[] end = ByteBuffer.allocate(Long.BYTES).putLong(1).array();
    return KeyRange.of(
        attachments(lease).start(), UserSpace.LEASED_KEYS.key(lease.owner(), lease.number(), end));
  }

  /// Returns the attachment rows of a lease that follow [#lockAttachments].
  public static KeyRange keyAttachments(LeaseId lease) {
    return new KeyRange(lockAttachments(lease).end().orElseThrow(), attachments(lease).end());
  }

  /// Returns the key of the row that attaches a lock or queue entry to a lease. Eight zero bytes
  /// precede the hash, so that these rows sort before other attachments.
  public static Key lockAttachment(LeaseId lease, Key key) {
    byte[] hash = hash(key);
    byte[] name = ByteBuffer.allocate(Long.BYTES + hash.length).putLong(0).put(hash).array();
    return UserSpace.LEASED_KEYS.key(lease.owner(), lease.number(), name);
  }

  private static byte[] hash(Key key) {
    return Sha256.start().digest(key.unsafeBytes());
  }
}
