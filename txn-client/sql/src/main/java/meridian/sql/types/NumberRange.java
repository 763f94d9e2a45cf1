package meridian.sql.types;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.syntax.SqlError;

/// Bounds the numbers that a statement computes with. One operation on decimals cannot be
/// cancelled, and `1e99999999 + 1` would take minutes.
public final class NumberRange {

  public static final int DIGITS_MAX = 100_000;

  /// As in PostgreSQL.
  private static final int EXPONENT_MAX = 131_072;

  private static final Pattern LONG_EXPONENT = Pattern.compile("[\\d.][eE]([+-]?\\d{6,}+)\\s*$");

  private NumberRange() {}

  public static void check(BigDecimal number) {
    if (Math.abs((long) number.scale()) > EXPONENT_MAX) {
      throw exponentTooLarge();
    }
  }

  /// Checks a text before it is read as a number, which takes quadratic time.
  public static void check(String text) {
    checkLength(text);
    if (text.indexOf('e') >= 0 || text.indexOf('E') >= 0) {
      Matcher exponent = LONG_EXPONENT.matcher(text);
      if (exponent.find() && Math.abs(Double.parseDouble(exponent.group(1))) > EXPONENT_MAX) {
        throw exponentTooLarge();
      }
    }
  }

  public static void checkLength(String text) {
    if (text.length() > DIGITS_MAX + "-0.".length() && text.strip().length() > DIGITS_MAX) {
      throw new SqlError("22003", "a number has more than " + DIGITS_MAX + " digits");
    }
  }

  private static SqlError exponentTooLarge() {
    return new SqlError(
        "22003", "the exponent of a number is beyond " + EXPONENT_MAX + ": store it as text");
  }
}
