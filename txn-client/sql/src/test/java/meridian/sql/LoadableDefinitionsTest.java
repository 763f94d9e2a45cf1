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
import meridian.sql.catalog.Definition;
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
        "create table a(x int, twice int generated always as (x * 2) stored)",
        "create table b(y int)",
        "insert into b values (1)");
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    store.close();
  }

  @Test
  void expressionsMayReadLaterTablesAndViewsThroughFunctions() throws SQLException {
    each(
        c,
        "create view v as select y from b",
        "create function most() returns int language sql as 'select max(y) from v'",
        "alter table a add check (x <= most())",
        "alter table a alter x set default most()");
    assertEquals("0A000", state(c, "alter table a add check (x in (select y from v))"));
    try (Connection later = store.connect()) {
      each(later, "insert into a default values", "begin", "create table other(n int)", "rollback");
      assertEquals("1 2", rows(later, "select * from a"));
      assertEquals("23514", state(later, "insert into a(x) values (5)"));
    }
  }

  @Test
  void noChangeBreaksAnExpressionOfAnotherTable() throws SQLException {
    each(
        c,
        "create function one() returns int language sql as 'select 1'",
        "create sequence s owned by b.y",
        "alter table a add check (x >= one())",
        "alter table a alter x set default nextval('s')");
    var states = new ArrayList<String>();
    for (String change :
        List.of(
            "drop function one",
            "alter table b drop column y",
            "drop table b",
            "alter sequence s rename to z",
            "alter function one rename to unit",
            "drop table b cascade")) {
      states.add(state(c, change));
      try (Connection later = store.connect()) {
        assertEquals("ok", state(later, "insert into a default values"), change);
      }
    }
    assertEquals(List.of("2BP01", "2BP01", "2BP01", "ok", "ok", "ok"), states);
  }

  @Test
  void aStoredInvalidExpressionBlocksOnlyWritesToItsTable() throws SQLException {
    each(
        c,
        "insert into a(x) values (1)",
        "create function one() returns int language sql as 'select 1'",
        "alter table a add constraint known check (x >= one())",
        "alter table a alter x set default one()");
    store
        .database()
        .withReservedKeys()
        .transact(
            tx -> {
              Catalog stored = Catalog.read(tx);
              stored
                  .without(List.of(stored.all(Definition.Routine.class).getFirst().number()))
                  .write(tx, stored);
            });
    try (Connection later = store.connect()) {
      assertEquals("1 2", rows(later, "select * from a"));
      each(later, "create table other(n int)");
      assertEquals("42883", state(later, "insert into a(x) values (1)"));
      each(later, "alter table a drop constraint known");
      assertEquals("42883", state(later, "insert into a default values"));
      each(later, "alter table a alter x drop default", "insert into a default values");
    }
  }
}
