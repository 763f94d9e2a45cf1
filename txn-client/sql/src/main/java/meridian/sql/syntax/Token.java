package meridian.sql.syntax;

import java.util.Set;

/// A lexical token.
///
/// @param value a name or a string without its quotes and escapes, the number of a parameter, or
///   else the text as written
/// @param key a keyword in upper case, or a sign; empty for all other tokens
/// @param start the offset of its first character
/// @param end the offset after its last character
public record Token(Category category, String value, String key, int start, int end) {
  /// The kinds of tokens.
  public enum Category {
    WORD,
    QUOTED,
    STRING,
    BYTES,
    NUMBER,
    PARAMETER,
    SIGN,
    END
  }

  public boolean is(String keyword) {
    return key.equals(keyword);
  }

  public boolean isAny(Set<String> keywords) {
    return keywords.contains(key);
  }

  public boolean isName() {
    return category == Category.WORD || category == Category.QUOTED;
  }

  /// Returns the token in a notation that the [Lexer] reads.
  public String sql() {
    return switch (category) {
      case QUOTED -> quoted(value);
      case STRING -> literal(value);
      case BYTES -> "X" + literal(value);
      case PARAMETER -> "$" + value;
      case WORD, NUMBER, SIGN, END -> value;
    };
  }

  public static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  public static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  /// Returns the set of the words in a text.
  public static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+"));
  }
}
