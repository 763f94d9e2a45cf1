package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.BatchUpdateException;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Types;
import java.time.LocalDate;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a statement in a batch finds, through a secondary index, the rows that earlier
/// statements inserted, and that changes share their round trips.
class BatchReadsTest extends Cases {
  @BeforeEach
  void create() throws SQLException {
    run("create table t(id serial primary key, name text, n int)", "create index on t(name)");
  }

  @Test
  void aConditionalInsertSkipsThem() throws SQLException {
    assertArrayEquals(
        new int[] {1, 1, 0},
        batch("insert into t(name) select $1 where not exists (select 1 from t where name = $1)"));
    gives("a;b", "select name from t order by name");
  }

  @Test
  void anAggregateCountsThem() throws SQLException {
    batch("insert into t(name, n) values ($1, (select count(*) from t where name = $1))");
    gives("a 0;a 1;b 0", "select name, n from t order by name, n");
  }

  @Test
  void aMergeUpdatesThem() throws SQLException {
    batch(
        "merge into t using (select ?::text k) s on t.name = s.k"
            + " when matched then update set n = n + 1"
            + " when not matched then insert (name, n) values (s.k, 1)");
    gives("a 2;b 1", "select name, n from t order by name");
    isIntact("t");
  }

  @Test
  void anArgumentIsReadWithTheSettingsThatEarlierEntriesHaveLeft() throws SQLException {
    run(
        "create table dated(id serial primary key, day date)",
        "create function european() returns trigger language plpgsql as"
            + " $$ begin perform set_config('datestyle', 'ISO,DMY', true); return null; end $$",
        "create trigger european after insert on dated for each row execute function european()");
    try (var insert = c.prepareStatement("insert into dated(day) values (?)")) {
      for (int i = 0; i < 3; i++) {
        insert.setObject(1, "01/02/2020", Types.OTHER);
        insert.addBatch();
      }
      assertArrayEquals(new int[] {1, 1, 1}, insert.executeBatch());
    }
    gives("2020-01-02;2020-02-01;2020-02-01", "select day from dated order by id");
  }

