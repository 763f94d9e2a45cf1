package meridian.sql.postgres;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.sql.postgres.Statements.Sql;

/// Random nested queries with simple expressions, which exercise the planner.
///
/// Every table and query has the columns `a` and `b` (numbers), `s` (a text) and `d` (a date or a
/// timestamp), so any of them can take the place of another. Every limit has a total order.
final class Structures {
  static final List<String> TABLES = List.of("x", "y", "z");

  private static final List<String> COLUMNS = List.of("a", "b", "s", "d");

  /// Matches a parameter placeholder whose value has not been chosen yet.
  private static final Pattern PARAMETER = Pattern.compile("\\?([abs])");

  private final Random random;
  private final List<String> relations = new ArrayList<>(TABLES);
  private final List<String> earlier = new ArrayList<>();
  private boolean hasParameters;
  private int names;

  Structures(long seed) {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
  }

  List<Sql> statements(int count) {
    var all = new ArrayList<String>();
    all.add("create table x(id int primary key, a int, b numeric(4, 1), s text, d date)");
    all.add("create table y(id int primary key, a bigint, b int, s varchar(9), d timestamp)");
    all.add("create table z(id int, a int, b %s, s text, d date)".formatted(pick("int", "float8")));
    for (String table : TABLES) {
      for (int i = random.nextInt(4); i > 0; i--) {
        String columns = pick("a", "b", "s", "d", "a, b", "b, a desc", "s, a", "d, b", "a, s, b");
        all.add("create index on %s(%s)".formatted(table, columns));
      }
      var rows = new ArrayList<String>();
      for (int id = 3 + random.nextInt(4); id > 0; id--) {
        String b = table.equals("x") ? "b" : "a";
        rows.add(
            "(%d, %s, %s, %s, %s)".formatted(id, value("a"), value(b), value("s"), value("d")));
      }
      all.add("insert into %s values %s".formatted(table, String.join(", ", rows)));
    }
    all.add("create view w as " + query(1, List.of()));
    relations.add("w");
    for (int i = 0; i < count; i++) {
      all.add(!earlier.isEmpty() && oneIn(5) ? pick(earlier) : statement());
    }
    TABLES.forEach(table -> all.add("select * from " + table));
    return all.stream().map(this::bound).toList();
  }

  private Sql bound(String text) {
    var values = new ArrayList<Object>();
    String sql =
        PARAMETER
            .matcher(text)
            .replaceAll(
                found -> {
                  values.add(
                      switch (found.group(1)) {
                        case "a" -> random.nextInt(4);
                        case "b" -> BigDecimal.valueOf(random.nextInt(8) * 5L, 1);
                        default -> pick("a", "b", "ab");
                      });
                  return "?";
                });
    return new Sql(sql, values);
  }

  private String statement() {
    hasParameters = oneIn(2);
    int depth = 1 + random.nextInt(2);
    String table = pick(TABLES);
    List<String> target = List.of(table);
    String text =
        switch (random.nextInt(16)) {
          case 0 ->
              "update %s set a = (select count(*) from %s where %s) %% 4 where %s%s"
                  .formatted(
                      table,
                      pick(relations) + " u",
                      condition(0, List.of("u", table)),
                      condition(depth, target),
                      pick("", " returning id, a"));
          case 1 ->
              "delete from %s where id > 3 and %s%s"
                  .formatted(table, condition(depth, target), pick("", " returning id"));
          case 3 ->
              "update %s set s = u.m from (select a k, max(s) m from (%s) i group by a) u where u.k = %1$s.a"
                  .formatted(table, query(depth - 1, List.of()));
          case 4 ->
              "delete from %s using (%s) u where u.b = %1$s.a and %1$s.id > 4"
                  .formatted(table, query(depth - 1, List.of()));
          case 2 ->
              "insert into z select 9, a, a, s, d from (%s) i order by %s limit 2"
                  .formatted(query(depth, List.of()), order(List.of("a", "s", "d")));
          default -> query(depth, List.of());
        };
    earlier.add(text);
    return text;
  }

  // --- queries ---

