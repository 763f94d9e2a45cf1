package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.model.ClusterEpoch;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.Steps;
import meridian.sql.engine.define.DroppedDataSweeper;
import meridian.sql.engine.dump.SchemaPrinter;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests schema changes that run in steps. A step covers 4 rows here, so a table of 20 rows counts
/// as large.
@Tag("slow")
class OnlineSchemaChangeTest {
  private static final String ROWS =
      "insert into t select x, 100 + x, mod(x, 3), 'text ' || x from generate_series(1, 20) x";

  private final Local local = new Local(3);
  private Connection c;
  private Connection other;

  /// Simulates a client crash: the SQL layer does not catch this error, so it undoes nothing.
  private static final class Death extends Error {
    private static final long serialVersionUID = 1;
  }

  private interface Action {
    void run() throws SQLException;
  }

  @BeforeEach
  void create() throws SQLException {
    c = connect();
    other = connect();
    each(
        c,
        "create table p(id int primary key)",
        "insert into p values (0), (1), (2), (3)",
        "create table t(id int primary key, u int, p int, s text)",
        ROWS);
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    other.close();
    local.close();
  }

  private Connection connect() throws SQLException {
    Connection connection = local.connect();
    connection.unwrap(Session.class).steps().setRows(4);
    return connection;
  }

  /// Runs an action at the nth progress report of `c`.
  private AtomicBoolean atReport(int nth, Action action) throws SQLException {
    var reports = new AtomicInteger();
    var hasRun = new AtomicBoolean();
    c.unwrap(Session.class)
        .steps()
        .onProgress(
            progress -> {
              if (reports.incrementAndGet() == nth) {
                hasRun.set(true);
                try {
                  action.run();
                } catch (SQLException e) {
                  throw new AssertionError(e);
                }
              }
            });
    return hasRun;
  }

  /// Runs a statement, and simulates a client crash at the given progress report.
  ///
  /// @return false if the statement ended before that report
  private boolean dieAt(int report, String sql) throws SQLException {
    atReport(
        report,
        () -> {
          throw new Death();
        });
    try {
      each(c, sql);
      return false;
    } catch (Death death) {
      return true;
    } finally {
      c.close();
      c = connect();
    }
  }

  @Test
  void aForeignKeyDoesNotKeepADroppedKeyOrIndex() throws SQLException {
    String[][] cases = {
      {"alter table k add constraint one unique(t)", "alter table k drop constraint one"},
      {"alter table k add constraint one primary key(t)", "alter table k drop constraint one"},
      {"create unique index one on k(t)", "drop index if exists \"one\""}
    };
    for (String[] addAndDrop : cases) {
      for (int count : new int[] {2, 20}) {
        each(
            c,
            "create table k(t int, n int)",
            addAndDrop[0],
            "alter table k add foreign key(t) references t on delete cascade",
            "insert into k select id, 0 from t where id <= " + count,
            addAndDrop[1]);
        each(other, "insert into k values (1, 1) on conflict do nothing");
        assertEquals("0;1", rows(c, "select n from k where t = 1 order by n"));
        assertEquals("23503", state(c, "insert into k values (99, 0)"));
        assertTrue(rows(c, "check table k").endsWith("all well"));
        each(c, "begin", "delete from t where id = 1");
        assertEquals(String.valueOf(count - 1), rows(c, "select count(*) from k"));
        each(c, "rollback", "drop table k");
      }
    }
  }

  @Test
  void keysAndSerialsOfALargeTableAreDropped() throws SQLException {
    each(
        c,
        "create table k(id serial, n int)",
        "insert into k select id, 0 from t where id <= 20",
        "alter table k add primary key(id)",
        "alter table k add constraint one unique(id)",
        "alter table k drop constraint k_pkey",
        "alter table k alter column id set default -1",
        "create table child(k int references k(id))");
    assertEquals("23505", state(other, "insert into k values (1, 1)"));
    assertEquals("2BP01", state(c, "alter table k drop column id"));
    each(other, "insert into k(n) values (1)");
    assertEquals("21 -1", rows(c, "select count(*), min(id) from k"));
    assertTrue(rows(c, "check table k").endsWith("all well"));
  }

  private Catalog stored() {
    return local.database().read(ReadOptions.STRICT, Catalog::read);
  }

  private TableDefinition table() {
    return (TableDefinition) stored().named("t").orElseThrow();
  }

  private String schema() {
    return String.join(";\n", new SchemaPrinter(stored()).create(table()));
  }

  private void assertHealthy() throws SQLException {
    String found = rows(other, "check table t");
    assertTrue(found.matches("t \\d+ rows, all well"), found);
  }

