package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.catalog.Catalog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that no stored definition prevents a new connection from opening.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LoadableDefinitionsTest {
  private final Local store = new Local(1_000);
  private final Connection c = store.connect();

  LoadableDefinitionsTest() throws SQLException {
    each(
        c,
        "create table a(x int, twice int generated always as (x * 2))",
        "create table b(y int)",
        "insert into b values (1)");
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    store.close();
  }

  @Test
  void expressionsMayReadLaterTablesAndViews() throws SQLException {
    each(
        c,
        "create view v as select y from b",
        "alter table a add check (x in (select y from v))",
        "alter table a alter x set default (select max(y) from b)",
        "alter table b add check (y not in (select twice from a))");
    try (Connection later = store.connect()) {
      each(later, "insert into a default values", "begin", "create table other(n int)", "rollback");
      assertEquals("1 2", rows(later, "select * from a"));
      assertEquals("23513", state(later, "insert into a(x) values (5)"));
      assertEquals("23513", state(later, "insert into b values (2)"));
    }
  }

  @Test
  void noChangeBreaksAnExpressionOfAnotherTable() throws SQLException {
    each(
        c,
        "alter table b add other int",
        "create view v as select y from b",
        "alter table a add check (x in (select y from v))",
        "alter table a alter x set default (select max(y) from b)");
    var states = new ArrayList<String>();
    for (String change :
        List.of(
            "drop view v",
            "create or replace view v as select 1 as w",
            "alter table b drop column y",
            "drop table b cascade",
            "alter table b rename column y to z",
            "alter table b rename to d")) {
      states.add(state(c, change));
      try (Connection later = store.connect()) {
        assertEquals("ok", state(later, "insert into a default values"), change);
      }
    }
    assertEquals(List.of("90107", "42P17", "90083", "90107", "ok", "ok"), states);
  }

  @Test
  void aStoredInvalidExpressionBlocksOnlyWritesToItsTable() throws SQLException {
    each(
        c,
        "insert into a(x) values (1)",
        "alter table a add constraint known check (x in (select y from b))",
        "alter table a alter x set default (select max(y) from b)");
    store
        .database()
        .withReservedKeys()
        .transact(
            tx -> {
              Catalog stored = Catalog.read(tx);
              stored.without(List.of(stored.named("b").orElseThrow().number())).write(tx, stored);
            });
    try (Connection later = store.connect()) {
      assertEquals("1 2", rows(later, "select * from a"));
      each(later, "create table other(n int)");
      assertEquals("42P17", state(later, "insert into a(x) values (1)"));
      each(later, "alter table a drop constraint known", "insert into a(x) values (1)");
      assertEquals("42P17", state(later, "insert into a default values"));
      each(later, "alter table a alter x drop default", "insert into a default values");
    }
  }
}
