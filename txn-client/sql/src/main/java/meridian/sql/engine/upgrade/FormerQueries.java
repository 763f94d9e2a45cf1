package meridian.sql.engine.upgrade;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.engine.upgrade.former.Expr;
import meridian.sql.engine.upgrade.former.From;
import meridian.sql.engine.upgrade.former.Query;
import meridian.sql.syntax.Token;

/// Prints a query of H2's dialect in PostgreSQL's.
record FormerQueries(FormerText text) {
  String print(Query query) {
    return switch (query) {
      case Query.Select select -> withPlainKeys(select, select(select));
      case Query.Values values ->
          "SELECT * FROM ("
              + clause("VALUES ", values.rows(), row -> "(" + text.list(row) + ")")
              + ") \"values\""
              + names(
                  IntStream.rangeClosed(1, values.rows().getFirst().size())
                      .mapToObj(i -> "C" + i)
                      .toList());
      case Query.SetOperation both ->
          "("
              + print(both.left())
              + ") "
              + both.operator()
              + (both.isAll() ? " ALL (" : " (")
              + print(both.right())
              + ")";
      case Query.Ordered ordered -> ordered(ordered);
      case Query.With with ->
          clause(
                  with.queries().stream().anyMatch(Query.Named::mayRecurse)
                      ? "WITH RECURSIVE "
                      : "WITH ",
                  with.queries(),
                  this::named)
              + " "
              + print(with.body());
    };
  }

  private String named(Query.Named named) {
    return Token.quoted(named.name())
        + names(named.columns())
        + " AS ("
        + print(named.body())
        + ")";
  }

  private String ordered(Query.Ordered query) {
    if (query.limit().filter(Query.Limit::isPercent).isPresent()) {
      throw FormerText.untranslatable("PERCENT");
    }
    return (query.body() instanceof Query.Ordered
            ? "(" + print(query.body()) + ")"
            : print(query.body()))
        + order(" ORDER BY ", query.order())
        + clause(" OFFSET ", query.offset())
        + query
            .limit()
            .map(
                limit ->
                    text.fill(
                        limit.hasTies() ? " FETCH FIRST (#) ROWS WITH TIES" : " LIMIT #",
                        List.of(limit.count())))
            .orElse("")
        + (query.lock().isEmpty() ? "" : " " + query.lock().sql());
  }

  private String select(Query.Select select) {
    if (select.qualify().isPresent() || select.groupingSets().size() > 1) {
      throw FormerText.untranslatable("QUALIFY");
    }
    return "SELECT "
        + (!select.distinctOn().isEmpty()
            ? "DISTINCT ON (" + text.list(select.distinctOn()) + ") "
            : select.isDistinct() ? "DISTINCT " : "")
        + clause(
            "",
            select.items(),
            item ->
                text.print(item.value())
                    + item.alias().map(name -> " AS " + Token.quoted(name)).orElse(""))
        + clause(" FROM ", select.from(), this::from)
        + clause(" WHERE ", select.where())
        + clause(
            " GROUP BY ", select.groupingSets(), keys -> keys.isEmpty() ? "()" : text.list(keys))
        + clause(" HAVING ", select.having())
        + clause(
            " WINDOW ",
            select.windows().entrySet(),
            one -> Token.quoted(one.getKey()) + " AS " + window(one.getValue()));
  }

  /// Undoes the old binder's `ANY_VALUE(key)`, whose substitute is NULL for an array.
  private String withPlainKeys(Query.Select select, String printed) {
    return select.groupingSets().stream()
        .flatMap(List::stream)
        .map(text::print)
        .reduce(printed, (sql, key) -> sql.replace("(array_agg(" + key + "))[1]", key));
  }

  private String from(From item) {
    return switch (item) {
      case From.Table table ->
          (table.name().size() == 2 && QualifiedName.isDefault(table.name().getFirst())
                  ? text.names().split(table.name().getLast()).sql()
                  : table.name().stream().map(Token::quoted).collect(Collectors.joining(".")))
              + alias(table.alias());
      case From.Derived derived ->
          (derived.isLateral() ? "LATERAL (" : "(")
              + print(derived.query())
              + ")"
              + (derived.alias().name().isEmpty()
                  ? " subquery" + derived.at()
                  : alias(derived.alias()));
      case From.Functions functions -> function(functions);
      case From.Join join ->
          from(join.left())
              + (join.isNatural() ? " NATURAL " : " ")
              + join.side()
              + " JOIN "
              + (join.right() instanceof From.Join
                  ? "(" + from(join.right()) + ")"
                  : from(join.right()))
              + (join.isNatural()
                  ? ""
                  : join.using().isEmpty()
                      ? " ON " + join.on().map(text::print).orElse("true")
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
    return text.list(function.calls())
        + (function.hasOrdinality() ? " WITH ORDINALITY" : "")
        + alias(alias);
  }

  String window(Expr.Window window) {
    return "("
        + window.base().map(Token::quoted).orElse("")
        + clause(" PARTITION BY ", window.partition(), text::print)
        + order(" ORDER BY ", window.order())
        + " "
        + text.fill(window.frame(), window.offsets())
        + ")";
  }

  String order(String keywords, List<Query.Order> keys) {
    return clause(keywords, keys, key -> text.print(key.key()) + key.direction());
  }

  private static String alias(From.Alias alias) {
    return alias.name().map(name -> " " + Token.quoted(name) + names(alias.columns())).orElse("");
  }

  private static String names(List<String> names) {
    return names.isEmpty() ? "" : clause("(", names, Token::quoted) + ")";
  }

  private String clause(String keywords, Optional<Expr> value) {
    return value.map(one -> keywords + text.print(one)).orElse("");
  }

  private static <T> String clause(
      String keywords, Collection<T> items, Function<T, String> printer) {
    return items.isEmpty()
        ? ""
        : items.stream().map(printer).collect(Collectors.joining(", ", keywords, ""));
  }
}
