package meridian.backup;

import java.util.Arrays;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyText;

/// Parses key arguments, and computes concatenations and midpoints of keys.
public final class KeyUtils {
  /// The precision of a range's midpoint, in bytes after the common prefix.
  private static final int NUMBER_BYTES = 6;

  private KeyUtils() {}

  public static Key join(Key prefix, Key rest) {
    byte[] joined = Arrays.copyOf(prefix.unsafeBytes(), prefix.size() + rest.size());
    System.arraycopy(rest.unsafeBytes(), 0, joined, prefix.size(), rest.size());
    return Key.wrap(joined);
  }

  /// Returns a key about halfway between two keys, assuming a uniform distribution. If they are
  /// adjacent, it may not be greater than `low`.
  public static Key between(Key low, Key high) {
    int same = Arrays.mismatch(low.unsafeBytes(), high.unsafeBytes());
    if (same < 0) {
      return low;
    }
    long middle = (number(low, same) + number(high, same)) / 2;
    byte[] key = Arrays.copyOf(low.unsafeBytes(), same + NUMBER_BYTES);
    for (int i = key.length - 1; i >= same; i--) {
      key[i] = (byte) middle;
      middle >>= Byte.SIZE;
    }
    return Key.wrap(key);
  }

  /// Reads a key's bytes from an offset as a big-endian number, padded with zeros.
  private static long number(Key key, int from) {
    long number = 0;
    for (int i = from; i < from + NUMBER_BYTES; i++) {
      number = number << Byte.SIZE | (i < key.size() ? key.unsafeBytes()[i] & 0xff : 0);
    }
    return number;
  }

  /// Reads a key or a prefix in the notation of [KeyText].
  public static Key parse(String text) {
    try {
      return KeyText.parse(text);
    } catch (IllegalArgumentException wrong) {
      throw new BackupException(ExitCode.USAGE, String.valueOf(wrong.getMessage()));
    }
  }
}
