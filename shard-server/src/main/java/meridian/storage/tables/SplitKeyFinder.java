package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.TupleText;

/// Finds a short key at which to split a shard. Split keys appear in every shard map and in
/// listings, so they should reveal as little of a user's key as possible.
public final class SplitKeyFinder {
  private SplitKeyFinder() {}

  /// Returns a key above `low` and not above `high`: the shortest prefix of `high` that does not
  /// end within a character. For tuples the result is a tuple, and never truncates a number.
  public static Key between(Key low, Key high) {
    Invariant.check(low.compareTo(high) < 0, "%s is not below %s", low, high);
    return TupleText.of(high).isPresent() ? ofTuple(low, high) : ofBytes(low, high);
  }

  private static Key ofBytes(Key low, Key high) {
    byte[] bytes = high.unsafeBytes();
    int length = Arrays.mismatch(low.unsafeBytes(), bytes) + 1;
    int lengthMax = Math.min(bytes.length, length + 3);
    while (length < lengthMax && isContinuation(bytes[length])) {
      length++;
    }
    return Key.wrap(Arrays.copyOf(bytes, length));
  }

  private static boolean isContinuation(byte utf8) {
    return (utf8 & 0xc0) == 0x80;
  }

  private static Key ofTuple(Key low, Key high) {
    List<Object> kept = new ArrayList<>();
    for (Object part : high.toTuple()) {
      if (isAbove(low, kept, part)) {
        kept.add(part instanceof String text ? shortest(low, kept, text) : part);
        break;
      }
      kept.add(part);
    }
    return Key.tuple(kept.toArray());
  }

  private static String shortest(Key low, List<Object> before, String text) {
    int end = 0;
    while (!isAbove(low, before, text.substring(0, end))) {
      end = text.offsetByCodePoints(end, 1);
    }
    return text.substring(0, end);
  }

  private static boolean isAbove(Key low, List<Object> before, Object last) {
    List<Object> parts = new ArrayList<>(before);
    parts.add(last);
    return Key.tuple(parts.toArray()).compareTo(low) > 0;
  }
}
