package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.sql.Local;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.StatementMemory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The text of EXPLAIN, and the plans of common statements.
@Tag("slow")
class ExplainTest {
  private final Local local = new Local(1_000);
  private final Client client = new Client(local.database());

  @BeforeEach
  void fill() {
    client.each(
        "create table city(id int primary key, name text, founded timestamp)",
        "create table street(id int primary key, city int, name text)",
        "create index by_city on street(city)",
        "create index by_name on city(name)",
        "create index by_age on city(founded)",
        "insert into city select n, 'c' || n, '2000-01-01' from generate_series(1, 10) n",
        "insert into street select n, n % 10, 's' || n from generate_series(1, 30) n");
  }

  @AfterEach
  void close() {
    client.close();
    local.close();
  }

  private String plan(String options, String sql) {
    return client.rows("explain (costs off%s) %s".formatted(options, sql)).replace(';', '\n');
  }

  @Test
  void analyzeCountsTheRowsOfEachOperator() {
    String plan =
        plan(
            ", analyze, summary off",
            "select count(*) from city c join street s on s.city = c.id where c.name = 'c3' and s.name <> 's3'");
    assertEquals(
        """
        Aggregate (actual rows=1 loops=1)
          ->  Lookup Join (actual rows=2 loops=1)
                Join Filter: (street.name <> 's3')
                ->  Index Only Scan using by_name on city (actual rows=1 loops=1)
                      Index Cond: (city.name = 'c3')
                      Filter: (city.name = 'c3')
                      Used: requests=1 keys=1
                ->  Index Scan using by_city on street (actual rows=3 loops=1)
                      Index Cond: (street.city = city.id)
                      Used: requests=2 keys=6
        """,
        plan.substring(0, plan.indexOf("--")));
    assertTrue(plan.contains("-- 1 run(s), 3 request(s) for 7 keys, 1 attempt(s)"), plan);
    assertTrue(plan.endsWith("-- wide-area round trips: 0"), plan);
  }

  @Test
  void analyzeSeparatesTheReadsOfConstraints() {
    String plan =
        plan(", analyze", "insert into street select id + 100, id from city where id <= 2");
    assertTrue(
        plan.contains("Used: requests=1 keys=2\n  Constraints and Triggers: requests=1 keys=2\n"),
        plan);
  }

  @Test
  void analyzeShowsWhichOperatorHasSpilled() {
    var options =
        new Session.Options(
            DatabaseId.DEFAULT,
            "",
            "test",
            0,
            InstantSource.system(),
            Thread::sleep,
            () -> new Memory(1 << 16, StatementMemory.files()),
            Quota.UNLIMITED,
            _ -> {});
    var lines = new ArrayList<String>();
    try (var session = new Session(local.database(), options);
        Portal portal =
            session.execute(
                "explain (analyze, costs off) select * from city a, street b, street c order by c.name, b.name")) {
      portal.result().rows().forEach(row -> lines.add((String) row[0]));
    }
    assertTrue(lines.get(2).matches("  Used: spilled=\\d+kB"), lines.toString());
    assertEquals(
        1, lines.stream().filter(line -> line.contains("spilled")).count(), lines.toString());
  }

  @Test
  void onlyAnalyzeRunsAChange() {
    assertTrue(plan("", "delete from street").startsWith("Delete on street\n  ->  Seq Scan"));
    client.each("begin read only", "explain delete from street", "commit");
    assertEquals("30", client.rows("select count(*) from street"));
    client.each("explain analyze verbose delete from street where id > 5");
    assertEquals("5", client.rows("select count(*) from street"));
  }

  @Test
  void optionsAreChecked() {
    assertEquals("0A000", client.state("explain (format json) select 1"));
    assertEquals("42601", client.state("explain (colour) select 1"));
    assertEquals("22023", client.state("explain (timing) select 1"));
    assertEquals("ok", client.state("explain (select 1)"));
  }

  @Test
  void conditionsBecomeRanges() {
    Map.of(
            "name like 'c1%'", "Index Cond: (name LIKE 'c1%')",
            "name is null", "Index Cond: (name IS NULL)",
            "id = 1 or id between 4 and 5", "Index Cond: (id = 1) OR (id >= 4 AND id <= 5)",
            "id = 1 or name = 'c2'", "Append",
            "founded between now() and current_date", "using by_age",
            "(name, id) > ('c3', 3)", "Index Cond: (name >= 'c3')",
            "true order by name desc, id desc limit 3", "Limit\n  ->  Index Scan Backward",
            "true order by name, founded limit 3", "Presorted Key: name")
        .forEach(
            (condition, part) -> {
              String plan = plan("", "select * from city where " + condition);
              assertTrue(plan.contains(part), plan);
            });
  }

  @Test
  void subqueriesAndViewsShareRoundTrips() {
    for (String query :
        List.of(
            "select sum((select count(*) from street s where s.city = c.id)) from city c",
            "select sum(n) from city c, lateral (select count(*) n from street where city = c.id) s",
            "select sum(n) from city c join (select city, count(*) n from street group by city) s on s.city = c.id where c.id between 1 and 10")) {
      assertEquals("27", client.rows(query));
      assertEquals(2, client.cost().rounds(), plan("", query));
      assertTrue(plan("", query).contains("Batch Key: city.id"), plan("", query));
    }
  }
}