  /// A schema change, a write that violates it, and the SQLSTATE of whichever runs second.
  private record Case(String change, String forbidden, String state) {}

  private static final List<Case> CASES =
      List.of(
          new Case("create unique index i on t(u)", "update t set u = 101 where id = 19", "23505"),
          new Case("alter table t add unique(u)", "update t set u = 101 where id = 19", "23505"),
          new Case(
              "alter table t add constraint fk foreign key(p) references p on delete cascade",
              "update t set p = 9 where id = 19",
              "23503"),
          new Case("alter table t add check (u > 0)", "update t set u = 0 where id = 19", "23514"),
          new Case(
              "alter table t alter column s set not null",
              "update t set s = null where id = 19",
              "23502"),
          new Case(
              "alter table t alter column s type varchar(7)",
              "update t set s = 'too long' where id = 19",
              "22001"),
          new Case(
              "alter table t alter column u type smallint",
              "update t set u = 32768 where id = 19",
              "22003"),
          new Case(
              "alter table t alter column u type numeric(6, 2)",
              "update t set u = 10000 where id = 19",
              "22003"),
          new Case(
              "alter table t alter column s type int using substr(s, 6)::int",
              "update t set s = 'text x' where id = 19",
              "22P02"),
          new Case(
              "alter table t add q int generated always as (100 / u) stored",
              "update t set u = 0 where id = 19",
              "22012"),
          new Case(
              "alter table t alter p set not null, add check (p < 5), add r float8 not null default random() unique",
              "update t set p = 5 where id = 19",
              "23514"),
          new Case(
              "alter table t add n int default 3 references p check (n > p)",
              "update t set p = 3 where id = 19",
              "23514"));

  private void reset() throws SQLException {
    each(other, "drop table t", "create table t(id int primary key, u int, p int, s text)", ROWS);
  }

  @Test
  void stepsGiveTheDefinitionThatOneTransactionGives() throws SQLException {
    for (Case one : CASES) {
      try (Connection whole = local.connect()) {
        each(whole, one.change());
      }
      String expected = schema();
      int indexes = table().indexes().size();
      reset();
      AtomicBoolean wasInSteps = atReport(2, () -> {});
      each(c, one.change());
      assertTrue(wasInSteps.get(), one.change());
      assertEquals(expected, schema());
      assertEquals(indexes, table().indexes().size());
      assertNotEquals("ok", state(other, one.forbidden()), one.change());
      assertNotEquals("ok", state(c, one.forbidden()), one.change());
      assertHealthy();
      reset();
    }
  }

  @Test
  void aViolatingRowFailsTheChangeAndNothingIsLeft() throws SQLException {
    for (Case one : CASES) {
      each(c, one.forbidden());
      String before = schema();
      assertEquals(one.state(), state(c, one.change()), one.change());
      assertEquals(before, schema());
      assertEquals(1, table().indexes().size(), one.change());
      assertHealthy();
      reset();
    }
  }

  /// At every point of the change, either the write or the change fails.
  @Test
  void aWriterCannotSlipAViolatingRowPastTheChange() throws SQLException {
    for (Case one : CASES) {
      for (int report = 1; ; report += 2) {
        var write = new AtomicReference<String>();
        AtomicBoolean wrote = atReport(report, () -> write.set(state(other, one.forbidden())));
        String change = state(c, one.change());
        assertHealthy();
        reset();
        if (!wrote.get()) {
          break;
        }
        assertEquals("ok".equals(write.get()) ? one.state() : "ok", change, one + " " + report);
      }
    }
  }

  @Test
  void theSameStatementResumesAfterTheClientDied() throws SQLException {
    for (Case one : CASES.subList(1, CASES.size())) {
      each(c, one.change());
      String expected = schema();
      int indexes = table().indexes().size();
      reset();
      for (int report = 2; dieAt(report, one.change()); report += 5) {
        assertFalse(table().unfinished().isEmpty());
        assertTrue(schema().matches("(?s).*-- unfinished: [A-Z ]+ pending_.*"), schema());
        assertTrue(rows(other, "check table t").contains("pending_"));
        each(other, "update t set u = u + 1000 where id = 2", "delete from t where id = 18");
        each(c, one.change());
        assertEquals(expected, schema());
        assertEquals(indexes, table().indexes().size());
        assertHealthy();
        reset();
      }
      reset();
    }
  }

