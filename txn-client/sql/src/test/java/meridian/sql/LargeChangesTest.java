package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import meridian.sql.engine.Client;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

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
        "insert into t(id, n) select x, x from generate_series(1, 100) x",
        "create table keyless as select n from t",
        "set meridian.large_changes = pieces");
    c.unwrap(Session.class).steps().setRows(10);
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
        "update t set id = id + 500",
        "update t set n = (select max(n) + 1 from t)",
        "delete from t where id in (select id from t limit 60)",
        "rollback");
    assertEquals("5050 5050", rows(c, "select sum(id), sum(n) from t"));
  }

  @Test
  void aFunctionInTheConditionSeesNoEarlierPiece() throws SQLException {
    each(
        c,
        "create function oldest() returns int language sql stable as 'select min(id) from t'",
        "delete from t where id - (select oldest()) < 15");
    assertEquals("85 16", rows(c, "select count(*), min(id) from t"));
  }

  /// A rollback undoes only a statement that has stayed in its transaction.
  private boolean runsInPieces(String change) throws SQLException {
    String contents = "select * from t order by id";
    String before = rows(c, contents);
    each(c, "begin", change, "rollback");
    return !rows(c, contents).equals(before);
  }

  private static String trigger(String name, String when, String body) {
    return """
        create function %1$s() returns trigger language plpgsql as $$
        begin %3$s; return coalesce(new, old); end $$;
        create trigger %1$s %2$s execute function %1$s()"""
        .formatted(name, when, body);
  }

  static Stream<Arguments> unsafeChanges() {
    String least =
        "create function least_n() returns int language sql stable as 'select min(n) from %s'";
    String child =
        "create table child(n int references t on delete cascade); insert into child select id from t";
    String raise = "update t set n = n + 1";
    String note = "insert into log values (1)";
    String move = "if old.id = 75 then new.id := 750; end if";
    return Stream.of(
        arguments(least.formatted("t"), "update t set n = n - least_n() + 2"),
        arguments(trigger("once", "after update on t for each statement", note), raise),
        arguments("create view v as select * from t", "update t set n = (select max(n) from v)"),
        arguments(trigger("move", "before update on t for each row", move), raise),
        arguments(
            trigger("move", "before update on t for each row", "select -old.id into new.id"),
            raise),
        arguments(
            trigger(
                "move",
                "before update on t for each row",
                "declare r t%rowtype; begin r := new; r.id := -r.id; return r; end"),
            raise),
        arguments(
            "create view v as select * from t;" + least.formatted("v"),
            "update t set n = least_n() + 1"),
        arguments(
            least.formatted("t")
                + "; create function outer_n() returns int language sql stable as 'select least_n()'",
            "update t set n = outer_n() + 1"),
        arguments(
            least.formatted("t") + "; alter table t alter n set default least_n() + 1",
            "update t set n = default"),
        arguments(
            child + ";" + least.formatted("child"), "delete from t where id < least_n() + 15"),
        arguments(
            """
            create function dynamic() returns int language plpgsql stable as $$
            declare found_n int;
            begin execute 'select min(n) from t' into found_n; return found_n; end $$""",
            "update t set n = dynamic() + 1"),
        arguments(
            "create sequence batch", "update t set n = (select nextval('batch') from log limit 1)"),
        arguments(
            "insert into log values (1)",
            "update t set note = (select gen_random_uuid() from log)"),
        arguments(
            trigger(
                "total", "after update on t for each row", "insert into log select sum(n) from t"),
            raise),
        arguments(
            trigger("audit", "after update on t for each row", note),
            "update t set n = (select count(*) from log)"),
        arguments(
            trigger("audit", "after update on t for each row", note)
                + ";"
                + trigger(
                    "number",
                    "before update on t for each row",
                    "new.n := (select count(*) from log)"),
            raise),
        arguments(
            trigger("audit", "after update on t for each row", note)
                + ";"
                + trigger(
                    "chained",
                    "before insert on log for each row",
                    "new.n := (select sum(n) from t)"),
            raise),
        arguments(
            least.formatted("t")
                + ";"
                + trigger("audit", "after update on t for each row when (old.n = least_n())", note),
            raise),
        arguments(
            child
                + ";"
                + trigger(
                    "left_over",
                    "after delete on child for each row",
                    "insert into log select count(*) from t"),
            "delete from t"),
        arguments(
            "alter table t add parent int references t; update t set parent = 1", "delete from t"),
        arguments(
            child
                + "; alter table child add first_row int default 1 references t deferrable initially deferred",
            "delete from t"));
  }

  @ParameterizedTest
  @MethodSource("unsafeChanges")
  void aChangeThatPiecesWouldAlterStaysWhole(String setup, String change) throws SQLException {
    each(c, "create table log(n int)", setup);
    assertFalse(runsInPieces(change));
  }

  @Test
  void independentFunctionsTriggersAndCascadesAllowPieces() throws SQLException {
    each(
        c,
        "create table log(n int)",
        "create table child(n int references t on delete cascade)",
        "create function most() returns int language sql stable as 'select max(n) from keyless'",
        trigger("label", "before update on t for each row", "new.note := 'row ' || new.id"),
        trigger(
            "audit", "after update or delete on t for each row", "insert into log values (old.n)"));
    assertTrue(runsInPieces("update t set n = n + most()"));
    assertTrue(runsInPieces("delete from t where n > (select min(n) from keyless)"));
    assertEquals("200", rows(c, "select count(*) from log"));
  }

  @Test
  void allPiecesHaveTheSameNow() throws SQLException {
    each(c, "alter table t add at timestamptz", "update t set at = now()");
    assertEquals("1", rows(c, "select count(distinct at) from t"));
  }

  @Test
  void aLargeChangeThatCannotBeDividedIsRefusedWithTheReason() throws SQLException {
    each(c, "create function most() returns int language sql stable as 'select max(n) from t'");
    for (String setting : List.of("pieces", "atomic")) {
      each(c, "set meridian.large_changes = " + setting);
      SQLException error =
          assertThrows(
              SQLException.class,
              () -> each(c, "update t set note = repeat('x', 120000 + most())"));
      assertEquals("54000", error.getSQLState());
      assertTrue(error.toString().contains("a function may use t"), error.toString());
      assertFalse(error.toString().contains("SET meridian.large_changes"), error.toString());
      assertEquals("0", rows(c, "select count(note) from t"));
    }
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
    c.setAutoCommit(true);
    assertEquals("1 1 null null 1", rows(c, "select * from t where id = 1"));
    assertEquals("23503", state(c, "update t set p = 1 where id = 1"));
    assertEquals("23514", state(c, "update t set q = 0 where id = 1"));
    assertEquals("", Local.problems(c, "t"));
  }

  @Test
  void theLimitsErrorNamesTheSetting() throws SQLException {
    String update = "update t set note = repeat('x', 120000)";
    c.unwrap(Session.class).steps().setRows(100);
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
    each(c, "begin", "set local meridian.large_changes = atomic");
    String error = assertThrows(SQLException.class, () -> each(c, add)).toString();
    assertTrue(error.contains("SET meridian.large_changes = pieces"), error);
    each(
        c,
        "rollback",
        "begin",
        add,
        "alter table if exists missing add r float default random()",
        "commit");
    assertEquals("100", rows(c, "select count(distinct left(u, 36)) from t"));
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
  void anAlterTableThatFailsChangesNothing() throws SQLException {
    assertEquals(
        "42703", state(c, "alter table t drop note, add unique (n), alter missing set default 1"));
    assertEquals(
        "42P01", state(c, "alter table t add r float default random() references missing"));
    assertEquals("1 1 null", rows(c, "select * from t where id = 1"));
  }

  @Test
  void aConflictAfterPiecesAsksForNoRetry() throws SQLException {
    try (Connection other = local.connect()) {
      for (String first : List.of("update t set n = n + 1", "select 1")) {
        each(c, "begin", first, "select sum(n) from keyless", "delete from t where id = 1");
        each(other, "insert into keyless values (1)");
        assertEquals(first.startsWith("update") ? "55000" : "40001", state(c, "commit"));
      }
    }
    assertEquals("100", rows(c, "select count(*) from t where n = id + 1"));
  }

  @Test
  void piecesKeepTheRangeOfTheirKeys() throws SQLException {
    each(c, "insert into t select x, x from generate_series(101, 5000) x");
    try (var client = new Client(local.database())) {
      client.session.steps().setRows(10);
      client.each("set meridian.large_changes = pieces", "begin");
      client.each(
          "delete from t where id between 201 and 300 and n not in (select n from keyless)");
      assertTrue(client.cost().keys() < 1_500, client.cost().keys() + " keys");
      client.each("rollback");
    }
    assertEquals("4900", rows(c, "select count(*) from t"));
  }

  @Test
  void aJoinWithAnotherTableRunsInPieces() throws SQLException {
    assertTrue(runsInPieces("update t set note = k.n from keyless k where k.n = t.id"));
    assertEquals("100", rows(c, "select count(*) from t where note = id::text"));
    assertFalse(runsInPieces("update t set n = other.n from t other where other.id = t.id - 1"));
  }

  @Test
  void aWaitForAnAdvisoryLockRepeatsNoPiece() throws Exception {
    try (Connection holder = local.connect();
        var threads = Executors.newSingleThreadExecutor()) {
      each(holder, "select pg_advisory_lock(75)");
      c.unwrap(Session.class)
          .steps()
          .onProgress(
              progress -> {
                if (progress.rows() == 70) {
                  threads.execute(
                      () -> state(holder, "select pg_sleep(0.5), pg_advisory_unlock(75)"));
                }
              });
      each(
          c,
          "update t set n = n + 1, note = case id when 75 then pg_advisory_xact_lock(id)::text end");
    }
    assertEquals("100", rows(c, "select count(*) from t where n = id + 1"));
  }
}
