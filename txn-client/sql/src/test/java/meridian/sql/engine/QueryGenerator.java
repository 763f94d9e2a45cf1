package meridian.sql.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.TextType;

/// Writes one random query over the [TestTables].
///
/// Its result must not depend on the plan. So no expression can fail, and whatever depends on an
/// order, such as LIMIT or `lag`, has an order in which only identical rows are ties.
final class QueryGenerator {
  private record Column(String sql, boolean isText) {}

  private record Item(String sql, List<Column> columns) {}

  private static final List<String> COMPARISONS =
      List.of("=", "=", "=", "<>", "<", "<=", ">", ">=");
  private static final List<String> BOUNDS =
      List.of(
          "UNBOUNDED PRECEDING",
          "# PRECEDING",
          "CURRENT ROW",
          "# FOLLOWING",
          "UNBOUNDED FOLLOWING");

  private final RandomGenerator random;
  private final List<Item> withQueries = new ArrayList<>();
  private int aliases;

  /// Whether the last query has an order that decides the place of every row.
  private boolean isOrdered;

  QueryGenerator(RandomGenerator random) {
    this.random = random;
  }

  String query() {
    String with = "";
    if (oneIn(5)) {
      List<Boolean> shape = shape();
      with =
          "WITH w AS %s(%s) "
              .formatted(oneIn(3) ? "MATERIALIZED " : "", query(shape, List.of(), 1));
      withQueries.add(new Item("w", outputs("", shape)));
    } else if (oneIn(15)) {
      with =
          "WITH RECURSIVE w(o0, o1) AS (SELECT n, 0 FROM a UNION %s SELECT b.m, o1 + 1 FROM w %s b ON b.id = o0 WHERE o1 < 3) "
              .formatted(oneIn(2) ? "ALL" : "", oneIn(2) ? "JOIN" : "LEFT JOIN");
      withQueries.add(new Item("w", outputs("", List.of(false, false))));
    }
    return with + query(shape(), List.of(), 1 + random.nextInt(2));
  }

  boolean isOrdered() {
    return isOrdered;
  }

  /// @param shape for each output, whether it is a text
  private String query(List<Boolean> shape, List<Column> outer, int depth) {
    String body =
        depth > 0 && oneIn(8)
            ? "(%s) %s%s (%s)"
                .formatted(
                    query(shape, outer, depth - 1),
                    pick(List.of("UNION", "UNION", "INTERSECT", "EXCEPT")),
                    oneIn(2) ? " ALL" : "",
                    query(shape, outer, depth - 1))
            : select(shape, outer, depth);
    isOrdered = oneIn(3);
    if (!isOrdered) {
      return body;
    }
    String limit =
        (oneIn(2) ? " LIMIT " + random.nextInt(5) : "")
            + (oneIn(4) ? " OFFSET " + random.nextInt(3) : "");
    return body
        + " ORDER BY "
        + order(IntStream.rangeClosed(1, shape.size()).mapToObj(i -> "" + i))
        + limit;
  }

  private String select(List<Boolean> shape, List<Column> outer, int depth) {
    Item from = from(outer, depth, random.nextInt(depth + 2));
    List<Column> all = Relation.concat(from.columns, outer);
    String where =
        oneIn(4)
            ? ""
            : " WHERE "
                + (outer.isEmpty() || oneIn(4) ? "" : link(from.columns, outer) + " AND ")
                + condition(all, depth);
    String rest = "";
    Function<Boolean, String> output =
        isText -> oneIn(2) ? column(from.columns, isText) : value(all, isText, depth);
    if (oneIn(4)) {
      List<Column> keys =
          Stream.generate(() -> pick(from.columns)).limit(random.nextInt(3)).toList();
      String list = keys.stream().map(Column::sql).collect(Collectors.joining(", "));
      rest =
          " GROUP BY "
              + (keys.isEmpty()
                  ? "()"
                  : oneIn(4) ? pick(List.of("ROLLUP", "CUBE")) + " (" + list + ")" : list);
      rest +=
          oneIn(3)
              ? " HAVING "
                  + (oneIn(2) ? condition(keys, 0) : aggregate(from.columns, false) + " > 1")
              : "";
      output = isText -> oneIn(2) ? aggregate(from.columns, isText) : value(keys, isText, 0);
    } else if (oneIn(5)) {
      output = isText -> oneIn(2) ? column(from.columns, isText) : window(from.columns, isText);
    }
    var items = new StringJoiner(", ");
    for (int i = 0; i < shape.size(); i++) {
      items.add(output.apply(shape.get(i)) + " AS o" + i);
    }
    return "SELECT " + (oneIn(8) ? "DISTINCT " : "") + items + " FROM " + from.sql + where + rest;
  }