  @Test
  void droppingItsGuardRollsAChangeBack() throws SQLException {
    String before = schema();
    assertTrue(dieAt(8, CASES.get(2).change()));
    each(c, "alter table t drop constraint " + table().unfinished().getFirst());
    assertEquals(before, schema());
    assertEquals(1, table().indexes().size());

    atReport(1, () -> each(other, "drop index " + table().unfinished().getFirst()));
    assertEquals("55006", state(c, "alter table t add unique(u)"));
    atReport(
        1, () -> each(other, "alter table t drop constraint " + table().unfinished().getFirst()));
    assertEquals("55006", state(c, "alter table t alter column s set not null"));
    assertEquals(before, schema());
  }

  @Test
  void droppingAHiddenColumnOrItsSourceDropsTheGuardsThatReadIt() throws SQLException {
    String change = "alter table t add q int generated always as (u + 1) stored not null unique";
    String before = schema();
    assertTrue(dieAt(14, change));
    assertEquals(3, table().unfinished().size());
    each(c, "alter table t drop column " + table().columns().getLast().name());
    assertEquals(before, schema());

    assertTrue(dieAt(14, change));
    each(c, "alter table t drop column u", "insert into t values (0)");
    assertHealthy();
  }

  @Test
  void aCancelledChangeIsRolledBack() throws SQLException {
    String before = schema();
    try (Statement statement = c.createStatement()) {
      atReport(1, statement::cancel);
      var error =
          assertThrows(SQLException.class, () -> statement.execute("create index i on t(u)"));
      assertEquals("57014", error.getSQLState());
    }
    assertEquals(before, schema());
  }

  @Test
  void aForeignKeyThatFailsHasCascadedNothing() throws SQLException {
    each(c, "update t set p = 9 where id = 20");
    atReport(8, () -> assertEquals("23503", state(other, "delete from p where id = 1")));
    assertEquals("23503", state(c, CASES.get(2).change()));
    assertEquals("20", rows(c, "select count(*) from t"));
  }

  @Test
  void aForeignKeyDoesNotRoundToFindAParent() throws SQLException {
    each(
        c,
        "create table d(k numeric(2) primary key)",
        "insert into d values (2)",
        "alter table t add column d decimal(3, 1)",
        "update t set d = 1.6 where id = 20");
    assertEquals("23503", state(c, "alter table t add foreign key(d) references d"));
    assertEquals("42804", state(c, "alter table t add foreign key(d) references p"));
  }

  @Test
  void aValidationLooksUpTheParentsOfAPageTogether() throws SQLException {
    each(
        c,
        "create table many(id int primary key)",
        "insert into many select generate_series(1, 2000)",
        "create table child(id int primary key)",
        "insert into child table many");
    c.unwrap(Session.class).steps().setRows(500);
    local.resetRequests();
    each(c, "alter table child add foreign key (id) references many");
    // The store returns three rows at a time.
    assertTrue(
        Integer.parseInt(local.requests().replaceFirst(" .*", "")) < 1_500, local.requests());
  }

  /// An update of the row's key does not check its foreign key.
  @Test
  void aRowCannotMoveBehindAValidation() throws SQLException {
    each(c, "create index on t(p)", "update t set p = 9 where id = 20");
    AtomicBoolean moved = atReport(1, () -> each(other, "update t set id = 0 where id = 20"));
    assertEquals("23503", state(c, CASES.get(2).change()));
    assertTrue(moved.get());
  }

  @Test
  void theGuardOfAnInterruptedChangeProvesNothing() throws SQLException {
    each(c, "update t set p = 9, u = 0 where id = 20");
    assertTrue(dieAt(8, CASES.get(2).change()));
    assertTrue(dieAt(1, CASES.get(3).change()));
    for (Case one : CASES.subList(2, 4)) {
      each(c, "begin");
      assertEquals(one.state(), state(c, one.change()));
      each(c, "rollback");
      assertEquals(one.state(), state(c, one.change()));
    }
    assertHealthy();
  }

  @Test
  void newColumnsGetTheirValuesBesideWriters() throws SQLException {
    each(c, "create sequence ids");
    var writes = new AtomicInteger();
    c.unwrap(Session.class)
        .steps()
        .onProgress(
            _ -> {
              int n = writes.incrementAndGet();
              if (n < 12) {
                assertEquals(
                    "ok",
                    state(other, "insert into t values (%d, 0, 0, 'new')".formatted(100 + n)));
                assertEquals(
                    "ok", state(other, "update t set id = -id, u = u + 1 where id = " + (21 - n)));
              }
            });
    each(
        c,
        "alter table t add serial_no bigint not null default nextval('ids') unique, add since timestamptz not null default now(), add kind int default 2 references p, add twice int generated always as (kind * u) stored");
    assertEquals(
        "31 31 62 t",
        rows(
            other,
            "select count(distinct serial_no), count(since), sum(kind), bool_and(twice = 2 * u) from t"));
    assertEquals("1", rows(other, "select count(distinct since) from t where id < 100"));
    assertEquals("23503", state(other, "delete from p where id = 2"));
    assertEquals(8, table().placesUsed());
    assertHealthy();
  }

