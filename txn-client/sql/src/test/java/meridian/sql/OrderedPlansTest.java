package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.Client;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs random ordered pages and ORs of ranges on two databases, of which only one has indexes.
///
/// `-Dplans.seed` and `-Dplans.statements` choose other statements, and more for each type.
@Tag("slow")
class OrderedPlansTest {
  private static final int SEED = Integer.getInteger("plans.seed", 0);
  private static final int STATEMENTS = Integer.getInteger("plans.statements", 70);
  private static final int ROWS = 40;

  /// The type of the column `k`.
  ///
  /// @param stored the literals that rows hold, separated by `|`
  /// @param others more values that conditions compare with
  /// @param terms the indexed expressions, of which the first is comparable with these values
  /// @param parameters values of this and other types
  private record KeyType(
      String sql, String stored, String others, String terms, List<Object> parameters) {}

  private static final List<Object> NUMBERS =
      List.of(0, 2, -1L, 10L, 1.5, 0.1f, 0.1, new BigDecimal("1.50"), new BigDecimal("2.004"), "2");

  private static final List<Object> TEXTS = List.of("", "a", "a ", "B", "b", "é", "a\t");

  private static final List<Object> TIMES =
      List.of(
          LocalDate.parse("2024-03-10"),
          LocalDateTime.parse("2024-03-10T02:30"),
          LocalDateTime.parse("2024-03-10T00:00:00.0000004"),
          OffsetDateTime.parse("2024-03-10T07:30Z"),
          OffsetDateTime.parse("2024-11-03T06:15Z"),
          "2024-03-10");

  private static final String OTHER_TIMES =
      "date '2024-03-10'|timestamp '2024-03-10 02:30:00'|timestamptz '2024-03-10 07:30:00+00'"
          + "|timestamptz '2024-11-03 06:15:00+00'";

  private static final List<KeyType> TYPES =
      List.of(
          new KeyType("int", "-1|0|1|2|10", "1.5|2.0|3000000000|2e0", "-k|k % 3|k::text", NUMBERS),
          new KeyType(
              "numeric(6, 2)",
              "-1.5|0|0.1|1.5|2|100",
              "2.004|1|0.1::real",
              "k / 3|k::text",
              NUMBERS),
          new KeyType(
              "numeric", "-1.5|0|0.1|2|11|100", "2.004|0.1::float8", "k * 2|k::text", NUMBERS),
          new KeyType(
              "double precision",
              "'-Infinity'|-1|0|0.1|1.5|1e20|'NaN'",
              "2|0.1::real",
              "-k|abs(k)",
              NUMBERS),
          new KeyType("real", "-1|0|0.1|1.5|'NaN'", "2|0.1::float8", "k * 2|k::float8", NUMBERS),
          new KeyType(
              "text",
              "''|'a'|'a '|'A'|'B'|'ab'|'é'|'😀'|'ﬁ'|E'a\\t'",
              "'a'::char(3)|'b'::char(1)|'b'",
              "lower(k)|k::char(2)|k collate \"C\"|coalesce(k, g::text)",
              TEXTS),
          new KeyType(
              "char(3)",
              "''|'a'|'A'|'a b'|'ab'|E'a\\t'",
              "'a '::text|'a'::text|'a'::char(5)",
              "upper(k)|coalesce(k, 'a')|k::text",
              TEXTS),
          new KeyType(
              "boolean", "true|false", "true", "not k|k::int", List.of(true, false, "true")),
          new KeyType(
              "date",
              "'1969-12-31'|'2024-03-10'|'2024-03-11'",
              OTHER_TIMES,
              "k + 1|k::timestamp",
              TIMES),
          new KeyType(
              "timestamp",
              "'2024-03-10 00:00:00'|'2024-03-10 02:30:00'|'2024-03-10 02:45:00'|'2024-03-10 03:15:00'"
                  + "|'2024-03-10 03:30:00'|'2024-11-03 01:30:00'",
              OTHER_TIMES,
              "k + interval '1 hour'|k::date",
              TIMES),
          new KeyType(
              "timestamptz",
              "'2024-03-10 05:00:00+00'|'2024-03-10 09:30:00+02'|'2024-11-03 01:30:00-04'|'2024-11-03 01:15:00-05'",
              OTHER_TIMES,
              "k at time zone 'UTC'",
              TIMES),
          new KeyType(
              "mood",
              "'sad'|'ok'|'happy'",
              "'ok'",
              "coalesce(k, 'ok')|k = 'ok'",
              List.of("ok", "sad")),
          new KeyType(
              "int[]",
              "'{}'|'{1}'|'{1,2}'|'{1,NULL}'|'{NULL}'|'{-1,5}'|'{10}'",
              "array[1]|array[1::bigint, 2]",
              "array_append(k, 1)|k[1]|cardinality(k)",
              List.of("{1}", "{1,2}")));

