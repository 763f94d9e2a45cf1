package meridian.gateway.pg.catalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// Prints the query of a view, or a subquery, in PostgreSQL's dialect.
record QueryPrinter(ExpressionPrinter expressions) {
  /// @param labels the names that the columns must have; empty to keep the query's
  String print(Query query, List<String> labels) {
    return switch (query) {
      case Query.Select select -> select(select, labels, "");
      case Query.Values values -> {
        String rows = clause("VALUES ", values.rows(), row -> "(" + expressions.list(row) + ")");
        List<String> columns =
            labels.isEmpty()
                ? IntStream.rangeClosed(1, values.rows().getFirst().size())
                    .mapToObj(i -> "C" + i)
                    .toList()
                : labels;
        yield "SELECT * FROM (" + rows + ") \"values\"" + names(columns);
      }
      case Query.SetOperation both ->
          "("
              + print(both.left(), labels)
              + ")\n"
              + both.operator()
              + (both.isAll() ? " ALL" : "")
              + "\n ("
              + print(both.right(), List.of())
              + ")";
      case Query.Ordered ordered -> ordered(ordered, labels);
      case Query.With with ->
          clause(
                  with.queries().stream().anyMatch(Query.Named::mayRecurse)
                      ? "WITH RECURSIVE "
                      : "WITH ",
                  with.queries(),
                  one ->
                      Identifiers.quotedIfNeeded(one.name())
                          + names(one.columns())
                          + " AS ("
                          + print(((Statement.Read) one.body()).query(), List.of())
                          + ")")
              + "\n "
              + print(with.body(), labels);
    };
  }

  private String ordered(Query.Ordered query, List<String> labels) {
    String written = order("\n  ORDER BY ", query.order());
    String order =
        query.body() instanceof Query.Select select ? withPlainKeys(select, written) : written;
    String body =
        query.body() instanceof Query.Select select
            ? select(select, labels, order)
            : print(query.body(), labels);
    return (query.body() instanceof Query.Ordered ? "(" + body + ")" : body)
        + order
        + clause("\n OFFSET ", query.offset())
        + query
            .limit()
            .map(
                limit ->
                    limit.hasTies() || limit.isPercent()
                        ? "\n FETCH FIRST "
                            + expressions.print(limit.count())
                            + (limit.isPercent() ? " PERCENT" : "")
                            + (limit.hasTies() ? " ROWS WITH TIES" : " ROWS ONLY")
                        : "\n LIMIT " + expressions.print(limit.count()))
            .orElse("")
        + (query.lock().isEmpty() ? "" : " " + query.lock().sql());
  }

  private String select(Query.Select select, List<String> labels, String order) {
    var items = new ArrayList<String>();
    for (Query.Item item : select.items()) {
      Optional<String> label =
          labels.size() == select.items().size()
              ? Optional.of(labels.get(items.size()))
              : item.alias();
      items.add(
          withPlainKeys(select, expressions.print(item.value()))
              + label
                  .filter(
                      name ->
                          !(item.value() instanceof Expr.Name column
                              && column.parts().getLast().equals(name)))
                  .map(name -> " AS " + Identifiers.quotedIfNeeded(name))
                  .orElse(""));
    }
    String having = withPlainKeys(select, clause("\n HAVING ", select.having()));
    return "SELECT "
        + (!select.distinctOn().isEmpty()
            ? "DISTINCT ON (" + expressions.list(select.distinctOn()) + ") "
            : select.isDistinct() ? "DISTINCT " : "")
        + String.join(",\n    ", items)
        + clause("\n   FROM ", select.from(), this::from)
        + clause("\n  WHERE ", select.where())
        + clause(
            "\n  GROUP BY ",
            select.groupingSets(),
            keys -> keys.isEmpty() ? "()" : grouping(select, keys, items + having + order))
        + having
        + clause(
            "\n WINDOW ",
            select.windows().entrySet(),
            one -> Identifiers.quotedIfNeeded(one.getKey()) + " AS " + window(one.getValue()))
        + clause("\n QUALIFY ", select.qualify());
  }

  /// Undoes the binder's `ANY_VALUE(key)`. PostgreSQL 15 lacks that aggregate, and its substitute
  /// is NULL for an array.
  private String withPlainKeys(Query.Select select, String text) {
    String plain = text;
    if (select.groupingSets().size() == 1) {
      for (Expr key : select.groupingSets().getFirst()) {
        String printed = expressions.print(key);
        plain = plain.replace("(array_agg(" + printed + "))[1]", printed);
      }
    }
    return plain;
  }