  private Item from(List<Column> outer, int depth, int joins) {
    if (joins == 0) {
      return item(outer, depth);
    }
    int onLeft = random.nextInt(joins);
    Item left = from(outer, depth, onLeft);
    String kind = pick(List.of("", "", "", "LEFT ", "LEFT ", "RIGHT ", "FULL "));
    boolean isLateral = depth > 0 && (kind.isEmpty() || kind.equals("LEFT ")) && oneIn(6);
    Item right =
        isLateral
            ? derived("LATERAL ", Relation.concat(left.columns, outer), depth)
            : from(outer, depth, joins - 1 - onLeft);
    List<Column> columns = Relation.concat(left.columns, right.columns);
    // PostgreSQL needs an equality for a full join.
    String on = kind.equals("FULL ") || !oneIn(6) ? link(left.columns, right.columns) : "true";
    on +=
        oneIn(3) ? " AND " + condition(Relation.concat(columns, outer), oneIn(4) ? depth : 0) : "";
    return new Item("(%s %sJOIN %s ON %s)".formatted(left.sql, kind, right.sql, on), columns);
  }

  private Item item(List<Column> outer, int depth) {
    if (depth > 0 && oneIn(5)) {
      return derived("", outer, depth);
    }
    String alias = "t" + aliases++;
    TestTables.Definition table = pick(TestTables.ALL);
    Item item =
        !withQueries.isEmpty() && oneIn(2)
            ? pick(withQueries)
            : new Item(
                table.name(),
                table.columns().stream()
                    .map(one -> new Column(one.name(), one.type() instanceof TextType))
                    .toList());
    return new Item(
        item.sql + " " + alias,
        item.columns.stream().map(one -> new Column(alias + "." + one.sql, one.isText)).toList());
  }

  private Item derived(String keyword, List<Column> outer, int depth) {
    List<Boolean> shape = shape();
    String alias = "t" + aliases++;
    return new Item(
        keyword + "(" + query(shape, outer, depth - 1) + ") " + alias, outputs(alias + ".", shape));
  }

  private String link(List<Column> left, List<Column> right) {
    boolean isText =
        oneIn(6)
            && left.stream().anyMatch(Column::isText)
            && right.stream().anyMatch(Column::isText);
    return column(left, isText)
        + " = "
        + column(right, isText)
        + (!isText && oneIn(8) ? " + 1" : "");
  }

  private String condition(List<Column> columns, int depth) {
    boolean isText = oneIn(4);
    String column = column(columns, isText);
    String not = oneIn(3) ? "NOT " : "";
    Supplier<String> subquery =
        () -> "(" + query(List.of(isText), oneIn(3) ? List.of() : columns, depth - 1) + ")";
    return switch (random.nextInt(depth > 0 ? 14 : 10)) {
      case 0, 1 -> condition(columns, depth) + " AND " + condition(columns, 0);
      case 2 -> not + "(" + condition(columns, depth) + " OR " + condition(columns, 0) + ")";
      case 3 -> value(columns, isText, 0) + " IS " + not + "NULL";
      case 4 ->
          "%s %sIN (%s, %s, %s)"
              .formatted(column, not, constant(isText), constant(isText), constant(isText));
      case 5 -> "%s BETWEEN %s AND %s".formatted(column, constant(isText), constant(isText));
      case 6 -> value(columns, isText, depth) + " " + pick(COMPARISONS) + " " + column;
      case 10 -> not + "EXISTS " + subquery.get();
      case 11, 12 -> column + " " + not + "IN " + subquery.get();
      case 13 ->
          column + " " + pick(COMPARISONS) + pick(List.of(" ANY ", " ALL ")) + subquery.get();
      default -> column + " " + pick(COMPARISONS) + " " + constant(isText);
    };
  }

  private String value(List<Column> columns, boolean isText, int depth) {
    String column = column(columns, isText);
    return switch (random.nextInt(depth > 0 ? 8 : 7)) {
      case 0 -> constant(isText);
      case 1 -> "(" + column + (isText ? " || " : " - ") + column(columns, isText) + ")";
      case 2 -> "coalesce(" + column + ", " + constant(isText) + ")";
      case 3 ->
          "CASE WHEN %s THEN %s ELSE %s END"
              .formatted(condition(columns, depth), column, constant(isText));
      case 7 ->
          "(SELECT %s FROM (%s) s)"
              .formatted(
                  isText || oneIn(2) ? "max(o0)" : "count(o0)",
                  query(List.of(isText), columns, depth - 1));
      default -> column;
    };
  }