  @Test
  void checksAndIndexesAreComputedAgainForANewType() throws SQLException {
    each(
        c,
        "alter table t add v numeric(4, 1) default 2.6 constraint low check (v < 3)",
        "create index hex on t(to_hex(-u))");
    assertEquals("23514", state(c, "alter table t alter v type numeric(4)"));
    long number = table().number();
    each(c, "alter table t alter u type bigint");
    assertEquals("1", rows(other, "select id from t where to_hex(-u) = 'ffffffffffffff9b'"));
    assertEquals(number, table().number());
    assertHealthy();
  }

  @Test
  void aPrimaryKeyIsAddedAndMakesItsColumnsNotNull() throws SQLException {
    each(c, "create table heap as select * from t", "update heap set id = null where id = 20");
    assertEquals("23502", state(c, "alter table heap add primary key(id)"));
    each(c, "update heap set id = 1 where id is null");
    assertEquals("23505", state(c, "alter table heap add primary key(id)"));
    each(c, "delete from heap where u = 120", "alter table heap add primary key(id)");
    assertEquals("23505", state(other, "insert into heap(id) values (7)"));
    assertEquals("23502", state(other, "insert into heap(u) values (7)"));
    assertEquals("heap 19 rows, all well", rows(other, "check table heap"));
    each(other, "create table child(id int references heap)", "insert into child values (7)");
  }

  @Test
  void wideningATypeTouchesNoRow() throws SQLException {
    each(c, "alter table t add column v varchar(3) default 'abc'", "create index i on t(u, v)");
    long number = table().number();
    AtomicBoolean reported = atReport(1, () -> {});
    each(
        c,
        "alter table t alter column v type varchar(9)",
        "alter table t alter column v type text",
        "alter table t alter column u type numeric(12)",
        "alter table t alter column u type numeric(30)",
        "insert into t(id, u) values (21, 1e25)");
    assertFalse(reported.get());
    assertEquals(number, table().number());
    assertEquals("7 abc", rows(other, "select id, v from t where u = 107"));
    assertHealthy();
  }

  @Test
  void aColumnWithIndexesAndChecksIsConvertedBesideWriters() throws SQLException {
    each(
        c,
        "alter table t add column price numeric(6, 2) default 1.25 not null check (price > 0)",
        "alter table t add constraint pair unique(price, u)",
        "create index by_price on t(price)");
    var writes = new AtomicInteger();
    c.unwrap(Session.class)
        .steps()
        .onProgress(
            progress -> {
              if (progress.rows() > 4) {
                return; // write only once per pass
              }
              int n = writes.incrementAndGet();
              assertEquals(
                  "ok", state(other, "insert into t values (-%d, 0, 0, '', %1$d.5)".formatted(n)));
              assertEquals(
                  "ok", state(other, "update t set price = price + 1 where id in (1, 20)"));
              assertEquals(
                  "2 102 2 text 2 1.25",
                  assertDoesNotThrow(() -> rows(other, "select * from t where id = 2"))
                      .replace("1.2500", "1.25"));
            });
    String before = schema();
    each(c, "alter table t alter column price type numeric(10, 4)");
    assertEquals(parts(before.replace("(6,2)", "(10,4)")), parts(schema()));
    int n = writes.get();
    assertEquals("18", rows(other, "select count(*) from t where price = 1.25"));
    assertEquals(
        "1;20", rows(other, "select id from t where price = %d.25 order by id".formatted(n + 1)));
    assertEquals("" + n, rows(other, "select count(*) from t where price = 0.5 - id"));
    each(other, "update t set price = 1.2345 where id = 3");
    assertEquals("1.2345", rows(c, "select price from t where id = 3"));
    assertHealthy();
  }

  private static List<String> parts(String schema) {
    return Stream.of(schema.split(",?\n", -1)).sorted().toList();
  }

  @Test
  void theConversionAndItsWritersGiveABooleanTheSameText() throws SQLException {
    each(c, "alter table t add column ok boolean default true");
    AtomicBoolean wrote = atReport(1, () -> each(other, "update t set ok = false where id = 1"));
    each(c, "alter table t alter column ok type text");
    assertTrue(wrote.get());
    assertEquals("false;true", rows(other, "select distinct ok from t order by 1"));
  }