  @Test
  void manyInsertsTakeFewRounds() throws SQLException {
    run(
        "insert into t(name) values ('parent')",
        "create table child(id serial primary key, code int unique, parent int references t)");
    local.resetRequests();
    int[] counts = insertAll("insert into child(code, parent) values (?, 1)", 1_000, i -> i);
    assertEquals(1_000, IntStream.of(counts).sum());
    assertFewRequests();
    gives("1000", "select count(*) from child where id = code + 1");
    isIntact("child");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update t set n = n + 1 where id = ? + 1",
        "update t set name = name || 'x' where name = 'n' || ?",
        "delete from t where id = ? + 1 returning name",
        "insert into t(id, n) values (? + 200, 0) on conflict (id) do update set n = t.n + 1",
        "insert into child(parent) values (? + 1) returning id"
      })
  void otherChangesTakeFewRoundsToo(String sql) throws SQLException {
    run(
        "insert into t(name, n) select 'n' || i, 0 from generate_series(0, 399) i",
        "create table child(id serial primary key, parent int references t)",
        "create index on child(parent)",
        "analyze t",
        "select from t, child");
    local.resetRequests();
    assertEquals(
        400, IntStream.of(insertAll(sql, 400, i -> i)).filter(count -> count == 1).count());
    assertFewRequests();
    isIntact("t");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into keyless values (?)",
        "insert into parted values (?, 0)",
        "insert into child(parent) select id from t where id = ? + 1",
        "insert into keyless values (name_length(? + 1))",
        "update t set n = 1 where substr(name, 2)::int = ?",
        "with gone as (delete from t where id = ? + 1 returning id) insert into keyless select id"
            + " from gone",
        "insert into audited values (?)"
      })
  void soDoChangesWhoseReadsOnlyARehearsalShows(String sql) throws SQLException {
    createAudit();
    run(
        "create table child(id serial primary key, parent int references t)",
        "create table parted(id int primary key, n int) partition by range (id)",
        "create table low partition of parted for values from (0) to (200)",
        "create table high partition of parted for values from (200) to (400)",
        "create function name_length(int) returns int language sql as 'select length(name) from t"
            + " where id = $1'",
        "select from t, child, keyless, parted, audited, counted, named");
    local.resetRequests();
    assertEquals(
        400, IntStream.of(insertAll(sql, 400, i -> i)).filter(count -> count == 1).count());
    assertRequestsBelow(45);
    isIntact("t");
  }

  @Test
  void aRehearsalLeavesNoTrace() throws SQLException {
    createAudit();
    try (var insert = c.prepareStatement("insert into audited values (?) on conflict do nothing")) {
      run("insert into audited values (7), (8)");
      for (int i = 0; i < 20; i++) {
        insert.setInt(1, i);
        insert.addBatch();
      }
      assertEquals(18, IntStream.of(insert.executeBatch()).sum());
    }
    gives("20 20 20", "select count(*), max(id), count(distinct n) from counted");
    gives("20 21", "select currval('counted_id_seq'), nextval('counted_id_seq')");
    gives(
        "20 20 20",
        "select (select count(*) from named), (select count(*) from keyless), sum(n) from t");
  }

  @Test
  void aRehearsalNeitherLoopsForEverNorMovesASequence() throws SQLException {
    run(
        "insert into t(id, n) select i, 0 from generate_series(0, 9) i",
        "create sequence s",
        """
        create function slow(wanted int) returns bigint language plpgsql as $$ begin
          while not exists (select from t where id = wanted) loop end loop;
          perform nextval('s');
          return setval('s', currval('s') + 9);
        end $$\
        """);
    insertAll("insert into t(id, n) values ($1 + 100, slow($1))", 10, i -> i);
    gives("10 100 550", "select min(n), max(n), sum(n) from t where id >= 100");
  }

  /// Creates a table whose trigger changes a row, and inserts rows with three kinds of new keys.
  private void createAudit() throws SQLException {
    run(
        "insert into t(name, n) select 'n' || i, 0 from generate_series(0, 399) i",
        "create table audited(id int primary key)",
        "create table counted(id serial primary key, n int)",
        "create table named(id uuid primary key default gen_random_uuid())",
        "create table keyless(n int)",
        """
        create function audit() returns trigger language plpgsql as $$ begin
          update t set n = n + 1 where id = new.id + 1;
          insert into counted(n) values (new.id);
          insert into named default values;
          insert into keyless values (new.id);
          return null;
        end $$\
        """,
        "create trigger audit after insert on audited for each row execute function audit()");
  }

  @Test
  void eachEntryHasItsOwnCountAndRowsAndSeesTheEarlierOnes() throws SQLException {
    run("insert into t(n) values (0), (0)");
    try (var update =
        c.prepareStatement("update t set n = n + 1 where id = ?", new String[] {"id", "n"})) {
      for (int id : new int[] {1, 3, 2, 1}) {
        update.setInt(1, id);
        update.addBatch();
      }
      assertArrayEquals(new int[] {1, 0, 1, 1}, update.executeBatch());
      assertEquals(List.of("1 1", "2 1", "1 2"), Local.rows(update.getGeneratedKeys()));
    }
  }

  @Test
  void everyKindOfParameterArrivesUnchanged() throws SQLException {
    run("create table kinds(n bigint, s text, b bytea, d date)");
    try (var insert = c.prepareStatement("insert into kinds values (?, ?, ?, ?)")) {
      for (int i = 0; i < 4; i++) {
        insert.setObject(1, i == 2 ? null : (long) i, Types.BIGINT);
        insert.setString(2, i == 1 ? null : "é" + i);
        insert.setBytes(3, new byte[] {0, (byte) i});
        insert.setObject(4, i == 3 ? "2000-01-04" : LocalDate.of(2000, 1, i + 1));
        insert.addBatch();
      }
      insert.executeBatch();
    }
    gives(
        "0 é0 0000 2000-01-01;1 null 0001 2000-01-02;null é2 0002 2000-01-03;3 é3 0003 2000-01-04",
        "select n, s, encode(b, 'hex'), d from kinds order by d");
  }

  private void assertFewRequests() {
    assertRequestsBelow(25);
  }

  private void assertRequestsBelow(int limit) {
    String requests = local.requests();

    assertTrue(
        Pattern.compile("\\d+")
                .matcher(requests)
                .results()
                .mapToInt(number -> Integer.parseInt(number.group()))
                .sum()
            < limit,
        requests);
  }

  @Test
  void anErrorNamesItsInsertAndASavepointUndoesTheWholeBatch() throws SQLException {
    c.setAutoCommit(false);
    Savepoint start = c.setSavepoint();
    var duplicate =
        assertThrows(
            BatchUpdateException.class,
            () -> insertAll("insert into t(id) values (?)", 20, i -> i == 7 ? 3 : i));
    assertTrue(duplicate.getMessage().startsWith("Batch entry 7 "), duplicate.getMessage());
    c.rollback(start);
    c.commit();
    gives("0", "select count(*) from t");
  }

  @Test
  void aRowCannotReferToALaterOne() throws SQLException {
    run("create table node(id serial primary key, parent int references node)");
    var early =
        assertThrows(
            BatchUpdateException.class,
            () -> insertAll("insert into node(parent) values (?)", 3, i -> i == 1 ? 3 : 1));
    assertEquals("23503", early.getSQLState());
  }

  private int[] insertAll(String sql, int count, IntUnaryOperator value) throws SQLException {
    try (PreparedStatement statement = c.prepareStatement(sql)) {
      for (int i = 0; i < count; i++) {
        statement.setInt(1, value.applyAsInt(i));
        statement.addBatch();
      }
      return statement.executeBatch();
    }
  }

  private int[] batch(String sql) throws SQLException {
    try (PreparedStatement statement = c.prepareStatement(sql)) {
      for (String name : new String[] {"a", "b", "a"}) {
        statement.setString(1, name);
        statement.addBatch();
      }
      return statement.executeBatch();
    }
  }
}
