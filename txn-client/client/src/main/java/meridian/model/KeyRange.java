package meridian.model;

import java.util.Arrays;
import java.util.Optional;

/// A half-open range of keys. A range is empty if its start is not less than its end.
///
/// @param start the lower bound, inclusive
/// @param end the upper bound, exclusive; empty if the range has no upper bound
public record KeyRange(Key start, Optional<Key> end) {
  /// The range of all keys.
  public static final KeyRange ALL = new KeyRange(Key.EMPTY, Optional.empty());

  /// An empty range.
  public static final KeyRange NONE = new KeyRange(Key.EMPTY, Optional.of(Key.EMPTY));

  /// Returns the range that contains only the given key.
  public static KeyRange point(Key key) {
    return new KeyRange(key, Optional.of(key.next()));
  }

  /// Returns the range from `start`, inclusive, to `end`, exclusive.
  public static KeyRange of(Key start, Key end) {
    return new KeyRange(start, Optional.of(end));
  }

  /// Returns the range of all keys greater than or equal to `start`.
  public static KeyRange from(Key start) {
    return new KeyRange(start, Optional.empty());
  }

  /// Returns the range of all keys that start with the given prefix.
  public static KeyRange prefix(Key prefix) {
    byte[] bytes = prefix.toByteArray();
    for (int i = bytes.length - 1; i >= 0; i--) {
      if (bytes[i] != (byte) 0xff) {
        byte[] end = Arrays.copyOf(bytes, i + 1);
        end[i]++;
        return of(prefix, Key.wrap(end));
      }
    }
    return from(prefix);
  }

  /// Returns the range of all tuples that start with the given parts. Unlike
  /// `prefix(Key.tuple("a"))`, `tuple("a")` excludes longer strings that continue with a zero byte.
  public static KeyRange tuple(Object... parts) {
    Key start = Key.tuple(parts);
    byte[] end = Arrays.copyOf(start.unsafeBytes(), start.size() + 1);
    end[start.size()] = Tuples.ESCAPE;
    return of(start, Key.wrap(end));
  }

  /// Returns whether this range contains the given key.
  public boolean contains(Key key) {
    return key.compareTo(start) >= 0 && isBelowEnd(key);
  }

  /// Returns whether this range contains no possible key.
  public boolean isEmpty() {
    return !isBelowEnd(start);
  }

  /// Returns whether this range contains every key of `other`.
  public boolean covers(KeyRange other) {
    return other.isEmpty()
        || (start.compareTo(other.start) <= 0
            && (end.isEmpty()
                || (other.end.isPresent() && other.end.get().compareTo(end.get()) <= 0)));
  }

  /// Returns whether this range contains exactly one key, its start.
  public boolean isPoint() {
    return end.isPresent()
        && end.get().size() == start.size() + 1
        && end.get().startsWith(start)
        && end.get().unsafeBytes()[start.size()] == 0;
  }

  /// Returns whether this range and `other` have a possible key in common.
  public boolean overlaps(KeyRange other) {
    return other.isBelowEnd(start) && isBelowEnd(other.start) && !isEmpty() && !other.isEmpty();
  }

  /// Returns the intersection of this range and `other`, which is empty if they do not overlap.
  public KeyRange intersect(KeyRange other) {
    Key low = start.compareTo(other.start) >= 0 ? start : other.start;
    Optional<Key> high =
        end.isEmpty()
            ? other.end
            : other.end.isEmpty() || end.get().compareTo(other.end.get()) <= 0 ? end : other.end;
    return new KeyRange(low, high);
  }

  /// Returns whether the given key is less than the end of this range, or the range has no end.
  public boolean isBelowEnd(Key key) {
    return end.isEmpty() || key.compareTo(end.get()) < 0;
  }

  /// Returns a human-readable form that is not intended for parsing, such as `"a" <= key < "i"`.
  public String describe() {
    if (isEmpty()) {
      return "none";
    }
    if (equals(ALL)) {
      return "all";
    }
    return (start.isEmpty() ? "" : bound(start) + " <= ")
        + "key"
        + end.map(key -> " < " + bound(key)).orElse("");
  }

  private static String bound(Key key) {
    String shown = key.toString();
    return shown.equals(key.toUtf8()) ? TupleText.quoted(shown) : shown;
  }

  @Override
  public String toString() {
    return isPoint()
        ? start.toString()
        : "[" + start + ", " + end.map(Key::toString).orElse("+inf") + ")";
  }
}