  /// @param outer the aliases of enclosing queries that the new query may refer to
  private String query(int depth, List<String> outer) {
    return switch (depth == 0 ? 9 : random.nextInt(10)) {
      case 0, 1 ->
          "(%s) %s (%s)%s"
              .formatted(
                  operand(depth - 1, outer),
                  pick("union", "union all", "intersect", "except"),
                  operand(depth - 1, outer),
                  tail());
      case 2 -> with(depth, outer);
      case 3 -> unqualified(depth);
      default -> select(depth, outer);
    };
  }

  private String operand(int depth, List<String> outer) {
    String query = query(depth, outer);
    return query.startsWith("with") ? select(depth, outer) : query;
  }

  /// Returns a query with unqualified column names, which must keep their meaning in the stored
  /// text of a view.
  private String unqualified(int depth) {
    String from = from(depth, 1, new ArrayList<>(), List.of());
    String where = condition(depth - 1, List.of("t0")).replace("t0.", "");
    if (where.contains(" having ")) { // HAVING would refer to an ungrouped column
      return unqualified(depth);
    }
    String other = "(select a, max(b) e from %s group by a) u".formatted(pick(relations));
    return pick(
                "select b as a, a as b, s, d from %s where %s",
                "select a + 1 as a, -b as b, s, d from %s where %s",
                "select a, max(b) b, min(s) s, max(d) d from %s where %s group by 1",
                "select a %% 2 as a, count(*) b, s, max(d) d from %s where %s group by a, s",
                "select * from (select a, b, s, d from %s) u where %s",
                "select a, e as b, s, d from %s left join %3$s using (a) where %2$s",
                "select a, e as b, s, d from %s right join %3$s using (a) where %2$s",
                "select e as a, b, s, d from %s, (values (1), (2.5), (null)) v(e) where e <> b or %s")
            .formatted(from, where, other)
        + tail();
  }

  private String with(int depth, List<String> outer) {
    String name = "c" + ++names;
    String body = query(depth - 1, List.of());
    if (oneIn(4) && !body.contains("with ")) {
      body =
          "select 0, b, s, d from (%s) i union all select a + 1, b, s, d from %s r where a < 1 and %s"
              .formatted(body, name, condition(0, List.of("r")));
      name = "recursive " + name;
    }
    List<String> uses = Collections.nCopies(4, name.replace("recursive ", ""));
    relations.addAll(uses);
    String text = "with %s(a, b, s, d) as (%s) %s".formatted(name, body, select(depth - 1, outer));
    relations.removeAll(uses);
    return text;
  }

  private String select(int depth, List<String> outer) {
    var own = new ArrayList<String>();
    String from = from(depth, pick(List.of(1, 1, 1, 2, 2, 3)), own, outer);
    List<String> all = both(own, outer);
    from += oneIn(2) ? "" : " where " + condition(depth, all);
    if (oneIn(4)) {
      return grouped(depth, from, own, outer) + tail();
    }
    String a =
        switch (random.nextInt(8)) {
          case 0 -> window(own);
          case 1 -> depth > 0 ? scalar(depth - 1, all) : "1";
          case 2 -> "case when %s then 1 else 0 end".formatted(condition(depth, all));
          default -> term("a", all);
        };
    String first = pick("", "", "", "", "distinct ", "distinct on (1) ");
    return "select %s%s as a, %s as b, %s as s, %s as d from %s%s"
        .formatted(
            first,
            a,
            oneIn(8) ? window(own) : term("b", own),
            term("s", own),
            term("d", own),
            from,
            first.contains("on") ? " order by " + order(COLUMNS) : tail());
  }

  private String grouped(int depth, String from, List<String> own, List<String> outer) {
    String t = pick(own);
    List<String> keys = COLUMNS.stream().filter(column -> oneIn(3)).toList();
    var items = new ArrayList<String>();
    for (String column : COLUMNS) {
      String item = "%s(%s)".formatted(pick("min", "max"), column(column, own));
      if (keys.contains(column)) {
        item = t + "." + column;
      } else if (column.equals("b") && keys.contains("a") && depth > 0 && oneIn(2)) {
        item = scalarOf(t + ".a");
      } else if (column.compareTo("b") <= 0 && oneIn(2)) {
        item = aggregate(own);
        item = oneIn(5) ? "sum(%s) over ()".formatted(item) : item;
      }
      items.add(item + " as " + column);
    }
    String by = keys.stream().map(key -> t + "." + key).collect(Collectors.joining(", "));
    return "select %s from %s%s%s"
        .formatted(
            String.join(", ", items),
            from,
            keys.isEmpty() ? "" : " group by " + by,
            oneIn(3)
                ? " having %s %s %s"
                    .formatted(
                        aggregate(own), comparison(), outer.isEmpty() ? "1" : column("a", outer))
                : "");
  }

