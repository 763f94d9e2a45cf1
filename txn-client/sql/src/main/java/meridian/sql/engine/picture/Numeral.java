package meridian.sql.engine.picture;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import meridian.sql.engine.picture.Picture.Symbol;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// A number that has been rounded for a [Picture], but not yet laid out.
///
/// @param digits the magnitude, in which `#` stands for digits that do not fit
/// @param padding the positions before the point that the number does not need
/// @param fractionDigits the decimal places, which a float may have fewer of than the picture
record Numeral(String digits, boolean isNegative, int padding, int fractionDigits) {
  private static final int ROMAN_WIDTH = 15;

  static Numeral decimal(Number value, Type<?> type, Picture picture) {
    Number shifted = picture.has(Symbol.SHIFT) ? shift(value, type, picture.shiftedDigits) : value;
    int places = picture.fractionDigits;
    boolean isNegative;
    String digits;
    if (isFinite(shifted) && !(type instanceof FloatType)) {
      BigDecimal rounded = exact(shifted).setScale(places, RoundingMode.HALF_UP);
      isNegative = rounded.signum() < 0;
      digits = rounded.abs().toPlainString();
    } else {
      double number = shifted.doubleValue();
      isNegative = Double.compare(number, 0) < 0;
      if (type instanceof FloatType) {
        int significant = type.equals(FloatType.FLOAT4) ? 6 : 15;
        places = Math.clamp(significant - magnitude(number, 0).length(), 0, places);
      }
      digits = magnitude(number, places);
    }
    int width = picture.integerDigits + picture.shiftedDigits;
    int padding = width - (digits.contains(".") ? digits.indexOf('.') : digits.length());
    return padding >= 0
        ? new Numeral(digits, isNegative, padding, places)
        : new Numeral("#".repeat(width) + "." + "#".repeat(places), isNegative, 0, places);
  }

  private static Number shift(Number value, Type<?> type, int places) {
    if (type instanceof IntegerType<?> integers) {
      BigInteger factor = BigInteger.TEN.pow(places);
      BigInteger product = factor.multiply(BigInteger.valueOf(value.longValue()));
      if (Math.max(factor.bitLength(), product.bitLength()) >= integers.bits()) {
        // PostgreSQL 15 lets an integer wrap around, but not a bigint.
        throw type.equals(IntegerType.INT8)
            ? integers.outOfRange()
            : SqlError.unsupported(
                "V beyond the range of an integer", "cast the number to numeric");
      }
      return product.longValue();
    }
    return switch (value) {
      case BigDecimal number -> number.movePointRight(places);
      case Float number -> Float.valueOf(number * (float) Math.pow(10, places));
      default -> Double.valueOf(value.doubleValue() * Math.pow(10, places));
    };
  }

  private static String magnitude(double number, int places) {
    return Double.isFinite(number)
        ? new BigDecimal(Math.abs(number)).setScale(places, RoundingMode.HALF_EVEN).toPlainString()
        : Double.toString(Math.abs(number));
  }

  static Numeral roman(Number value, Type<?> type) {
    double number =
        type instanceof FloatType
            ? Math.rint(value.doubleValue())
            : isFinite(value)
                ? exact(value).setScale(0, RoundingMode.HALF_UP).doubleValue()
                : Double.NaN;
    if (!(type instanceof FloatType) && (int) number != number) {
      throw isFinite(value)
          ? IntegerType.INT4.outOfRange()
          : SqlState.FEATURE_NOT_SUPPORTED.error("cannot convert %s to integer", value);
    }
    if (!(number >= 1 && number < 4000)) {
      return new Numeral("#".repeat(ROMAN_WIDTH), false, 0, 0);
    }
    String letters = "I".repeat((int) number);
    for (String rule :
        List.of(
            "IIIII V",
            "VV X",
            "XXXXX L",
            "LL C",
            "CCCCC D",
            "DD M",
            "DCCCC CM",
            "CCCC CD",
            "LXXXX XC",
            "XXXX XL",
            "VIIII IX",
            "IIII IV")) {
      letters =
          letters.replace(
              rule.substring(0, rule.indexOf(' ')), rule.substring(rule.indexOf(' ') + 1));
    }
    return new Numeral(letters, false, ROMAN_WIDTH - letters.length(), 0);
  }

  /// Writes a number for `EEEE`, which ignores the rest of the picture except its decimal places.
  static String scientific(Number value, Type<?> type, Picture picture) {
    int places = picture.fractionDigits;
    if (!isFinite(value)) {
      return " " + "#".repeat(picture.integerDigits) + "." + "#".repeat(places + 4);
    }
    // A float is rounded before its exponent is chosen, and a numeric afterwards, to 10.0 at most.
    boolean isBinary = type instanceof FloatType || type.equals(IntegerType.INT4);
    BigDecimal number =
        isBinary
            ? exact(value).round(new MathContext(places + 1, RoundingMode.HALF_EVEN))
            : exact(value);
    int exponent = number.signum() == 0 ? 0 : number.precision() - number.scale() - 1;
    boolean isNegative =
        isBinary ? Double.compare(value.doubleValue(), 0) < 0 : number.signum() < 0;
    return (isNegative ? "-" : " ")
        + number
            .abs()
            .movePointLeft(exponent)
            .setScale(places, RoundingMode.HALF_UP)
            .toPlainString()
        + String.format(Locale.ROOT, "e%+03d", exponent);
  }

  private static boolean isFinite(Number value) {
    return value instanceof BigDecimal || Double.isFinite(value.doubleValue());
  }

  private static BigDecimal exact(Number value) {
    return switch (value) {
      case BigDecimal number -> number;
      case Double _, Float _ -> new BigDecimal(value.doubleValue());
      default -> BigDecimal.valueOf(value.longValue());
    };
  }
}