  @Test
  void writersConvertInTheTimeZoneOfTheChange() throws SQLException {
    String[][] cases = {
      {"timestamp default '2024-06-01 23:30:00'", "timestamptz", "2024-06-01 23:30:00-04"},
      {"date default '2024-06-01'", "timestamptz", "2024-06-01 00:00:00-04"},
      {"timestamptz default '2024-06-01 23:30:00Z'", "timestamp", "2024-06-01 19:30:00"},
      {"timestamptz default '2024-06-01 23:30:00Z'", "date", "2024-06-01"},
      {"timestamptz default '2024-06-01 23:30:00Z'", "time", "19:30:00"}
    };
    each(c, "set time zone 'America/New_York'");
    each(other, "set time zone 'Asia/Tokyo'");
    for (String[] one : cases) {
      each(c, "alter table t add column v " + one[0]);
      AtomicBoolean wrote =
          atReport(
              1,
              () ->
                  each(
                      other,
                      "update t set u = u + 1 where id = 1",
                      "insert into t(id) values (0)"));
      each(c, "alter table t alter column v type " + one[1]);
      assertTrue(wrote.get());
      assertEquals(one[2], rows(c, "select distinct v from t"));
      each(c, "alter table t drop column v", "delete from t where id = 0");
    }
  }

  @Test
  void aConversionReadsTextsLikeAnAssignment() throws SQLException {
    String[][] cases = {
      {"{\"a\": 1}", "jsonb", "{\"a\": 1}"},
      {"\\x6162", "bytea", "\\x6162"},
      {"2024-06-01 12:00:00 CET", "timestamptz", "2024-06-01 11:00:00+00"}
    };
    for (String[] one : cases) {
      each(c, "alter table t add v text", "update t set v = '" + one[0] + "'");
      AtomicBoolean wrote = atReport(1, () -> each(other, "update t set u = u + 1 where id = 1"));
      each(c, "alter table t alter column v type %1$s using v::%1$s".formatted(one[1]));
      assertTrue(wrote.get());
      assertEquals(one[2], rows(c, "select distinct v::text from t"));
      each(c, "alter table t drop column v");
    }
    each(c, "update t set s = '04-03-21'");
    assertEquals("42804", state(c, "alter table t alter column s type date"));
    assertHealthy();
  }

  @Test
  void aConversionDoesNotMisreadYearsOrLoseBytes() throws SQLException {
    each(c, "alter table t add b bytea default '\\xff'", "alter table t alter b type text");
    assertEquals("\\xff", rows(c, "select distinct b from t"));
    for (String[] one : new String[][] {{"mdy", "2021-04-03"}, {"dmy", "2021-03-04"}}) {
      each(
          c,
          "alter table t add v text default '04-03-21'",
          "alter table t alter v drop default",
          "set datestyle = " + one[0],
          "alter table t alter v type date using v::date");
      assertEquals(one[1], rows(c, "select distinct v from t"));
      each(c, "alter table t drop v");
    }
  }

  @Test
  void aShorterTextIsMeasuredLikeAnAssignment() throws SQLException {
    each(c, "update t set s = '😀😀'");
    assertEquals("22001", state(c, "alter table t alter s type varchar(1)"));
    each(c, "alter table t alter s type varchar(2)", "update t set u = 0");
  }

  @Test
  void aFormerDefaultCountsOnlyWhileARowHasIt() throws SQLException {
    each(c, "alter table t add v text default 'none'", "alter table t alter v drop default");
    assertEquals("22P02", state(c, "alter table t alter v type int using v::int"));
    each(c, "update t set v = '1'", "alter table t alter v type int using v::int");
    assertEquals("20", rows(c, "select sum(v) from t"));
  }

  @Test
  void aNameThatContainsUsingDoesNotPreventSteps() throws SQLException {
    each(c, "alter table t rename column u to housing");
    AtomicBoolean stepped = atReport(1, () -> {});
    each(c, "alter table t alter housing type numeric(9, 2) /* using steps */");
    assertTrue(stepped.get());
  }

  @Test
  void aTimeOfDayDoesNotReferenceItsDate() throws SQLException {
    String key = "alter table t add foreign key(v) references d";
    each(
        c,
        "create table d(k date primary key)",
        "insert into d values ('2024-01-01')",
        "alter table t add v timestamp default '2024-01-01 10:00:00'");
    assertEquals("23503", state(c, key));
    each(c, "update t set v = '2024-01-01'", key);
    assertEquals("23503", state(c, "insert into t(id) values (0)"));
  }

