package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `meridian.large_changes`, with steps of ten rows.
@Tag("slow")
class LargeChangesTest {
  private final Local local = new Local(1_000);
  private Connection c;

  @BeforeEach
  void fill() throws SQLException {
    c = local.connect();
    each(
        c,
        "create table t(id int primary key, n int, note text)",
        "create index on t(n)",
        "insert into t(id, n) select x, x from system_range(1, 100)",
        "create table keyless as select n from t",
        "set meridian.large_changes = pieces");
    c.unwrap(SqlSession.class).engine().steps().setRows(10);
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    local.close();
  }

  @Test
  void eachRowChangesOnce() throws SQLException {
    for (String table : List.of("t", "keyless")) {
      try (PreparedStatement update =
          c.prepareStatement("update " + table + " set n = n + 100 where n > ?")) {
        update.setInt(1, 5);
        each(c, "begin");
        assertEquals(95, update.executeUpdate());
        each(c, "rollback", "set meridian.large_changes = atomic");
        assertEquals(95, update.executeUpdate());
      }
      assertEquals("24050", rows(c, "select sum(n) from " + table));
      each(c, "set meridian.large_changes = pieces", "delete from " + table + " where n > 2");
      assertEquals("1;2", rows(c, "select n from " + table));
    }
    assertEquals("", Local.problems(c, "t"));
  }

  @Test
  void anErrorTellsWhatHasCommitted() throws SQLException {
    SQLException error =
        assertThrows(SQLException.class, () -> each(c, "update t set n = 0 / (id - 75)"));
    assertEquals("55000", error.getSQLState());
    assertTrue(error.toString().contains("70 rows have been committed"), error.toString());
    assertEquals("70", rows(c, "select count(*) from t where n = 0"));
  }

  @Test
  void smallAndIndivisibleStatementsStayAtomic() throws SQLException {
    each(
        c,
        "begin",
        "update t set n = 0 where id < 5",
        "update t set id = id + 50",
        "update t set n = (select max(n) + 1 from t)",
        "delete from t limit 60",
        "rollback");
    assertEquals("5050 5050", rows(c, "select sum(id), sum(n) from t"));
  }

  @Test
  void aMigrationCommitsUpToItsLastLargeStatement() throws SQLException {
    c.setAutoCommit(false);
    each(
        c,
        "create table parent(id int primary key)",
        "savepoint s",
        "create unique index u on t(n, id)",
        "alter table t add column p int constraint fk references parent on delete set null default null unique, add q int check (q > 0) not null default 1",
        "release savepoint s",
        "alter table t add at timestamptz not null default now()");
    assertEquals("1", rows(c, "select count(distinct at) from t"));
    c.rollback();
    assertEquals("1 1 null null 1", rows(c, "select * from t where id = 1"));
    assertEquals("23506", state(c, "update t set p = 1 where id = 1"));
    assertEquals("23513", state(c, "update t set q = 0 where id = 1"));
    assertEquals("", Local.problems(c, "t"));
  }

  @Test
  void theLimitsErrorNamesTheSetting() throws SQLException {
    String update = "update t set note = repeat('x', 120000)";
    c.unwrap(SqlSession.class).engine().steps().setRows(100);
    each(c, "set meridian.large_changes = default");
    String error = assertThrows(SQLException.class, () -> each(c, update)).toString();
    assertTrue(error.contains("SET meridian.large_changes = pieces"), error);
    each(c, "set meridian.large_changes = pieces", update);
    assertEquals("120000", rows(c, "select length(note) from t where id = 100"));
  }

  @Test
  void cascadesToTheSameTableAndGeneratedKeysKeepAStatementAtomic() throws SQLException {
    each(
        c,
        "alter table t add parent int references t on delete set null",
        "update t set parent = 1 where id = 100",
        "delete from t where parent is null");
    assertEquals("100", rows(c, "select id from t"));
    try (PreparedStatement update =
        c.prepareStatement("update keyless set n = n + 1", new String[] {"n"})) {
      update.executeUpdate();
      assertEquals(100, rows(update.getGeneratedKeys()).size());
    }
  }

  @Test
  void aFailureSaysWhetherEarlierStatementsHaveCommitted() throws SQLException {
    each(c, "begin", "update t set n = 99 where id = 100");
    assertEquals("54000", state(c, "update t set note = repeat('x', 2000000) where id = 1"));
    each(c, "rollback");
    assertEquals("100", rows(c, "select max(n) from t"));
    each(c, "begin", "update t set n = 99 where id = 100");
    assertEquals("55000", state(c, "create unique index on t(n)"));
  }

  @Test
  void aNewColumnGetsItsOwnDefaultInEachRow() throws SQLException {
    String add =
        "alter table t add u text not null default gen_random_uuid() || repeat('x', 120000)";
    each(c, "alter table t add touched int on update 1", "set meridian.large_changes = atomic");
    String error = assertThrows(SQLException.class, () -> each(c, add)).toString();
    assertTrue(error.contains("SET meridian.large_changes = pieces"), error);
    each(
        c,
        "set meridian.large_changes = pieces",
        add,
        "alter table if exists missing add r float default random()");
    assertEquals("100 0", rows(c, "select count(distinct left(u, 36)), count(touched) from t"));
    assertEquals("23502", state(c, "update t set u = null where id = 1"));
    each(
        c,
        "begin",
        "create sequence s",
        "alter table only keyless add column id int primary key default nextval('s')",
        "commit");
    assertEquals("100", rows(c, "select count(distinct id) from keyless"));
    assertEquals("", Local.problems(c, "keyless"));
  }

  @Test
  void aFailureAfterAnActionInPiecesIsNoRollback() throws SQLException {
    assertEquals("42S22", state(c, "alter table t drop note, alter missing set default 1"));
    assertEquals("0", rows(c, "select count(note) from t"));
    assertEquals(
        "55000", state(c, "alter table t drop note, add unique (n), alter missing set default 1"));
    assertEquals(
        "55000",
        state(
            c,
            "alter table t add r float default case when random() < 2 then 1 else null end references missing"));
    assertEquals("100", rows(c, "select count(r) from t"));
  }
}
