package meridian.model;

import java.nio.ByteBuffer;

/// Internal: the keys under which a federation stores the results of requests with an id. Each
/// organization has its own prefix, which no other may write (rule U7).
public final class RequestResults {
  /// How long the result of a request is kept, in any cluster.
  public static final long LIFETIME_MILLIS = 3_600_000;

  /// The results of all organizations.
  public static final KeyRange ALL = KeyRange.prefix(UserSpace.RECEIPTS.root());

  private RequestResults() {}

  public static KeyRange of(int organization) {
    return KeyRange.prefix(underRoot(Key.tuple(organization)));
  }

  public static Key key(int organization, String user, String requestId) {
    return underRoot(Key.tuple(organization, user, requestId));
  }

  private static Key underRoot(Key rest) {
    Key root = ALL.start();
    return Key.wrap(
        ByteBuffer.allocate(root.size() + rest.size())
            .put(root.unsafeBytes())
            .put(rest.unsafeBytes())
            .array());
  }
}
