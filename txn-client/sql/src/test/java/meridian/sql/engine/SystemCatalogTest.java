package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import meridian.sql.Local;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// What the comparisons of the system catalogs with PostgreSQL cannot cover.
class SystemCatalogTest {
  @AutoClose private final Local store = new Local(100);
  @AutoClose private final Client first = new Client(store.database());
  @AutoClose private final Client second = new Client(store.database());

  @Test
  void aSystemTableCannotBeChanged() {
    assertEquals("0A000", first.state("delete from pg_class"));
  }

  @Test
  void eachTransactionSeesItsOwnDefinitions() {
    String tables = "select tablename from pg_tables where schemaname = 'public'";
    first.each("begin", "create table a(id int)");
    second.each("begin", "create table b(id int)");
    assertEquals("a", first.rows(tables));
    assertEquals("b", second.rows(tables));
  }

  @Test
  void defaultsHaveTheFormsThatFrameworksRecognize() {
    first.each(
        """
        create table t(a int default -1, b bigint default -5000000000, c timestamptz default NOW(),
          d date default current_date, e int default (1 + 2), f bool default (TRUE))""");
    assertEquals(
        "'-1'::integer, '-5000000000'::bigint, now(), CURRENT_DATE, (1 + 2), true",
        first.rows(
            "select string_agg(pg_get_expr(adbin, adrelid), ', ' order by adnum) from pg_attrdef"));
  }

  @Test
  void aDumpReadsSequencesFromItsSnapshot() {
    second.each("create sequence s", "alter sequence s restart with 101");
    first.each("begin isolation level repeatable read, read only", "select pg_export_snapshot()");
    second.each("alter sequence s restart with 1");
    assertEquals("100", first.rows("select last_value from s"));
  }
}
