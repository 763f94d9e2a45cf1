package meridian.sql.engine.picture;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// A compiled number format.
public final class Picture {
  /// The elements of a format, with their spellings. A prefix of another comes after it.
  enum Symbol {
    NINE("9"),
    ZERO("0"),
    POINT(". D d"),
    COMMA(", G g"),
    CURRENCY("L l"),
    EXPONENT("EEEE eeee"),
    FILL_MODE("FM fm"),
    MINUS("MI mi"),
    PLUS("PL pl"),
    PLUS_OR_MINUS("SG sg"),
    BRACKETS("PR pr"),
    ROMAN("RN rn"),
    ORDINAL("TH th"),
    SHIFT("V v"),
    BLANK("B b"),
    IGNORED("C c SP sp"),
    /// A sign next to the digits.
    SIGN("S s"),
    LITERAL("");

    private final String spellings;

    Symbol(String spellings) {
      this.spellings = spellings;
    }
  }

  record Element(Symbol symbol, String text) {}

  final List<Element> elements = new ArrayList<>();
  private final EnumSet<Symbol> present = EnumSet.noneOf(Symbol.class);

  /// The positions for digits before the point, after it, and after a `V`.
  int integerDigits;

  int fractionDigits;
  int shiftedDigits;

  /// The first position that is padded with a zero, from 0.
  int firstZero = Integer.MAX_VALUE;

  /// The number of positions up to the last `0`.
  int zerosEnd;

  /// The number of positions before an `S`, or -1 if it follows the point.
  int digitsBeforeSign = -1;

  public Picture(String format) {
    boolean isQuoted = false;
    for (int at = 0; at < format.length(); ) {
      Optional<Element> keyword = isQuoted ? Optional.empty() : keyword(format, at);
      if (keyword.isPresent()) {
        add(keyword.get());
        at += keyword.get().text().length();
      } else if (format.charAt(at) == '"') {
        isQuoted = !isQuoted;
        at++;
      } else {
        at += format.startsWith(isQuoted ? "\\" : "\\\"", at) && at + 1 < format.length() ? 1 : 0;
        elements.add(new Element(Symbol.LITERAL, Character.toString(format.codePointAt(at))));
        at = format.offsetByCodePoints(at, 1);
      }
    }
  }

  private static Optional<Element> keyword(String format, int at) {
    for (Symbol symbol : EnumSet.range(Symbol.NINE, Symbol.SIGN)) {
      for (String spelling : symbol.spellings.split(" ", -1)) {
        if (format.startsWith(spelling, at)) {
          return Optional.of(new Element(symbol, spelling));
        }
      }
    }
    return Optional.empty();
  }

  private void add(Element element) {
    Symbol symbol = element.symbol();
    if (has(Symbol.EXPONENT) || !Collections.disjoint(present, excludedBefore(symbol))) {
      throw SqlState.SYNTAX_ERROR.error(
          "\"%s\" cannot stand at this place of a number format", element.text());
    }
    if (symbol == Symbol.NINE && has(Symbol.SHIFT)) {
      shiftedDigits++;
    } else if (symbol == Symbol.NINE || symbol == Symbol.ZERO) {
      addDigit(symbol == Symbol.ZERO);
    } else if (symbol == Symbol.SIGN && !has(Symbol.POINT)) {
      digitsBeforeSign = integerDigits;
    }
    elements.add(element);
    if (symbol != Symbol.BLANK || integerDigits + fractionDigits == 0) {
      present.add(symbol);
    }
  }

  private void addDigit(boolean isZero) {
    if (has(Symbol.POINT)) {
      fractionDigits++;
    } else {
      firstZero = isZero ? Math.min(firstZero, integerDigits) : firstZero;
      integerDigits++;
    }
    zerosEnd = isZero ? integerDigits + fractionDigits : zerosEnd;
  }

  private static List<Symbol> excludedBefore(Symbol symbol) {
    return switch (symbol) {
      case NINE, ZERO -> List.of(Symbol.BRACKETS);
      case POINT -> List.of(Symbol.POINT, Symbol.SHIFT);
      case SHIFT -> List.of(Symbol.POINT);
      case MINUS, PLUS, PLUS_OR_MINUS -> List.of(Symbol.SIGN);
      case BRACKETS -> List.of(Symbol.SIGN, Symbol.MINUS, Symbol.PLUS, Symbol.PLUS_OR_MINUS);
      case SIGN ->
          List.of(Symbol.SIGN, Symbol.MINUS, Symbol.PLUS, Symbol.PLUS_OR_MINUS, Symbol.BRACKETS);
      case EXPONENT ->
          List.copyOf(
              EnumSet.complementOf(
                  EnumSet.of(
                      Symbol.NINE,
                      Symbol.ZERO,
                      Symbol.POINT,
                      Symbol.COMMA,
                      Symbol.CURRENCY,
                      Symbol.ORDINAL,
                      Symbol.IGNORED)));
      default -> List.of();
    };
  }

  boolean has(Symbol symbol) {
    return present.contains(symbol);
  }

  /// Whether the minus sign has a fixed place.
  boolean placesMinus() {
    return has(Symbol.MINUS) || has(Symbol.PLUS_OR_MINUS);
  }

  /// Writes a value of an integer type, a float type or `numeric`.
  public String format(Number value, Type<?> type) {
    if (has(Symbol.EXPONENT)) {
      return Numeral.scientific(value, type, this);
    }
    return new PictureWriter(
            this,
            has(Symbol.ROMAN) ? Numeral.roman(value, type) : Numeral.decimal(value, type, this))
        .write();
  }

  public BigDecimal parse(String text) {
    if (has(Symbol.EXPONENT) || has(Symbol.ROMAN)) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error("\"EEEE\" and \"RN\" are not supported for input");
    }
    return new PictureReader(this, text).read();
  }
}
