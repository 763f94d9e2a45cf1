package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the rows that joins visit, in the shapes of TPC-H's queries 7, 9 and 22. A join that
/// filters late visits each of the 10,000 items at least twice.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinFiltersTest {
  private static final int ITEMS = 10_000;
  private static final Pattern VISITED = Pattern.compile("scanCount: (\\d+)");

  private final Local local = new Local(1_000);
  private Connection c;

  @BeforeAll
  void fill() throws SQLException {
    c = local.connect();
    each(
        c,
        "create table nation(id int primary key, name text)",
        "create table part(id int primary key, name text, low int, high int)",
        "create table item(id int primary key, part int, sale int, origin int, target int)",
        "create table sale(id int primary key, total int)",
        "insert into nation select x, 'n' || x from system_range(0, 24)",
        "insert into part select x, 'a ' || x || ' part', mod(x, 100), 1 from system_range(0, 999)",
        "insert into sale select x, 1 from system_range(0, 499)",
        "insert into item select x, mod(x, 1000), x / 20, mod(x, 25), nullif(x / 400, 24)"
            + " from system_range(0, 9999)",
        "analyze");
  }

  @AfterAll
  void close() throws SQLException {
    c.close();
    local.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"p.name like '%00 part'", "p.low = p.high - 1 and p.id + 0 > 0"})
  void aFilterThatNoIndexServesComesFirst(String filter) throws SQLException {
    check(
        "90",
        ITEMS / 5,
        "select sum(s.total) from sale s, item i, part p where s.id = i.sale and p.id = i.part and "
            + filter);
  }

  @Test
  void alternativesAcrossTablesFilterEachTable() throws SQLException {
    check(
        "32",
        ITEMS / 2,
        "select count(*) from item i, nation a, nation b where a.id = i.origin and b.id = i.target"
            + " and (a.name = 'n1' and b.name = 'n2' or a.name = 'n2' and b.name = 'n1')");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a.name = 'n1' and b.name = 'n2' or a.name = 'n2'",
        "a.name = 'n1' and b.name = 'n2' or b.name > 'n7'",
        "a.name = 'n1' and b.name = 'n2' or a.name < 'n2' and b.name is null",
        "a.name >= 'n1' and a.name <= 'n2' and b.name = 'n2' or a.name = 'n5' and b.name < 'n1'"
      })
  void impliedFiltersKeepAllRows(String condition) throws SQLException {
    String from =
        " from item i join nation a on a.id = i.origin left join nation b on b.id = i.target";
    assertEquals(
        rows(c, "select sum(case when " + condition + " then i.id end)" + from),
        rows(c, "select sum(i.id)" + from + " where " + condition));
  }

  @Test
  void aScanThatASubqueryContinuesDoesNotRepeatTheStatement() throws SQLException {
    assertEquals(
        "500",
        rows(
            c,
            "select count(*) from part p where not exists (select 1 from item where sale = p.id)"));
    assertTrue(c.unwrap(SqlSession.class).cost().runs() <= 2);
  }

  private void check(String result, int visitedMax, String query) throws SQLException {
    assertEquals(result, rows(c, query));
    String plan = rows(c, "explain analyze " + query);
    long visited =
        VISITED.matcher(plan).results().mapToLong(one -> Long.parseLong(one.group(1))).sum();
    assertTrue(visited <= visitedMax && plan.contains("IN_MEMORY_BY_"), plan);
  }
}
