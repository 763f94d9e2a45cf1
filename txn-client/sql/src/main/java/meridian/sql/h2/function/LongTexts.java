package meridian.sql.h2.function;

import org.h2.engine.Constants;
import org.h2.message.DbException;
import org.jspecify.annotations.Nullable;

/// SQL functions whose result can be far larger than their arguments. They check the size before
/// allocating, because the driver's heap monitor cannot stop a single allocation.
public final class LongTexts {
  /// The maximum length of a result. It is a small fraction of the heap, because a character takes
  /// up to two bytes and a string is copied when it is used.
  private static final long LENGTH_MAX =
      Math.min(Constants.MAX_STRING_LENGTH, Runtime.getRuntime().maxMemory() / 16);

  private LongTexts() {}

  public static @Nullable String repeat(@Nullable String text, @Nullable Integer count) {
    return text == null || count == null ? null : repeated(text, count);
  }

  static String repeated(String text, int count) {
    check((long) text.length() * count);
    return text.repeat(Math.max(count, 0));
  }

  static void check(long length) {
    if (length > LENGTH_MAX) {
      throw DbException.fromUser(
          "53200",
          "a string of %d characters exceeds the limit of %d for this heap: shorten it, or increase the heap (-Xmx)"
              .formatted(length, LENGTH_MAX));
    }
  }
}
