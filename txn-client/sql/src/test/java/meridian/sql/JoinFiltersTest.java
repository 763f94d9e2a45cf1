package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Pattern;
import meridian.sql.engine.Client;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the rows that joins produce, in the shapes of TPC-H's queries 7, 9 and 22. A join that
/// filters late produces a row for each of the 10,000 items.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinFiltersTest {
  private static final int ITEMS = 10_000;
  private static final Pattern VISITED = Pattern.compile("(?:Join|Loop) [^;]*actual rows=(\\d+)");

  private final Local local = new Local(1_000);
  private final Client c = new Client(local.database());

  @BeforeAll
  void fill() {
    c.each(
        "create table nation(id int primary key, name text)",
        "create table part(id int primary key, name text, low int, high int)",
        "create table item(id int primary key, part int, sale int, origin int, target int)",
        "create table sale(id int primary key, total int)",
        "insert into nation select x, 'n' || x from generate_series(0, 24) x",
        "insert into part select x, 'a ' || x || ' part', mod(x, 100), 1 from generate_series(0, 999) x",
        "insert into sale select x, 1 from generate_series(0, 499) x",
        "insert into item select x, mod(x, 1000), x / 20, mod(x, 25), nullif(x / 400, 24)"
            + " from generate_series(0, 9999) x",
        "analyze");
  }

  @AfterAll
  void close() {
    c.close();
    local.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"p.name like '%00 part'", "p.low = p.high - 1 and p.id + 0 > 0"})
  void aFilterThatNoIndexServesComesFirst(String filter) {
    check(
        "90",
        ITEMS / 5,
        "select sum(s.total) from sale s, item i, part p where s.id = i.sale and p.id = i.part and "
            + filter);
  }

  @Test
  void alternativesAcrossTablesFilterEachTable() {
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
  void impliedFiltersKeepAllRows(String condition) {
    String from =
        " from item i join nation a on a.id = i.origin left join nation b on b.id = i.target";
    assertEquals(
        c.rows("select sum(case when " + condition + " then i.id end)" + from),
        c.rows("select sum(i.id)" + from + " where " + condition));
  }

  @Test
  void aScanThatASubqueryContinuesDoesNotRepeatTheStatement() {
    assertEquals(
        "500",
        c.rows(
            "select count(*) from part p where not exists (select 1 from item where sale = p.id)"));
    assertTrue(c.cost().runs() <= 2);
  }

  private void check(String result, int visitedMax, String query) {
    assertEquals(result, c.rows(query));
    String plan = c.rows("explain analyze " + query);
    long visited =
        VISITED.matcher(plan).results().mapToLong(one -> Long.parseLong(one.group(1))).sum();
    assertTrue(visited <= visitedMax && plan.contains("Hash Join"), plan);
  }
}
