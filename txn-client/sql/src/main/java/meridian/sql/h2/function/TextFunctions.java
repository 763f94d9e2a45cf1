package meridian.sql.h2.function;

import static meridian.sql.h2.function.Functions.isNull;

import java.math.BigDecimal;
import java.util.Locale;
import org.h2.api.ErrorCode;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.ValueExpression;
import org.h2.expression.function.JavaFunction;
import org.h2.message.DbException;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueVarchar;
import org.jspecify.annotations.Nullable;

/// SQL functions on positions in texts. They count code points; H2's own count UTF-16 code units,
/// and so can cut a character in half.
public final class TextFunctions {
  /// A search with at most this many character comparisons is too short to need cancellation.
  private static final long QUICK_SEARCH = 10_000_000;

  private TextFunctions() {}

  public static @Nullable Long length(Value value) {
    if (isNull(value)) {
      return null;
    }
    return DataType.isBinaryStringType(value.getValueType())
        ? value.octetLength()
        : count(value.getString());
  }

  /// Implements SUBSTR. As in PostgreSQL, positions before the first character count towards the
  /// length.
  public static @Nullable String substr(Value text, Value start, Value... length) {
    if (isNull(text, start) || isNull(length)) {
      return null;
    }
    if (length.length > 1) {
      throw DbException.get(ErrorCode.INVALID_PARAMETER_COUNT_2, "SUBSTR", "2..3");
    }
    if (length.length == 1 && length[0].getInt() < 0) {
      throw DbException.fromUser("22011", "the length of a substring must not be negative");
    }
    long from = start.getInt() - 1L;
    return slice(
        characters(text), from, length.length == 0 ? Long.MAX_VALUE : from + length[0].getInt());
  }

  /// @param length if negative, the number of characters to leave out
  public static @Nullable String left(@Nullable String text, @Nullable Integer length) {
    return text == null || length == null
        ? null
        : slice(text, 0, length < 0 ? count(text) + length : length);
  }

  public static @Nullable String right(@Nullable String text, @Nullable Integer length) {
    return text == null || length == null
        ? null
        : slice(text, length < 0 ? -(long) length : count(text) - length, Long.MAX_VALUE);
  }

  public static @Nullable Integer strpos(@Nullable String text, @Nullable String part) {
    return text == null || part == null ? null : position(text, indexOf(text, part, 0));
  }

  /// @param start where the search starts; a negative one searches backwards from the end
  public static @Nullable Integer locate(Value part, Value text, Value... start) {
    if (isNull(part, text) || isNull(start)) {
      return null;
    }
    String whole = text.getString();
    long from = start.length == 0 ? 1 : start[0].getInt();
    if (from > count(whole) + 1 || from < -count(whole)) {
      return 0;
    }
    return position(
        whole,
        from < 0
            ? whole.lastIndexOf(part.getString(), offset(whole, count(whole) + from))
            : indexOf(whole, part.getString(), offset(whole, from - 1)));
  }

  public static @Nullable String replace(Value text, Value old, Value... replacement) {
    if (isNull(text, old) || isNull(replacement)) {
      return null;
    }
    String whole = text.getString();
    String part = old.getString();
    String other = replacement.length == 0 ? "" : replacement[0].getString();
    var result = new StringBuilder();
    int done = 0;
    for (int at; !part.isEmpty() && (at = indexOf(whole, part, done)) >= 0; ) {
      LongTexts.check((long) result.length() + other.length());
      result.append(whole, done, at).append(other);
      done = at + part.length();
    }
    return result.append(whole, done, whole.length()).toString();
  }

  /// Formats a value as PostgreSQL's cast to text does. H2 would write `TRUE`, `5.0` and `1E+2`.
  ///
  /// @param length the length of the target type, to which H2 will truncate the text in UTF-16 code
  ///   units
  public static @Nullable String text(Value value, Value... length) {
    String text = written(value);
    if (text != null && length.length > 0) {
      int units = Math.min(length[0].getInt(), text.length());
      if (offset(text, length[0].getInt()) != units) {
        throw DbException.fromUser(
            "0A000",
            "a cast that shortens a string with characters beyond U+FFFF is not supported: use left(text, n)");
      }
    }
    return text;
  }

  /// Converts a boolean or float to PostgreSQL's text. Returns other values unchanged.
  public static Value asText(Value value) {
    return hasOwnText(value.getValueType()) ? ValueVarchar.get(written(value)) : value;
  }

  /// Returns whether H2 formats a type differently from PostgreSQL.
  public static boolean hasOwnText(int type) {
    return switch (type) {
      case Value.BOOLEAN, Value.DECFLOAT, Value.REAL, Value.DOUBLE -> true;
      default -> false;
    };
  }

  private static @Nullable String written(Value value) {
    return switch (value.getValueType()) {
      case Value.BOOLEAN -> value.getString().toLowerCase(Locale.ROOT);
      case Value.DECFLOAT ->
          Double.isFinite(value.getDouble())
              ? value.getBigDecimal().toPlainString()
              : value.getString();
      case Value.REAL -> floatText(value, 6);
      case Value.DOUBLE -> floatText(value, 15);
      default -> value.convertTo(Value.VARCHAR).getString();
    };
  }

  /// @param digitsMax the maximum number of digits before the decimal point; larger numbers use an
  ///   exponent
  private static String floatText(Value value, int digitsMax) {
    if (!Double.isFinite(value.getDouble())) {
      return value.getString();
    }
    BigDecimal number = new BigDecimal(value.getString()).stripTrailingZeros();
    int exponent = number.precision() - number.scale() - 1;
    return exponent >= -4 && exponent < digitsMax
        ? number.toPlainString()
        : String.format(
            Locale.ROOT, "%se%+03d", number.scaleByPowerOfTen(-exponent).toPlainString(), exponent);
  }

  private static String characters(Value text) {
    if (DataType.isBinaryStringType(text.getValueType())) {
      throw DbException.fromUser(
          "0A000",
          "a substring of bytes whose type the statement does not show is not supported: write"
              + " substring(value::bytea from ...)");
    }
    return text.getString();
  }

  static long count(String text) {
    return text.codePointCount(0, text.length());
  }

  /// Returns the code points between two zero-based positions, clamped to the string's bounds.
  static String slice(String text, long from, long to) {
    return text.substring(offset(text, from), offset(text, Math.max(from, to)));
  }

  private static int offset(String text, long characters) {
    int count = (int) count(text);
    int within = Math.clamp(characters, 0, count);
    return count == text.length() ? within : text.offsetByCodePoints(0, within);
  }

  private static int position(String text, int offset) {
    return offset < 0 ? 0 : text.codePointCount(0, offset) + 1;
  }

  /// Searches with cancellation checks, because a search can take quadratic time.
  static int indexOf(String text, String part, int from) {
    if ((long) text.length() * part.length() <= QUICK_SEARCH || part.length() == 1) {
      return text.indexOf(part, from);
    }
    for (int at = from; at <= text.length() - part.length(); at++) {
      Functions.checkCancelled();
      if (text.startsWith(part, at)) {
        return at;
      }
    }
    return -1;
  }

  /// Calls the session's cast to text, which a gateway replaces.
  public static Value cast(Value value, SessionLocal session) {
    var function = session.getDatabase().getMainSchema().findFunction("MERIDIAN_TEXT");
    return new JavaFunction(function, new Expression[] {ValueExpression.get(value)})
        .getValue(session);
  }
}
