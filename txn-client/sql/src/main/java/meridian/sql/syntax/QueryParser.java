package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.syntax.Token.Category;

/// Parses queries.
final class QueryParser {
  private static final int GROUPING_SETS_MAX = 4_096;
  private static final Set<String> AFTER_ITEMS = Token.words("FROM WHERE ) UNION EXCEPT INTERSECT");
  private static final Set<String> LATER_CLAUSES =
      Token.words("GROUP HAVING WINDOW ORDER LIMIT OFFSET FETCH FOR");

  private final Tokens in;
  private final ExpressionParser expressions;
  private final FromParser tables;
  private final Supplier<Statement> statements;

  /// @param statements reads a query or a change
  QueryParser(Tokens in, Supplier<Statement> statements) {
    this.in = in;
    this.statements = statements;
    this.expressions = new ExpressionParser(in, this);
    this.tables = new FromParser(in, expressions, this);
  }

  ExpressionParser expressions() {
    return expressions;
  }

  From table() {
    return tables.joined();
  }

  List<From> tablesAfter(String keyword) {
    return in.take(keyword) ? in.list(this::table) : List.of();
  }

  Query query() {
    return in.nested(() -> query(with()));
  }

  Query query(List<Query.Named> with) {
    Query body = ordered(union());
    return with.isEmpty() ? body : new Query.With(with, body);
  }

  List<Query.Named> with() {
    if (!in.take("WITH")) {
      return List.of();
    }
    boolean mayRecurse = in.take("RECURSIVE");
    return in.list(
        () -> {
          int at = in.offset();
          String name = in.name();
          List<String> columns = in.names();
          in.expect("AS");
          boolean isMaterialized =
              in.takeAny("MATERIALIZED", "NOT MATERIALIZED").equals("MATERIALIZED");
          Statement body = in.enclosed(statements);
          in.refuse("SEARCH", "compute a path column, and sort by it");
          in.refuse("CYCLE", "use UNION, or compute a path column");
          return new Query.Named(at, name, columns, mayRecurse, isMaterialized, body);
        });
  }

  private Query union() {
    return chain(() -> chain(this::primary, "INTERSECT"), "UNION", "EXCEPT");
  }

  private Query chain(Supplier<Query> operand, String... operators) {
    Query left = operand.get();
    for (int length = 0; ; length++) {
      in.checkChain(length);
      int at = in.offset();
      String operator = in.takeAny(operators);
      if (operator.isEmpty()) {
        return left;
      }
      left =
          new Query.SetOperation(
              at, operator, in.takeAny("ALL", "DISTINCT").equals("ALL"), left, operand.get());
    }
  }

  private Query primary() {
    int at = in.offset();
    if (in.is("(")) {
      return in.enclosed(this::query);
    }
    if (in.is("VALUES")) {
      return values();
    }
    if (in.take("TABLE")) {
      return allOf(new From.Table(at, in.qualifiedName(), new From.Alias(Optional.empty())));
    }
    in.expect("SELECT");
    return select();
  }

  static Query allOf(From table) {
    var star = new Query.Item(new Expr.Star(table.at(), List.of()), Optional.empty());
    return new Query.Select(
        false,
        List.of(),
        List.of(star),
        List.of(table),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        Map.of());
  }

  Query values() {
    int at = in.offset();
    in.expect("VALUES");
    return new Query.Values(at, in.list(() -> in.enclosed(() -> in.list(expressions::expression))));
  }

