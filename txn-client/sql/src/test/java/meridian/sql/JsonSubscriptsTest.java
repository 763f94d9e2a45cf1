package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.engine.dump.Dump;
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
  void tableDefinitionsTakeSubscripts() throws SQLException {
    each(
        c,
        "create table g(id int, t jsonb check (t['Ab'] is not null), e jsonb generated always as (t['Ab'][1]) stored)",
        "insert into g(id, t) values (1, '{\"ab\":0,\"Ab\":[10,20]}'), (2, '{\"Ab\":{\"1\":30}}'), (3, '{\"Ab\":[1]}'), (4, '{\"Ab\":1}')");
    String dump = Dump.text(store.database(), DatabaseId.DEFAULT);
    String expected = rows(c, "select t['Ab'][1] from g order by id");
    assertEquals(expected, rows(c, "select e from g order by id"));
    each(c, "drop table g, doc");
    each(c, dump.strip().split(";\n", -1));
    assertEquals(expected, rows(c, "select e from g order by id"));
    assertEquals("20", rows(c, "select e from g where id = 1"));
    assertEquals("8", rows(c, "insert into g(t) values ('{\"Ab\":1,\"Ab\":[7,8]}') returning e"));
    assertEquals("23514", state(c, "insert into g(t) values ('{\"ab\":1}')"));
    each(
        c,
        "alter table g add check (t[id] is null)",
        "alter table g add check (\"t\"['1'] is null)");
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
            "jsonb '[10,20]'",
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
        "create table g(t jsonb, e jsonb generated always as (((array[t])[1])[1]) stored)",
        "insert into g(t) values ('[10,20]')",
        "create view v as select ((array[t])[1])[1] e from g");
    assertEquals(
        "20 20 20 20",
        Local.rows(c, "select ((array[t])[1])[1], (greatest(t, null))[1], g.e, v.e from g, v"));
  }
}
