package meridian.gateway.pg.wire;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.syntax.Literals;
import org.h2.util.JSR310Utils;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueInterval;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;
import org.h2.value.ValueVarchar;

/// Formats values as PostgreSQL does.
final class TextOutput {
  private static final int PLAIN_ZEROS_MAX = 131_072;

  private TextOutput() {}

  static String format(Value value, int oid, TextStyle style) throws SQLException {
    try {
      if (oid == PgType.INTERVAL.oid()
          && value instanceof ValueVarchar
          && style.hasIsoIntervals()) {
        return Interval.of(value).formatIso();
      }
      return (oid == PgType.INT2VECTOR.oid() || oid == PgType.OIDVECTOR.oid())
              && value instanceof ValueArray vector
          ? Stream.of(vector.getList()).map(Value::getString).collect(Collectors.joining(" "))
          : format(value, style);
    } catch (ArithmeticException | DateTimeException overflow) {
      throw new SQLException("a value is out of range for its PostgreSQL type", "22003", overflow);
    }
  }

  private static String format(Value value, TextStyle style) {
    return switch (value.getValueType()) {
      case Value.BOOLEAN -> value.getBoolean() ? "t" : "f";
      case Value.BINARY, Value.VARBINARY, Value.BLOB ->
          "\\x" + HexFormat.of().formatHex(value.getBytesNoCopy());
      case Value.REAL -> floating(value, 6, style.extraFloatDigits());
      case Value.DOUBLE -> floating(value, 15, style.extraFloatDigits());
      case Value.NUMERIC, Value.DECFLOAT ->
          Numerics.isFinite(value) ? plain(value.getBigDecimal()) : value.getString();
      case Value.DATE -> DateTimeFormats.format(JSR310Utils.valueToLocalDate(value, null), "");
      case Value.TIME -> DateTimeFormats.format(JSR310Utils.valueToLocalTime(value, null));
      case Value.TIME_TZ -> DateTimeFormats.format(JSR310Utils.valueToOffsetTime(value, null));
      case Value.TIMESTAMP -> DateTimeFormats.format(JSR310Utils.valueToLocalDateTime(value, null));
      case Value.TIMESTAMP_TZ ->
          DateTimeFormats.format(
              OffsetDateTime.ofInstant(JSR310Utils.valueToInstant(value, null), style.zone()));
      case Value.JSON -> Literals.jsonb(value.getString());
      case Value.ARRAY ->
          Stream.of(((ValueArray) value).getList())
              .map(one -> element(one, style))
              .collect(Collectors.joining(",", "{", "}"));
      case Value.ROW ->
          Stream.of(((ValueRow) value).getList())
              .map(one -> field(one, style))
              .collect(Collectors.joining(",", "(", ")"));
      default ->
          value instanceof ValueInterval interval
              ? (style.hasIsoIntervals()
                  ? Interval.of(interval).formatIso()
                  : Interval.of(interval).format())
              : value.getString();
    };
  }

  static String plain(BigDecimal number) {
    if (Math.abs((long) number.scale()) > PLAIN_ZEROS_MAX) {
      throw new ArithmeticException();
    }
    return number.toPlainString();
  }

  /// Formats a float. If `extraDigits` is positive, returns the shortest text that parses back to
  /// the same value. Otherwise rounds to `digits + extraDigits` significant digits, at least one.
  private static String floating(Value value, int digits, int extraDigits) {
    if (!Numerics.isFinite(value)) {
      return value.getString();
    }
    int plainDigitsMax = Math.clamp((long) digits + extraDigits, 1, digits);
    BigDecimal number =
        (extraDigits > 0
                ? new BigDecimal(value.getString())
                : new BigDecimal(
                    value.getDouble(), new MathContext(plainDigitsMax, RoundingMode.HALF_EVEN)))
            .stripTrailingZeros();
    int exponent = number.precision() - number.scale() - 1;
    return exponent >= -4 && exponent < plainDigitsMax
        ? number.toPlainString()
        : number.scaleByPowerOfTen(-exponent).toPlainString()
            + (exponent < 0 ? "e-" : "e+")
            + DateTimeFormats.padded(Math.abs(exponent), 2);
  }

  private static String element(Value value, TextStyle style) {
    if (value instanceof ValueNull) {
      return "NULL";
    }
    String text = format(value, style);
    boolean isQuoted = text.equalsIgnoreCase("NULL") || needsQuotes(text, "{},\"\\");
    return isQuoted && !(value instanceof ValueArray) ? quoted(text, "\\\"") : text;
  }

  private static String field(Value value, TextStyle style) {
    if (value instanceof ValueNull) {
      return "";
    }
    String text = format(value, style);
    return needsQuotes(text, "(),\"\\") ? quoted(text, "\"\"") : text;
  }

  private static boolean needsQuotes(String text, String special) {
    return text.isEmpty()
        || text.chars()
            .anyMatch(c -> c == ' ' || (c >= '\t' && c <= '\r') || special.indexOf(c) >= 0);
  }

  private static String quoted(String text, String escapedQuote) {
    return '"' + text.replace("\\", "\\\\").replace("\"", escapedQuote) + '"';
  }
}