  private Query select() {
    List<Expr> distinctOn =
        in.take("DISTINCT", "ON") ? in.enclosed(() -> in.list(expressions::expression)) : List.of();
    boolean isDistinct = in.takeAny("DISTINCT", "ALL").equals("DISTINCT");
    boolean hasNoItems =
        in.isAtEnd() || in.peek().isAny(AFTER_ITEMS) || in.peek().isAny(LATER_CLAUSES);
    if (hasNoItems && (isDistinct || !distinctOn.isEmpty())) {
      throw in.unexpected();
    }
    List<Query.Item> items = hasNoItems ? List.of() : items();
    if (in.is("INTO")) {
      throw SqlError.unsupported("SELECT INTO in this place", "use CREATE TABLE ... AS")
          .at(in.offset());
    }
    List<From> from = tablesAfter("FROM");
    Optional<Expr> where = in.after("WHERE", expressions::expression);
    in.refuse("GROUP BY DISTINCT", "list each grouping set once");
    List<Query.Group> groupBy =
        in.take("GROUP", "BY", "ALL") || in.take("GROUP", "BY") ? in.list(this::group) : List.of();
    List<List<Expr>> sets =
        groupBy.isEmpty() ? List.of() : product(groupBy.stream().map(this::groupingSets).toList());
    Optional<Expr> having = in.after("HAVING", expressions::expression);
    Map<String, Expr.Window> windows = new LinkedHashMap<>();
    for (boolean hasMore = in.take("WINDOW"); hasMore; hasMore = in.take(",")) {
      String name = in.name();
      in.expect("AS");
      if (windows.put(name, expressions.window()) != null) {
        throw new SqlError("42P20", "window " + Token.quoted(name) + " is already defined");
      }
    }
    return new Query.Select(
        isDistinct, distinctOn, items, from, where, groupBy, sets, having, windows);
  }

  List<Query.Item> items() {
    return in.list(
        () ->
            in.is("*")
                ? new Query.Item(new Expr.Star(in.next().start(), List.of()), Optional.empty())
                : new Query.Item(expressions.expression(), label()));
  }

  private Optional<String> label() {
    return in.take("AS") || Keywords.isBareLabel(in.peek())
        ? Optional.of(in.label())
        : Optional.empty();
  }

  private Query.Group group() {
    if (in.take("GROUPING", "SETS")) {
      return new Query.Group("GROUPING SETS", in.enclosed(() -> in.list(this::group)), List.of());
    }
    String kind = in.peek(1).is("(") ? in.takeAny("ROLLUP", "CUBE") : "";
    Supplier<Query.Group> plain = () -> new Query.Group("", List.of(), keys());
    return kind.isEmpty() ? plain.get() : new Query.Group(kind, in.enclosedList(plain), List.of());
  }

  /// Returns the sets that an item of GROUP BY stands for.
  private List<List<Expr>> groupingSets(Query.Group group) {
    String kind = group.keyword();
    if (kind.isEmpty()) {
      return List.of(group.keys());
    }
    if (kind.equals("GROUPING SETS")) {
      return group.parts().stream().flatMap(part -> groupingSets(part).stream()).toList();
    }
    List<List<Expr>> units = group.parts().stream().map(Query.Group::keys).toList();
    checkSets(units.size());
    return kind.equals("CUBE")
        ? product(units.stream().map(unit -> List.of(unit, List.<Expr>of())).toList())
        : IntStream.rangeClosed(0, units.size())
            .mapToObj(
                omitted ->
                    units.stream().limit(units.size() - omitted).flatMap(List::stream).toList())
            .toList();
  }

  private List<Expr> keys() {
    if (in.take("(", ")")) {
      return List.of();
    }
    boolean isList = in.is("(");
    Expr key = expressions.expression();
    return isList && key instanceof Expr.Row row ? row.fields() : List.of(key);
  }

  private List<List<Expr>> product(List<List<List<Expr>>> factors) {
    in.checkChain(factors.size());
    List<List<Expr>> sets = List.of(List.of());
    for (List<List<Expr>> factor : factors) {
      checkSets((long) sets.size() * factor.size());
      sets =
          sets.stream()
              .flatMap(
                  set ->
                      factor.stream()
                          .map(more -> Stream.concat(set.stream(), more.stream()).toList()))
              .toList();
    }
    return sets;
  }

  private void checkSets(long count) {
    if (count > GROUPING_SETS_MAX) {
      throw SqlError.tooComplex("too large, with more than " + GROUPING_SETS_MAX + " grouping sets")
          .at(in.offset());
    }
  }

