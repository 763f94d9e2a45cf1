package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.ReadOptions;
import meridian.gateway.access.TestServer;
import meridian.model.ClusterEpoch;
import meridian.model.KeyRange;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.SqlKeyLayout;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// What separates databases and sessions from each other, on a real server.
@Tag("slow")
class DatabasesTest {
  private TestServer server;
  private TestGateway gateway;
  private Database kv;
  private Connection admin;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    server = new TestServer(folder);
    gateway = new TestGateway(server.callers());
    kv = Meridian.connect(server.uri());
    admin = open("postgres");
  }

  @AfterEach
  void stop() throws Exception {
    admin.close();
    kv.close();
    gateway.close();
    server.close();
  }

  private Connection open(String name) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + gateway.port() + "/" + name + "?user=test");
  }

  /// Returns the first column, or the SQLSTATE.
  private static String ask(Connection connection, String sql) {
    try (Statement statement = connection.createStatement()) {
      var column = new StringJoiner(" ");
      if (statement.execute(sql)) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          column.add(rows.getString(1));
        }
      }
      return column.toString();
    } catch (SQLException failed) {
      return failed.getSQLState();
    }
  }

  private static void run(Connection connection, String... statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  @Test
  void aNameOfAnotherDatabaseDoesNotReachThisOne() throws Exception {
    run(admin, "create database test", "create table t(a int)", "insert into t values (1)");
    run(admin, "create sequence s", "create type mood as enum ('a')");
    for (String sql :
        new String[] {
          "select * from test.public.t",
          "insert into test.public.t values (2)",
          "delete from test.public.t",
          "select test.public.f()",
          "select 'test.public.t'::regclass",
          "select pg_get_serial_sequence('test.public.t', 'a')",
          "select nextval('test.public.' || 's')",
          "select ('test.public.' || 't')::regclass",
          "select 'a'::test.public.mood",
          "select cast(1 as test.pg_catalog.int8)",
          "analyze test.public.t",
          "reindex table test.public.t",
          "truncate test.public.t",
          "alter table test.public.t add b int",
          "create table test.public.u(a int)",
          "create index on test.public.t(a)",
          "drop table test.public.t",
          "drop table if exists test.public.t"
        }) {
      assertEquals("0A000", ask(admin, sql), sql);
    }
    assertEquals("1", ask(admin, "select * from postgres.public.t"));
    assertEquals("1", ask(admin, "select nextval('postgres.public.' || 's')"));
    run(admin, "create table named(name text)", "insert into named values ('test.public.s')");
    assertEquals("0A000", ask(admin, "select nextval(name) from named"));
    run(admin, "update named set name = 'postgres.public.s'");
    assertEquals("2", ask(admin, "select nextval(name) from named"));
    assertEquals("a", ask(admin, "select 'a'::postgres.public.mood"));
    assertEquals("t", ask(admin, "select 'postgres.public.t'::regclass"));
    assertEquals("", ask(admin, "analyze postgres.public.t"));
    CopyManager copy = admin.unwrap(PGConnection.class).getCopyAPI();
    assertEquals(1, copy.copyIn("copy postgres.public.t from stdin", new StringReader("2\n")));
    assertEquals(2, copy.copyOut("copy postgres.public.t to stdout", new StringWriter()));
    var foreign =
        assertThrows(
            SQLException.class,
            () -> copy.copyIn("copy test.public.t from stdin", new StringReader("")));
    assertTrue(foreign.getMessage().contains("cross-database"), foreign.getMessage());
    try (Connection jdbc = DriverManager.getConnection("jdbc:" + server.uri())) {
      assertEquals("t", ask(jdbc, "select nextval('s' || '') > 1"));
      for (String sql :
          List.of(
              "select nextval('test.public.' || 's')",
              "analyze test.public.t",
              "reindex table test.public.t",
              "select 'a'::test.public.mood")) {
        assertEquals("0A000", ask(jdbc, sql), sql);
      }
      assertEquals("0A000", ask(jdbc, "select ('test.public.' || 't')::regclass"));
    }
  }

  @Test
  void aSessionEndsWhenAnotherDatabaseTakesTheNameThatItOpened() throws Exception {
    run(admin, "create table t(a int)", "insert into t values (1)");
    run(admin, "alter database postgres rename to blog");
    try (Connection blog = open("blog")) {
      run(admin, "alter database blog rename to shop");
      try (Connection shop = open("shop");
          Connection writing = open("shop")) {
        run(admin, "alter database shop rename to archive", "create database other");
        assertEquals("1", ask(shop, "table t"));
        run(writing, "begin", "insert into t values (2)");
        run(admin, "create database shop");
        assertEquals("57P01", ask(shop, "delete from t"));
        assertFalse(shop.isValid(5));
        assertNotEquals("", ask(writing, "commit"));
      }
      assertEquals("1", ask(blog, "table t"));
      run(admin, "alter database other rename to blog");
      assertEquals("57P01", ask(blog, "drop table t"));
    }
    assertEquals("1", ask(admin, "table t"));
  }

  @Test
  void aRenamedDefaultDatabaseHasOnlyItsNewName() throws Exception {
    run(admin, "create table t(a int)", "insert into t values (1)");
    run(admin, "alter database postgres rename to shop");
    assertEquals("shop", ask(admin, "select datname from pg_database"));
    for (String old : List.of("postgres", "template1", "meridian")) {
      assertTrue(refusalOf(old).contains("the default database, shop"), old);
    }
    try (Connection shop = open("shop");
        Connection unnamed = DriverManager.getConnection("jdbc:" + server.uri())) {
      assertEquals("1", ask(unnamed, "table t"));
      assertEquals("0A000", ask(unnamed, "drop table postgres.public.t"));
      run(shop, "create database postgres");
      assertEquals("57P01", ask(admin, "drop table t"));
      try (Connection empty = open("postgres")) {
        assertEquals("42P01", ask(empty, "table t"));
      }
      refusalOf("template1");
      run(shop, "drop database postgres", "alter database shop rename to postgres");
    }
    try (Connection again = open("postgres")) {
      assertEquals("1", ask(again, "table t"));
    }
    refusalOf("shop");
  }

  @Test
  void jdbcRefusesTheQualifierOfAnotherOrNoDatabase() throws Exception {
    run(admin, "create table t(a int)", "insert into t values (1)");
    try (Connection jdbc = DriverManager.getConnection("jdbc:" + server.uri())) {
      assertEquals("0A000", ask(jdbc, "drop table test.public.t"));
      run(admin, "create database test");
      assertEquals("0A000", ask(jdbc, "delete from test.public.t"));
      assertEquals("0A000", ask(jdbc, "select * from test.public.t"));
      assertEquals("1", ask(jdbc, "select * from " + jdbc.getCatalog() + ".public.t"));
    }
  }

  @Test
  void sessionsReloadTheirTablesWhenADatabaseIsCreated() throws Exception {
    run(admin, "create table t(a int)", "insert into t values (1)");
    var stamp = kv.get(SqlKeyLayout.stamp(1)).orElseThrow();
    run(admin, "create database one");
    assertNotEquals(stamp, kv.get(SqlKeyLayout.stamp(1)).orElseThrow());
    assertEquals("1", ask(admin, "select * from t"));
  }

  @Test
  void theFunctionOfAnInsertSeesTheEarlierRows() throws Exception {
    run(
        admin,
        "create table t(id int primary key, n int)",
        "create view v as select n from t",
        "create function f() returns int language sql as 'select coalesce(max(n), 0) + 1 from v'",
        "create view hidden as select g, f() from generate_series(1, 2) g",
        "create view outermost as select * from hidden",
        "create function one() returns int language sql as 'select 1'");
    for (String rows :
        new String[] {
          "select g, f() from generate_series(1, 2) g limit 2",
          "select g, f() from generate_series(1, 2) g group by g",
          "select row_number() over (order by g), f() from generate_series(1, 2) g",
          "select * from (select g, f() from generate_series(1, 2) g) s",
          "select * from outermost",
          "with s as (select g, f() from generate_series(1, 2) g) select * from s"
        }) {
      run(admin, "insert into t " + rows);
      assertEquals("1 2", ask(admin, "select n from t order by n"), rows);
      run(admin, "delete from t");
    }
    for (String rows :
        List.of(
            "select 3 - g, f() from generate_series(1, 2) g order by -g",
            "select generate_series(1, 2), f()",
            "select 1, f() union all select 2, f()")) {
      run(admin, "insert into t " + rows);
      assertEquals("1 2", ask(admin, "select n from t order by id"), rows);
      run(admin, "delete from t");
    }
    run(
        admin,
        "insert into t select g, one() from generate_series(1, 1) g order by g",
        "insert into t select g, f() from generate_series(1, 2) g on conflict do nothing",
        "insert into t values (3, f())",
        "insert into t values (4, f()), (5, f()) on conflict (id) do update set n = 0",
        "insert into t select g, f() from (select g from generate_series(6, 7) g order by g) s");
    assertEquals("1 2 3 4 5 6 7", ask(admin, "select n from t order by id"));
    String with = "with s as (select g, f() from generate_series(8, 9) g) ";
    assertEquals("8 9", ask(admin, with + "insert into t select * from s returning n"));

    run(
        admin,
        "create table u(n int)",
        "create function feed() returns trigger language plpgsql as"
            + " 'begin insert into t values (new.n + 100, new.n); return new; end'",
        "create trigger feed before insert on u for each row execute function feed()");
    assertEquals(
        "10 11",
        ask(admin, "insert into u select f() from generate_series(1, 2) limit 2 returning n"));
  }

  @Test
  void anUnknownNameIsRefusedWithAnUpgradeStepThatWorks() throws Exception {
    assertFalse(refusalOf("ada").contains("RENAME"), "an empty database needs no upgrade");
    run(admin, "create table orders(a int)", "insert into orders values (1)");
    assertEquals("0A000", ask(admin, "drop table if exists shop_test.public.orders"));
    String refusal = refusalOf("My-Shop");
    run(admin, refusal.substring(refusal.indexOf("ALTER DATABASE")));
    try (Connection shop = open("My-Shop")) {
      assertEquals("1", ask(shop, "table \"My-Shop\".public.orders"));
    }
    assertFalse(refusalOf("shop_test").contains("RENAME"), "it would take the tables of My-Shop");
  }

  @Test
  void withoutUsersEveryRightIsHeld() throws Exception {
    run(admin, "create table t(id serial)", "create database other");
    Map.of(
            "table_privilege('t', 'select, insert')", "t",
            "column_privilege('t'::regclass, 'id', 'update')", "t",
            "schema_privilege('public', 'create')", "t",
            "database_privilege('other', 'connect')", "t",
            "table_privilege('t', 'select with grant option')", "f",
            "table_privilege(1, 'select')", "null",
            "table_privilege('u', 'select')", "42P01",
            "column_privilege('t', 'other', 'select')", "42703",
            "database_privilege('none', 'connect')", "3D000",
            "table_privilege('t', 'execute')", "22023")
        .forEach((call, answer) -> assertEquals(answer, ask(admin, "select has_" + call), call));
  }

  private String refusalOf(String database) {
    var refusal = assertThrows(SQLException.class, () -> open(database));
    assertEquals("3D000", refusal.getSQLState());
    return refusal.getMessage();
  }

  @Test
  void databasesAreCreatedRenamedAndDropped() throws Exception {
    run(admin, "create table t(a int)", "insert into t values (1)");
    run(admin, "create database test encoding 'UTF8' template template0", "drop database test");
    assertFalse(refusalOf("test").contains("RENAME"));
    run(admin, "alter database postgres rename to shop", "create database a");
    try (Connection shop = open("shop");
        Connection other = open("a")) {
      assertEquals("1", ask(shop, "table t"));
      assertEquals("a shop", ask(other, "select datname from pg_database order by 1"));
      assertEquals("55006", ask(other, "drop database a"));
      assertEquals("55006", ask(other, "drop database shop"));
    }
    assertEquals("42P04", ask(admin, "create database a"));
    assertEquals("3D000", ask(admin, "drop database b"));
    assertEquals("", ask(admin, "drop database if exists b with (force)"));
    assertEquals("0A000", ask(admin, "create database b template a"));
    assertEquals("25001", ask(admin, "begin; create database b"));
  }

  @Test
  void eachDatabaseHasItsOwnObjectsLocksAndNotifications() throws Exception {
    run(admin, "create database a");
    try (Connection other = open("a");
        Connection jdbc = DriverManager.getConnection("jdbc:" + server.uri() + "/a")) {
      for (Connection one : List.of(admin, other)) {
        run(one, "create schema s", "create table s.t(id serial primary key, v text)", "listen c");
        run(one, "insert into s.t(v) values (current_database())", "create index on s.t(v)");
        assertEquals("t", ask(one, "select pg_try_advisory_lock(1)"));
        assertEquals("t", ask(one, "select relname from pg_class where oid = 's.t'::regclass"));
      }
      assertEquals("a", ask(jdbc, "select v from s.t where id = 1"));
      assertEquals("f", ask(jdbc, "select pg_try_advisory_lock(1)"));
      run(other, "notify c, 'other'", "drop table s.t");
      run(admin, "notify c, 'own'");
      assertEquals(
          "own", admin.unwrap(PGConnection.class).getNotifications(5_000)[0].getParameter());
      assertEquals("postgres", ask(admin, "select v from s.t"));
    }
  }

  @Test
  void aDroppedDatabaseLosesItsKeysAndFailsItsSessions() throws Exception {
    run(admin, "create database a");
    DatabaseId id = Databases.open(kv, "a");
    try (Connection idle = open("a");
        Connection writing = open("a")) {
      run(
          idle,
          "create table t(a int primary key)",
          "insert into t select generate_series(1, 3000)");
      run(writing, "begin", "insert into t values (0)");
      run(admin, "drop database a", "create database a");
      assertEquals("40001", ask(writing, "commit"));
      for (String sql : List.of("table t", "insert into t values (-1)", "create table u(a int)")) {
        assertEquals("3D000", ask(idle, sql), sql);
      }
    }
    assertEquals(1, kv.scan(KeyRange.prefix(SqlKeyLayout.root(id))).list().size());
    try (Connection fresh = open("a")) {
      assertEquals("42P01", ask(fresh, "table t"));
    }
  }

  @Test
  void aCreatedDatabaseHasRowExpiryLargeCatalogsAndRecoveryFences() throws Exception {
    run(admin, "create database a");
    DatabaseId id = Databases.open(kv, "a");
    try (Connection other = open("a")) {
      for (int i = 0; i < 70; i++) {
        run(other, "create table t" + i + "(id serial, at timestamptz)");
      }
      run(
          other,
          "create index on t9(at)",
          "alter table t9 set expiry (at)",
          "insert into t9(at) values (now())");
    }
    try (Connection other = open("a")) {
      assertEquals("1", ask(other, "insert into t5 default values returning id"));
      long due = System.nanoTime() + Duration.ofSeconds(20).toNanos();
      while (!ask(other, "table t9").isEmpty() && System.nanoTime() - due < 0) {
        Thread.sleep(100);
      }
      assertEquals("", ask(other, "table t9"));
      var before = kv.read(ReadOptions.STRICT, id::catalog);
      assertTrue(CatalogFence.raise(kv, new ClusterEpoch(1, 1, 1), List.of()).isEmpty());
      assertTrue(kv.read(ReadOptions.STRICT, id::catalog).isOfOtherEpoch(before));
      assertEquals("1", ask(other, "select id from t5"));
    }
  }
}
