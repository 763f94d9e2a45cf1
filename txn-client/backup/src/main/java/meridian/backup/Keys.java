package meridian.backup;

import java.io.PrintWriter;
import java.util.Arrays;
import java.util.HexFormat;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.TuplePrefix;

/// Keys as people name them, and made of others.
final class Keys {
  private static final String HEX = "0x";

  /// How many bytes tell keys apart well enough to halve a range.
  private static final int NUMBER_BYTES = 6;

  private Keys() {}

  static Key join(Key prefix, Key rest) {
    byte[] joined = Arrays.copyOf(prefix.unsafeBytes(), prefix.size() + rest.size());
    System.arraycopy(rest.unsafeBytes(), 0, joined, prefix.size(), rest.size());
    return Key.wrap(joined);
  }

  /// A key about half way from one to a later one, as if all were equally likely; it need not be
  /// after the first where the two are neighbours.
  static Key between(Key low, Key high) {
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

  /// Some bytes of a key as a number; those beyond its end are zero.
  private static long number(Key key, int from) {
    long number = 0;
    for (int i = from; i < from + NUMBER_BYTES; i++) {
      number = number << Byte.SIZE | (i < key.size() ? key.unsafeBytes()[i] & 0xff : 0);
    }
    return number;
  }

  /// Reads a prefix argument, and warns if it looks like a tuple.
  static Key prefix(String text, PrintWriter err) {
    TuplePrefix.of(text).ifPresent(prefix -> err.println("warning: " + prefix.advice()));
    return parse(text);
  }

  /// Reads `0x` and hexadecimal digits as bytes, and anything else as text.
  static Key parse(String text) {
    try {
      return text.startsWith(HEX)
          ? Key.wrap(HexFormat.of().parseHex(text.substring(HEX.length())))
          : Key.utf8(text);
    } catch (IllegalArgumentException wrong) {
      throw new BackupException(
          ExitCode.USAGE, "'%s' is not a key: %s".formatted(text, wrong.getMessage()));
    }
  }
}
