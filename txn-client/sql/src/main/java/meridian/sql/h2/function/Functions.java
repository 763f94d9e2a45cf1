package meridian.sql.h2.function;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import meridian.sql.syntax.Literals;
import meridian.sql.syntax.SqlError;
import org.h2.api.ErrorCode;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;
import org.jspecify.annotations.Nullable;

/// SQL functions on texts and bytes that H2 lacks, and replacements for those of its own whose
/// result is not PostgreSQL's. H2 calls them by reflection, with null for NULL.
public final class Functions {
  /// What H2's comparison returns if a NULL leaves it open. Of other results only the sign counts.
  private static final int UNDECIDED = Integer.MIN_VALUE;

  private Functions() {}

  public static double roundEven(double value) {
    return Math.rint(value);
  }

  // --- independent of the locale ---

  public static @Nullable String upper(@Nullable String text) {
    return text == null ? null : text.toUpperCase(Locale.ROOT);
  }

  public static @Nullable String lower(@Nullable String text) {
    return text == null ? null : text.toLowerCase(Locale.ROOT);
  }

  // --- padding, for which H2 uses only the first character of the fill ---

  public static @Nullable String lpad(Value text, Value length, Value... fill) {
    return pad(text, length, fill, true);
  }

  public static @Nullable String rpad(Value text, Value length, Value... fill) {
    return pad(text, length, fill, false);
  }

  private static @Nullable String pad(Value text, Value length, Value[] fill, boolean isLeft) {
    if (isNull(text, length) || isNull(fill)) {
      return null;
    }
    String given = text.getString();
    String unit = fill.length == 0 ? " " : fill[0].getString();
    long missing = Math.max(length.getInt(), 0) - TextFunctions.count(given);
    if (missing <= 0 || unit.isEmpty()) {
      return TextFunctions.slice(given, 0, length.getInt());
    }
    int units = (int) Math.ceilDiv(missing, TextFunctions.count(unit));
    String padding = TextFunctions.slice(LongTexts.repeated(unit, units), 0, missing);
    return isLeft ? padding + given : given + padding;
  }

  // --- characters, which H2 treats as UTF-16 code units ---

  public static @Nullable Integer ascii(@Nullable String text) {
    return text == null ? null : text.codePoints().findFirst().orElse(0);
  }

  public static @Nullable String chr(@Nullable Integer code) {
    if (code != null && !Character.isValidCodePoint(code)) {
      throw DbException.fromUser("22023", code + " is not a Unicode code point");
    }
    return code == null ? null : Character.toString(code);
  }

  /// Implements TRANSLATE. It removes the characters that have no replacement, which H2 would keep.
  public static @Nullable String translate(Value text, Value from, Value to) {
    if (isNull(text, from, to)) {
      return null;
    }
    List<Integer> old = from.getString().codePoints().boxed().toList();
    int[] replacements = to.getString().codePoints().toArray();
    var result = new StringBuilder();
    for (int character : text.getString().codePoints().toArray()) {
      int at = old.indexOf(character);
      if (at < replacements.length) {
        result.appendCodePoint(at < 0 ? character : replacements[at]);
      }
    }
    return result.toString();
  }

  // --- functions that H2 lacks ---

  public static @Nullable Boolean startsWith(@Nullable String text, @Nullable String prefix) {
    return (text == null || prefix == null) ? null : text.startsWith(prefix);
  }

  public static @Nullable String reverse(@Nullable String text) {
    return text == null ? null : new StringBuilder(text).reverse().toString();
  }

  public static @Nullable String initcap(@Nullable String text) {
    if (text == null) {
      return null;
    }
    var result = new StringBuilder();
    boolean isInWord = false;
    for (int one : text.codePoints().toArray()) {
      result.appendCodePoint(isInWord ? Character.toLowerCase(one) : Character.toUpperCase(one));
      isInWord = Character.isLetterOrDigit(one);
    }
    return result.toString();
  }

  /// @param position the number of the part to return, from 1; a negative number counts from the
  ///   end
  public static @Nullable String splitPart(Value text, Value separator, Value position) {
    if (isNull(text, separator, position)) {
      return null;
    }
    if (position.getInt() == 0) {
      throw DbException.fromUser("22023", "the position in split_part must not be zero");
    }
    String[] parts =
        separator.getString().isEmpty()
            ? new String[] {text.getString()}
            : text.getString().split(Pattern.quote(separator.getString()), -1);
    int at = position.getInt() + (position.getInt() > 0 ? -1 : parts.length);
    return at >= 0 && at < parts.length ? parts[at] : "";
  }

