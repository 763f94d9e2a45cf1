package meridian.sql.engine.time;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import meridian.sql.engine.types.Ascii;

/// Splits the text of a date, time or interval into tokens in lower case, and classifies them by
/// their shape. This is step 1 of "Date/Time Input Interpretation" in PostgreSQL's manual.
final class Tokenizer {
  enum Shape {
    /// Digits, with at most one point.
    NUMBER,
    /// Digits with colons.
    CLOCK,
    /// Parts that are joined by `-`, `/` or `.`: a date, or the name of a zone.
    JOINED,
    /// A sign and digits: an offset, or a quantity of an interval.
    SIGNED,
    /// Letters, possibly after a sign.
    WORD
  }

  record Token(Shape shape, String text) {}

  private static final int TOKENS_MAX = 25;

  private final String text;
  private int at;

  private Tokenizer(String text) {
    this.text = text;
  }

  /// @param lengthMax the most characters that the tokens may have, with one separator for each
  static List<Token> split(String text, int lengthMax) {
    var tokenizer = new Tokenizer(text);
    var tokens = new ArrayList<Token>();
    int length = 0;
    for (int c; (c = tokenizer.skipSpaces()) >= 0; ) {
      BadInput.require(tokens.size() < TOKENS_MAX && c > ' ' && c < 0x7f);
      if (isAlphanumeric(c) || c == '.' || c == '+' || c == '-') {
        Token token = tokenizer.token(c);
        length += token.text().length() + 1;
        BadInput.require(length <= lengthMax);
        tokens.add(token);
      } else {
        tokenizer.at++;
      }
    }
    return tokens;
  }

  private Token token(int first) {
    int start = at;
    if (first == '+' || first == '-') {
      at++;
      return signed((char) first);
    }
    Shape shape = Ascii.isLetter(first) ? afterLetters() : afterDigits();
    return new Token(shape, since(start));
  }

  private Token signed(char sign) {
    int first = skipSpaces();
    int start = at;
    if (Ascii.isDigit(first)) {
      skip(c -> Ascii.isDigit(c) || c == ':' || c == '.' || c == '-');
      return new Token(Shape.SIGNED, sign + since(start));
    }
    BadInput.require(Ascii.isLetter(first));
    skip(Ascii::isLetter);
    return new Token(Shape.WORD, sign + since(start));
  }

  private Shape afterDigits() {
    int start = at;
    int separator = skip(Ascii::isDigit);
    if (separator == ':') {
      skip(c -> Ascii.isDigit(c) || c == ':' || c == '.');
      return Shape.CLOCK;
    }
    if (separator != '-' && separator != '/' && separator != '.') {
      return Shape.NUMBER;
    }
    if (at++ == start) {
      skip(Ascii::isDigit);
      return Shape.NUMBER;
    }
    if (!Ascii.isDigit(peek())) {
      skip(c -> isAlphanumeric(c) || c == separator);
      return Shape.JOINED;
    }
    if (skip(Ascii::isDigit) != separator) {
      return separator == '.' ? Shape.NUMBER : Shape.JOINED;
    }
    skip(c -> Ascii.isDigit(c) || c == separator);
    return Shape.JOINED;
  }

  private Shape afterLetters() {
    int start = at;
    int next = skip(Ascii::isLetter);
    // A digit continues `EST5EDT`, but not the `T` of ISO 8601 or the month in `Jan8`.
    boolean continues = (next == '+' || Ascii.isDigit(next)) && !Words.isKeyword(since(start));
    if (!continues && next != '-' && next != '/' && next != '.') {
      return Shape.WORD;
    }
    skip(c -> isAlphanumeric(c) || "+-/_.:".indexOf(c) >= 0);
    return Shape.JOINED;
  }

  private static boolean isAlphanumeric(int c) {
    return Ascii.isDigit(c) || Ascii.isLetter(c);
  }

  private int skipSpaces() {
    return skip(Ascii::isSpace);
  }

  /// Returns the first character that was not skipped, or -1 at the end.
  private int skip(IntPredicate skipped) {
    while (at < text.length() && skipped.test(text.charAt(at))) {
      at++;
    }
    return peek();
  }

  private int peek() {
    return at < text.length() ? text.charAt(at) : -1;
  }

  private String since(int start) {
    return text.substring(start, at).toLowerCase(Locale.ROOT);
  }
}
