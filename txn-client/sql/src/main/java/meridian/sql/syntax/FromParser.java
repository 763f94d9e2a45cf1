package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Parses the items of a FROM clause.
record FromParser(Tokens in, ExpressionParser expressions, QueryParser queries) {
  private static final Set<String> NOT_FUNCTIONS = Token.words("ARRAY EXISTS GROUPING ROW");

  private static final Set<String> JOINS = Token.words("JOIN INNER LEFT RIGHT FULL CROSS NATURAL");

  From joined() {
    From left = primary();
    for (int length = 0; in.peek().isAny(JOINS); length++) {
      in.checkChain(length);
      left = join(left);
    }
    return left;
  }

  private From join(From left) {
    int at = in.offset();
    boolean isNatural = in.take("NATURAL");
    String word = in.takeAny("INNER", "LEFT", "RIGHT", "FULL", "CROSS");
    From.Side side =
        word.isEmpty() || word.equals("CROSS") ? From.Side.INNER : From.Side.valueOf(word);
    in.take("OUTER");
    in.expect("JOIN");
    if (isNatural || word.equals("CROSS")) {
      return new From.Join(at, side, left, primary(), isNatural, List.of(), Optional.empty());
    }
    From right = in.nested(this::joined);
    if (!in.is("USING") && !in.is("ON")) {
      throw in.expected("ON or USING");
    }
    if (in.take("USING")) {
      List<String> using = in.enclosed(() -> in.list(in::name));
      var join = new From.Join(at, side, left, right, false, using, Optional.empty());
      return in.take("AS") ? new From.UsingAlias(at, join, in.name()) : join;
    }
    Optional<Expr> on =
        in.is("ON", "CONFLICT") ? Optional.empty() : in.after("ON", expressions::expression);
    return new From.Join(at, side, left, right, false, List.of(), on);
  }

  private From primary() {
    int at = in.offset();
    boolean isLateral = in.take("LATERAL");
    if (in.isSubquery()) {
      return new From.Derived(at, in.enclosed(queries::query), isLateral, alias());
    }
    if (in.is("(")) {
      From join = in.enclosed(this::joined);
      if (!(join instanceof From.Join || join instanceof From.UsingAlias)) {
        throw in.expected("a join within the parentheses");
      }
      From.Alias alias = alias();
      return alias.name().isEmpty() ? join : new From.Renamed(at, join, alias);
    }
    in.refuse("COLLATION FOR", "all text has the collation C");
    boolean isList = in.take("ROWS", "FROM");
    if (isList
        || in.peek(in.peek(1).is(".") ? 3 : 1).is("(")
        || in.is("CURRENT_SCHEMA")
        || in.is("CURRENT_USER")) {
      List<Expr> calls = isList ? in.enclosed(() -> in.list(this::listedCall)) : List.of(call());
      return new From.Functions(at, calls, in.take("WITH", "ORDINALITY"), alias());
    }
    boolean isOnly = in.is("ONLY");
    return new From.Table(at, tableName(in), alias(), isOnly);
  }

  private Expr listedCall() {
    Expr call = call();
    if (in.is("AS")) {
      throw SqlError.unsupported(
              "a column definition list within ROWS FROM", "give the function its own item of FROM")
          .at(in.offset());
    }
    return call;
  }

  /// In FROM, a call ends at its parenthesis, so `over` or `filter` after it can only be an alias.
  private Expr call() {
    if (in.peek().isAny(NOT_FUNCTIONS)) {
      throw in.unexpected();
    }
    boolean isOrdinary =
        in.peek(1).is(".") || (in.peek(1).is("(") && CallParser.isOrdinary(in.peek()));
    return isOrdinary
        ? new CallParser(in, expressions, queries).withoutClauses()
        : new OperandParser(in, expressions, queries).primary();
  }

  static List<String> tableName(Tokens in) {
    boolean isOnly = in.take("ONLY");
    List<String> name = in.qualifiedName();
    if (!isOnly) {
      in.take("*"); // It includes the partitions, which is the default.
    }
    return name;
  }

  private From.Alias alias() {
    boolean hasOnlyColumns = in.is("AS", "(") && in.take("AS");
    Optional<String> name = hasOnlyColumns ? Optional.empty() : in.alias();
    if (in.is("(", ")")) {
      throw in.unexpected();
    }
    var types = new ArrayList<TypeName>();
    List<String> columns =
        (name.isEmpty() && !hasOnlyColumns) || !in.is("(")
            ? List.of()
            : in.enclosedList(
                () -> {
                  String column = in.name();
                  if (in.peek().isName()) {
                    types.add(TypeName.parse(in));
                  }
                  return column;
                });
    if (hasOnlyColumns && types.isEmpty()) {
      throw in.expected("an alias, or a type for each column");
    }

    in.refuse("TABLESAMPLE", "filter with random()");
    return new From.Alias(name, columns, types);
  }
}
