package meridian.sql.engine.regex;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Reads the parts of a pattern that stand for one character: literals, escapes and brackets.
final class Scanner {
  /// No character above this one has another letter case.
  private static final int CASED_MAX = 0x1e943;

  private static final int ESCAPED_MAX = 0x7ffffffe;

  private final String pattern;
  private int at;

  Scanner(String pattern) {
    this.pattern = pattern;
  }

  static SqlError invalid(String reason) {
    return SqlState.INVALID_REGULAR_EXPRESSION.error("invalid regular expression: %s", reason);
  }

  int position() {
    return at;
  }

  void moveTo(int position) {
    at = position;
  }

  /// Returns the next character, or -1 at the end.
  int peek() {
    return at < pattern.length() ? pattern.codePointAt(at) : -1;
  }

  int next() {
    int c = peek();
    if (c < 0) {
      throw invalid("the pattern ends too early");
    }
    at += Character.charCount(c);
    return c;
  }

  boolean sees(String text) {
    return pattern.startsWith(text, at);
  }

  boolean skip(String text) {
    boolean seen = sees(text);
    at += seen ? text.length() : 0;
    return seen;
  }

  /// Moves past the next `end`, or to the end of the pattern.
  void skipPast(char end) {
    int found = pattern.indexOf(end, at);
    at = found < 0 ? pattern.length() : found + 1;
  }

  static IntPredicate literal(int c, Options options) {
    int lower = options.ignoresCase() ? options.alphabet().toLowerCase(c) : c;
    int upper = options.ignoresCase() ? options.alphabet().toUpperCase(c) : c;
    return other -> other == lower || other == upper;
  }

  /// Reads the letter of `\d`, `\s`, `\w` or their complements, if one follows.
  Optional<IntPredicate> classEscape(Options options) {
    int kind = "dswDSW".indexOf(peek());
    if (kind < 0) {
      return Optional.empty();
    }
    at++;
    return options
        .alphabet()
        .named(List.of("digit", "space", "word").get(kind % 3), false)
        .map(set -> kind < 3 ? set : set.negate());
  }

  /// Reads the number of a back reference if one follows the backslash. Several digits are an octal
  /// escape, unless that many groups have begun.
  OptionalInt backReference(int groups) {
    int start = at;
    if (peek() >= '1' && peek() <= '9') {
      int number = digits(10, 1, 255);
      if (at == start + 1 || (number > 0 && number <= groups)) {
        return OptionalInt.of(number);
      }
    }
    at = start;
    return OptionalInt.empty();
  }

  /// Reads what follows a backslash as one character.
  int characterEscape() {
    if (Ascii.isDigit(peek())) {
      int code = digits(8, 1, 3);
      at -= code > 0xff ? 1 : 0;
      return code > 0xff ? code >> 3 : code;
    }
    int c = next();
    int simple = "abBefnrtv".indexOf(c);
    int code =
        switch (c) {
          case 'c' -> next() & 0x1f;
          case 'u' -> digits(16, 4, 4);
          case 'U' -> digits(16, 8, 8);
          case 'x' -> digits(16, 1, 255);
          default ->
              simple >= 0 ? "\7\b\\\33\f\n\r\t\13".charAt(simple) : Ascii.isLetter(c) ? -1 : c;
        };
    if (code < 0 || code > ESCAPED_MAX) {
      throw invalid("invalid escape \\ sequence");
    }
    return code;
  }

  private int digits(int radix, int least, int most) {
    int value = 0;
    int count = 0;
    for (; count < most && peek() < 0x80 && Character.digit(peek(), radix) >= 0; count++) {
      value = value * radix + Character.digit(next(), radix);
    }
    if (count < least) {
      throw invalid("invalid escape \\ sequence");
    }
    return value;
  }

  /// Reads a bracket expression after its `[`.
  IntPredicate bracket(Options options) {
    boolean isNegated = skip("^");
    var listed = new BitSet();
    var classes = new ArrayList<IntPredicate>();
    int first = at;
    while (at == first || !skip("]")) {
      if (at > first && seesRange()) {
        throw invalid("invalid character range");
      }
      Optional<IntPredicate> named = bracketClass(options);
      if (named.isPresent()) {
        classes.add(named.get());
        continue;
      }
      int low = bracketCharacter();
      int high = low;
      if (seesRange()) {
        at++;
        high = bracketClass(options).isPresent() ? -1 : bracketCharacter();
      }
      addRange(listed, low, high, options);
    }
    if (isNegated && options.stopsAtNewline()) {
      listed.set('\n');
    }
    return c -> isNegated != (listed.get(c) || classes.stream().anyMatch(set -> set.test(c)));
  }

  private boolean seesRange() {
    return sees("-") && !sees("-]");
  }

  private Optional<IntPredicate> bracketClass(Options options) {
    if (skip("[:")) {
      return Optional.of(
          options
              .alphabet()
              .named(until(":]"), options.ignoresCase())
              .orElseThrow(() -> invalid("invalid character class")));
    }
    if (skip("[=")) {
      return Optional.of(literal(element(until("=]")), options));
    }
    int start = at;
    Optional<IntPredicate> escape = skip("\\") ? classEscape(options) : Optional.empty();
    at = escape.isPresent() ? at : start;
    return escape;
  }

  private int bracketCharacter() {
    if (skip("[.")) {
      return element(until(".]"));
    }
    if (!skip("\\")) {
      return next();
    }
    if (backReference(0).isPresent()) {
      throw invalid("invalid escape \\ sequence");
    }
    return characterEscape();
  }

  private static int element(String name) {
    if (name.matches("[A-Za-z][-A-Za-z0-9]+")) {
      throw SqlError.unsupported("the collating element " + name, "write the character itself");
    }
    if (name.codePointCount(0, name.length()) != 1) {
      throw invalid("invalid collating element");
    }
    return name.codePointAt(0);
  }

  private String until(String end) {
    int found = pattern.indexOf(end, at);
    if (found < 0) {
      throw invalid("brackets [] not balanced");
    }
    String name = pattern.substring(at, found);
    at = found + end.length();
    return name;
  }

  private static void addRange(BitSet set, int low, int high, Options options) {
    if (low > high) {
      throw invalid("invalid character range");
    }
    if (low <= Character.MAX_CODE_POINT) {
      set.set(low, Math.min(high, Character.MAX_CODE_POINT) + 1);
    }
    for (int c = low; options.ignoresCase() && c <= Math.min(high, CASED_MAX); c++) {
      set.set(options.alphabet().toLowerCase(c));
      set.set(options.alphabet().toUpperCase(c));
    }
  }
}
