package meridian.sql.engine.upgrade.former;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Token.Category;

/// Parses the arguments and clauses of function calls, and windows.
record CallParser(FormerTokens in, ExpressionParser expressions, QueryParser queries) {
  /// H2's functions with keywords among their arguments, and those keywords.
  private static final Set<String> WITH_KEYWORDS =
      Token.words("json_object json_array json_objectagg json_arrayagg listagg group_concat");

  private static final String[] BEFORE_ARGUMENT = {",", ":", "VALUE", "ORDER BY", "SEPARATOR"};
  private static final String[] OPTIONS = {
    "NULL ON NULL",
    "ABSENT ON NULL",
    "WITH UNIQUE KEYS",
    "WITHOUT UNIQUE KEYS",
    "DISTINCT",
    "ALL",
    "ASC",
    "DESC",
    "NULLS FIRST",
    "NULLS LAST",
    "ON OVERFLOW ERROR",
    "ON OVERFLOW TRUNCATE",
    "WITH COUNT",
    "WITHOUT COUNT"
  };
  private static final List<String> INTERVAL_PARAMETERS =
      List.of("years", "months", "weeks", "days", "hours", "mins", "secs");

  /// Reads a call, from its opening parenthesis.
  Expr call(int at, String name) {

    boolean isQuoted = in.peek(-1).category() == Category.QUOTED;
    if (name.equals("json_array") && in.peek(1).is("SELECT")) {
      int start = in.index();
      return new Expr.Call(
          at,
          name,
          List.of(new Expr.Subquery(at, "", in.enclosed(queries::query), in.textSince(start))));
    }
    return switch (name) {
      case "trim" -> in.enclosed(() -> trim(at));
      case "substring", "overlay" -> new Expr.Call(at, name, in.enclosed(this::substring));
      case "make_interval" -> new Expr.Call(at, name, intervalParts(at));
      case "table", "table_distinct" -> columns(at, name);
      case "position" ->
          in.enclosed(
              () -> {
                Expr first = expressions.value();
                in.expectAny("IN", ",");
                List<Expr> both = List.of(first, expressions.value());
                // PostgreSQL's function "position" takes the searched text first.
                return new Expr.Call(at, name, isQuoted ? both.reversed() : both);
              });
      case "extract",
          "date_part",
          "date_trunc",
          "dateadd",
          "datediff",
          "timestampadd",
          "timestampdiff" ->
          new Expr.Call(at, name, in.enclosed(this::withField));
      default -> ordinary(at, name);
    };
  }

  private Expr ordinary(int at, String name) {
    in.expect("(");
    var arguments = new ArrayList<Expr>();
    Optional<String> layout =
        WITH_KEYWORDS.contains(name) ? Optional.of(layout(name, arguments)) : Optional.empty();
    boolean isDistinct = in.takeAny("DISTINCT", "ALL").equals("DISTINCT");
    if (!in.is(")")) {
      arguments.addAll(in.list(expressions::expression));
    }
    in.refuse("=>", "pass the arguments by position");
    List<Query.Order> order = queries.order();
    in.expect(")");
    // Dumps have these clauses. Ignoring NULL is the default.
    if ((name.equals("greatest") || name.equals("least"))
        && in.takeAny("IGNORE NULLS", "RESPECT NULLS").startsWith("RESPECT")) {
      String operands = String.join(", ", Collections.nCopies(arguments.size(), "#"));
      return new Expr.Extension(at, name + "(" + operands + ") RESPECT NULLS", arguments);
    }
    List<Query.Order> within = in.take("WITHIN", "GROUP") ? in.enclosed(queries::order) : List.of();
    Optional<Expr> filter = Optional.empty();
    if (in.take("FILTER", "(", "WHERE")) {
      filter = Optional.of(expressions.expression());
      in.expect(")");
    }
    String options =
        (name.equals("nth_value") ? in.takeAny("FROM FIRST", "FROM LAST") + " " : "")
            + in.takeAny("RESPECT NULLS", "IGNORE NULLS");
    return new Expr.Call(
        at,
        name,
        arguments,
        layout,
        new Expr.Clauses(
            isDistinct, order, within, filter, options, in.after("OVER", this::window)));
  }

  private String layout(String name, List<Expr> arguments) {
    var layout = new StringBuilder();
    boolean wantsArgument = true;
    while (!in.is(")")) {
      String option = in.takeAny(OPTIONS);
      if (!option.isEmpty()) {
        layout.append(option);
      } else if (wantsArgument || in.is(Category.STRING)) {
        if (name.startsWith("json_object") && in.peek(1).category() != Category.SIGN) {
          in.take("KEY");
        }
        arguments.add(expressions.expression());
        layout.append('#');
        wantsArgument = false;
      } else {
        layout.append(in.expectAny(BEFORE_ARGUMENT));
        wantsArgument = true;
      }
      layout.append(' ');
    }
    return layout.toString();
  }

