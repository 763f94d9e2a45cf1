package meridian.sql.engine.picture;

import java.util.Locale;
import meridian.sql.engine.picture.Picture.Element;
import meridian.sql.engine.picture.Picture.Symbol;
import meridian.sql.engine.time.Ordinals;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;

/// Lays a [Numeral] out in the positions of a [Picture].
final class PictureWriter {
  private final Picture picture;
  private final Numeral numeral;
  private final String digits;
  private final String sign;

  /// What takes the place of an omitted character: a blank, or nothing in fill mode.
  private final String blank;

  private final boolean hasBrackets;
  private final boolean hasTrailingSign;

  /// The index of the last digit that fill mode keeps, or -1 if all are kept.
  private final int lastKept;

  /// The position after which a trailing sign or bracket stands.
  private final int lastPosition;

  private final StringBuilder out = new StringBuilder();
  private int position;
  private int nextDigit;
  private boolean isSignPending;
  private boolean followsDigit;

  /// Where the digits ran out, which ends the result.
  private int cut = Integer.MAX_VALUE;

  PictureWriter(Picture picture, Numeral numeral) {
    this.picture = picture;
    this.numeral = numeral;
    digits = numeral.digits();
    sign = numeral.isNegative() ? "-" : "+";
    boolean fills = picture.has(Symbol.FILL_MODE);
    blank = fills ? "" : " ";
    boolean omitsSign =
        fills && !numeral.isNegative() && !picture.has(Symbol.PLUS) && !picture.placesMinus();
    hasBrackets = picture.has(Symbol.BRACKETS) && !omitsSign;
    int width = picture.integerDigits + picture.shiftedDigits;
    hasTrailingSign =
        picture.has(Symbol.SIGN)
            && (picture.digitsBeforeSign < 0 || picture.digitsBeforeSign == width);
    isSignPending = !picture.placesMinus() && (!omitsSign || picture.has(Symbol.SIGN));
    lastKept = fills && picture.has(Symbol.POINT) && digits.contains(".") ? lastKept() : -1;
    lastPosition =
        width
            + numeral.fractionDigits()
            - (isSignPending || numeral.padding() > 0 ? 1 : 2)
            + (picture.has(Symbol.POINT) ? 1 : 0);
  }

  private int lastKept() {
    int last = digits.length() - 1;
    while (digits.charAt(last) == '0' && last > picture.zerosEnd - numeral.padding()) {
      last--;
    }
    return last;
  }

  String write() {
    boolean isRoman = picture.has(Symbol.ROMAN);
    for (Element element : picture.elements) {
      switch (element.symbol()) {
        case NINE, ZERO, POINT -> {
          if (!isRoman) {
            writePosition(element.symbol());
          }
        }
        case COMMA -> out.append(followsDigit ? "," : blank);
        case CURRENCY -> out.append(' ');
        case MINUS -> out.append(numeral.isNegative() ? sign : blank);
        case PLUS -> out.append(numeral.isNegative() || isRoman ? blank : sign);
        case PLUS_OR_MINUS -> {
          cut = isRoman ? Math.min(cut, out.length()) : cut;
          out.append(sign);
        }
        case ROMAN ->
            out.append(blank.repeat(numeral.padding()))
                .append(element.text().equals("rn") ? Ascii.toLowerCase(digits) : digits);
        case ORDINAL -> {
          if (!isRoman
              && !digits.startsWith("#")
              && !numeral.isNegative()
              && !picture.has(Symbol.POINT)) {
            out.append(
                element.text().equals("th") ? ordinal() : ordinal().toUpperCase(Locale.ROOT));
          }
        }
        case LITERAL -> out.append(element.text());
        case EXPONENT, FILL_MODE, BRACKETS, SHIFT, BLANK, IGNORED, SIGN -> {}
      }
    }
    return out.substring(0, Math.min(cut, out.length()));
  }

  private String ordinal() {
    if (!Ascii.isDigit(digits.charAt(digits.length() - 1))) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error("\"%s\" is not a number", digits);
    }
    return Ordinals.suffix(Long.parseLong(digits.substring(Math.max(0, digits.length() - 2))));
  }

  private void writePosition(Symbol symbol) {
    boolean isPadding = position < numeral.padding();
    // The zero of `0.5` is omitted, unless it is the only digit that is kept.
    boolean isLoneZero =
        nextDigit == 0
            && digits.startsWith("0")
            && numeral.fractionDigits() > 0
            && picture.firstZero == Integer.MAX_VALUE;
    boolean endsAtPoint = lastKept >= 0 && digits.charAt(lastKept) == '.';
    if (isSignPending
        && (!isPadding || position == picture.firstZero)
        && (!isLoneZero || endsAtPoint)) {
      writeLeadingSign();
    }
    followsDigit = false;
    if (isPadding) {
      followsDigit = position >= picture.firstZero;
      out.append(followsDigit ? "0" : blank);
    } else if (digits.startsWith(".", nextDigit)) {
      out.append('.');
    } else if (lastKept < 0 || nextDigit <= lastKept || symbol == Symbol.ZERO) {
      followsDigit = !isLoneZero;
      cut = nextDigit == digits.length() ? Math.min(cut, out.length()) : cut;
      out.append(
          isLoneZero && !endsAtPoint
              ? blank
              : digits.substring(nextDigit, Math.min(nextDigit + 1, digits.length())));
    }
    nextDigit += isPadding || nextDigit == digits.length() ? 0 : 1;
    if (position++ == lastPosition && nextDigit != lastKept) {
      writeTrailingSign();
    }
  }

  private void writeLeadingSign() {
    if (!hasTrailingSign) {
      isSignPending = false;
      if (hasBrackets) {
        out.append(numeral.isNegative() ? '<' : ' ');
      } else {
        out.append(numeral.isNegative() || picture.has(Symbol.SIGN) ? sign : blank);
      }
    }
  }

  private void writeTrailingSign() {
    if (hasBrackets && !isSignPending) {
      out.append(numeral.isNegative() ? '>' : ' ');
    } else if (hasTrailingSign) {
      out.append(sign);
    }
  }
}
