package meridian.model;

import java.util.Arrays;
import java.util.Optional;

/// The keys from `start`, included, to `end`, excluded; without an end, to the last key there is. A
/// range whose start is not below its end is empty.
public record KeyRange(Key start, Optional<Key> end) {
  /// Every key.
  public static final KeyRange ALL = new KeyRange(Key.EMPTY, Optional.empty());

  /// No key.
  public static final KeyRange NONE = new KeyRange(Key.EMPTY, Optional.of(Key.EMPTY));

  /// The range that holds this one key.
  public static KeyRange point(Key key) {
    return new KeyRange(key, Optional.of(key.next()));
  }

  public static KeyRange of(Key start, Key end) {
    return new KeyRange(start, Optional.of(end));
  }

  public static KeyRange from(Key start) {
    return new KeyRange(start, Optional.empty());
  }

  /// Every key that begins with a prefix.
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

  /// Every tuple that begins with these parts. Unlike `prefix(Key.tuple("a"))`, `tuple("a")`
  /// excludes longer strings that continue with a zero byte.
  public static KeyRange tuple(Object... parts) {
    Key start = Key.tuple(parts);
    byte[] end = Arrays.copyOf(start.unsafeBytes(), start.size() + 1);
    end[start.size()] = Tuples.ESCAPE;
    return of(start, Key.wrap(end));
  }

  public boolean contains(Key key) {
    return key.compareTo(start) >= 0 && isBelowEnd(key);
  }

  public boolean isEmpty() {
    return !isBelowEnd(start);
  }

  /// Whether all keys of another range lie in this one.
  public boolean covers(KeyRange other) {
    return other.isEmpty() || other.intersect(this).equals(other);
  }

  /// Whether the range holds exactly one key, its start.
  public boolean isPoint() {
    return end.isPresent()
        && end.get().size() == start.size() + 1
        && end.get().startsWith(start)
        && end.get().unsafeBytes()[start.size()] == 0;
  }

  /// Whether some key could lie in both.
  public boolean overlaps(KeyRange other) {
    return other.isBelowEnd(start) && isBelowEnd(other.start) && !isEmpty() && !other.isEmpty();
  }

  /// The keys in both; empty where they do not overlap.
  public KeyRange intersect(KeyRange other) {
    Key low = start.compareTo(other.start) >= 0 ? start : other.start;
    Optional<Key> high =
        end.isEmpty()
            ? other.end
            : other.end.isEmpty() || end.get().compareTo(other.end.get()) <= 0 ? end : other.end;
    return new KeyRange(low, high);
  }

  /// Whether a key lies below the end.
  public boolean isBelowEnd(Key key) {
    return end.isEmpty() || key.compareTo(end.get()) < 0;
  }

  /// For people, and not to be parsed: `"a" <= key < "i"`.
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