  /// Reads arguments that begin with a date field, which may be a bare word.
  private List<Expr> withField() {
    boolean isWord = in.peek().isName() && (in.peek(1).is("FROM") || in.peek(1).is(","));
    var arguments =
        new ArrayList<>(
            List.of(
                isWord
                    ? OperandParser.constant(in.offset(), Category.STRING, in.label())
                    : expressions.expression()));
    in.expectAny("FROM", ",");
    arguments.addAll(in.list(expressions::expression));
    return arguments;
  }

  private List<Expr> substring() {
    List<Expr> arguments = in.list(expressions::expression);
    in.after("PLACING", expressions::expression).ifPresent(arguments::add);
    Optional<Expr> early = in.after("FOR", expressions::expression);
    in.after("FROM", expressions::expression)
        .or(() -> early.map(length -> OperandParser.constant(length.at(), Category.NUMBER, "1")))
        .ifPresent(arguments::add);
    early.or(() -> in.after("FOR", expressions::expression)).ifPresent(arguments::add);
    return arguments;
  }

  private Expr trim(int at) {
    String name =
        switch (in.takeAny("LEADING", "TRAILING", "BOTH")) {
          case "LEADING" -> "ltrim";
          case "TRAILING" -> "rtrim";
          default -> "trim";
        };
    in.take("FROM");
    List<Expr> arguments = in.list(expressions::expression);
    in.after("FROM", expressions::expression).ifPresent(arguments::addFirst);
    return new Expr.Call(at, name, arguments);
  }

  private List<Expr> intervalParts(int at) {
    var parts =
        new ArrayList<>(
            Collections.nCopies(
                INTERVAL_PARAMETERS.size(), OperandParser.constant(at, Category.NUMBER, "0")));
    in.expect("(");
    for (int i = 0; !in.is(")") && (i == 0 || in.take(",")); i++) {
      boolean isNamed = in.peek(1).is("=>") || in.peek(1).is(":=");
      int position = isNamed ? INTERVAL_PARAMETERS.indexOf(in.name().toLowerCase(Locale.ROOT)) : i;
      if (position < 0 || position >= parts.size()) {
        throw in.expected("one of " + INTERVAL_PARAMETERS);
      }
      in.takeAny("=>", ":=");
      parts.set(position, expressions.expression());
    }
    in.expect(")");
    return parts;
  }

  /// Reads the arguments of H2's `TABLE(a INT = (1, 2))`.
  private Expr columns(int at, String name) {
    var arguments = new ArrayList<Expr>();
    List<String> layout =
        in.enclosedList(
            () -> {
              arguments.add(
                  new Expr.Verbatim(at, Token.quoted(in.name()) + " " + TypeName.parse(in).sql()));
              in.expect("=");
              arguments.add(expressions.expression());
              return "# = #";
            });
    return new Expr.Call(
        at, name, arguments, Optional.of(String.join(", ", layout)), Expr.Clauses.NONE);
  }

  Expr.Window window() {
    if (!in.take("(")) {
      return new Expr.Window(Optional.of(in.name()), List.of(), List.of(), "", List.of(), true);
    }
    boolean hasBase =
        in.isName() && !in.peek().isAny(Set.of("PARTITION", "ROWS", "RANGE", "GROUPS"));
    Optional<String> base = hasBase ? Optional.of(in.name()) : Optional.empty();
    List<Expr> partition =
        in.take("PARTITION", "BY") ? in.list(expressions::expression) : List.of();
    List<Query.Order> order = queries.order();
    var offsets = new ArrayList<Expr>();
    String frame = in.takeAny("ROWS", "RANGE", "GROUPS");
    if (!frame.isEmpty()) {
      if (in.take("BETWEEN")) {
        frame += " BETWEEN " + bound(offsets) + " " + in.expectAny("AND");
      }
      frame +=
          " "
              + bound(offsets)
              + " "
              + in.takeAny(
                  "EXCLUDE CURRENT ROW", "EXCLUDE GROUP", "EXCLUDE TIES", "EXCLUDE NO OTHERS");
    }
    in.expect(")");
    return new Expr.Window(base, partition, order, frame, offsets);
  }

  private String bound(List<Expr> offsets) {
    String fixed = in.takeAny("CURRENT ROW", "UNBOUNDED PRECEDING", "UNBOUNDED FOLLOWING");
    if (!fixed.isEmpty()) {
      return fixed;
    }
    offsets.add(expressions.value());
    return "# " + in.expectAny("PRECEDING", "FOLLOWING");
  }
}
