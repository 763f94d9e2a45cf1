package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests sequences and identity columns.
class SequenceTest {
  private final Local local = new Local(50);
  private Connection c;

  @BeforeEach
  void connect() throws SQLException {
    c = local.connect();
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    local.close();
  }

  /// The exhausted sequence's name, `s`, is a substring of the other sequences' names.
  @Test
  void oneThatIsAtItsEndStopsNoOther() throws SQLException {
    each(c, "create sequence s maxvalue 2", "select next value for s", "select next value for s");
    assertEquals("90006", state(c, "select next value for s"));
    each(c, "create table t(id serial primary key, n int)", "insert into t(n) values (7)");
    assertEquals("1 7", rows(c, "select * from t"));
  }

  @Test
  void goesOnWhereItIsTold() throws SQLException {
    each(c, "create sequence by7 increment by 7", "alter sequence by7 restart with 99");
    assertEquals("99", rows(c, "select next value for by7"));
    for (String next : new String[] {"100", "-6", "99999999999999999999"}) {
      SQLException e =
          assertThrows(
              SQLException.class, () -> each(c, "alter sequence by7 restart with " + next));
      assertTrue(e.getMessage().contains("cannot restart with " + next), e.getMessage());
    }
    assertEquals("106", rows(c, "select next value for by7"));

    each(
        c,
        "create table \"a table\"(id serial primary key, n int)",
        "alter table \"a table\" alter column id restart with 50",
        "insert into \"a table\"(n) values (1)");
    assertEquals("50", rows(c, "select id from \"a table\""));
    assertEquals("42S22", state(c, "alter table \"a table\" alter n restart with 50"));
    assertEquals("0A000", state(c, "truncate table \"a table\" restart identity"));
    assertEquals("1", rows(c, "select count(*) from \"a table\""));
  }

  @Test
  void whatWasNotCommittedLeavesNoGap() throws SQLException {
    String make = "create table t(id serial primary key, n int)";
    each(c, "begin", make, "insert into t(n) values (7)", "rollback");
    each(c, "begin", make, "savepoint s", "insert into t(n) values (8)", "rollback to s");
    each(c, "insert into t(n) values (9)", "commit");
    try (Connection other = local.connect()) {
      each(other, "insert into t(n) values (10)");
      each(c, "insert into t(n) values (11)", "drop table t", make, "insert into t(n) values (1)");
      assertEquals("1 1", rows(other, "select * from t"));
      each(c, "begin", "drop table t", make, "insert into t(n) values (1)", "rollback");
      each(other, "insert into t(n) values (2)");
      each(c, "insert into t(n) values (3)");
      assertEquals("3 3", rows(c, "select count(*), count(distinct id) from t"));
    }
  }

  @Test
  void goesOnWhereItsOwnTransactionTellsIt() throws SQLException {
    each(
        c,
        "begin",
        "create sequence s",
        "select next value for s",
        "alter sequence s restart with 50");
    each(c, "commit");
    assertEquals("50", rows(c, "select next value for s"));
  }

  /// Regression test: DDL reloads all definitions, which used to discard the reserved sequence
  /// values.
  @Test
  void numbersTheRowsOfATableThatIsBeingMade() {
    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> {
          each(
              c,
              "create sequence s",
              "create table t as select next value for s as id, x as n from system_range(1, 20)");
          assertEquals("20", rows(c, "select count(distinct id) from t"));
          assertEquals("0", rows(c, "select count(*) from t where id = next value for s"));
        });
  }

  @Test
  void oneStatementGetsMoreNumbersThanTheLargestUsualBlock() throws SQLException {
    each(c, "create sequence s");
    assertEquals(
        "10001", rows(c, "select count(distinct next value for s) from system_range(1, 10001)"));
  }

  @Test
  void aRestartTakesEffectAtOnce() throws SQLException {
    each(c, "create sequence s", "begin", "alter sequence s restart with 50", "rollback");
    assertEquals("50", rows(c, "select nextval('s')"));
  }

  @Test
  void aRolledBackRestartRepeatsNoValue() throws SQLException {
    c.unwrap(SqlSession.class).locking().setRestartsAtCommit(true);
    String insert = "insert into t(n) values (0)";
    String restart = "alter table t alter id restart with 1";
    each(c, "create table t(id serial, n int)", insert, insert, insert);
    c.setAutoCommit(false);
    each(c, restart, insert, "rollback", insert);
    each(c, "create sequence s", "savepoint p", restart, insert, "rollback to p", insert, "commit");
    assertEquals("5", rows(c, "select count(distinct id) from t"));
    each(c, restart, "commit");
    assertEquals("1", rows(c, insert + " returning id"));
  }
}
