package meridian.sql.engine.upgrade.former;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Literals;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Token.Category;

/// Splits a text in H2's dialect into tokens. Names keep their case, `//` begins a comment, `?` is
/// a parameter, and any two strings in a row are joined.
public final class FormerLexer {
  private static final Pattern UESCAPE = Pattern.compile("(?i)\\s*+UESCAPE\\s*+'([^'])'");
  private static final Pattern REST_OF_LINE = Pattern.compile("[^\\n\\r]*+");

  private final String text;
  private final Lexer lexer;
  private int unnumbered;

  private FormerLexer(String text) {
    this.text = text;
    this.lexer = Lexer.verbatim(text);
  }

  /// Returns the tokens of a text. The last one marks its end.
  public static List<Token> tokens(String text) {
    var lexer = new FormerLexer(text);
    var tokens = new ArrayList<Token>();
    do {
      tokens.add(lexer.decoded(lexer.written()));
    } while (tokens.getLast().category() != Category.END);
    return tokens;
  }

  /// Returns the next token with its text as written.
  private Token written() {
    Token token = lexer.next();
    while (token.is("//")) {
      lexer.skipTo(match(REST_OF_LINE, token.end()).orElseThrow().end());
      token = lexer.next();
    }
    if (!lexer.unclosed().isEmpty()) {
      throw new SqlError("42601", "unterminated quotes or comment").at(token.start());
    }
    return token;
  }

  private Token decoded(Token token) {
    try {
      return switch (token.category()) {
        case STRING, QUOTED, BYTES -> quoted(token);
        case PARAMETER -> parameter(token);
        case WORD, NUMBER, SIGN, END -> token;
      };
    } catch (SqlError invalid) {
      throw invalid.at(token.start());
    }
  }

  private Token parameter(Token token) {
    if (text.startsWith("??", token.start())) { // It stands for the operator `?`.
      String sign = match(Pattern.compile("\\?[|&]?"), token.start() + 1).orElseThrow().group();
      int end = token.start() + 1 + sign.length();
      lexer.skipTo(end);
      return new Token(Category.SIGN, sign, sign, token.start(), end);
    }
    String digits = token.value().substring(1);
    String number = digits.isEmpty() ? Integer.toString(++unnumbered) : digits;
    return new Token(Category.PARAMETER, number, "", token.start(), token.end());
  }

  private Token quoted(Token first) {
    String written = first.value();
    if (written.startsWith("$")) {
      int tag = written.indexOf('$', 1) + 1;
      return new Token(
          first.category(),
          written.substring(tag, written.length() - tag),
          "",
          first.start(),
          first.end());
    }
    String quote = written.substring(written.length() - 1);
    String prefix = written.substring(0, written.indexOf(quote)).toUpperCase(Locale.ROOT);
    var body = new StringBuilder(written.substring(prefix.length() + 1, written.length() - 1));
    int end = first.end();
    if (quote.equals("'")) {
      for (Token next = written(); next.value().startsWith("'"); next = written()) {
        body.append(next.value(), 1, next.value().length() - 1);
        end = next.end();
      }
    }
    String value =
        prefix.equals("E")
            ? Literals.escaped(body.toString())
            : body.toString().replace(quote + quote, quote);
    if (prefix.equals("U&")) {
      Optional<Matcher> mark = match(UESCAPE, end);
      value = Literals.unicode(value, mark.map(found -> found.group(1)).orElse("\\"));
      end = mark.map(Matcher::end).orElse(end);
    }
    lexer.skipTo(end);
    return new Token(first.category(), value, "", first.start(), end);
  }

  private Optional<Matcher> match(Pattern pattern, int at) {
    return Optional.of(pattern.matcher(text).region(at, text.length())).filter(Matcher::lookingAt);
  }
}