  private String aggregate(List<Column> columns, boolean isText) {
    String name =
        pick(isText ? List.of("min", "max") : List.of("min", "max", "count", "count", "sum"));
    String call = name + "(" + (oneIn(4) ? "DISTINCT " : "") + column(columns, isText) + ")";
    return call
        + (oneIn(6) ? " FILTER (WHERE " + condition(columns, 0) + ")" : "")
        + (name.equals("sum") ? "::bigint" : "");
  }

  private String window(List<Column> columns, boolean isText) {
    String argument = column(columns, isText);
    String partition = oneIn(2) ? "PARTITION BY " + pick(columns).sql : "";
    String total = partition + " ORDER BY " + order(columns.stream().map(Column::sql));
    String partial = partition + " ORDER BY " + order(Stream.of(column(columns, false) + " + 0"));
    String aggregate = (isText ? "max(" : pick(List.of("count(", "min("))) + argument + ")";
    // With two identical rows, two functions could disagree on which is the first.
    return switch (random.nextInt(isText ? 2 : 3)) {
      case 0 ->
          aggregate
              + " OVER ("
              + partial
              + (oneIn(4) ? "" : frame(pick(List.of("RANGE", "GROUPS"))))
              + ")";
      case 1 ->
          pick(
                  List.of(
                      "first_value(" + argument + ")",
                      "last_value(" + argument + ")",
                      "nth_value(" + argument + ", 2)",
                      aggregate))
              + " OVER ("
              + total
              + frame("GROUPS").replaceAll(" EXCLUDE (CURRENT ROW|TIES)", "")
              + ")";
      default -> pick(List.of("rank()", "dense_rank()")) + " OVER (" + partial + ")";
    };
  }

  private String frame(String unit) {
    int start = random.nextInt(4);
    return " %s BETWEEN %s AND %s%s"
        .formatted(
            unit,
            BOUNDS.get(start).replace("#", "" + random.nextInt(3)),
            BOUNDS.get(random.nextInt(Math.max(1, start), 5)).replace("#", "" + random.nextInt(3)),
            oneIn(2)
                ? ""
                : " EXCLUDE " + pick(List.of("CURRENT ROW", "GROUP", "TIES", "NO OTHERS")));
  }

  /// Numbers the rows of a table by its primary key, for the functions that count rows.
  String rowsWindow() {
    String call =
        pick(
            List.of(
                "array_agg(n)",
                "sum(n)",
                "first_value(n)",
                "last_value(s)",
                "nth_value(n, 2)",
                "lag(n)",
                "lead(n, 2, -1)",
                "row_number()",
                "ntile(3)"));
    isOrdered = false;
    return "SELECT id, %s OVER (%s ORDER BY %s%s) FROM a"
        .formatted(
            call, oneIn(2) ? "PARTITION BY s" : "", order(Stream.of("n", "id")), frame("ROWS"));
  }

  private String order(Stream<String> keys) {
    String direction = oneIn(3) ? " DESC" : "";
    return keys.map(
            key ->
                key
                    + (oneIn(6) ? " DESC" : direction)
                    + (oneIn(3) ? pick(List.of(" NULLS FIRST", " NULLS LAST")) : ""))
        .collect(Collectors.joining(", "));
  }

  private String column(List<Column> columns, boolean isText) {
    List<Column> fitting = columns.stream().filter(one -> one.isText == isText).toList();
    return fitting.isEmpty() ? constant(isText) : pick(fitting).sql;
  }

  private String constant(boolean isText) {
    if (isText) {
      return (oneIn(12) ? "NULL" : pick(List.of("''", "'a'", "'ab'", "'b'"))) + "::text";
    }
    return oneIn(12) ? pick(List.of("NULL::int", "40000", "5000000000")) : "" + random.nextInt(6);
  }

  /// The first output is a number, so that every item has one.
  private List<Boolean> shape() {
    return IntStream.range(0, 1 + random.nextInt(3)).mapToObj(i -> i > 0 && oneIn(3)).toList();
  }

  private static List<Column> outputs(String prefix, List<Boolean> shape) {
    return IntStream.range(0, shape.size())
        .mapToObj(i -> new Column(prefix + "o" + i, shape.get(i)))
        .toList();
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  private <T> T pick(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
