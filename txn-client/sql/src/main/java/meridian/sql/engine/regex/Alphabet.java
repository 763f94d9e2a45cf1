package meridian.sql.engine.regex;

import java.util.HexFormat;
import java.util.Optional;
import java.util.function.IntPredicate;
import meridian.sql.engine.types.Ascii;

/// The characters that have letter cases, and belong to classes such as `[:alpha:]`.
public enum Alphabet {
  /// That of the collation C.
  ASCII(0x7f),
  /// That of a UTF-8 locale of the GNU C library, where the digits of other scripts are letters.
  UNICODE(Character.MAX_CODE_POINT);

  private final int last;

  Alphabet(int last) {
    this.last = last;
  }

  int toLowerCase(int c) {
    return c <= last ? Character.toLowerCase(c) : c;
  }

  int toUpperCase(int c) {
    return c <= last ? Character.toUpperCase(c) : c;
  }

  Optional<IntPredicate> named(String name, boolean ignoresCase) {
    IntPredicate set =
        switch (name) {
          case "alpha" -> this::isAlpha;
          case "digit" -> Ascii::isDigit;
          case "alnum" -> this::isAlphanumeric;
          case "word" -> this::isWord;
          case "upper" ->
              ignoresCase
                  ? this::isAlpha
                  : c -> Character.isUpperCase(c) || Character.toLowerCase(c) != c;
          case "lower" ->
              ignoresCase
                  ? this::isAlpha
                  : c -> Character.isLowerCase(c) || Character.toUpperCase(c) != c;
          case "space" -> this::isSpace;
          case "blank" -> c -> c == ' ' || c == '\t';
          case "cntrl" -> Character::isISOControl;
          case "xdigit" -> HexFormat::isHexDigit;
          case "ascii" -> c -> c < 0x80;
          case "print" -> this::isPrintable;
          case "graph" -> c -> isPrintable(c) && !isSpace(c);
          case "punct" -> c -> isPrintable(c) && !isSpace(c) && !isAlphanumeric(c);
          default -> null;
        };
    return Optional.ofNullable(set)
        .map(all -> name.equals("cntrl") ? all : all.and(c -> c <= last));
  }

  private boolean isAlpha(int c) {
    return Character.isAlphabetic(c) || (c >= 0x80 && Character.isDigit(c));
  }

  private boolean isAlphanumeric(int c) {
    return Character.isAlphabetic(c) || Character.isDigit(c);
  }

  boolean isWord(int c) {
    return c == '_' || (c <= last && isAlphanumeric(c));
  }

  boolean isSpace(int c) {
    return c < 0x80 ? Ascii.isSpace(c) : c <= last && Character.isWhitespace(c);
  }

  private boolean isPrintable(int c) {
    return switch (Character.getType(c)) {
      case Character.UNASSIGNED,
          Character.CONTROL,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }
}
