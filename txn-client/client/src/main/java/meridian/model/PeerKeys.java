package meridian.model;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Internal: the keys under which a federation keeps the messages to and from its peers. A peer is
/// named by its cluster's name, which contains no slash.
public final class PeerKeys {
  public static final int NAME_BYTES_MAX = 128;

  private static final String ROOT = "\377peer/";
  private static final String OUTBOX = "/out/";
  private static final String INBOX = "/in/";

  /// A number has a fixed width, so that an inbox is sorted by it.
  private static final int DIGITS = 16;

  private static final Pattern INCOMING =
      Pattern.compile(ROOT + "[^/]+" + INBOX + "[0-9]{" + DIGITS + "}/");

  public static final long NUMBER_MAX = 9_999_999_999_999_999L;

  public static final KeyRange ALL = KeyRange.prefix(key(ROOT));

  private PeerKeys() {}

  /// Returns a peer's outbox and inbox.
  public static KeyRange of(String peer) {
    return KeyRange.prefix(key(ROOT + peer + "/"));
  }

  /// Returns the key of an outgoing message, or the prefix of those whose names begin with `name`.
  public static Key outgoing(String peer, Key name) {
    return key(ROOT + peer + OUTBOX + text(name));
  }

  public static Key incoming(String peer, long number, Key name) {
    return key(ROOT + peer + INBOX + digits(number) + "/" + text(name));
  }

  /// Returns the keys of the incoming messages whose numbers exceed `number`.
  public static KeyRange incomingAfter(String peer, long number) {
    KeyRange inbox = KeyRange.prefix(key(ROOT + peer + INBOX));
    return new KeyRange(incoming(peer, number + 1, Key.EMPTY), inbox.end());
  }

  /// Returns the peer to which a key belongs, if any.
  public static Optional<String> peerOf(Key key) {
    int end = ALL.contains(key) ? text(key).indexOf('/', ROOT.length()) : -1;
    return end < 0 ? Optional.empty() : Optional.of(text(key).substring(ROOT.length(), end));
  }

  /// Returns the name of the message that a key of an outbox holds; empty for any other key.
  public static Optional<Key> outgoingName(Key key) {
    return peerOf(key)
        .map(peer -> outgoing(peer, Key.EMPTY))
        .filter(key::startsWith)
        .map(prefix -> key(text(key).substring(prefix.size())));
  }

  /// Returns the prefix that stands for the right to delete the incoming messages whose names begin
  /// with `name`. It lacks the number, which precedes the name in a key.
  public static Key consumable(String peer, Key name) {
    return key(ROOT + peer + INBOX + text(name));
  }

  /// Whether a key has the form of an incoming message.
  public static boolean isIncoming(Key key) {
    return ALL.contains(key) && INCOMING.matcher(text(key)).lookingAt();
  }

  /// Whether a key has the form of an incoming or outgoing message.
  public static boolean isMessage(Key key) {
    return isIncoming(key) || outgoingName(key).isPresent();
  }

  /// Returns the number in a key of a peer's inbox.
  public static long incomingNumber(String peer, Key key) {
    int start = (ROOT + peer + INBOX).length();
    return Long.parseLong(text(key).substring(start, start + DIGITS));
  }

  /// Returns the name in a key of a peer's inbox.
  public static Key incomingName(String peer, Key key) {
    return key(text(key).substring(incoming(peer, 0, Key.EMPTY).size()));
  }

  private static String digits(long number) {
    return String.format(Locale.ROOT, "%0" + DIGITS + "d", number);
  }

  private static Key key(String bytes) {
    return Key.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static String text(Key key) {
    return new String(key.unsafeBytes(), StandardCharsets.ISO_8859_1);
  }
}
