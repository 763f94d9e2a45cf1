package meridian.model;

import java.util.HexFormat;
import java.util.Optional;

/// Internal: a key prefix argument that looks like a tuple, such as `("order",42)`. For
/// compatibility with release 0.1.0, commands treat the argument as literal text, so it does not
/// match the keys that start with the encoded tuple.
public record TuplePrefix(String text, Key tuple) {
  /// Parses a prefix argument, and returns empty unless it is a valid tuple.
  public static Optional<TuplePrefix> of(String text) {
    try {
      return TupleParser.parse(text).map(tuple -> new TuplePrefix(text, tuple));
    } catch (IllegalArgumentException invalidPart) {
      return Optional.empty();
    }
  }

  /// Returns a hint on how to select the tuple's keys.
  public String advice() {
    return "the prefix %s is read as text: for the tuple, write 0x%s"
        .formatted(text, HexFormat.of().formatHex(tuple.unsafeBytes()));
  }
}