  @Test
  void aCascadeToAnotherTypeLeavesNoOrphans() throws SQLException {
    each(
        c,
        "create table d(n numeric(5, 2) primary key, k char(4) unique)",
        "insert into d values (1, 'a'), (1.2, 'b')",
        "create table e(n int references d on update cascade, k text references d(k) on update cascade)",
        "insert into e values (1, 'a ')",
        "delete from d where n = 1.2");
    assertEquals("23503", state(c, "update d set n = 2.5"));
    each(c, "update d set k = 'c'");
    assertEquals("c", rows(c, "select k from e"));
    each(c, "update d set n = 2");
    assertEquals("2", rows(c, "select n from e"));
  }

  @Test
  void aPaddedChildBelongsToTheTextWithoutBlanks() throws SQLException {
    each(
        c,
        "create table d(k text primary key)",
        "create table e(k char(4) references d on delete cascade)",
        "insert into d values ('a'), ('a ')",
        "insert into e values ('a')",
        "delete from d where k = 'a '");
    assertEquals("1", rows(c, "select count(*) from e"));
    each(c, "delete from d");
    assertEquals("0", rows(c, "select count(*) from e"));
  }

  @Test
  void aTextDefaultIsNotReadAsJsonAfterAConversion() throws SQLException {
    String change = "alter table t alter column v type jsonb using v::jsonb";
    each(c, "alter table t add v text default '{}'");
    assertEquals("42804", state(c, change));
    each(
        c,
        change + ", alter v drop default, alter v set default '{}'",
        "insert into t(id) values (0)");
    assertEquals("{}", rows(c, "select distinct v from t"));
  }

  @Test
  void checksAreValidatedInTheZoneOfTheSession() throws SQLException {
    each(
        c,
        "set time zone 'Pacific/Marquesas'",
        "alter table t add v timestamptz default '2024-06-01 09:15:00Z'");
    assertEquals("23514", state(c, "alter table t add check (v::date = '2024-06-01')"));
    each(c, "alter table t add check (v::date = '2024-05-31')");
    assertEquals("", Local.problems(c, "t"));
  }

  @Test
  void aConversionStartsAgainInAnotherTimeZone() throws SQLException {
    String change = "alter table t alter column v type timestamptz";
    each(
        c,
        "set time zone 'Asia/Tokyo'",
        "alter table t add v timestamp default '2024-06-01 12:00:00'");
    assertTrue(dieAt(2, change));
    atReport(1, () -> each(other, "update t set u = 0 where id = 1"));
    each(c, "set time zone 'Asia/Kolkata'", change);
    assertEquals("2024-06-01 12:00:00+05:30", rows(c, "select distinct v from t"));
    assertHealthy();
  }

  @Test
  void twoConversionsOfAColumnLeaveNoGuard() throws SQLException {
    atReport(2, () -> each(other, "alter table t alter column u type numeric(8, 1)"));
    each(c, "alter table t alter column u type numeric(9, 2)");
    assertEquals("107.00", rows(other, "select u from t where id = 7"));
    assertHealthy();
  }

  /// Converting a key column still works in a single transaction, within the transaction limits.
  @Test
  void aKeyIsNotConvertedInSteps() throws SQLException {
    each(c, "alter table t alter column id type numeric(12, 1)");
    assertEquals("7.0", rows(other, "select id from t where id = 7"));
    assertHealthy();
  }

  // --- indexes ---

  @Test
  void deletingADuplicateDuringTheBuildKeepsTheEntryOfTheOtherRow() throws SQLException {
    each(c, "update t set u = 101 where id = 20");
    atReport(1, () -> each(other, "delete from t where id = 20"));
    each(c, "create unique index i on t(u)");
    assertEquals("1", rows(other, "select id from t where u = 101"));
    assertHealthy();
  }

  /// Release 0.1.0 does not verify an index after building it, so writers must not damage it.
  @Test
  void aWriterRemovesOnlyItsOwnEntryOfAnUnfilledIndex() throws SQLException {
    each(c, "update t set u = 101 where id = 20");
    assertTrue(dieAt(1, "create unique index i on t(u)"));
    each(other, "delete from t where id = 20");
    assertTrue(local.database().get(entry(101)).isPresent());
    each(other, "delete from t where id = 1");
    assertFalse(local.database().get(entry(101)).isPresent());
  }

  /// A writer running release 0.1.0 can delete another row's index entry during the build.
  @Test
  void anEntryThatIsLostDuringTheBuildIsWrittenAgain() throws SQLException {
    atReport(2, () -> local.database().withReservedKeys().delete(entry(101)));
    each(c, "create unique index i on t(u)");
    assertHealthy();
  }

  private Key entry(int u) {
    int index = table().indexes().getLast().number();
    return Key.wrap(
        new TupleWriter()
            .raw(SqlKeyLayout.table(table().number()))
            .integer(index)
            .integer(u)
            .toBytes());
  }

