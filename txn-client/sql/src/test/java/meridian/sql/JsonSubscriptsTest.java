package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import meridian.sql.h2.snapshot.SqlDumpWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JsonSubscriptsTest {
  private final Local store = new Local(1_000);
  private final Connection c = store.connect();

  JsonSubscriptsTest() throws SQLException {
    each(
        c,
        "create table doc(n int, tags jsonb)",
        "insert into doc values (1, '[10, 20, {\"k\": 30}]')");
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    store.close();
  }

  @Test
  void tableDefinitionsTakeConstantSubscripts() throws SQLException {
    each(
        c,
        "create table g(id int, t jsonb check (t['Ab'] is not null), e jsonb generated always as (t['Ab'][1]) stored)",
        "insert into g(id, t) values (1, '{\"ab\":0,\"Ab\":[10,20]}'), (2, '{\"Ab\":{\"1\":30}}'), (3, '{\"Ab\":[1]}'), (4, '{\"Ab\":1}')");
    var dump = new StringWriter();
    c.unwrap(SqlSession.class)
        .upkeep()
        .withSnapshot(
            (then, engine) -> new SqlDumpWriter(engine, then, new PrintWriter(dump)).all());
    String expected = rows(c, "select t['Ab'][1] from g order by id");
    assertEquals(expected, rows(c, "select e from g order by id"));
    each(c, "drop table g, doc");
    each(c, dump.toString().strip().split(";\n", -1));
    assertEquals(expected, rows(c, "select e from g order by id"));
    assertEquals("20", rows(c, "select e from g where id = 1"));
    assertEquals("90008", state(c, "insert into g(t) values ('{\"Ab\":1,\"Ab\":[7,8]}')"));
    assertEquals("23513", state(c, "insert into g(t) values ('{\"ab\":1}')"));
    each(
        c,
        "alter table g add check (t[0] is null)",
        "alter table g add check (\"t\"['1'] is null)");
    for (String refused :
        List.of("t[-1]", "t['-1']", "t[id]", "cast(\"t\" as json)[1]", "\"t\"[1]")) {
      assertEquals("0A000", state(c, "alter table g add check (" + refused + " is null)"), refused);
    }
  }

  @Test
  void subscriptsAreNamesOrPositionsFromZero() throws SQLException {
    assertEquals(
        "10 20 20 30 null null 30",
        rows(
            c,
            "select tags[0], doc.tags[n], tags['1'], tags[-1]['k'], tags[3], tags[null], tags[2] ->> 'k' from doc where tags[0] = '10'"));
    assertEquals("10", rows(c, "select (array[10, 20])[1]"));
  }

  @Test
  void everySourceOfJsonCountsFromZero() throws SQLException {
    for (String json :
        List.of(
            "t",
            "'[10,20]'::jsonb",
            "json '[10,20]'",
            "jsonb_build_array(10, 20)",
            "coalesce(t, t)",
            "select tags from doc",
            "t || t",
            "case when n = 1 then t end",
            "(array[t])[1]::jsonb")) {
      String query = "select (" + json + ")[1] as e from (select n, tags t from doc) q";
      assertEquals("20", rows(c, query), json);
      each(c, "create or replace view v as " + query);
      assertEquals("20", rows(c, "select * from v"), json);
    }
  }

  @Test
  void computedJsonCountsFromZeroEverywhere() throws SQLException {
    Local.each(
        c,
        "create table g(t jsonb, e jsonb generated always as ((array[t])[1][1]) stored)",
        "insert into g(t) values ('[10,20]')",
        "create view v as select (array[t])[1][1] e from g");
    assertEquals(
        "20 20 20 20",
        Local.rows(c, "select (array[t])[1][1], (greatest(t, null))[1], g.e, v.e from g, v"));
  }

  @Test
  void aDumpKeepsSubscriptsThatCountFromOne() throws SQLException {
    // `ordinal` subscripts are stored as release 0.3.0 stored plain subscripts.
    each(
        c,
        "create table g(t jsonb, s text default 'a[1]', e jsonb generated always as (t[ordinal(2)]) stored)",
        "insert into g(t) select tags from doc",
        "create view v as select t[ordinal(1)] a, t[1] b, (array[s] || array['x'])[2] c, e, s from g");
    var dump = new StringWriter();
    c.unwrap(SqlSession.class)
        .upkeep()
        .withSnapshot(
            (then, engine) -> new SqlDumpWriter(engine, then, new PrintWriter(dump)).all());
    assertEquals("10 20 x 20 a[1]", rows(c, "select * from v"));
    each(c, "drop view v", "drop table g, doc");
    each(c, dump.toString().strip().split(";\n", -1));
    assertEquals("10 20 x 20 a[1]", rows(c, "select * from v"));
  }
}