  List<Query.Order> order() {
    return in.take("ORDER", "BY")
        ? in.list(
            () ->
                new Query.Order(
                    expressions.expression(),
                    (in.takeAny("ASC", "DESC", "USING <", "USING >", "USING ~<~", "USING ~>~")
                                .matches("DESC|USING ~?>~?")
                            ? " DESC"
                            : "")
                        + (in.take("NULLS") ? " NULLS " + in.expectAny("FIRST", "LAST") : "")))
        : List.of();
  }

  private Query ordered(Query body) {
    int start = in.index();
    List<Query.Order> order = order();
    Query.Lock lock = lock();
    Optional<Query.Limit> limit = limit();
    Optional<Expr> offset = in.after("OFFSET", expressions::expression);
    if (offset.isPresent()) {
      in.takeAny("ROWS", "ROW");
      limit = limit.or(this::limit);
    }
    lock = lock.isEmpty() ? lock() : lock;
    if (lock.sql().endsWith("SKIP LOCKED") && limit.filter(Query.Limit::hasTies).isPresent()) {
      throw new SqlError("42601", "SKIP LOCKED and WITH TIES options cannot be used together");
    }
    if (in.index() == start) {
      return body;
    }
    // As in PostgreSQL, clauses after parentheses complete those within them.
    if (body instanceof Query.Ordered inner
        && (order.isEmpty() || inner.order().isEmpty())
        && (offset.isEmpty() || inner.offset().isEmpty())
        && (limit.isEmpty() || inner.limit().isEmpty())) {
      return new Query.Ordered(
          inner.body(),
          order.isEmpty() ? inner.order() : order,
          offset.or(inner::offset),
          limit.or(inner::limit),
          lock.isEmpty() ? inner.lock() : lock);
    }
    return new Query.Ordered(body, order, offset, limit, lock);
  }

  Optional<Query.Limit> limit() {
    if (in.take("LIMIT")) {
      return in.take("ALL")
          ? Optional.empty()
          : Optional.of(new Query.Limit(expressions.expression(), false));
    }
    if (!in.take("FETCH")) {
      return Optional.empty();
    }
    in.expectAny("FIRST", "NEXT");
    Expr count =
        in.is("ROW") || in.is("ROWS")
            ? OperandParser.constant(in.offset(), Category.NUMBER, "1")
            : expressions.expression();
    in.expectAny("ROWS", "ROW");
    return Optional.of(new Query.Limit(count, !in.expectAny("ONLY", "WITH TIES").equals("ONLY")));
  }

  /// Reads the locking clauses. The strongest applies to all their tables.
  private Query.Lock lock() {
    var clauses = new ArrayList<Query.Lock.Clause>();
    in.takeAny("FOR READ ONLY", "FOR FETCH ONLY");
    String lock = "";
    while (in.take("FOR")) {
      clauses.add(
          new Query.Lock.Clause(
              in.expectAny("UPDATE", "NO KEY UPDATE", "SHARE", "KEY SHARE"),
              in.take("OF") ? in.list(() -> in.qualifiedName().getLast()) : List.of()));
      String clause =
          " FOR UPDATE "
              + (in.take("WAIT") ? "WAIT " + in.next().sql() : in.takeAny("NOWAIT", "SKIP LOCKED"));
      if (!lock.isEmpty() && !lock.equals(clause)) {
        throw SqlError.unsupported(
            "locking clauses that wait differently", "give all the same NOWAIT or SKIP LOCKED");
      }
      lock = clause;
    }
    if (clauses.isEmpty()) {
      return Query.Lock.NONE;
    }
    boolean isShared = clauses.stream().allMatch(one -> one.strength().endsWith("SHARE"));
    boolean locksAll = clauses.stream().anyMatch(one -> one.tables().isEmpty());
    return new Query.Lock(
        isShared ? lock.replace("UPDATE", "SHARE") : lock,
        locksAll ? List.of() : clauses.stream().flatMap(one -> one.tables().stream()).toList(),
        clauses);
  }
}
