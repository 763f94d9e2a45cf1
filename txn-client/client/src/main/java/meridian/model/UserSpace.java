package meridian.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Internal: reserved key prefixes under which each user has private keys, which that user may
/// access without being granted permission. The prefixes start with a byte with which no UTF-8 text
/// and no encoded tuple begins.
public enum UserSpace {
  /// The state row of each lease. Renewing a lease and writing a key with it both only read this
  /// row, so the two operations do not conflict (rule X6).
  LEASES("lease/state/"),

  /// One expiring row for each lease that is kept alive.
  KEEP_ALIVES("lease/keep-alive/"),

  /// One row for each key that was written with a lease.
  LEASED_KEYS("lease/key/"),

  /// The results of requests with an idempotency key.
  RECEIPTS("receipt/");

  private final String root;

  UserSpace(String name) {
    this.root = "\377" + name;
  }

  /// The prefix of the keys of all users.
  public Key root() {
    return Key.wrap(root.getBytes(StandardCharsets.ISO_8859_1));
  }

  /// Returns a key that belongs to a user: the root prefix, followed by a tuple of the user's name
  /// and `parts`.
  public Key key(String user, Object... parts) {
    byte[] tuple =
        Key.tuple(Stream.concat(Stream.of(user), Stream.of(parts)).toArray()).unsafeBytes();
    return Key.wrap(
        ByteBuffer.allocate(root.length() + tuple.length)
            .put(root().unsafeBytes())
            .put(tuple)
            .array());
  }

  /// Whether all keys of a range are a user's own.
  public boolean belongTo(String user, KeyRange keys) {
    return KeyRange.prefix(key(user)).covers(keys);
  }

  /// Whether a key lies under the root, and continues with a user's name and parts of these types.
  boolean matches(Key key, Class<?>... types) {
    if (!key.startsWith(root())) {
      return false;
    }
    try {
      List<Object> parts =
          Key.wrap(Arrays.copyOfRange(key.unsafeBytes(), root.length(), key.size())).toTuple();
      return parts.size() == 1 + types.length
          && parts.getFirst() instanceof String
          && IntStream.range(0, types.length).allMatch(i -> types[i].isInstance(parts.get(1 + i)));
    } catch (IllegalArgumentException noTuple) {
      return false;
    }
  }
}