  private String aggregate(List<String> own) {
    String call =
        pick("count(*)", "count(%s)", "count(distinct %s)", "sum(%s)", "max(%s)")
            .formatted(column("a", own));
    return oneIn(5) ? call + " filter (where " + condition(0, own) + ")" : call;
  }

  private String window(List<String> own) {
    String sorted = "order by " + order(List.of(column("a", own)));
    String partition = pick("", "partition by " + column(pick(COLUMNS), own) + " ");
    return oneIn(3)
        ? "%s over (%s%s)".formatted(pick("rank()", "dense_rank()"), partition, sorted)
        : "%s(%s) over (%s%s)"
            .formatted(
                pick("sum", "count", "min"),
                column("a", own),
                partition,
                pick(
                    "",
                    sorted,
                    sorted + " range between 1 preceding and current row",
                    sorted + " range between current row and unbounded following",
                    sorted + " groups between 1 preceding and 1 following exclude group"));
  }

  private String tail() {
    var columns = new ArrayList<>(COLUMNS);
    Collections.shuffle(columns, random);
    String limit = pick("", " limit 2", " limit 3 offset 1", " offset 2", " limit 1");
    if (oneIn(12)) {
      return " order by %s fetch first 2 rows with ties".formatted(order(columns.subList(0, 1)));
    }
    return oneIn(3) ? " order by " + order(columns) + limit : "";
  }

  /// Returns a random ORDER BY list. An index can provide the first two of the directions below.
  private String order(List<String> columns) {
    String direction = pick(" nulls first", " desc nulls last", " nulls last");
    return columns.stream()
        .map(column -> column + (oneIn(6) ? " desc nulls first" : direction))
        .collect(Collectors.joining(", "));
  }

  private String from(int depth, int tables, List<String> own, List<String> outer) {
    if (tables == 1) {
      own.add("t" + ++names);
      boolean isQuery = depth > 0 && oneIn(2);
      return (isQuery ? "(" + query(depth - 1, List.of()) + ")" : pick(relations))
          + " "
          + own.getLast();
    }
    int onRight = 1 + random.nextInt(tables - 1);
    var left = new ArrayList<String>();
    var right = new ArrayList<String>();
    String first = from(depth, tables - onRight, left, outer);
    String second = from(depth, onRight, right, outer);
    own.addAll(both(left, right));
    String kind = pick("a", "a", "b", "s", "d");
    String on = column(kind, left) + " = " + column(kind, right);
    if (oneIn(2)) {
      String other = condition(oneIn(4) ? depth : 0, both(both(left, right), outer));
      on = oneIn(4) ? other : on + " and " + other;
    }
    return "%s %s %s on %s"
        .formatted(
            first,
            pick("join", "left join", "left join", "right join"),
            onRight > 1 ? "(" + second + ")" : second,
            on);
  }

  // --- expressions ---

