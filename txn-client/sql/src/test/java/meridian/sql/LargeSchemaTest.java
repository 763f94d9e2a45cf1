package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.session.Session;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a session loads only a part of a large schema, and behaves as if it had all of it.
@Tag("slow")
class LargeSchemaTest {
  private static final int LARGE = 140;
  private static final Key CATALOG = Key.wrap(SqlKeyLayout.table(0));
  private static final KeyRange INDEX =
      new KeyRange(SqlKeyLayout.definitions().end().orElseThrow(), KeyRange.prefix(CATALOG).end());

  /// Statements in which T, V, S and I stand for a random table, view, sequence and index.
  private static final List<String> STATEMENTS =
      """
      create table T(id int primary key, a int, b text)
      create table T(id serial primary key, a int constraint named references T(id), b text unique)
      create table if not exists T(id int primary key, a int default nextval('S'), b text)
      create table T(id int primary key, a int references T(id) on delete cascade, b text)
      create table T as select * from T
      insert into T(id, a, b) values (1, 1, 'x')
      insert into T(id, a) values (2, 1)
      insert into T(id) values (3)
      delete from T where id = 1
      update T set id = id + 1
      select count(*) from T
      select count(*) from V
      select count(*) from T x join T y on x.id = y.a
      select nextval('S') > 0
      select count(*) from information_schema.tables
      create index on T(a)
      create index if not exists I on T(a)
      create unique index I on T(lower(b))
      drop index if exists I
      drop index if exists other.I
      create view V as select id from T
      create or replace view V as select id from (select id from V) q
      create materialized view V as select id from T
      drop view if exists V
      drop view V cascade
      create sequence S
      drop sequence S
      alter table T add constraint named check (id < 9)
      alter table T add foreign key (a) references T(id)
      alter table T drop constraint named
      alter table T add column c int default 1
      alter table T drop column b
      alter table T rename column a to b
      alter table T rename to I
      alter table T rename to t1
      alter table T set schema other
      alter table if exists T alter column id type bigint
      drop table T
      drop table if exists T cascade
      truncate table T"""
          .lines()
          .toList();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from filler7 where id = 1",
        "insert into filler7 values (1, 'a')",
        "alter table filler7 add column more int",
        "create index by_name on filler7(name)",
        "drop table filler7"
      })
  void theBytesReadDoNotGrowWithTheSchema(String sql) throws SQLException {
    long large = catalogBytes(2_000, sql);
    assertTrue(large <= 2 * catalogBytes(20, sql), large + " bytes");
    assertTrue(large <= 2 * catalogBytes(LARGE, sql), large + " bytes");
  }

  private static long catalogBytes(int tables, String sql) throws SQLException {
    try (Local local = withTables(tables)) {
      var bytes = new AtomicLong();
      local
          .transport()
          .lose(
              0,
              request -> false,
              reply -> {
                if (reply instanceof ClientMessage.ReadDone done) {
                  done.results().stream()
                      .flatMap(result -> result.pages().stream())
                      .flatMap(page -> page.rows().stream())
                      .filter(row -> row.key().startsWith(CATALOG))
                      .forEach(row -> bytes.addAndGet(row.key().size() + row.value().size()));
                }
                return false;
              });
      try (Connection c = local.connect()) {
        each(c, sql);
      }
      assertTrue(bytes.get() > 0);
      return bytes.get();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSeriesOfChangesDoesNotPayForTheDefinitionsThatWereLoaded(boolean isTransaction)
      throws SQLException {
    long small = bytesOfChanges(LARGE, isTransaction);
    long large = bytesOfChanges(1_500, isTransaction);
    assertTrue(large < small * 3 / 2, small + " and " + large + " bytes");
  }

  /// Returns what the later half of a series allocates.
  private static long bytesOfChanges(int tables, boolean isTransaction) throws SQLException {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (Local local = withTables(tables);
        Connection c = local.connect()) {
      var _ = c.unwrap(Session.class).catalog();
      c.setAutoCommit(!isTransaction);
      long before = 0;
      for (int i = 1; i <= 80; i++) {
        before = i == 40 ? threads.getCurrentThreadAllocatedBytes() : before;
        each(c, "alter table filler" + i + " add column more int");
      }
      return threads.getCurrentThreadAllocatedBytes() - before;
    }
  }

  @Test
  void forgettingDefinitionsKeepsSequencesSavepointsAndPreparedStatements() throws SQLException {
    try (Local local = withTables(2 * LARGE);
        Connection c = local.connect();
        Connection other = local.connect();
        PreparedStatement insert = c.prepareStatement("insert into filler200 values (?, 'a')")) {
      insert.setInt(1, 1);
      insert.execute();
      each(c, "begin", "create table counted(id serial, n int)", "create sequence s");
      each(c, "insert into counted(n) values (1), (2)", "select nextval('s')", "savepoint early");
      for (String end : List.of("rollback to savepoint early", "commit")) {
        for (int i = 1; i <= 40; i++) {
          each(c, "alter table filler" + i + " add column more int");
        }
        assertTrue(isPartial(c));
        assertEquals("1 1", Local.rows(c, "select lastval(), currval('s')"));
        each(c, end);
      }
      insert.setInt(1, 2);
      insert.execute();
      each(other, "insert into counted(n) values (3)");
      assertEquals("3", Local.rows(other, "select count(distinct id) from counted"));
      assertEquals(
          "2 0",
          Local.rows(other, "select count(*), (select count(more) from filler1) from filler200"));
    }
  }

  @Test
  void aSessionThatForgetsDefinitionsHasTheSameEffectsAsOneWithAll() throws SQLException {
    var random = new Random(4);
    try (Local parts = withTables(LARGE);
        Local whole = withTables(LARGE);
        Connection c = parts.connect();
        Connection all = whole.connect()) {
      for (int round = 0; round < 12; round++) {
        var script = new ArrayList<>(List.of("create schema if not exists other"));
        script.add(round % 3 == 0 ? "select 1" : "begin");
        script.add("create table round" + round + "(id serial)");
        script.addAll(Collections.nCopies(33, "create table if not exists filler1(id int)"));
        int forgotten = script.size();
        Stream.generate(() -> statement(random)).limit(12).forEach(script::add);
        script.add(round % 3 == 1 ? "rollback" : "commit");
        var _ = c.unwrap(Session.class).catalog();
        for (int i = 0; i < script.size(); i++) {
          assertTrue(i != forgotten || isPartial(c), "round " + round);
          assertEquals(outcome(all, script.get(i)), outcome(c, script.get(i)), script.get(i));
          var _ = all.unwrap(Session.class).catalog();
        }
        assertEquals(meaning(whole), meaning(parts), "round " + round);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void statementsHaveTheSameEffectsAsWithAllDefinitions(int seed) throws SQLException {
    var random = new Random(seed);
    try (Local parts = withTables(LARGE);
        Local whole = withTables(LARGE);
        Connection all = whole.connect()) {
      each(all, "create schema other");
      try (Connection c = parts.connect()) {
        each(c, "create schema other");
      }
      int partial = 0;
      for (int round = 0; round < 100; round++) {
        try (Connection c = parts.connect()) {
          var _ = all.unwrap(Session.class).catalog(); // keeps it from forgetting definitions
          String path = "set search_path to " + (random.nextBoolean() ? "public" : "other, public");
          boolean isTransaction = random.nextInt(3) == 0;
          for (int step = 0; step < 5; step++) {
            String sql =
                step == 0
                    ? path
                    : isTransaction && step == 1
                        ? "begin"
                        : isTransaction && step == 4
                            ? random.nextBoolean() ? "commit" : "rollback"
                            : statement(random);
            assertEquals(outcome(all, sql), outcome(c, sql), sql);
          }
          partial += isPartial(c) ? 1 : 0;
        }
        assertEquals(meaning(whole), meaning(parts), "round " + round);
      }
      assertTrue(partial >= 10, partial + " sessions stayed partial");
      List<Key> maintained = index(parts);
      maintained.forEach(parts.database().withReservedKeys()::delete);
      Catalog last = stored(parts);
      parts
          .database()
          .withReservedKeys()
          .transact(
              tx -> {
                last.write(tx, last);
              });
      assertEquals(index(parts), maintained);
    }
  }

  /// Describes the stored definitions.
  private static List<String> meaning(Local local) {
    var lines = new ArrayList<String>();
    var indexes = new HashSet<String>();
    var constraints = new HashSet<String>();
    for (Definition one : stored(local).definitions().values()) {
      if (one instanceof TableDefinition table) {
        table.indexes().forEach(index -> assertTrue(indexes.add(index.name()), index.name()));
        table.constraints().forEach(key -> assertTrue(constraints.add(key.name()), key.name()));
      }
      lines.add(one.toString());
    }
    return lines.stream().filter(line -> !line.contains("filler")).toList();
  }

  private static String statement(Random random) {
    return Pattern.compile("\\b[TVSI]\\b")
        .matcher(STATEMENTS.get(random.nextInt(STATEMENTS.size())))
        .replaceAll(
            kind ->
                (!kind.group().equals("I") && random.nextInt(5) == 0 ? "other." : "")
                    + switch (kind.group()) {
                      case "T" -> "t";
                      case "V" -> "v";
                      case "S" -> "s";
                      default -> "i";
                    }
                    + random.nextInt(3));
  }

  private static String outcome(Connection c, String sql) {
    try (Statement statement = c.createStatement()) {
      return statement.execute(sql)
          ? rows(statement.getResultSet()).toString()
          : "count " + statement.getUpdateCount();
    } catch (SQLException failed) {
      return failed.getSQLState();
    }
  }

  @Test
  void aChangeWithoutTheIndexIsSeenAndThenIndexed() throws SQLException {
    try (Local local = withTables(LARGE);
        Connection early = local.connect()) {
      each(early, "insert into filler1 values (1, 'a')");
      var old = local.database().scan(INDEX).list();
      try (Connection c = local.connect()) {
        each(c, "create table child(id int references filler1)", "insert into child values (1)");
      }
      // This is what an earlier release would have left.
      local
          .database()
          .scan(INDEX)
          .list()
          .forEach(row -> local.database().withReservedKeys().delete(row.key()));
      old.forEach(row -> local.database().withReservedKeys().put(row.key(), row.value()));
      assertEquals("23503", state(early, "delete from filler1"));
      try (Connection c = local.connect()) {
        assertFalse(isPartial(c));
        each(c, "create table later(id int)");
      }
      try (Connection c = local.connect()) {
        assertEquals("23503", state(c, "delete from filler1"));
        assertTrue(isPartial(c));
      }
    }
  }

  @Test
  void aPreparedStatementFollowsTheChangesOfOthers() throws SQLException {
    try (Local local = withTables(LARGE);
        Connection c = local.connect();
        Connection other = local.connect();
        PreparedStatement query = c.prepareStatement("select * from filler1")) {
      each(other, "insert into filler1 values (1, 'a')", "create schema app");
      each(c, "set search_path to app, public");
      assertEquals(List.of("1 a"), rows(query.executeQuery()));
      try (Connection third = local.connect()) {
        each(third, "create table app.filler1(n int)", "insert into app.filler1 values (7)");
      }
      assertEquals(List.of("7"), rows(query.executeQuery()));
      assertTrue(isPartial(c));
    }
  }

  @Test
  void loadingATableDoesNotConflictWithAnUnrelatedChange() throws SQLException {
    try (Local local = withTables(LARGE);
        Connection c = local.connect();
        Connection other = local.connect()) {
      each(c, "begin", "insert into filler1 values (1, 'a')");
      each(other, "create table first(id int)");
      each(c, "insert into filler2 values (1, 'a')");
      each(other, "create table second(id int)");
      each(c, "commit");
      assertEquals("1 1", rows(other, "select a.id, b.id from filler1 a, filler2 b"));
    }
  }

  @Test
  void loadingATableKeepsAnOpenResultAndCurrval() throws SQLException {
    try (Local local = withTables(LARGE)) {
      try (Connection c = local.connect()) {
        each(c, "create sequence ids", "insert into filler1 values (1, 'a'), (2, 'b'), (3, 'c')");
      }
      try (Connection c = local.connect();
          Statement statement = c.createStatement()) {
        assertEquals("1", rows(c, "select nextval('ids')"));
        statement.setFetchSize(1);
        ResultSet open = statement.executeQuery("select id from filler1");
        assertTrue(open.next());
        assertEquals("1 0", rows(c, "select currval('ids'), count(*) from filler2"));
        assertEquals(List.of("2", "3"), rows(open));
        assertTrue(isPartial(c));
      }
    }
  }

  @Test
  void listingsAndSuggestionsHaveAllTables() throws SQLException {
    try (Local local = withTables(LARGE);
        Connection first = local.connect();
        Connection second = local.connect()) {
      assertEquals(
          LARGE,
          rows(first.getMetaData().getTables(null, "public", "%", new String[] {"TABLE"})).size());
      String message =
          assertThrows(SQLException.class, () -> each(second, "select * from filer99"))
              .getMessage();
      assertTrue(message.contains("Did you mean \"filler99\""), message);
    }
  }

  @Test
  void aSequenceWithAComputedNameIsLoadedWhenItIsUsed() throws SQLException {
    try (Local local = withTables(LARGE)) {
      try (Connection c = local.connect()) {
        each(c, "create sequence ids");
        each(c, "create table t(a int, b bigint default nextval(lower('IDS')) + 1)");
      }
      try (Connection c = local.connect()) {
        each(c, "insert into t(a) values (1)");
        assertEquals("2", rows(c, "select b from t"));
      }
    }
  }

  @Test
  void aTableInUseCanChangeInSteps() throws SQLException {
    try (Local local = withTables(LARGE);
        Connection c = local.connect()) {
      c.unwrap(Session.class).steps().setRows(5);
      each(c, "insert into filler1 select x, 'n' || x from generate_series(1, 30) g(x)");
      each(c, "create unique index by_name on filler1(name)");
      try (Connection other = local.connect()) {
        assertEquals("23505", state(other, "insert into filler1 values (99, 'n3')"));
        assertTrue(isPartial(other));
      }
      assertEquals("", Local.problems(c, "filler1"));
      assertEquals(LARGE, stored(local).all(TableDefinition.class).size());
    }
  }

  private static boolean isPartial(Connection c) throws SQLException {
    return !c.unwrap(Session.class).knownCatalog().extent().isWhole();
  }

  private static Catalog stored(Local local) {
    return local.database().read(ReadOptions.STRICT, Catalog::read);
  }

  private static List<Key> index(Local local) {
    return local.database().scan(INDEX).list().stream().map(row -> row.key()).toList();
  }

  /// Returns a store with the tables `filler1`, `filler2` and so on, made by copying a definition.
  private static Local withTables(int count) throws SQLException {
    var local = new Local(1_000);
    try (Connection c = local.connect()) {
      each(c, "create table filler1(id int primary key, name text)");
    }
    Catalog before = stored(local);
    TableDefinition first = before.table("filler1").orElseThrow();
    var all = new TreeMap<Long, Definition>(before.definitions());
    for (long number = 2; number <= count; number++) {
      String name = "filler" + number;
      all.put(
          number,
          new TableDefinition(
              number,
              name,
              first.stamp(),
              first.columns(),
              first.placesUsed(),
              first.indexes().stream().map(index -> index.named(name + "_index")).toList(),
              first.indexesUsed(),
              first.constraints().stream().map(key -> key.named(name + "_key")).toList(),
              "",
              first.contents(),
              Placement.inDefault()));
    }
    local
        .database()
        .withReservedKeys()
        .transact(
            tx -> {
              new Catalog(before.version() + 1, count, all).write(tx, before);
            });
    return local;
  }
}