  @Test
  void twoBuildsRunBesideEachOtherAndBesideOtherChanges() throws SQLException {
    atReport(
        2,
        () ->
            each(
                other,
                "create unique index j on t(s)",
                "create index if not exists k on t(u)",
                "alter table t add column extra int default 7",
                "alter table t rename to renamed",
                "alter table renamed rename to t"));
    each(c, "create index i on t(u)");
    assertEquals(4, table().indexes().size());
    assertHealthy();
  }

  @Test
  void aStatementBuildsItsOwnIndexAndNoOther() throws SQLException {
    each(c, "create table a as select * from t");
    assertTrue(dieAt(1, "create unique index first on t(u)"));
    assertEquals("23505", state(other, "create unique index second on a(p)"));
    assertEquals(List.of("first"), table().unfinished());
  }

  @Test
  void aHalfBuiltIndexIsVisibleAndIfNotExistsContinuesIt() throws SQLException {
    assertTrue(dieAt(3, "create index i on t(u)"));
    each(other, "alter table t add column extra int", "insert into t(id, u) values (0, 120)");
    assertEquals("2", rows(other, "select count(*) from t where u = 120"));
    assertTrue(schema().contains("-- unfinished: CREATE INDEX i ON t USING btree (u)"), schema());
    assertTrue(rows(other, "check table t").startsWith("i is not filled"));
    var rows = new AtomicLong();
    c.unwrap(Session.class).steps().onProgress(progress -> rows.set(progress.rows()));
    each(c, "create index if not exists I on t(u)");
    assertEquals(8, rows.get());
    assertTrue(schema().contains("\nCREATE INDEX i ON t USING btree (u)"), schema());
    assertHealthy();
  }

  @Test
  void aDropThatTheFirstRebuildLosesSparesItsTable() throws SQLException {
    Catalog surviving = stored();
    Catalog lost = surviving.nextVersion(List.of(), surviving.numberLast());
    assertEquals(2, lost.all(Definition.Dropped.class).size());

    sweep(lost, 10); // Only t is large enough for a range deletion.
    assertEquals(surviving, stored());
    assertEquals("4", rows(other, "select count(*) from p"));
    assertEquals("20", rows(other, "select count(*) from t"));
  }

  private void sweep(Catalog catalog, int stepRows) {
    var steps = new Steps(() -> {});
    steps.setRows(stepRows);
    var _ =
        new DroppedDataSweeper(local.database().withReservedKeys(), steps, catalog)
            .sweep(_ -> true);
  }

  @Test
  void aLostDropSparesTheNextTableWithItsNumber() throws SQLException {
    Database kv = local.database();
    for (int count : new int[] {2, 20}) {
      Catalog surviving = stored();
      CatalogFence.raise(kv, new ClusterEpoch(0, 1, 900), List.of());
      each(c, "create table lost(id int primary key)");
      Catalog before = stored();
      long number = before.table("lost").orElseThrow().number();
      Catalog dropped =
          before.nextVersion(
              before.without(List.of(number)).all(Definition.Named.class), before.numberLast());
      kv.withReservedKeys()
          .transact(
              tx -> {
                surviving.write(tx, before);
                tx.delete(SqlKeyLayout.stamp(number));
              });
      CatalogFence.raise(kv, new ClusterEpoch(0, 1, 7), List.of());
      each(
          other,
          "create table kept(id int primary key)",
          "insert into kept select x from generate_series(1, " + count + ") x");
      assertEquals(number, stored().table("kept").orElseThrow().number());

      sweep(dropped, 4);
      assertEquals(String.valueOf(count), rows(other, "select count(*) from kept"));
      each(other, "drop table kept");
      assertEquals(List.of(), kv.scan(SqlKeyLayout.under(SqlKeyLayout.table(number))).list());
    }
  }

  @Test
  void aHalfBuiltIndexIsDroppedWithItsColumn() throws SQLException {
    assertTrue(dieAt(1, "create index i on t(u)"));
    each(other, "alter table t drop column u");
    assertHealthy();
  }

