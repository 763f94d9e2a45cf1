package meridian.sql.engine.picture;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import meridian.sql.engine.picture.Picture.Element;
import meridian.sql.engine.picture.Picture.Symbol;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.SqlState;

/// Implements `to_number`. Each element of the picture takes about one character of the text, and
/// keeps it only if it is a digit, the point or a sign. Reading ends with the shorter of the two.
final class PictureReader {
  /// The decimal places that a division by a power of ten adds.
  private static final int SHIFT_SCALE = 16;

  private final Picture picture;
  private final String text;
  private final StringBuilder digits = new StringBuilder();
  private int at;

  /// The sign, or 0 until one has been read.
  private int sign;

  /// The number of digits after the point, or -1 until it has been read.
  private int scale = -1;

  PictureReader(Picture picture, String text) {
    this.picture = picture;
    // PostgreSQL counts bytes where it expects a digit.
    this.text = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  BigDecimal read() {
    for (Element element : picture.elements) {
      if (at < text.length()) {
        read(element.symbol());
      }
    }
    if (digits.isEmpty()) {
      throw NumericType.NUMERIC.invalidText(" ");
    }
    var number = new BigDecimal(new BigInteger(digits.toString()), Math.max(scale, 0));
    if (number.signum() != 0
        && number.precision() - number.scale() > picture.integerDigits + picture.shiftedDigits) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("numeric field overflow");
    }
    if (picture.has(Symbol.SHIFT)) {
      number =
          number.multiply(
              BigDecimal.ONE
                  .movePointLeft(picture.shiftedDigits)
                  .setScale(SHIFT_SCALE, RoundingMode.HALF_UP));
    }
    return NumericType.of(sign == '-' ? number.negate() : number);
  }

  private void read(Symbol symbol) {
    switch (symbol) {
      case NINE, ZERO, POINT -> {
        readPosition(symbol != Symbol.POINT);
        at++;
      }
      case COMMA -> at += peek(0) == ',' && !picture.has(Symbol.FILL_MODE) ? 1 : 0;
      case CURRENCY -> skipText(1);
      case ORDINAL -> skipText(picture.has(Symbol.POINT) ? 0 : 2);
      case MINUS -> skipText(takeSign("-") ? 0 : 1);
      case PLUS -> skipText(takeSign("+") ? 0 : 1);
      case PLUS_OR_MINUS -> skipText(takeSign("+-") ? 0 : 1);
      case LITERAL -> skipCharacter();
      case EXPONENT, ROMAN, FILL_MODE, BRACKETS, SHIFT, BLANK, IGNORED, SIGN -> {}
    }
  }

  /// Leaves the cursor on the last character that it takes.
  private void readPosition(boolean isForDigit) {
    at += peek(0) == ' ' ? 1 : 0;
    if (sign == 0 && isForDigit && digits.isEmpty()) {
      takeSign(picture.has(Symbol.BRACKETS) ? "+-<" : "+-");
    }
    boolean isDigit = Ascii.isDigit(peek(0));
    boolean isPoint = peek(0) == '.' && picture.has(Symbol.POINT) && scale < 0;
    if (isDigit && scale == picture.fractionDigits) {
      return;
    }
    if (isDigit) {
      digits.append((char) peek(0));
    }
    scale += isPoint || (isDigit && scale >= 0) ? 1 : 0;
    if (sign != 0 || digits.isEmpty()) {
      return;
    }
    if (picture.has(Symbol.SIGN) && (isDigit || isPoint) && isSign(peek(1))) {
      sign = text.charAt(++at);
    } else if (isSign(peek(0)) && (picture.placesMinus() || picture.has(Symbol.PLUS))) {
      sign = peek(0);
    }
  }

  private static boolean isSign(int c) {
    return c == '+' || c == '-';
  }

  private boolean takeSign(String signs) {
    boolean isThere = signs.indexOf(peek(0)) >= 0;
    if (isThere) {
      sign = text.charAt(at++) == '+' ? '+' : '-';
    }
    return isThere;
  }

  /// Skips up to `count` characters that cannot belong to a number.
  private void skipText(int count) {
    for (int i = 0; i < count && at < text.length() && "0123456789.,+-".indexOf(peek(0)) < 0; i++) {
      skipCharacter();
    }
  }

  private void skipCharacter() {
    int first = peek(0);
    at += first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : first >= 0xc0 ? 2 : 1;
  }

  private int peek(int ahead) {
    return at + ahead < text.length() ? text.charAt(at + ahead) : -1;
  }
}
