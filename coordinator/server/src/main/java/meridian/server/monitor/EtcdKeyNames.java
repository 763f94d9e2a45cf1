package meridian.server.monitor;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.EtcdSpace;
import meridian.model.Key;

/// The notation for keys of the etcd API in the console and in reports, such as `etcd:/registry/`.
public final class EtcdKeyNames {
  private static final String LABEL = "etcd:";

  /// Printable ASCII without spaces, so that a name's end is evident within a text.
  private static final Pattern PLAIN = Pattern.compile("\\p{Graph}*");

  private static final Pattern IN_TEXT =
      Pattern.compile(
          "0x(" + HexFormat.of().formatHex(EtcdSpace.KEYS.unsafeBytes()) + "(?:\\p{XDigit}{2})*+)");

  private EtcdKeyNames() {}

  /// Returns empty unless the text has this notation.
  public static Optional<Key> parse(String text) {
    return text.startsWith(LABEL)
        ? Optional.of(
            EtcdSpace.stored(text.substring(LABEL.length()).getBytes(StandardCharsets.UTF_8)))
        : Optional.empty();
  }

  /// Returns empty unless the key is one of etcd's, and plain text.
  public static Optional<String> format(Key key) {
    return Optional.of(key)
        .filter(stored -> stored.startsWith(EtcdSpace.KEYS))
        .map(stored -> new String(EtcdSpace.visible(stored), StandardCharsets.ISO_8859_1))
        .filter(PLAIN.asMatchPredicate())
        .map(LABEL::concat);
  }

  /// Replaces the hexadecimal keys in a text.
  static String rewrite(String text) {
    return IN_TEXT
        .matcher(text)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    format(Key.wrap(HexFormat.of().parseHex(found.group(1))))
                        .orElse(found.group())));
  }
}
