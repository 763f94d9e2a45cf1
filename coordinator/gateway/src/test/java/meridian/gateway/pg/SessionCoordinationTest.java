package meridian.gateway.pg;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.TestServer;
import meridian.model.Lifetime;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/// Tests advisory locks, notifications and the order of sequence values against a real server.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SessionCoordinationTest {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private TestServer server;
  private TestGateway gateway;
  private Connection first;
  private Connection second;
  private Connection driver;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = new TestServer(folder);
    gateway = new TestGateway(server.callers());
    first = gateway.connect();
    second = gateway.connect();
    driver = DriverManager.getConnection("jdbc:" + server.uri());
    each(
        first,
        "create table t(k int primary key, v int)",
        "insert into t values (1, 2), (2, 3), (3, 1), (9, 0)");
  }

  @BeforeEach
  void reset() throws SQLException {
    each(first, "rollback", "discard all");
    each(second, "rollback", "discard all");
  }

  @AfterAll
  void stop() throws SQLException {
    threads.shutdownNow();
    for (Connection session : List.of(first, second, driver)) {
      session.close();
    }
    gateway.close();
    server.close();
  }

  private boolean isFree(String lock) throws SQLException {
    return rows(driver, "select pg_try_advisory_xact_lock(" + lock + ")").equals("t");
  }

  @Test
  void aNotificationThatTheClientEncodingLacksEndsTheSession() throws Exception {
    try (var client = WireClient.login(gateway)) {
      client.ask("set client_encoding = LATIN1; listen prices");
      each(first, "notify prices, '5 €'");
      assertEquals(List.of("E 22P05", "closed"), client.answers());
    }
  }

  @Test
  void sessionLocksAreCountedAndSurviveARollback() throws SQLException {
    each(
        first, "begin", "select pg_advisory_lock(1), pg_catalog.pg_advisory_lock('1')", "rollback");
    assertTrue(isFree("0, 1"));
    assertEquals(
        "f null", rows(second, "select pg_advisory_unlock(1), pg_try_advisory_lock(null)"));
    assertEquals("t", rows(first, "select pg_advisory_unlock(1)"));
    assertFalse(isFree("1"));
    assertEquals("t f", rows(first, "select pg_advisory_unlock(1), pg_advisory_unlock(1)"));
    assertTrue(isFree("1"));
    each(first, "prepare p as select pg_advisory_lock($1)", "execute p(1)");
    assertFalse(isFree("1"));
    each(first, "select pg_advisory_unlock_all()");
    assertTrue(isFree("1"));
    each(first, "create view v as select pg_try_advisory_lock(1)");
    assertTrue(isFree("1"));
    each(first, "table v");
    assertFalse(isFree("1"));
  }

  @Test
  void aFailedStatementChangesNoLocks() throws SQLException {
    String invalid = ", set_config('statement_timeout', 'never', false)";
    assertEquals("22023", state(first, "select pg_advisory_lock(1)" + invalid));
    assertTrue(isFree("1"));
    each(first, "select pg_advisory_lock(1)");
    assertEquals("22023", state(first, "select pg_advisory_unlock(1)" + invalid));
    assertFalse(isFree("1"));
  }

  @Test
  void aCursorDoesNotSkipTheRowsOfAFailedFetch() throws Exception {
    try (WireClient client = WireClient.login(gateway)) {
      client.ask("declare c cursor with hold for select k from t");
      // Two formats for one column are noticed only when the row is encoded.
      client.send('P', "", "fetch 1 from c", (short) 0);
      client.send('B', "", "", (short) 0, (short) 0, (short) 2, (short) 0, (short) 0);
      client.send('E', "", 0);
      client.send('S');
      assertTrue(client.answers().contains("E 08P01"));
      assertEquals("E 55000, Z I", client.ask("fetch 1 from c"));
    }
  }

  @Test
  void transactionLocksEndWithTheirSavepointOrTransaction() throws SQLException {
    each(
        first,
        "begin",
        "with w as (select 1) select pg_advisory_xact_lock(1) from w",
        "savepoint s",
        "select pg_advisory_xact_lock(2)",
        "rollback to s");
    assertFalse(isFree("1"));
    assertTrue(isFree("2"));
    each(first, "commit");
    assertTrue(isFree("1"));

    each(first, "begin", "select pg_advisory_xact_lock(1)");
    assertEquals("22012", state(first, "select 1 / 0"));
    assertTrue(isFree("1"), "nothing of a failed transaction can commit");
  }

  @Test
  void rerunsAndReplaysLockOnce() throws SQLException {
    assertEquals(
        "t;t;t",
        rows(
            first,
            "select pg_try_advisory_lock(coalesce((select v from t b where b.k = a.v + 6), a.k)) from t a where k < 4"));
    assertTrue(isFree("2"));
    assertEquals("t f", rows(first, "select pg_advisory_unlock(1), pg_advisory_unlock(1)"));
    assertEquals("1;2", rows(second, "select k from t where pg_try_advisory_lock(k) limit 2"));
    assertEquals("t f", rows(second, "select pg_advisory_unlock(1), pg_advisory_unlock(1)"));
    each(
        first,
        "begin",
        "select pg_advisory_lock(7)",
        "select k from t",
        "update t set v = v where k = 1");
    each(second, "update t set v = v + 1 where k = 9");
    each(first, "commit");
    assertEquals("t f", rows(first, "select pg_advisory_unlock(7), pg_advisory_unlock(7)"));
    each(second, "update t set v = 0 where k = 9");
  }

  @Test
  void aWaitEndsAtATimeoutOrWhenTheHolderDisconnects() throws Exception {
    Future<String> waiting;
    try (Connection holder = gateway.connect()) {
      each(holder, "select pg_advisory_lock(5)");
      each(first, "set lock_timeout = 50");
      assertEquals("55P03", state(first, "select pg_advisory_lock(5)"));
      each(first, "reset lock_timeout", "set statement_timeout = 200");
      each(second, "begin isolation level repeatable read");
      waiting = threads.submit(() -> state(second, "select pg_advisory_xact_lock(5)"));
      assertEquals("57014", state(first, "select pg_advisory_lock(5)"));
      assertFalse(waiting.isDone());
      each(holder, "insert into t values (50, 0)");
    }
    assertEquals("ok", waiting.get());
    assertEquals("50", rows(second, "delete from t where k = 50 returning k"));
    each(second, "commit");
    assertTrue(isFree("5"));
  }

  @Test
  void aSessionThatHasLostALockCannotWrite() throws SQLException {
    Database kv = driver.unwrap(Database.class);
    for (String write :
        List.of("insert into t values (60, 0)", "begin; insert into t values (60, 0); commit")) {
      try (Connection holder = gateway.connect()) {
        each(holder, "select pg_advisory_lock(6)");
        kv.withReservedKeys().delete(SqlKeyLayout.advisoryLock(DatabaseId.DEFAULT, List.of(6L)));
        assertEquals("08006", state(holder, write));
        assertFalse(holder.isValid(5));
      }
    }
    assertEquals("", rows(first, "select k from t where k = 60"));
  }

  /// Returns what `first` receives before a final notification on the channel `a`.
  private List<String> received() throws SQLException {
    each(driver, "select pg_notify('a', 'end')");
    var all = new ArrayList<String>();
    while (!all.remove("a end")) {
      PGNotification[] next = first.unwrap(PGConnection.class).getNotifications(10_000);
      assertNotEquals(0, next.length);
      Stream.of(next).forEach(one -> all.add(one.getName() + " " + one.getParameter()));
    }
    return all;
  }

  @Test
  void committedNotificationsArriveOnceAndInOrder() throws SQLException {
    each(first, "listen a", "listen \"B\"", "begin", "listen c", "unlisten a", "rollback");
    each(second, "begin", "notify a, 'lost'", "rollback", "notify c");
    each(
        second,
        "begin",
        "notify a, 'it''s'",
        "notify \"B\"",
        "notify a, 'it''s'",
        "savepoint s",
        "notify a, 'lost'",
        "rollback to s",
        "notify A, '2'",
        "commit");
    assertEquals(List.of("a it's", "B ", "a 2"), received());
    each(first, "unlisten \"B\"", "begin");
    each(second, "notify \"B\"", "select pg_notify('a', n::text) from generate_series(0, 199) n");
    each(first, "select * from t");
    assertEquals(0, first.unwrap(PGConnection.class).getNotifications().length);
    each(first, "commit");
    assertEquals(IntStream.range(0, 200).mapToObj(n -> "a " + n).toList(), received());
    assertEquals("22023", state(second, "select pg_notify('a', repeat('x', 8000))"));
    assertEquals("22023", state(second, "select pg_notify(null, '')"));
  }

  @Test
  void sequenceValuesFollowTheOrderOfInserts() throws Exception {
    each(
        first,
        "begin",
        "create table s(id serial primary key, n int)",
        "insert into s(n) values (1)",
        "commit");
    for (int n = 2; n < 60; n += 4) {
      each(second, "insert into s(n) values (" + n + ")");
      each(first, "insert into s(n) select " + n + " + generate_series(1, 3)");
    }
    assertEquals("61", rows(first, "select count(*) from s where id = n"));
    each(first, "select setval(pg_get_serial_sequence('s', 'id'), 1000)");
    assertEquals("1001", rows(second, "insert into s(n) values (0) returning id"));
    List<Callable<List<String>>> clients =
        Stream.of(first, second, driver)
            .<Callable<List<String>>>map(
                session ->
                    () ->
                        IntStream.range(0, 30)
                            .mapToObj(
                                i ->
                                    state(
                                        session,
                                        "insert into s(n) values (0)" + ", (0)".repeat(i % 3)))
                            .distinct()
                            .toList())
            .toList();
    for (Future<List<String>> states : threads.invokeAll(clients)) {
      assertEquals(List.of("ok"), states.get());
    }
  }

  @Test
  void aGatewayNoticesARestartThatLeavesTheCounterEqual() throws Exception {
    each(
        first,
        "create sequence restarted",
        "create sequence kept",
        "select nextval('restarted'), nextval('kept')");
    each(driver, "alter sequence restarted restart with 17");
    each(first, "select pg_sleep(1)");
    assertEquals("17 2", rows(first, "select nextval('restarted'), nextval('kept')"));
  }

  @Test
  void anIdleHolderIsDisconnectedWhenItsLeaseEnds() throws Exception {
    CallerConnectionPool callers = server.callers();
    try (var own = new TestGateway(callers);
        Connection holder = own.connect();
        var shared = callers.lease(CallerCredentials.ANONYMOUS, "127.0.0.1")) {
      each(holder, "select pg_advisory_lock(8)");
      if (shared
              .database()
              .lifetime(SqlKeyLayout.advisoryLock(DatabaseId.DEFAULT, List.of(8L)))
              .orElseThrow()
          instanceof Lifetime.Leased(var lease)) {
        shared.database().leases().revoke(lease);
      }
      SQLException error =
          assertThrows(
              SQLException.class, () -> holder.unwrap(PGConnection.class).getNotifications(10_000));
      assertTrue(error.toString().contains("lost its advisory locks"), error.toString());
    }
  }

  @Test
  void otherSessionsLeaveAReplacedSequence() throws SQLException {
    String next = "select nextval('replaced')";
    each(first, "create sequence replaced");
    assertEquals("1", rows(second, next));
    each(first, "alter sequence replaced restart");
    assertEquals("1", rows(first, next));
    assertEquals("2", rows(second, next));
    assertEquals("3", rows(first, next));
    each(driver, next);

    each(first, "drop sequence replaced", "create sequence replaced start with 500");
    assertEquals("500", rows(second, next));

    assertTrue(Long.parseLong(rows(driver, next)) > 500);
  }

  @Test
  void aNameInAnotherCaseDeletesNothingThatPostgresKeeps() throws SQLException {
    each(
        first,
        "create schema \"App\"",
        "create type \"Role\" as enum ('admin')",
        "create table \"Post\"(id int, \"userId\" int)",
        "insert into \"Post\" values (1, 2)");
    each(
        second,
        "drop type if exists role cascade",
        "alter table \"Post\" drop column if exists userid",
        "drop schema if exists app cascade");
    assertEquals("0A000", state(second, "create schema if not exists app"));
    each(second, "drop table if exists post", "alter table if exists post drop id");
    assertEquals("1 2 admin", rows(first, "select *, 'admin'::\"Role\" from \"Post\""));
    each(
        first,
        "alter table \"Post\" drop \"userId\"",
        "drop table \"Post\"",
        "drop schema \"App\"",
        "drop type if exists public.\"Role\"",
        "create schema if not exists public");
  }

  @Test
  void otherSessionsLeaveARenamedSequence() throws SQLException {
    String next = "select nextval('reused')";
    each(first, "create sequence reused");
    each(second, next);
    each(driver, next);
    each(first, "alter sequence reused rename to former", "create sequence reused start with 500");
    assertEquals("500", rows(second, next));
    assertTrue(Long.parseLong(rows(driver, "select nextval('reused')")) > 500);
    assertEquals("1", rows(second, "select currval('former')"));
  }

  @Test
  void aRestartBelongsToItsTransaction() throws SQLException {
    String insert = "insert into undone(n) values (0) returning id";
    String restart = "alter sequence undone_id_seq restart with ";
    each(first, "create table undone(id serial, n int)", insert, "begin", restart + 1);
    assertEquals("1", rows(first, insert));
    assertEquals("2", rows(second, insert));
    each(first, "rollback");
    assertEquals("3", rows(first, insert));

    each(
        first, "begin", restart + 100, insert, "savepoint s", restart + 1, insert, "rollback to s");
    assertEquals("101", rows(first, insert));
    each(first, "commit");
    assertEquals("102", rows(second, insert));
  }

  @Test
  void lastvalFollowsSetvalOfTheLastSequenceUsed() throws SQLException {
    each(
        first,
        "create sequence early",
        "create sequence late",
        "select nextval('early')",
        "select nextval('late')",
        "select setval('early', 20)");
    assertEquals("1", rows(first, "select lastval()"));
    each(first, "select setval('late', 30)", "select setval('late', 40, false)");
    assertEquals("30 20", rows(first, "select lastval(), currval('early')"));
  }

  @Test
  void aRelationNeedsItsExactName() throws SQLException {
    each(
        first,
        "create table \"Item\"(id serial)",
        "create index \"ById\" on \"Item\"(id)",
        "insert into \"Item\" values (1)");
    for (String sql :
        List.of(
            "insert into item values (1)",
            "delete from item",
            "update item set id = 2",
            "table item",
            "truncate item",
            "alter table item add n int",
            "drop table item")) {
      assertEquals("42P01", state(first, sql), sql);
    }
    each(first, "drop table if exists item", "drop index if exists byid", "drop index \"ById\"");
    assertEquals("1", rows(first, "table \"Item\""));
    each(first, "truncate \"Item\" restart identity", "drop table \"Item\"");
  }

  @Test
  void orderByPrefersAColumnToAnAliasInAnotherCase() throws SQLException {
    each(
        first,
        "create table sale(id int primary key, n int)",
        "insert into sale values (1, 1), (2, 2)");
    for (String grouping : List.of("", "group by n", "group by id")) {
      assertEquals(
          "-1;-2",
          rows(first, "select -n as \"N\" from sale " + grouping + " order by n"),
          grouping);
    }
    assertEquals("-1 1;-2 2", rows(first, "select -n as \"N\", n from sale order by n"));
    assertEquals("-2;-1", rows(first, "select -n as \"N\" from sale order by \"N\""));
    assertEquals("42P10", state(first, "select distinct -n as \"N\" from sale order by n"));
    assertEquals(
        "42803", state(first, "select -sum(n) as \"N\" from sale group by id % 2 order by n"));
  }
}