  private String condition(int depth, List<String> scope) {
    String kind = pick("a", "a", "a", "b", "b", "s", "d");
    String left = column(kind, scope);
    Supplier<String> right = () -> oneIn(3) ? term(kind, scope) : constant(kind);
    return switch (random.nextInt(depth > 0 ? 18 : 12)) {
      case 0, 1, 2 -> left + " " + comparison() + " " + right.get();
      case 3 -> left + pick(" is null", " is not null");
      case 4 -> left + pick(" is distinct from ", " is not distinct from ") + right.get();
      case 5 -> "%s %s (%s, %s)".formatted(left, pick("in", "not in"), right.get(), right.get());
      case 6 -> "%s between %s and %s".formatted(left, right.get(), right.get());
      case 7 ->
          "(%s, %s) %s (%s, %s)"
              .formatted(left, column("a", scope), comparison(), right.get(), constant("a"));
      case 8, 9 ->
          "(%s %s %s)".formatted(condition(depth, scope), pick("and", "or"), condition(0, scope));
      case 10 -> negated(pick("not (%s)", "(%s) is not true"), condition(depth, scope));
      case 11 ->
          oneIn(2)
              ? "%s = any (array[%s, %s])".formatted(left, literal(kind), literal(kind))
              : column("s", scope)
                  + pick(" like ", " not like ", " ilike ")
                  + pick("'a%'", "'_'", "'%'", "'A'", constant("s"));
      case 12 -> pick("exists (%s)", "not exists (%s)").formatted(query(depth - 1, scope));
      case 13 -> column("a", scope) + " " + comparison() + " " + scalar(depth - 1, scope);
      case 14 ->
          "(%s, %s) in (select i.%s, i.a from (%s) i)"
              .formatted(left, column("a", scope), kind, query(depth - 1, List.of()));
      default ->
          "%s %s (%s)"
              .formatted(
                  left,
                  pick("in", "in", "not in", "= all", comparison() + pick(" any", " all")),
                  oneColumn(kind, depth - 1, scope));
    };
  }

  /// Negates a condition, using NOT if it contains EXISTS: Meridian refuses EXISTS before IS, as
  /// documented.
  private static String negated(String template, String condition) {
    return (condition.contains("exists") ? "not (%s)" : template).formatted(condition);
  }

  private String oneColumn(String kind, int depth, List<String> outer) {
    var own = new ArrayList<String>();
    String from = from(depth, 1 + random.nextInt(2), own, outer);
    return "select %s from %s where %s%s"
        .formatted(
            column(kind, own),
            from,
            condition(depth, oneIn(2) ? own : both(own, outer)),
            pick("", "", " order by " + column("b", own), " order by 1 nulls first limit 2"));
  }

  private String scalar(int depth, List<String> outer) {
    var own = new ArrayList<String>();
    String from = from(depth, 1 + random.nextInt(2), own, outer);
    return "(select %s from %s where %s)"
        .formatted(aggregate(own), from, condition(depth, both(own, outer)));
  }

  /// A subquery that reads one column of a grouped query.
  private String scalarOf(String key) {
    return pick(
            "(select count(*) from %2$s i where i.a = %1$s)",
            "(select sum(i.a + %1$s) from %2$s i)",
            "(select count(j.a) from %2$s i left join y j on j.a = %1$s)")
        .formatted(key, pick(relations));
  }

  private String term(String kind, List<String> scope) {
    String column = column(kind, scope);
    if (!oneIn(4)) {
      return column;
    }
    return switch (kind) {
      case "a", "b" ->
          pick(
              column + " + " + constant("a"),
              "coalesce(" + column + ", 1)",
              "nullif(" + column + ", 2)",
              column("a", scope));
      case "s" -> pick("coalesce(%s, 'a')", "left(%s, 1)").formatted(column);
      default -> column;
    };
  }

  private String column(String kind, List<String> scope) {
    return pick(scope) + "." + kind;
  }

  private String constant(String kind) {
    String type = kind.equals("a") && oneIn(5) ? "b" : kind;
    return hasParameters && !kind.equals("d") && oneIn(2) ? "?" + type : literal(type);
  }

  private String value(String kind) {
    return oneIn(5) ? "null" : literal(kind);
  }

  private String literal(String kind) {
    return switch (kind) {
      case "a" -> Integer.toString(random.nextInt(4));
      case "b" -> pick("0.5", "1", "1.0", "1.25", "2", "2.5", "3");
      case "s" -> pick("'a'", "'A'", "'b'", "'ab'", "''");
      default ->
          pick(
              "date '2024-01-01'",
              "date '2024-01-02'",
              "timestamp '2024-01-01 00:00:00'",
              "timestamp '2024-01-01 12:00:00'");
    };
  }

  private String comparison() {
    return pick("=", "=", "<>", "<", "<=", ">", ">=");
  }

  private static List<String> both(List<String> some, List<String> others) {
    var all = new ArrayList<>(some);
    all.addAll(others);
    return all;
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private String pick(String... choices) {
    return pick(List.of(choices));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
