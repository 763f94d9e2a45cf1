package meridian.config;

import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.TupleParser;

/// The syntax of the boundaries in `shards.split`: tuples, hexadecimal bytes or text.
public final class SplitSyntax {
  private SplitSyntax() {}

  /// Reads one boundary.
  ///
  /// @throws IllegalArgumentException if it is invalid
  public static Key key(String text) {
    Optional<Key> tuple = tuple(text);
    try {
      return tuple.orElseGet(() -> ClusterFile.key(text));
    } catch (IllegalArgumentException notHex) {
      throw new IllegalArgumentException("'" + text + "' is not a valid hexadecimal key", notHex);
    }
  }

  /// Parses a tuple boundary, and rejects tuple fragments. YAML splits an unquoted tuple at its
  /// commas, and each piece would otherwise be accepted as a text key.
  private static Optional<Key> tuple(String text) {
    Optional<Key> tuple = TupleParser.parse(text);
    boolean resemblesTuple =
        text.length() > 1 && text.startsWith("(") && (text.contains(",") || !text.endsWith(")"));
    if (tuple.isEmpty() && resemblesTuple) {
      throw new IllegalArgumentException(
          "'%s' is not a tuple: quote a tuple and its texts, as in ['(\"job\", 100)'], or write %s for this text"
              .formatted(text, hex(Stream.of(Key.utf8(text)))));
    }
    return tuple;
  }

  /// Formats shard boundaries in hexadecimal, which every release parses identically.
  static String hex(Stream<Key> keys) {
    return keys.map(key -> "\"0x" + HexFormat.of().formatHex(key.unsafeBytes()) + "\"")
        .collect(Collectors.joining(", "));
  }
}
