package meridian.sql.engine.routine;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Token.Category;
import meridian.sql.syntax.Tokens;

/// The text of a PL/pgSQL body, from which its parsers cut statements and expressions.
final class Source {
  private static final Set<String> TRANSACTION_VERBS =
      Token.words("BEGIN START COMMIT END ROLLBACK ABORT SAVEPOINT RELEASE");

  final Tokens in;
  final Compilation unit;
  private final String body;
  private int line = 1;

  /// The offset up to which `line` counts the line breaks.
  private int counted;

  Source(String body, Compilation unit) {
    this.body = body;
    this.unit = unit;
    this.in = new Tokens(Lexer.tokens(body));
  }

  /// Splits a text at its semicolons, and drops empty statements.
  static List<String> statements(String text) {
    var statements = new ArrayList<String>();
    int start = -1;
    for (Token token : Lexer.tokens(text)) {
      if (!token.is(";") && token.category() != Category.END) {
        start = start < 0 ? token.start() : start;
      } else if (start >= 0) {
        statements.add(text.substring(start, token.start()));
        start = -1;
      }
    }
    return statements;
  }

  static void refuseTransactionControl(Token first) {
    if (first.isAny(TRANSACTION_VERBS)) {
      throw SqlError.unsupported(first.key() + " in a routine", "use a block with EXCEPTION");
    }
  }

  static String[] plus(String[] words, String word) {
    return Stream.concat(Stream.of(words), Stream.of(word)).toArray(String[]::new);
  }

  static String nameOf(Token token) {
    return token.category() == Category.PARAMETER ? token.sql() : token.value();
  }

  /// The line of the next token.
  int line() {
    for (; counted < in.offset(); counted++) {
      line += body.charAt(counted) == '\n' ? 1 : 0;
    }
    return line;
  }

  /// Reads an expression up to a semicolon or one of some keywords and signs.
  Sql expression(Names names, String... ends) {
    return expression(until(in.offset(), ends), names);
  }

  Sql expression(String text, Names names) {
    return unit.sql("SELECT " + text, names);
  }

  /// Reads up to a semicolon or one of `ends` outside all brackets, and returns the text from the
  /// offset `start` on. The lexer of SQL does not know `..`, which can be one of the ends too.
  String until(int start, String... ends) {
    Set<String> words = Set.of(ends);
    for (int depth = 0; !in.is(";"); in.skip()) {
      if (depth == 0 && (in.peek().isAny(words) || (words.contains("..") && isAtDots()))) {
        break;
      }
      depth += in.is("[") ? 1 : in.is("]") ? -1 : 0;
    }
    if (in.offset() <= start) {
      throw in.expected("an expression");
    }
    return text(start, in.peek(-1).end());
  }

  boolean isAtDots() {
    return body.startsWith("..", in.offset());
  }

  String text(int start, int end) {
    return body.substring(start, Math.max(start, end));
  }

  /// Reads a name such as `x`, `$1` or `label.row.field`.
  List<String> path() {
    var parts =
        new ArrayList<>(List.of(in.is(Category.PARAMETER) ? nameOf(in.next()) : in.label()));
    while (in.take(".")) {
      parts.add(in.label());
    }
    return parts;
  }
}
