package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests explicit transactions.
class TransactionTest {
  private final Local local = new Local(3);
  private Connection a;
  private Connection b;

  @BeforeEach
  void connect() throws SQLException {
    a = local.connect();
    b = local.connect();
  }

  @AfterEach
  void close() throws SQLException {
    a.close();
    b.close();
    local.close();
  }

  @Test
  void transactionsSeeTheirOwnWritesAndOthersNothingBeforeTheCommit() throws SQLException {
    each(a, "create table acc(id int primary key, n int)", "insert into acc values(1,100),(2,100)");
    a.setAutoCommit(false);
    each(a, "update acc set n=n-10 where id=1", "update acc set n=n+10 where id=2");
    assertEquals("90;110", rows(a, "select n from acc order by id"));
    assertEquals("100;100", rows(b, "select n from acc order by id"));
    a.commit();
    assertEquals("90;110", rows(b, "select n from acc order by id"));
    each(a, "delete from acc");
    a.rollback();
    assertEquals("2", rows(a, "select count(*) from acc"));
    a.commit();

    each(
        a,
        "update acc set n=0 where id=1",
        "savepoint s",
        "update acc set n=0 where id=2",
        "rollback to savepoint s");
    assertEquals("0;110", rows(a, "select n from acc order by id"));
    a.rollback();

    each(a, "insert into acc values(3,3)", "savepoint s");
    assertEquals("23505", state(a, "insert into acc values(4,4),(1,1)"));
    assertEquals("25P02", state(a, "select 1"));
    each(a, "rollback to s");
    a.commit();
    assertEquals("1;2;3", rows(b, "select id from acc order by id"));
  }

  /// Rolling back to the stale savepoint could undo an arbitrary part of the later writes.
  @Test
  void aSavepointIsGoneOnceAnEarlierOneWasGoneBackTo() throws SQLException {
    each(a, "create table t(id int primary key)", "begin", "insert into t values(1)");
    each(
        a,
        "savepoint one",
        "insert into t values(2)",
        "savepoint two",
        "rollback to savepoint one");
    each(a, "insert into t values(3)");
    assertEquals("3B001", state(a, "rollback to savepoint two"));
    each(a, "rollback to savepoint one", "insert into t values(4)", "commit");
    assertEquals("1;4", rows(b, "select id from t order by id"));
  }

  @Test
  void aConflictIsSaidAtTheCommit() throws SQLException {
    each(a, "create table acc(id int primary key, n int)", "insert into acc values(1,1)");
    each(b, "begin");
    rows(b, "select n from acc where id=1");
    each(a, "update acc set n=n+1 where id=1");
    each(b, "update acc set n=n+1 where id=1");
    SQLException conflict = assertThrows(SQLException.class, () -> each(b, "commit"));
    assertEquals("40001", conflict.getSQLState());
    assertTrue(conflict.getMessage().contains("changed table acc since"), conflict.getMessage());
    assertEquals("2", rows(b, "select n from acc where id=1"));
  }

  /// Covers the syntax of PostgreSQL, SQLite and the SQL standard.
  @Test
  void beginsAndEndsInManyWords() throws SQLException {
    each(a, "create table t(id int primary key)");
    for (String[] words :
        new String[][] {
          {"begin", "end"},
          {"begin work", "commit work"},
          {"begin isolation level serializable", "end transaction"},
          {"start transaction", "commit transaction"},
          {"Start Transaction Isolation Level Read Committed, Read Write;", "commit;"}
        }) {
      each(a, "delete from t", words[0], "insert into t values (1)");
      assertEquals("", rows(b, "select id from t"), words[0]);
      each(a, words[1]);
      assertEquals("1", rows(b, "select id from t"), words[1]);
    }
    for (String rollback : new String[] {"rollback transaction", "rollback work", "abort"}) {
      each(a, "begin", "delete from t", rollback);
      assertEquals("1", rows(a, "select id from t"), rollback);
    }
    assertEquals("42601", state(a, "begin read often"));
  }

  @Test
  void goesBackToASavepointInAnyWords() throws SQLException {
    each(a, "create table t(id int primary key)", "begin", "savepoint s -- the first");
    for (String back :
        new String[] {"rollback to s", "rollback to savepoint S", "rollback work to s"}) {
      each(a, "insert into t values (1)", back);
      assertEquals("", rows(a, "select id from t"), back);
    }
  }

  @Test
  void aSavepointThatIsReleasedIsGoneWithThoseSetAfterIt() throws SQLException {
    each(a, "create table t(id int primary key)");
    assertEquals("25P01", state(a, "release savepoint s"));
    each(a, "begin", "savepoint one");
    assertEquals("3B001", state(a, "release savepoint four"));
    each(a, "rollback to one", "savepoint two", "savepoint three");
    each(a, "insert into t values (1)", "release two");
    assertEquals("1", rows(a, "select id from t"), "what was written since stays");
    assertEquals("3B001", state(a, "rollback to three"));
    assertEquals("3B001", state(a, "rollback to two"));
    each(a, "rollback to one", "commit");
    assertEquals("", rows(b, "select id from t"));

    a.setAutoCommit(false);
    Savepoint set = a.setSavepoint();
    a.releaseSavepoint(set);
    assertThrows(SQLException.class, () -> a.rollback(set));
  }

  @Test
  void aSavepointHidesAnEarlierOneOfItsName() throws SQLException {
    try (var store = new Local(1_000);
        Connection session = store.connect()) {
      Local.each(
          session,
          "create table n(v int)",
          "begin",
          "savepoint s",
          "insert into n values (1)",
          "savepoint s",
          "insert into n values (2)",
          "rollback to s");
      assertEquals("1", Local.rows(session, "select v from n"));
      Local.each(session, "release savepoint s", "rollback to s", "commit");
      assertEquals("", Local.rows(session, "select v from n"));
    }
  }
}
