package meridian.sql.routine;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// The text of a [Program], from which its parsers cut the SQL statements and expressions.
final class ProgramText {
  final String body;
  final Tokens in;
  final List<Fragment> fragments = new ArrayList<>();
  final List<List<String>> targets = new ArrayList<>();
  private int line = 1;

  /// The offset up to which `line` counts the line breaks.
  private int counted;

  ProgramText(String body) {
    this.body = body;
    this.in = new Tokens(Lexer.tokens(body, Profile.GATEWAY), Profile.GATEWAY);
  }

  /// The line of the next token.
  int line() {
    for (; counted < in.offset(); counted++) {
      line += body.charAt(counted) == '\n' ? 1 : 0;
    }
    return line;
  }

  Fragment statement(String sql) {
    fragments.add(new Fragment(sql));
    return fragments.getLast();
  }

  /// Reads an expression up to a semicolon or one of some keywords.
  Fragment expression(String... ends) {
    return statement("SELECT " + until(ends));
  }

  String until(String... ends) {
    return until(token -> token.isAny(Set.of(ends)));
  }

  /// Reads the text before a semicolon or a chosen token outside all brackets.
  String until(Predicate<Token> isEnd) {
    int start = in.offset();
    for (int brackets = 0; !in.is(";") && (brackets > 0 || !isEnd.test(in.peek())); in.skip()) {
      brackets += in.is("[") ? 1 : in.is("]") ? -1 : 0;
    }
    if (in.offset() == start) {
      throw in.expected("an expression");
    }
    return body.substring(start, in.peek(-1).end());
  }

  /// Reads the name of a variable or of its field that a statement assigns.
  List<String> target() {
    targets.add(variable());
    return targets.getLast();
  }

  /// Reads the name of a variable or of its field.
  List<String> variable() {
    return in.is(Token.Category.PARAMETER) ? List.of(in.next().sql()) : in.qualifiedName();
  }
}