  /// Each table's indexes, in which `#` stands for each of the type's expressions.
  private static final Map<String, List<String>> INDEXES =
      new TreeMap<>(
          Map.of(
              "plain",
              List.of("(k)", "(g, k)", "(v desc, g)", "unique (u)", "unique (g, u)"),
              "computed",
              List.of(
                  "(k) where v > 0",
                  "(g, k) where k is not null",
                  "(g, v) where v > 0",
                  "unique (u) where v > 0",
                  "((#))",
                  "(g, (#))",
                  "((j ->> 'n'), v)"),
              "heap",
              List.of("(k, g)", "(v)", "unique (u)", "((#), v)")));

  private static final Pattern PLACEHOLDER = Pattern.compile("<(\\w+)>");

  /// Matches the queries whose outermost ORDER BY leaves no ties.
  private static final Pattern ORDERED =
      Pattern.compile("select (t\\.id|o\\.id from).* order by .*(?<!ties)");

  private static final List<String> RANGES =
      List.of(
          "t.k <op> <value>",
          "t.k between <value> and <value>",
          "t.k = <value>",
          "t.k in (<value>, <value>)",
          "t.k is null",
          "t.g = <small>",
          "t.g = <small> and t.k <op> <value>",
          "t.g is null and t.k > <value>",
          "t.v between <small> and <small>",
          "t.id between <id> and <id>",
          "t.id <op> <id>",
          "t.u <op> <id>",
          "t.u is null",
          "(t.g, t.u) > (<small>, <id>)");

  private static final Map<String, List<String>> GRAMMAR =
      Map.ofEntries(
          Map.entry("table", List.of("plain", "computed", "computed", "heap")),
          Map.entry("op", List.of("<", "<=", ">", ">=")),
          Map.entry("small", List.of("0", "1", "2", "1", "1.0", "1::bigint", "0.5")),
          Map.entry("id", List.of("3", "9", "17", "20.5", "33")),
          Map.entry("range", RANGES),
          Map.entry("union", List.of("(<range> or <range>)", "(<range> or <range> or <range>)")),
          Map.entry(
              "condition",
              List.of(
                  "true",
                  "true",
                  "<range>",
                  "<range>",
                  "<union>",
                  "<union>",
                  "t.g = <small>",
                  "t.g is null",
                  "t.g in (0, 2)",
                  "t.g is not distinct from <small>",
                  "t.k is not null",
                  "t.v > 0",
                  "<first> = <value>",
                  "<first> <op> <value>",
                  "<first> in (<value>, <value>)",
                  "t.j ->> 'n' = '1'")),
          Map.entry(
              "where",
              List.of("<condition>", "<condition> and <condition>", "t.v > 0 and <condition>")),
          Map.entry(
              "key", List.of("t.k", "t.k", "<term>", "<term>", "t.g", "t.u", "t.v", "t.j ->> 'n'")),
          Map.entry(
              "way",
              List.of(
                  "",
                  "",
                  "desc",
                  "desc",
                  "nulls first",
                  "nulls last",
                  "desc nulls first",
                  "desc nulls last")),
          Map.entry(
              "keys",
              List.of(
                  "<key> <way>",
                  "<key> <way>",
                  "<key> <way>, <key> <way>",
                  "t.g <way>, <key> <way>")),
          Map.entry("order", List.of("order by <keys>, t.id", "order by <keys>, t.id desc")),
          Map.entry(
              "limit",
              List.of("limit 1", "limit 4", "limit 15", "limit 3 offset 5", "limit 50 offset 1")),
          Map.entry("page", List.of("<where> <order> <limit>")));

