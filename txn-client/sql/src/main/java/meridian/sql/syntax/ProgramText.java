package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The text of a [Program], from which its parser cuts the SQL statements and expressions.
final class ProgramText {
  final Tokens in;
  final List<Fragment> fragments = new ArrayList<>();
  private final String text;
  private int line = 1;

  /// The offset up to which `line` counts the line breaks.
  private int counted;

  ProgramText(String text) {
    this.text = text;
    this.in = new Tokens(Lexer.tokens(text, Profile.GATEWAY), Profile.GATEWAY);
  }

  /// The line of the next token.
  int line() {
    for (; counted < in.offset(); counted++) {
      line += text.charAt(counted) == '\n' ? 1 : 0;
    }
    return line;
  }

  Fragment noted(Fragment fragment) {
    fragments.add(fragment);
    return fragment;
  }

  /// Reads an expression up to a semicolon or one of some keywords.
  Fragment expression(String... ends) {
    return noted(Fragment.ofExpression(until(ends)));
  }

  /// Reads the text before a semicolon or one of some keywords outside all brackets.
  String until(String... ends) {
    int start = in.offset();
    skipTo(any -> in.peek().isAny(Set.of(ends)));
    if (in.offset() == start) {
      throw in.expected("an expression");
    }
    return text.substring(start, in.peek(-1).end());
  }

  private void skipTo(Predicate<Token> isEnd) {
    for (int brackets = 0; !in.is(";") && (brackets > 0 || !isEnd.test(in.peek())); in.skip()) {
      brackets += in.is("[") ? 1 : in.is("]") ? -1 : 0;
    }
  }

  /// Reads the bounds `a..b` of a loop, if they come next. The dots may belong to numbers.
  Optional<List<Fragment>> bounds() {
    int first = in.index();
    int start = in.offset();
    skipTo(token -> token.is("LOOP") || dots(token) >= 0);
    int dots = dots(in.peek());
    if (dots < 0) {
      in.seek(first);
      return Optional.empty();
    }
    skipTo(token -> token.is("LOOP") || token.is("BY"));
    return Optional.of(
        Stream.of(text.substring(start, dots), text.substring(dots + 2, in.peek(-1).end()))
            .map(bound -> noted(Fragment.ofExpression(bound.strip())))
            .toList());
  }

  private int dots(Token token) {
    boolean mayHaveDot = token.is(".") || token.category() == Token.Category.NUMBER;
    return mayHaveDot && text.startsWith("..", token.end() - 1) ? token.end() - 1 : -1;
  }

  /// Reads an SQL statement, and takes its INTO clause out.
  Step statement() {
    int start = in.offset();
    boolean mayHaveInto = in.peek().isAny(Token.words("SELECT WITH INSERT UPDATE DELETE VALUES ("));
    skipTo(
        token -> mayHaveInto && token.is("INTO") && !in.peek(-1).isAny(Set.of("INSERT", "MERGE")));
    String head = text.substring(start, in.peek(-1).end());
    boolean hasInto = in.take("INTO");
    boolean isStrict = hasInto && in.take("STRICT");
    List<List<String>> into = hasInto ? in.list(this::target) : List.of();
    Fragment sql = noted(new Fragment(in.is(";") ? head : head + " " + until()));
    return new Step.Run(new Step.Command(sql, false, List.of()), into, isStrict);
  }

  /// Reads the name of a variable or of its field.
  List<String> target() {
    return in.is(Token.Category.PARAMETER) ? List.of(in.next().sql()) : in.qualifiedName();
  }
}
