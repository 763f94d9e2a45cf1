package meridian.gateway.pg.wire;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.sql.syntax.Literals;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.NumberRange;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueBigint;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueDouble;
import org.h2.value.ValueInteger;
import org.h2.value.ValueJson;
import org.h2.value.ValueNull;
import org.h2.value.ValueNumeric;
import org.h2.value.ValueReal;
import org.h2.value.ValueSmallint;
import org.h2.value.ValueUuid;
import org.h2.value.ValueVarbinary;
import org.h2.value.ValueVarchar;

/// Parses values in text format.
public final class TextInput {
  private static final int QUOTED_CHARS_MAX = 100;
  private static final Pattern INTEGER = Pattern.compile("[+-]?\\d++");
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d{1,5})?");
  private static final Pattern UUID = Pattern.compile("(\\p{XDigit}{4}-?){7}\\p{XDigit}{4}");

  private TextInput() {}

  /// Parses a value of the given type. If the type is unspecified, it stays a string for the
  /// statement to convert.
  public static Value parse(String text, int oid, ZoneId zone) throws SQLException {
    if (oid == PgType.UNSPECIFIED) {
      return ValueVarchar.get(text);
    }
    Optional<PgType> element = PgType.elementOf(oid);
    if (element.isPresent()) {
      return array(Literals.array(text), element.get(), zone);
    }
    PgType type = PgType.of(oid).orElseThrow(() -> PgType.unsupported(oid));
    try {
      return scalar(text, type, zone);
    } catch (ArithmeticException | DateTimeException overflow) {
      throw error("value out of range", type, text, isTemporal(type) ? "22008" : "22003");
    } catch (IllegalArgumentException | DbException | SqlError malformed) {
      throw error("invalid input syntax", type, text, isTemporal(type) ? "22007" : "22P02");
    }
  }

  private static boolean isTemporal(PgType type) {
    return type == PgType.DATE || type == PgType.INTERVAL || type.name().startsWith("TIME");
  }

  private static SQLException error(String what, PgType type, String text, String state) {
    String quoted =
        text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
    return new SQLException(
        "%s for type %s: \"%s\"".formatted(what, type.sqlName(), quoted), state);
  }

  private static Value array(List<Optional<String>> texts, PgType type, ZoneId zone)
      throws SQLException {
    var values = new ArrayList<Value>();
    for (Optional<String> text : texts) {
      values.add(text.isEmpty() ? ValueNull.INSTANCE : parse(text.get(), type.oid(), zone));
    }
    return arrayOf(values);
  }

  static Value arrayOf(List<Value> elements) throws SQLException {
    try {
      return ValueArray.get(elements.toArray(Value[]::new), null);
    } catch (DbException incompatible) {
      throw DbException.toSQLException(incompatible);
    }
  }

  private static Value scalar(String text, PgType type, ZoneId zone) throws SQLException {
    String word = text.trim();
    return switch (type) {
      case TEXT, VARCHAR, BPCHAR, NAME, CHAR -> ValueVarchar.get(text);
      case INET, CIDR -> Addresses.parse(text, type);
      case BOOL -> ValueBoolean.get(bool(word));
      case INT2 -> ValueSmallint.get(integer(word).shortValueExact());
      case INT4 -> ValueInteger.get(integer(word).intValueExact());
      case INT8, OID -> ValueBigint.get(integer(word).longValueExact());
      case FLOAT4 -> ValueReal.get((float) floating(word, true));
      case FLOAT8 -> ValueDouble.get(floating(word, false));
      case NUMERIC ->
          special(word)
              .map(Numerics::special)
              .orElseGet(() -> ValueNumeric.getAnyScale(decimal(word)));
      case BYTEA -> ValueVarbinary.getNoCopy(Literals.bytea(text));
      case JSON, JSONB -> ValueJson.fromJson(text);
      case UUID ->
          ValueUuid.get(
              matching(
                  UUID,
                  text.startsWith("{") && text.endsWith("}")
                      ? text.substring(1, text.length() - 1)
                      : text));
      case DATE, TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ -> DateTimeFormats.parse(word, type, zone);
      case INTERVAL -> Interval.parse(word).toValue();
      case INT2VECTOR, OIDVECTOR ->
          array(
              Literals.array("{" + word.replace(' ', ',') + "}"),
              type == PgType.OIDVECTOR ? PgType.OID : PgType.INT2,
              zone);
    };
  }

  private static boolean bool(String word) {
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> true;
      case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> false;
      default -> throw new IllegalArgumentException();
    };
  }

  private static BigInteger integer(String word) {
    return new BigInteger(matching(INTEGER, word));
  }

  private static BigDecimal decimal(String word) {
    return new BigDecimal(matching(DECIMAL, word));
  }

  private static double floating(String word, boolean isSingle) {
    Optional<Double> special = special(word);
    if (special.isPresent()) {
      return special.get();
    }
    BigDecimal exact = decimal(word);
    double value = isSingle ? exact.floatValue() : exact.doubleValue();
    if (Double.isInfinite(value) || (value == 0 && exact.signum() != 0)) {
      throw new ArithmeticException();
    }
    return value;
  }

  private static Optional<Double> special(String word) {
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "nan" -> Optional.of(Double.NaN);
      case "inf", "+inf", "infinity", "+infinity" -> Optional.of(Double.POSITIVE_INFINITY);
      case "-inf", "-infinity" -> Optional.of(Double.NEGATIVE_INFINITY);
      default -> Optional.empty();
    };
  }

  private static String matching(Pattern syntax, String word) {
    if (word.length() > NumberRange.DIGITS_MAX || !syntax.matcher(word).matches()) {
      throw new IllegalArgumentException();
    }
    return word;
  }
}