  /// The database without indexes also runs `/* is true */`, which hides an OR from the planner.
  private static final List<String> QUERIES =
      List.of(
          "select t.id from <table> t where <page>",
          "select t.id from <table> t where <page>",
          "select t.id from <table> t where <page>",
          "select t.id, <term> from <table> t where <page>",
          "select t.id from <table> t where <page> for update",
          "select t.id from <table> t where <where> order by <keys> fetch first 3 rows with ties",
          "select t.id from <table> t where <where> order by <keys> fetch first 12 rows with ties",
          "select t.id from <table> t where <union>",
          "select t.id from plain t where <union>",
          "select t.id from plain t where <union> <order> <limit>",
          "select t.g, count(*) from <table> t where <union> group by t.g",
          "select t.id, o.id from <table> t join plain o on o.u = t.id where <page>",
          "select t.id, o.id from <table> t left join computed o on o.u = t.id and o.v > 0 where <page>",
          "select t.id, o.id from plain o left join <table> t on t.u = o.id where <where> <order>, o.id <limit>",
          "select o.id, (select t.id from <table> t where t.g = o.g and <where> <order> limit 1) from plain o where o.id < 6",
          "select o.id, (select t.id from <table> t where <first> <op> o.k and <where> <order> limit 1 offset 1) from plain o where o.id < 6",
          "select o.id, x.id from plain o, lateral (select t.id from <table> t where t.g = o.g and <page>) x where o.id < 4",
          "select o.id from plain o where o.id in (select t.id from <table> t where <page>) order by o.id desc",
          "with x as (select t.id, t.g from <table> t where <page>) select a.id, b.id from x a join x b on a.g = b.g",
          "(select t.id from <table> t where <page>) union all (select t.id from <table> t where <page>)",
          "select t.id from newest t where <page>",
          "select t.id, o.id from <table> t, plain o where ((t.k = o.k and <range>) or (o.k = t.k and o.v = 1 and t.g = o.g)) /* is true */",
          "select t.id, o.id from plain o left join <table> t on t.u = o.id where ((t.g = o.g and <range>) or (t.g = o.g and o.v = 1) or o.id = <id>) /* is true */",
          "select t.id, o.id from plain o left join <table> t on t.u = o.id where ((t.g = o.g and <range>) or (o.g = t.g and o.v = 1)) /* is true */");

  private static final List<String> CHANGES =
      List.of(
          "update <table> t set k = <stored>, g = mod(id, 3) where <union> and mod(id, 3) = 0",
          "update plain t set v = 2 - v, u = u + 1000 where <union>",
          "delete from <table> t where <union> and mod(id, 7) = <small>");

  private final List<String> differences = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();

  @Test
  void indexesChangeNoResult() throws SQLException {
    for (int i = 0; i < TYPES.size(); i++) {
      try (var with = new Local(List.of(2, 7, 1_000).get((SEED + i) % 3));
          var without = new Local(1_000);
          Connection indexed = with.connect();
          Connection scanned = without.connect()) {
        var random = new Random((long) SEED * TYPES.size() + i);
        new Trial(TYPES.get(i), random, indexed, scanned).run();
      }
    }
    assertEquals("", String.join("\n", differences));
    int all = TYPES.size() * STATEMENTS;
    assertTrue(counts.getOrDefault("rows", 0) > all / 2, "few results: " + counts);
    assertTrue(counts.getOrDefault("errors", 0) < all / 50, "errors test little: " + counts);
    for (String plan : List.of("Append", ") OR (", "Index Scan Backward", "Incremental Sort")) {
      assertTrue(counts.getOrDefault(plan, 0) > all / 200, "few plans: " + counts);
    }
  }

  @Test
  void aPartialIndexIsNotGivenUpForTheOrderOfAllRows() {
    try (var local = new Local(1_000);
        var c = new Client(local.database())) {
      c.each(
          "create table job(id int primary key, done boolean, name text, due int)",
          "create index on job(due) where not done",
          "create index on job(lower(name))",
          "insert into job select x, x < 98, 'n' || x, x from generate_series(1, 100) x");
      assertEquals(
          "100;98;99", c.rows("select id from job where not done order by lower(name) limit 5"));
      assertEquals(3, c.cost().rowsScanned());
    }
  }

  private final class Trial {
    private final KeyType type;
    private final Random random;
    private final Connection indexed;
    private final Connection scanned;
    private final List<String> terms;
    private boolean hasParameters;
    private int parameters;
    private int lastId;

    Trial(KeyType type, Random random, Connection indexed, Connection scanned) {
      this.type = type;
      this.random = random;
      this.indexed = indexed;
      this.scanned = scanned;
      this.terms = split(type.terms);
    }

    void run() throws SQLException {
      create();
      for (int i = 0; i < STATEMENTS; i++) {
        if (i == STATEMENTS / 2) {
          indexed.setAutoCommit(false);
          scanned.setAutoCommit(false);
        }
        if (i >= STATEMENTS / 2 && i % 10 == 0) {
          hasParameters = false;
          compare(expanded(any(CHANGES)));
          insert(1);
        }
        hasParameters = i % 3 == 0;
        String query = expanded(any(QUERIES));
        compare(query);
        if (i % 4 == 0 && !hasParameters) {
          String plan = outcomes(indexed, "explain " + query, List.of(List.of()), 0).getFirst();
          Stream.of("Append", ") OR (", "Index Scan Backward", "Incremental Sort")
              .filter(plan::contains)
              .forEach(this::count);
        }
      }
      indexed.setAutoCommit(true);
      scanned.setAutoCommit(true);
      for (String table : INDEXES.keySet()) {
        compare("select * from " + table);
      }
    }

