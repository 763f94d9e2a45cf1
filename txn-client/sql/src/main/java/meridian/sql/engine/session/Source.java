package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.List;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementBody;
import meridian.sql.syntax.Token;

/// The text of one statement in a script.
///
/// @param charactersBefore the number of code points that precede it
public record Source(String text, int charactersBefore, int tokens) {
  /// A token and its nodes take far more memory than their text.
  private static final int TOKENS_MAX = 1_000_000;

  private static final int TOKEN_BYTES = 100;

  /// Splits a script at its semicolons. A script without a statement has one empty source.
  public static List<Source> split(String script) {
    var sources = new ArrayList<Source>();
    Lexer lexer = Lexer.verbatim(script);
    int start = 0;
    int characters = 0;
    var body = new StatementBody();
    for (int all = 0, own = 0; all <= TOKENS_MAX; all++) {
      Token token = lexer.next();
      boolean isLast = token.category() == Token.Category.END;
      if (!isLast && (!token.is(";") || body.isOpen())) {
        body.add(token);
        own++;
        continue;
      }
      int end = isLast ? script.length() : token.end();
      if (own > 0 || (isLast && (sources.isEmpty() || !lexer.unclosed().isEmpty()))) {
        sources.add(new Source(script.substring(start, end), characters, own));
      }
      if (isLast) {
        return sources;
      }
      characters += script.codePointCount(start, end);
      start = end;
      own = 0;
      body = new StatementBody();
    }
    throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
        "the statement has more than %d tokens: split it, or use COPY", TOKENS_MAX);
  }

  /// Returns the text that means the same with `standard_conforming_strings` on as this one does
  /// with it off.
  String withEscapeStrings() {
    var out = new StringBuilder();
    int copied = 0;
    List<Token> all;
    try {
      all = Lexer.tokens(text);
    } catch (SqlError invalid) {
      if (text.matches("(?is).*\\bU&'.*")) {
        throw unicodeEscapes();
      }
      throw text.contains("\\'") ? escapedQuote() : invalid;
    }
    boolean hasBody = all.getFirst().is("DO");
    for (Token token : all) {
      hasBody |= token.is("FUNCTION");
      if (token.category() == Token.Category.STRING
          && text.regionMatches(true, token.start(), "U&", 0, 2)) {
        throw unicodeEscapes();
      }
      if (token.category() != Token.Category.STRING || !token.value().contains("\\")) {
        continue;
      }
      if (hasBody) {
        throw SqlError.unsupported(
            "a backslash in DO or a function", "set standard_conforming_strings to on");
      }
      if (text.charAt(token.start()) == '\'') {
        // Without \', a string ends at the same place under both settings.
        if ((token.value().replace("\\\\", "") + "'").contains("\\'")) {
          throw escapedQuote();
        }
        out.append(text, copied, token.start()).append(" E");
        copied = token.start();
      }
    }
    return out.append(text, copied, text.length()).toString();
  }

  private static SqlError unicodeEscapes() {
    return SqlError.unsupported(
        "a string with Unicode escapes", "set standard_conforming_strings to on");
  }

  private static SqlError escapedQuote() {
    return SqlError.unsupported("\\' in an ordinary string", "write '', or use E'...'");
  }

  /// Estimates the memory of the parsed statement.
  long bytes() {
    return 2L * text.length() + (long) TOKEN_BYTES * tokens;
  }
}