  // --- numbers and rows ---

  public static @Nullable Double sqrt(@Nullable Double number) {
    if (number != null && number < 0) {
      throw DbException.fromUser("2201F", "cannot take the square root of a negative number");
    }
    return number == null ? null : Math.sqrt(number);
  }

  /// Whether H2 can correctly compare a row value with the rows of a subquery. Returns true if no
  /// field is NULL, and false if all are, since such a row needs no comparison. Throws if only some
  /// fields are NULL, which is unsupported.
  public static boolean isComparable(Value row) {
    if (row instanceof ValueRow fields
        && row.containsNull()
        && !Arrays.stream(fields.getList()).allMatch(Functions::isNull)) {
      throw DbException.fromUser(
          "0A000",
          "NOT IN, ANY or ALL of a subquery for a row that contains NULL is not supported: use"
              + " EXISTS or NOT EXISTS");
    }
    return !row.containsNull();
  }

  /// Whether `row` is definitely unequal to every row in the array `others`: each pair differs in a
  /// field where both values are non-NULL.
  public static boolean differs(Connection connection, Value row, Value others) {
    SessionLocal session = DateFunctions.session(connection);
    return Arrays.stream(((ValueArray) others).getList())
        .mapToInt(other -> session.compareWithNull(row, other, true))
        .allMatch(order -> order != 0 && order != UNDECIDED);
  }

  /// Checks and returns a factor of a year-month interval. The product must be whole, since H2
  /// would drop a fraction.
  public static @Nullable BigDecimal factor(@Nullable BigDecimal factor, int units) {
    if (factor != null) {
      checkWhole(factor.multiply(BigDecimal.valueOf(units)), BigDecimal.ONE);
    }
    return factor;
  }

  /// Checks and returns a divisor of a year-month interval. The quotient must be whole.
  public static @Nullable BigDecimal divisor(
      @Nullable BigDecimal divisor, @Nullable BigDecimal units) {
    if (divisor != null && units != null) {
      if (divisor.signum() == 0) {
        throw DbException.fromUser("22012", "division by zero");
      }
      checkWhole(units, divisor);
    }
    return divisor;
  }

  private static void checkWhole(BigDecimal units, BigDecimal divisor) {
    if (units.remainder(divisor).signum() != 0) {
      throw DbException.fromUser(
          "0A000", "a fraction of a month or a year is not supported: use an interval of days");
    }
  }

  // --- bytes ---

  public static @Nullable String md5(Value value) {
    return isNull(value)
        ? null
        : HexFormat.of().formatHex(TextLibrary.digest("MD5", value.getBytes()));
  }

  public static @Nullable String encode(Value value, @Nullable String format) {
    byte[] bytes = bytea(value);
    if (bytes == null || format == null) {
      return null;
    }
    return switch (format.toLowerCase(Locale.ROOT)) {
      case "hex" -> HexFormat.of().formatHex(bytes);
      case "base64" -> Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(bytes);
      default -> throw DbException.fromUser("0A000", "encode supports only 'hex' and 'base64'");
    };
  }

  public static byte @Nullable [] bytea(Value value) {
    return forH2(
        () ->
            DataType.isCharacterStringType(value.getValueType())
                ? Literals.bytea(value.getString())
                : value.getBytes());
  }

  /// Throws if the statement was cancelled, which is signalled by interrupting its thread.
  public static void checkCancelled() {
    if (Thread.currentThread().isInterrupted()) {
      throw DbException.get(ErrorCode.STATEMENT_WAS_CANCELED);
    }
  }

  /// Runs a part of the front end within a function of H2, which passes on only its own errors.
  public static <T> T forH2(SqlError.Checked<T> computation) {
    try {
      return computation.get();
    } catch (SQLException invalid) {
      throw DbException.fromUser(invalid.getSQLState(), invalid.getMessage());
    } catch (SqlError invalid) {
      throw DbException.fromUser(invalid.state(), invalid.getMessage());
    }
  }

  static boolean isNull(Value... values) {
    return Arrays.asList(values).contains(ValueNull.INSTANCE);
  }
}