    private void create() throws SQLException {
      both("set time zone 'America/New_York'");
      both("create type mood as enum ('sad', 'ok', 'happy')");
      for (String table : INDEXES.keySet()) {
        String create = "create table %s(id int %s, k %s, g int, u int, v int not null, j jsonb)";
        each(indexed, create.formatted(table, table.equals("heap") ? "" : "primary key", type.sql));
        each(scanned, create.formatted(table, "", type.sql));
      }
      for (var table : INDEXES.entrySet()) {
        for (String index : table.getValue()) {
          for (String term : index.contains("#") ? terms : List.of("")) {
            String sql =
                "create %s index on %s %s"
                    .formatted(
                        index.startsWith("unique") ? "unique" : "",
                        table.getKey(),
                        index.replace("unique", "").replace("#", term));
            each(indexed, sql);
          }
        }
      }
      both(
          expanded("create view newest as select * from <table> t where t.v > 0 <order> limit 20"));
      insert(ROWS);
    }

    private void insert(int count) throws SQLException {
      String values =
          IntStream.range(0, count).mapToObj(any -> row()).collect(Collectors.joining(", "));
      for (String table : INDEXES.keySet()) {
        both("insert into " + table + " values " + values);
      }
    }

    private String row() {
      lastId++;
      return "(%d, %s, %s, %s, %d, %s)"
          .formatted(
              lastId,
              orNull(any(split(type.stored))),
              orNull("" + random.nextInt(3)),
              orNull("" + (lastId ^ 21)),
              random.nextInt(3),
              orNull(any(List.of("'{}'", "'{\"n\": 1}'", "'{\"n\": 10}'", "'{\"n\": \"2\"}'"))));
    }

    private String orNull(String value) {
      return random.nextInt(5) == 0 ? "null" : value;
    }

    private String expanded(String template) {
      return PLACEHOLDER
          .matcher(template)
          .replaceAll(found -> Matcher.quoteReplacement(expanded(choice(found.group(1)))));
    }

    private String choice(String name) {
      return switch (name) {
        case "stored" -> orNull(any(split(type.stored)));
        case "value" ->
            hasParameters ? "$" + ++parameters : any(split(type.stored + "|" + type.others));
        case "first" -> qualified(terms.getFirst());
        case "term" -> qualified(any(terms));
        default -> any(GRAMMAR.getOrDefault(name, List.of()));
      };
    }

    /// Runs a statement on both databases, repeatedly if it has parameters.
    private void compare(String sql) throws SQLException {
      List<List<Object>> runs =
          Stream.generate(() -> Stream.generate(this::parameter).limit(parameters).toList())
              .limit(parameters == 0 ? 1 : 3)
              .toList();
      List<String> expected = outcomes(scanned, sql.replace("/* is true */", "is true"), runs, 0);
      List<String> actual = outcomes(indexed, sql, runs, random.nextInt(4) == 0 ? 2 : 0);
      expected.forEach(
          one -> count(one.startsWith("error") ? "errors" : one.isEmpty() ? "empty" : "rows"));
      if (!expected.equals(actual)) {
        differences.add(
            "%s: %s %s\n  scanned %s\n  indexed %s"
                .formatted(type.sql, sql, runs, expected, actual));
      }
      parameters = 0;
    }

    private Object parameter() {
      return random.nextInt(12) == 0 ? null : any(type.parameters);
    }

    private void both(String sql) throws SQLException {
      each(indexed, sql);
      each(scanned, sql);
    }

    private void count(String what) {
      counts.merge(what, 1, Integer::sum);
    }

    private <T> T any(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }
  }

  private static List<String> outcomes(
      Connection c, String sql, List<List<Object>> runs, int fetchSize) throws SQLException {
    var outcomes = new ArrayList<String>();
    Savepoint before = c.getAutoCommit() ? null : c.setSavepoint();
    try (PreparedStatement statement = c.prepareStatement(sql)) {
      statement.setFetchSize(fetchSize);
      for (List<Object> values : runs) {
        for (int i = 0; i < values.size(); i++) {
          statement.setObject(i + 1, values.get(i));
        }
        outcomes.add(outcome(statement, sql));
      }
    } catch (SQLException failed) {
      outcomes.add("error " + failed.getSQLState());
      if (before != null) {
        c.rollback(before);
      }
    }
    return outcomes;
  }

  private static String outcome(PreparedStatement statement, String sql) throws SQLException {
    if (!statement.execute()) {
      return statement.getUpdateCount() + " changed";
    }
    List<String> found = rows(statement.getResultSet());
    boolean isOrdered = ORDERED.matcher(sql).matches();
    return String.join(";", isOrdered ? found : found.stream().sorted().toList());
  }

  private static String qualified(String term) {
    return "(" + term.replaceAll("\\b[kg]\\b", "t.$0") + ")";
  }

  private static List<String> split(String alternatives) {
    return List.of(alternatives.split("\\|"));
  }
}