  /// Adds the columns that a grouped primary key determines, because a dump creates views before
  /// keys.
  ///
  /// @param uses the text that is evaluated for each group
  private String grouping(Query.Select select, List<Expr> written, String uses) {
    var keys = new LinkedHashSet<>(written.stream().map(expressions::print).toList());
    for (From.Table item : select.from().stream().flatMap(QueryPrinter::tables).toList()) {
      List<String> qualifier = item.alias().name().map(List::of).orElse(item.name());
      Function<ColumnDefinition, String> text =
          column ->
              expressions.print(
                  new Expr.Name(
                      0, Stream.concat(qualifier.stream(), Stream.of(column.name())).toList()));
      Optional<TableDefinition> table = expressions.catalog().table(item.name().getLast());
      Optional<ConstraintDefinition.Unique> key = table.flatMap(TableDefinition::primaryKey);
      if (key.isPresent()
          && key.get().places().stream()
              .map(table.get()::columnAt)
              .map(text)
              .allMatch(keys::contains)) {
        table.get().columns().stream().map(text).filter(uses::contains).forEach(keys::add);
      }
    }
    return String.join(", ", keys);
  }

  private static Stream<From.Table> tables(From item) {
    return switch (item) {
      case From.Table table when table.alias().columns().isEmpty() -> Stream.of(table);
      case From.Join join -> Stream.concat(tables(join.left()), tables(join.right()));
      default -> Stream.empty();
    };
  }

  private String from(From item) {
    return switch (item) {
      case From.Table table ->
          (table.name().size() == 2 && QualifiedName.isDefault(table.name().getFirst())
                  ? expressions.relation(table.name().getLast())
                  : table.name().stream()
                      .map(Identifiers::quotedIfNeeded)
                      .collect(Collectors.joining(".")))
              + alias(table.alias());
      case From.Derived derived ->
          (derived.isLateral() ? "LATERAL (" : "(")
              + print(derived.query(), List.of())
              + ")"
              + (derived.alias().name().isEmpty()
                  ? " subquery" + derived.at()
                  : alias(derived.alias()));
      case From.Functions functions -> function(functions);
      case From.Changed _ ->
          throw new SqlError("0A000", "a view that changes rows cannot be printed");
      case From.Join join ->
          from(join.left())
              + "\n     "
              + (join.isNatural() ? "NATURAL " : "")
              + (join.side() == From.Side.INNER ? "" : join.side() + " ")
              + "JOIN "
              + (join.right() instanceof From.Join
                  ? "(" + from(join.right()) + ")"
                  : from(join.right()))
              + (join.isNatural()
                  ? ""
                  : join.using().isEmpty()
                      ? " ON " + join.on().map(expressions::print).orElse("true")
                      : " USING " + names(join.using()));
      case From.Renamed renamed -> "(" + from(renamed.join()) + ")" + alias(renamed.alias());
    };
  }

  private String function(From.Functions function) {
    From.Alias alias = function.alias();
    if (function.calls().getFirst() instanceof Expr.Call call
        && call.name().equals("system_range")
        && alias.columns().isEmpty()) {
      alias =
          new From.Alias(
              alias.name().or(() -> Optional.of("SYSTEM_RANGE")), List.of("X"), List.of());
    }
    return expressions.list(function.calls())
        + (function.hasOrdinality() ? " WITH ORDINALITY" : "")
        + alias(alias);
  }

  String window(Expr.Window window) {
    String text =
        window.base().map(Identifiers::quotedIfNeeded).orElse("")
            + clause(" PARTITION BY ", window.partition(), expressions::print)
            + order(" ORDER BY ", window.order())
            + " "
            + expressions.fill(window.frame(), window.offsets());
    return "(" + text.strip() + ")";
  }

  String order(String keywords, List<Query.Order> keys) {
    return clause(
        keywords,
        keys,
        key -> (expressions.print(key.key()) + " " + key.direction().strip()).strip());
  }

  private static String alias(From.Alias alias) {
    return alias
        .name()
        .map(name -> " " + Identifiers.quotedIfNeeded(name) + names(alias.columns()))
        .orElse("");
  }

  private static String names(List<String> names) {
    return names.isEmpty() ? "" : clause("(", names, Identifiers::quotedIfNeeded) + ")";
  }

  private String clause(String keywords, Optional<Expr> value) {
    return value.map(one -> keywords + expressions.print(one)).orElse("");
  }

  private static <T> String clause(
      String keywords, Collection<T> items, Function<T, String> printer) {
    return items.isEmpty()
        ? ""
        : items.stream().map(printer).collect(Collectors.joining(", ", keywords, ""));
  }
}
