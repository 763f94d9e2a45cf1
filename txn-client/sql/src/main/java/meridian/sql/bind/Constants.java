package meridian.sql.bind;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Literals;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.IntervalValue;
import meridian.sql.types.Kind;
import meridian.sql.types.NumberRange;
import meridian.sql.types.PostgresTimeZones;
import meridian.sql.types.Type;

/// Types constants, and reads string literals as values of other types.
final class Constants {
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
  private static final Pattern TIME_OF_DAY = Pattern.compile("(?<=\\d)[ T](\\d\\d?:|[+-]\\d)[^B]*");
  private static final Pattern OFFSET =
      Pattern.compile("(?<=:\\d\\d|\\.\\d{1,9})\\s*(Z|UTC|[+-][\\d:]+)$");

  private Constants() {}

  static Typed of(Token token) {
    return switch (token.category()) {
      case STRING -> untyped(token.value());
      case NUMBER -> number(token.value());
      case BYTES -> Typed.of(Type.BYTEA, "#", token.sql());
      default -> token.is("NULL") ? Typed.NULL : Typed.of(Type.BOOL, token.key());
    };
  }

  static Typed untyped(String text) {
    return Typed.string(text).as(Type.UNKNOWN);
  }

  static Typed number(String written) {
    NumberRange.check(written.matches("(?is)-?0x.*") ? "" : written.replace("_", ""));
    return comparedNumber(written);
  }

  /// Reads a number with any exponent, which a comparison does not expand.
  static Typed comparedNumber(String written) {
    String digits = written.replace("_", "").replace("L", "").toLowerCase(Locale.ROOT);
    NumberRange.checkLength(digits);
    int radix =
        digits.contains("x") ? 16 : digits.contains("o") ? 8 : digits.contains("b") ? 2 : 10;
    BigDecimal value;
    try {
      value =
          radix == 10
              ? new BigDecimal(digits)
              : new BigDecimal(new BigInteger(digits.replaceFirst("0.", ""), radix));
    } catch (NumberFormatException invalid) {
      throw new SqlError("42000", "invalid number " + written);
    }
    int bits = value.unscaledValue().bitLength();
    Type type;
    if (radix == 10 && digits.contains("e")) {
      type = Type.NUMERIC;
    } else if (digits.contains(".") || bits >= Long.SIZE) {
      type = Type.numeric(value.precision(), value.scale());
    } else {
      type = bits >= Integer.SIZE || written.endsWith("L") ? Type.INT8 : Type.INT4;
    }
    return Typed.constant(type, written.startsWith("-") ? "(" + written + ")" : written, written);
  }

  /// Returns the value of a small integer constant.
  static Optional<Integer> integer(Typed value) {
    return value
        .literal()
        .filter(text -> value.kind().isInteger() && text.matches("-?\\d{1,9}"))
        .map(Integer::valueOf);
  }

  /// Reads a text as a scalar type, ignoring the type's limits. H2 would not parse bytes or JSON,
  /// and would apply an offset that a TIMESTAMP ignores.
  static Typed read(String text, Type type) {
    Kind kind = type.kind();
    if (kind.hasDate()) {
      return SqlError.unchecked(() -> timestamp(text.strip(), type));
    }
    return switch (kind) {
      case TEXT, NAME, CHAR, UNKNOWN, OTHER -> Typed.string(text);
      case BPCHAR -> Typed.string(text.replaceFirst("(?<! ) ++\\z", ""));
      case BYTEA ->
          Typed.of(
              Type.BYTEA,
              "X'#'",
              HexFormat.of().formatHex(SqlError.unchecked(() -> Literals.bytea(text))));
      case JSON -> Typed.of(Type.JSON, "JSON #", Token.literal(text));
      case BOOL ->
          switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "t", "true", "y", "yes", "on", "1" -> Typed.of(type, "TRUE");
            case "f", "false", "n", "no", "off", "0" -> Typed.of(type, "FALSE");
            default -> Typed.string(text).cast(type);
          };
      case NUMERIC ->
          isNumber(text) ? asNumeric(number(text.strip())) : Typed.string(text).cast(Type.NUMERIC);
      case INTERVAL -> Intervals.constant(IntervalValue.parse(text));
      case TIME -> Typed.string(OFFSET.matcher(text).replaceFirst("")).cast(type.unlimited());
      default -> Typed.string(text).cast(kind.isFloat() ? Type.of(kind) : type.unlimited());
    };
  }

  static boolean isNumber(String text) {
    return DECIMAL.matcher(text.strip()).matches();
  }

  private static Typed asNumeric(Typed number) {
    return number.as(number.type().as(Kind.NUMERIC));
  }

  private static Typed timestamp(String text, Type type) throws SQLException {
    Literals.checkYear(text);
    String iso =
        text.equalsIgnoreCase("epoch")
            ? "1970-01-01 00:00:00+00"
            : text.replaceFirst("^(\\d{4})/(\\d\\d?)/", "$1-$2-");
    String exact =
        switch (type.kind()) {
          case DATE -> TIME_OF_DAY.matcher(iso).replaceFirst("");
          case TIMESTAMP -> PostgresTimeZones.withoutOffset(iso);
          default -> PostgresTimeZones.withOffset(iso);
        };
    Type target = Type.of(type.kind());
    return Typed.string(exact)
        .cast(target, type.scale() > 6 ? target.sql() : target.sql().replace("(9)", ""));
  }
}