  @Test
  void reindexRepairsWhatCheckTableReports() throws SQLException {
    each(c, "alter table t add constraint one unique(u)", "create table c(u int references t(u))");
    local
        .database()
        .withReservedKeys()
        .put(entry(999), local.database().get(entry(101)).orElseThrow());
    local.database().withReservedKeys().delete(entry(101));
    String found = rows(c, "check table t");
    assertTrue(found.contains("row 1 has no entry"), found);
    assertTrue(found.contains("leads to no row"), found);
    String before = schema();
    atReport(1, () -> each(other, "insert into t(id, u) values (0, 5)"));
    each(c, "reindex table t");
    assertEquals(before, schema());
    assertHealthy();
    each(other, "insert into c values (101), (5)");

    local.database().withReservedKeys().delete(entry(101));
    each(c, "insert into t(id, u) values (21, 101)");
    String reindex = "reindex index \"" + table().indexes().getLast().name() + "\";";
    var error = assertThrows(SQLException.class, () -> each(c, reindex));
    assertEquals("23505", error.getSQLState());
    assertEquals(before, schema());
  }

  // --- TRUNCATE and DROP ---

  private int keysOf(long table) {
    return local.database().scan(SqlKeyLayout.under(SqlKeyLayout.table(table))).list().size();
  }

  @Test
  void truncateEmptiesALargeTableAtOnce() throws SQLException {
    each(
        c,
        "insert into t(id) select x from generate_series(21, 100) x",
        "alter table t add foreign key(id) references t",
        "create index i on t(u)",
        "create view v as select count(*) n from t");
    assertEquals("100", rows(other, "select n from v"));
    long number = table().number();
    String before = schema();
    AtomicBoolean wrote =
        atReport(
            1,
            () -> {
              assertEquals("0", rows(other, "select n from v"));
              each(other, "insert into t(id, u) values (50, 1)");
            });
    each(c, "truncate table t");
    assertTrue(wrote.get());
    assertEquals("50", rows(c, "select id from t where u = 1"));
    assertEquals(before, schema());
    assertEquals(0, keysOf(number));
    assertHealthy();
  }

  @Test
  void truncateLeavesNoOrphans() throws SQLException {
    each(c, "create table child(t int references t)", "insert into child values (1)");
    assertNotEquals("ok", state(c, "truncate table t"));
    each(c, "insert into t(id) select x from generate_series(21, 100) x");
    assertNotEquals("ok", state(c, "truncate table t"));
    assertEquals("100", rows(c, "select count(*) from t"));
  }

  @Test
  void dropDeletesAllKeysAndLaterChangesFinishAnInterruptedOne() throws SQLException {
    long number = table().number();
    reset();
    assertEquals(0, keysOf(number));
    number = table().number();
    assertTrue(dieAt(1, "drop table t"));
    assertEquals(16, keysOf(number));
    each(c, "create table a(id int)", "create table b(id int)");
    assertEquals(0, keysOf(number));
    assertEquals(List.of(), stored().all(Definition.Dropped.class));
  }

  @Test
  void theSchemaHasNoCommentOnTheColumnOfAnUnfinishedConversion() throws SQLException {
    each(other, "update t set s = '2024-01-01'");
    assertTrue(dieAt(2, "alter table t alter column s type date using s::date"));
    assertTrue(schema().contains("-- unfinished: COLUMN"), schema());
    assertFalse(schema().contains("COMMENT ON"), schema());
  }

  @Test
  void sessionsThatCreateUnrelatedTablesAtOnceAllSucceed() throws Exception {
    try (var threads = Executors.newFixedThreadPool(2)) {
      var tasks = new ArrayList<Callable<List<String>>>();
      for (Connection session : List.of(c, other)) {
        String prefix = "create table of_" + tasks.size() + "_";
        tasks.add(
            () ->
                IntStream.range(0, 25)
                    .mapToObj(
                        i ->
                            state(
                                session,
                                prefix + i + "(id serial primary key, p int references p)"))
                    .distinct()
                    .toList());
      }
      for (Future<List<String>> states : threads.invokeAll(tasks)) {
        assertEquals(List.of("ok"), states.get());
      }
    }
    assertEquals(52, stored().all(TableDefinition.class).size());
  }

  @Test
  void ofTwoBlocksThatChangeDefinitionsTheLaterLearnsWhyItFails() throws SQLException {
    each(c, "begin", "create table a(id serial primary key)", "insert into a default values");
    each(other, "begin", "create table b(id serial primary key)", "insert into b default values");
    each(c, "commit");
    var conflict = assertThrows(SQLException.class, () -> each(other, "commit"));
    assertEquals("40001", conflict.getSQLState());
    assertTrue(conflict.getMessage().contains("changed a definition"), conflict.getMessage());
  }

  @Test
  void truncateDoesNotConflictWithChangesOfOtherTables() throws SQLException {
    each(c, "set meridian.replay = off", "begin", "truncate p", "insert into p values (7)");
    each(other, "create table unrelated(id int)");
    each(c, "commit");
    assertEquals("7", rows(other, "select * from p"));
  }
}
