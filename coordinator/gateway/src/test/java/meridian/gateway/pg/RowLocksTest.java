package meridian.gateway.pg;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.admin.NodeStats;
import meridian.client.Database;
import meridian.gateway.access.TestServer;
import meridian.rights.User;
import meridian.server.http.StatsRoutes;
import meridian.sql.Local;
import meridian.sql.engine.Client;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs concurrent sessions without retry code against a real server, through two gateways and the
/// JDBC driver.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RowLocksTest {
  private static final String READ_COMMITTED = "set meridian.read_committed = on";
  private static final String INCREMENT = "update t set v = v + 1 where k = 0";

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Connection> sessions = new ArrayList<>();
  private TestServer server;
  private List<TestGateway> gateways;
  private Connection first;
  private Connection second;

  /// Waits for five seconds, and so runs beside the other tests.
  private Future<String> interleaved;

  private interface Body {
    void run(Connection session, int client, int round) throws Exception;
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = new TestServer(folder);
    gateways = List.of(new TestGateway(server.callers()), new TestGateway(server.callers()));
    for (int i = 0; i < 8; i++) {
      sessions.add(i % 3 == 2 ? driver() : gateways.get(i % 3).connect());
    }
    first = sessions.get(0);
    second = sessions.get(2);
    each(
        first,
        "create table t(k int primary key, v int, name text unique)",
        "create table log(id serial primary key, k int references t)",
        "create table job(id int primary key, rank int, runs int)",
        "create table shared(k int primary key, v int)",
        "insert into shared values (0, 0)");
    interleaved = threads.submit(this::interleave);
  }

  @BeforeEach
  void reset() throws Exception {
    everywhere("rollback", "set meridian.read_committed = off", "set lock_timeout = 0");
    each(
        first,
        "delete from log",
        "delete from t",
        "delete from job",
        "insert into t select n, 0, 'row ' || n from generate_series(0, 7) s(n)");
  }

  @AfterAll
  void stop() throws Exception {
    threads.shutdownNow();
    for (Connection session : sessions) {
      session.close();
    }
    gateways.forEach(TestGateway::close);
    server.close();
  }

  /// Opens a connection of the driver, which reports each conflict instead of replaying.
  private Connection driver() throws SQLException {
    Connection connection = DriverManager.getConnection("jdbc:" + server.uri());
    each(connection, "set meridian.replay = off");
    return connection;
  }

  private void everywhere(String... statements) throws SQLException {
    for (Connection session : sessions) {
      each(session, statements);
    }
  }

  /// Runs transactions on all sessions at once. Any error fails the test.
  private void concurrently(int rounds, Body body) throws Exception {
    List<Callable<Boolean>> clients = new ArrayList<>();
    for (Connection session : sessions) {
      int client = clients.size();
      clients.add(
          () -> {
            try {
              for (int round = 0; round < rounds; round++) {
                each(session, "begin");
                body.run(session, client, round);
                each(session, "commit");
              }
            } finally {
              each(session, "rollback");
            }
            return true;
          });
    }
    for (Future<Boolean> client : threads.invokeAll(clients)) {
      client.get();
    }
  }

  private Future<String> blocked(Callable<String> statement) {
    Future<String> result = threads.submit(statement);
    assertThrows(TimeoutException.class, () -> result.get(200, TimeUnit.MILLISECONDS));
    return result;
  }

  private String counter() throws SQLException {
    return rows(first, "select v from t where k = 0");
  }

  @Test
  void selectForUpdateAndUpdateWaitWithDefaultSettings() throws Exception {
    List<String> conditions = List.of("k = 0", "name = 'row 0'", "k < 1");
    concurrently(
        25,
        (session, _, round) ->
            each(
                session,
                "update t set v = 1 + "
                    + rows(
                        session,
                        "select v from t where " + conditions.get(round % 3) + " for update")
                    + " where k = 0"));
    assertEquals("200", counter());
  }

  @Test
  void aContendedTpcBTransactionMakesFourReads() throws Exception {
    for (String table : List.of("account", "teller", "branch")) {
      each(
          first,
          "create table " + table + "(id int primary key, balance int)",
          "insert into " + table + " values (1, 0)");
    }
    each(first, "create table history(account int, delta int)");
    String add = " set balance = balance + 1 where id = 1";
    try (var driver = new Client(second.unwrap(Database.class))) {
      Callable<String> transfer =
          () -> {
            long reads = 0;
            driver.each("begin");
            for (String sql :
                List.of(
                    "update account" + add,
                    "select balance from account where id = 1",
                    "update teller" + add,
                    "update branch" + add,
                    "insert into history values (1, 1)")) {
              driver.each(sql);
              reads += driver.cost().rounds();
            }
            driver.each("commit");
            return reads + " reads";
          };
      transfer.call(); // loads the definitions
      each(first, "begin", "update branch" + add);
      Future<String> contended = blocked(transfer);
      each(first, "commit");
      assertEquals("4 reads", contended.get());
    }
    assertEquals("3", rows(first, "select balance from branch"));
  }

  @Test
  void aWriteThatRejectsALockedRowDoesNotWaitForIt() throws Exception {
    each(first, "begin", INCREMENT);
    each(second, "begin");
    threads.submit(() -> state(second, INCREMENT + " and v < 0")).get(4, TimeUnit.SECONDS);
    each(first, "commit");
  }

  @Test
  void readCommittedLosesNoUpdateAndFailsNoTransaction() throws Exception {
    everywhere(READ_COMMITTED);
    Set<String> numbers = ConcurrentHashMap.newKeySet();
    concurrently(
        25,
        (session, _, round) -> {
          each(
              session,
              "select * from t where k = 0",
              "insert into log(k) values (0)",
              "select * from log order by id desc limit 10");
          each(
              session,
              "insert into t(k, v) values (" + (100 + round) + ", 0) on conflict do nothing");
          numbers.add(rows(session, INCREMENT + " returning v"));
        });
    assertEquals(200, numbers.size());
    assertEquals("", Local.problems(second, "t, log"));
  }

  @Test
  void upsertsAndChildrenOfABusyParentDoNotFail() throws Exception {
    everywhere(READ_COMMITTED);
    concurrently(
        10,
        (session, client, round) ->
            each(
                session,
                client % 2 == 0
                    ? "insert into log(k) values (0)"
                    : "insert into t values ("
                        + (100 + client * 10 + round)
                        + ", 1, 'row 0') on conflict (name) do update set v = t.v + 1"));
    assertEquals("40", counter());
  }

  @Test
  void eachStatementReadsOneSnapshot() throws Exception {
    everywhere(READ_COMMITTED);
    concurrently(
        15,
        (session, client, _) -> {
          if (client < 3) {
            each(session, INCREMENT, "update t set v = v - 1 where k = 7");
          } else {
            assertEquals(
                "0",
                rows(
                    session,
                    "select (select v from t where k = 0) + (select v from t where name = 'row 7')"));
          }
        });
  }

  @Test
  void skipLockedRunsEachJobOnce() throws Exception {
    each(first, "insert into job select n, 0, 0 from generate_series(1, 1000) s(n)");
    Set<String> done = ConcurrentHashMap.newKeySet();
    concurrently(
        18,
        (session, _, round) -> {
          int batch = round % 2 == 0 ? 1 : 15;
          try (var query = session.createStatement();
              var jobs =
                  query.executeQuery(
                      "select id from job order by id limit "
                          + batch
                          + " for update skip locked")) {
            var ids = new StringJoiner(",").setEmptyValue("0");
            while (jobs.next()) {
              assertTrue(done.add(jobs.getString(1)));
              ids.add(jobs.getString(1));
            }
            each(session, "delete from job where id in (" + ids + ")");
          }
        });
    assertEquals(1_000, done.size());
    assertEquals("0", rows(first, "select count(*) from job"));
  }

  @Test
  void skipLockedWorksInASubqueryWithAnUnindexedOrderAndTies() throws Exception {
    each(first, "insert into job select n, n % 3, 0 from generate_series(1, 100) s(n)");
    concurrently(
        5,
        (session, _, _) ->
            each(
                session,
                "update job set runs = runs + 1 where id in (select id from job where runs = 0 order by rank limit 2 for update skip locked)"));
    assertEquals("80 1", rows(first, "select sum(runs), max(runs) from job"));
  }

  @Test
  void aLimitLocksOnlyTheReturnedRows() throws Exception {
    each(first, "begin");
    assertEquals("7", rows(first, "select k from t order by -k limit 1 for update"));
    assertEquals("6", rows(second, "select k from t where k > 5 for update skip locked"));
    assertEquals("55P03", state(second, "select k from t for update nowait"));
    each(second, "set lock_timeout = '50ms'");
    assertEquals("55P03", state(second, "delete from t where k = 7"));
    each(first, "commit");
    assertEquals("7", rows(second, "select k from t where k = 7 for update nowait"));
  }

  @Test
  void aHandlerCatchesTheLockTimeoutOfAChange() throws Exception {
    each(first, "begin", "select from t where k = 7 for update");
    each(
        second,
        "set lock_timeout = '50ms'",
        "do $$ begin update t set v = 1 where k = 7; exception when lock_not_available then update t set v = 2 where k = 6; end $$");
    each(first, "commit");
    assertEquals("6 2", rows(second, "select k || ' ' || v from t where v > 0"));
  }

  @Test
  void aLockingQueryCanDependOnAnother() throws Exception {
    String query =
        "select k from t where k = (select id from job order by id limit 1 for update skip locked) ";
    each(first, "insert into job select n, 0, 0 from generate_series(1, 30) s(n)", "begin");
    assertEquals("1", rows(first, query + "limit 1 for update"));
    assertEquals("2", rows(second, query + "for update skip locked"));
  }

  @Test
  void skipLockedDoesNotExemptAnotherQueryOfItsTable() throws Exception {
    String startIfNoneRuns =
        "update t set v = 1 where k in (select k from t order by k limit 1 for update skip locked) and (select sum(v) from t) = 0";
    each(second, "begin", startIfNoneRuns);
    each(first, "begin", startIfNoneRuns, "commit");
    assertEquals("40001", state(second, "commit"));
  }

  @Test
  void skipLockedIsSerializableOnRequest() throws Exception {
    for (int i = 0; i < 2; i++) {
      each(
          sessions.get(i),
          "begin isolation level serializable",
          "select id from job for update skip locked",
          "insert into job values (" + i + ", 0, 0)");
    }
    each(first, "commit");
    assertEquals("40001", state(sessions.get(1), "commit"));
  }

  @Test
  void theDriverTakesTheLevelOfSkipLockedFromSql() throws Exception {
    String select = "select id from job for update skip locked";
    int id = 0;
    try (Connection driver = driver()) {
      for (String start :
          List.of(
              "begin isolation level serializable",
              "begin;set transaction isolation level repeatable read",
              "begin",
              "set session characteristics as transaction isolation level serializable;begin;commit;begin")) {
        each(driver, start.split(";", -1));
        each(driver, select, "insert into job values (" + id++ + ", 0, 0)");
        each(first, "insert into job values (" + id++ + ", 0, 0)");
        if (start.equals("begin")) {
          each(driver, "commit");
        } else {
          assertEquals("40001", state(driver, "commit"), start);
        }
      }
    }
  }

  @Test
  void writersOfARowThatWasNeverLockedDoNotBothCommit() throws Exception {
    Connection other = sessions.get(5);
    each(
        first,
        "create table filler(k text primary key)",
        "insert into filler select repeat('x', 3000) || n from generate_series(1, 400) s(n)");
    String last = " where k = repeat('x', 3000) || 99";
    String lock = "select 1 from filler" + last + " for update";
    String beyondTheLimit = "update filler set k = k";
    String book = "insert into job select %d, 0, 0 where not exists (select 1 from job)";
    everywhere(READ_COMMITTED);
    for (String rival :
        List.of(lock, "update filler set k = k" + last, "delete from filler" + last)) {
      each(second, "begin", beyondTheLimit, book.formatted(1));
      each(other, "begin", rival, book.formatted(2));
      String outcomes = state(second, "commit") + " " + state(other, "commit");
      assertTrue(outcomes.matches("ok 40001|40001 ok"), rival + ": " + outcomes);
      assertEquals(1, rows(first, "delete from job returning id").length());
    }
    assertEquals("54000", state(first, "select 1 from filler for update"));
    assertEquals("", Local.problems(second, "filler"));
  }

  @Test
  void aLockOnALargeViewTakesOnlyTheRowsThatItSelects() throws Exception {
    each(
        first,
        "insert into job select n, n, 0 from generate_series(1, 1200) s(n)",
        "create view jobs as select runs + 1 as run, rank, id from job",
        "create view nested as select id, rank from jobs",
        "set lock_timeout = '200ms'");
    each(second, "begin", "select id from job where id = 1200 for update");
    for (String view : List.of("jobs", "nested")) {
      String lock = "select id from " + view + " order by %s limit 1 for update";
      assertEquals("1", rows(first, lock.formatted("id")));
      for (String order : List.of("rank desc", "-rank")) {
        assertEquals("55P03", state(first, lock.formatted(order)), view + " by " + order);
      }
    }
    each(second, "commit", "drop view nested", "drop view jobs");
  }

  @Test
  void aTriggerThatLocksARoomFillsExactlyItsSeats() throws Exception {
    each(
        first,
        "create table room(id int primary key, seats int)",
        "create table booking(id int primary key, room int)",
        "insert into room values (1, 10)",
        """
        create function check_seats() returns trigger language plpgsql as $$
        declare most int;
        begin
          select seats into most from room where id = new.room for update;
          if (select count(*) from booking where room = new.room) >= most then
            return null;
          end if;
          return new;
        end $$""",
        "create trigger check_seats before insert on booking for each row execute function check_seats()");
    everywhere(READ_COMMITTED);
    concurrently(
        4,
        (session, client, round) ->
            each(session, "insert into booking values (" + (10 * client + round) + ", 1)"));
    assertEquals("10", rows(first, "select count(*) from booking"));
  }

  @Test
  void aWriterThatHasLostItsRowToAnotherWaitsWhenItLocksIt() throws Exception {
    Connection other = sessions.get(5);
    each(second, "begin", INCREMENT, "savepoint s");
    each(other, "begin", INCREMENT); // takes the row over after five seconds
    assertEquals("55P03", state(second, "select v from t where k = 0 for update nowait"));
    each(second, "rollback to s", "set lock_timeout = 100");
    assertEquals("55P03", state(second, "select v from t where k = 0 for update"));
  }

  @Test
  void everyFormOfQueryLocksItsRowOrIsRefused() throws Exception {
    each(first, "insert into job values (0, 0, 0)");
    var unlocked = new ArrayList<String>();
    for (String query :
        List.of(
            "select 1 from job, lateral (select * from t where k = job.id) s for update",
            "select 1 from job, lateral (select * from t where k = job.id limit 1) s for update",
            "select 1 from job, lateral (select max(v) from t where k = job.id) s for update",
            "select 1 from (select k from job, lateral (select k from t where k = job.id) s) x for update",
            "select (select v from (select v from t where k = job.id) s for update) from job",
            "select 1 from t, lateral (select * from job where id = t.k) s for update",
            "select 1 from t, lateral (select t.k + 1 as n) s for update",
            "select 1 from job join t on t.v = job.rank for update",
            "select 1 from job join t on t.v + 1 = job.rank + 1 for update of t",
            "select 1 from job join (t join t u using (k)) on t.k = job.id for update",
            "select 1 from job full join t on t.k = job.id for update",
            "select 1 from t, generate_series(0, t.k) for update",
            "select 1 from t, unnest(array[t.k, 1]) for update of t",
            "select generate_series(1, 2) from t for update",
            "select row_number() over () from t for update",
            "select distinct on (v) k from t order by v, k for update",
            "select (select v from t where k = job.id for update) from job",
            "select 1 from job where exists (select from t where k = job.id for update)",
            "select 1 from job where id in (select k from t for update)",
            "select count(*) from (select * from t for update) s",
            "select * from (select k, random() from t) s for update",
            "with w as (select * from t for update) select * from w",
            "with w as materialized (select * from t for update) select * from w, w x",
            "(select k from t) for update",
            "(select k from t order by k limit 1) for update",
            "select k from t union all select id from job for update",
            "select k from t order by v fetch first 1 rows with ties for update",
            "table t for update",
            "insert into log(k) select k from t for update",
            "update job set runs = s.v from (select * from t for update) s where s.k = job.id",
            "declare c cursor for select k from t for update; fetch all from c",
            "do $$ begin perform 1 from t for update; end $$")) {
      each(first, "begin");
      String outcome = state(first, query);
      String rival = state(second, "select 1 from t where k = 0 for update nowait");
      if (!(outcome.equals("ok") ? rival.equals("55P03") : outcome.equals("0A000"))) {
        unlocked.add(query + ": " + outcome + ", " + rival);
      }
      each(first, "rollback");
    }
    assertEquals(List.of(), unlocked);
  }

  @Test
  void aTableLockThatWouldBlockNothingIsRefused() throws Exception {
    for (String mode : List.of("access share", "row share", "row exclusive", "exclusive")) {
      each(first, "begin");
      assertEquals("0A000", state(first, "lock table t in " + mode + " mode"), mode);
      each(first, "rollback");
    }
    each(
        first,
        "begin isolation level repeatable read read only",
        "lock table t in access share mode");
    each(second, "alter table t add column later int", "alter table t drop column later");
    assertEquals("8", rows(first, "select count(*) from t"));
  }

  @Test
  void anExplicitLockIsGrantedAfterALargeUpdate() throws Exception {
    everywhere(READ_COMMITTED);
    each(first, "insert into job select n, 0, 0 from generate_series(1, 10000) s(n)");
    each(second, "begin", "select k from t where k = 1 for update");
    each(first, "begin", "update job set runs = 1");
    assertEquals("0", rows(first, "select k from t where k < 2 for update skip locked"));
    each(first, "select k from t where k > 1 for update");
    assertEquals("1", rows(second, "select k from t for update skip locked"));
    each(second, "commit");
    each(first, "commit");
  }

  @Test
  void successiveHoldersThatDoNotWriteTheRowAllCommit() throws Exception {
    everywhere(READ_COMMITTED);
    concurrently(
        5,
        (session, client, round) ->
            each(
                session,
                List.of(
                        INCREMENT,
                        "select v from t where k = 0 for update",
                        "select v from t where k = 0 for no key update")
                    .get(round % 3),
                "insert into job select " + (10 * client + round) + ", count(*), 0 from job"));
    assertEquals("40", rows(first, "select count(distinct rank) from job"));
  }

  @Test
  void aFetchSizeDoesNotBypassLocks() throws Exception {
    each(first, "begin", INCREMENT);
    try (var query = second.createStatement()) {
      query.setFetchSize(1);
      var free = query.executeQuery("select k from t order by k for update skip locked");
      assertTrue(free.next());
      assertEquals(1, free.getInt(1));
    }
  }

  @Test
  void aRollbackToASavepointReleasesLaterLocksAndReads() throws Exception {
    each(
        second,
        READ_COMMITTED,
        "begin",
        INCREMENT,
        "savepoint s",
        "delete from t where k < 2",
        "rollback to s");
    assertEquals("1", rows(first, "select k from t where k < 2 for update skip locked"));
    each(first, "insert into log(k) values (1)");
    assertEquals("1", rows(second, "select count(*) from log where k = 1"));
    each(second, "commit");
    assertEquals("1", counter());
  }

  @Test
  void anUpsertWaitsBeforeItsConditionRejectsARow() throws Exception {
    everywhere(READ_COMMITTED);
    for (String target : List.of("k", "name")) {
      each(first, "begin", "update t set v = 1 where k = 0");
      Future<String> upsert =
          blocked(
              () ->
                  rows(
                      second,
                      "insert into t values (0, 0, 'row 0') on conflict ("
                          + target
                          + ") do update set v = 2 where t.v = 1 returning v"));
      each(first, "commit");
      assertEquals("2", upsert.get());
    }
  }

  @Test
  void aDeletionDuringAUniqueIndexBuildLeavesNoEntry() throws Exception {
    each(
        first,
        READ_COMMITTED,
        "create table built(k int primary key, v int)",
        "insert into built select k, k from t");
    var script = new ArrayDeque<>(List.of("begin; delete from built where k = 3", "commit"));
    try (Connection builder = driver()) {
      var steps = builder.unwrap(Session.class).steps();
      steps.setRows(2);
      steps.onProgress(
          progress -> {
            if (progress.rows() > 0 && !script.isEmpty()) {
              assertDoesNotThrow(() -> each(first, script.remove()));
            }
          });
      // Without its own read, the session might take the table for empty.
      each(builder, "select * from built", "create unique index built_v on built(v)");
    }
    assertEquals(List.of(), List.copyOf(script));
    assertEquals("7", rows(first, "select count(*) from built"));
    assertEquals("", Local.problems(second, "built"));
  }

  @Test
  void aDeadlockFailsTheYoungerTransaction() throws Exception {
    everywhere(READ_COMMITTED);
    each(first, "begin", INCREMENT, "select pg_sleep(0.2)");
    each(second, "begin", "update t set v = 5 where k = 1");
    Future<String> older =
        blocked(() -> rows(first, "update t set v = v + 1 where k = 1 returning v"));
    assertEquals("40P01", state(second, INCREMENT));
    assertEquals("1", older.get());
    each(first, "commit");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void theStatisticsNameTheWaiterAndTheHolder() throws Exception {
    interleaved.get(); // its wait would be listed too
    each(first, "begin", INCREMENT);
    each(second, "begin", "update t set v = 1 where k = 1");
    Future<String> waiter = blocked(() -> rows(second, INCREMENT + " returning v"));
    List<NodeStats.LockWait> waits = List.of();
    while (waits.isEmpty() && !waiter.isDone()) {
      waits = StatsRoutes.stats(server.node(), User.UNRESTRICTED).lockWaits();
    }
    assertNotEquals(waits.getFirst().transaction(), waits.getFirst().holder().orElseThrow());
    assertEquals(List.of(), StatsRoutes.stats(server.node(), User.UNAUTHENTICATED).lockWaits());
    each(first, "commit");
    assertEquals("2", waiter.get());
    assertTrue(server.node().view().turns().waitedMicros() > 0);
  }

  @Test
  void aDuplicateWaitsForTheFirstInsert() throws Exception {
    everywhere(READ_COMMITTED);
    each(first, "begin", "insert into t values (10, 0, 'new')");
    Future<String> duplicate = blocked(() -> state(second, "insert into t values (11, 0, 'new')"));
    each(first, "commit");
    assertEquals("23505", duplicate.get());
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void aForeignKeyHoldsInEitherOrderOfCommits(String level) throws Exception {
    everywhere("set meridian.read_committed = " + level);
    for (int k : List.of(1, 2)) {
      each(first, "begin", "insert into log(k) values (" + k + ")");
      each(second, "begin", "delete from t where k = " + k);
      each(k == 1 ? first : second, "commit");
      assertEquals("40001", state(k == 1 ? second : first, "commit"));
    }
    assertEquals("", Local.problems(second, "t, log"));
  }

  @Test
  void aCancelledWaiterLeavesTheQueue() throws Exception {
    each(second, "begin", INCREMENT);
    each(first, "begin", "savepoint s", "set local statement_timeout = '200ms'");
    assertEquals("57014", state(first, INCREMENT));
    each(first, "rollback to s", "select v from t where k = 1");
    each(second, "commit");
    assertEquals("1", rows(second, "select v from t where k = 0 for update nowait"));
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void twoConnectionsOnOneThreadDoNotHang() throws Exception {
    assertEquals("40001", interleaved.get());
    assertEquals("1", rows(first, "select v from shared"));
  }

  /// Returns the SQLSTATE of a holder's commit, after its own thread has waited for its row.
  private String interleave() throws Exception {
    try (Connection holder = driver();
        Connection waiter = gateways.getFirst().connect()) {
      each(holder, "begin", "update shared set v = v + 1 where k = 0");
      each(waiter, "begin", "update shared set v = v + 1 where k = 0", "commit");
      return state(holder, "commit");
    }
  }

  @Test
  void aCascadeValidatesTheRowThatItHasRejected() throws Exception {
    each(
        first,
        READ_COMMITTED,
        "create table pair(a int, b int, primary key(a, b))",
        "create table part(a int primary key, b int, foreign key(a, b) references pair on delete cascade)",
        "insert into pair values (1, 1), (1, 2)",
        "insert into part values (1, 1)",
        "begin",
        "delete from pair where a = 1 and b = 2");
    each(second, "update part set b = 2 where a = 1");
    // The commit conflicts, and the replay of the gateway then finds the row.
    each(first, "commit");
    assertEquals("0", rows(second, "select count(*) from part"));
  }

  @Test
  void readCommittedNoticesADroppedIndex() throws Exception {
    each(
        first,
        "create index t_v on t(v)",
        READ_COMMITTED,
        "begin",
        "select count(*) from t where v = 0");
    each(second, "drop index t_v");
    assertEquals("8", rows(first, "select count(*) from t where v = 0"));
    each(first, "commit");
  }

  @Test
  void mergeNoticesAReplacedSource() throws Exception {
    each(second, "create table src(k int primary key, v int)");
    each(
        first,
        "drop table src",
        "create table src(k int primary key, v int)",
        "insert into src values (0, 9)");
    each(second, "merge into t using src on t.k = src.k when matched then update set v = src.v");
    assertEquals("9", counter());
  }

  @Test
  void skipLockedDoesNotExemptTheScanOfItsUpdate() throws Exception {
    String unless = " and k not in (select k from t where k = 99 for update skip locked)";
    each(first, "update t set v = k % 2");
    each(second, "begin", "update t set v = 1 where v = 0" + unless);
    each(first, "begin", "update t set v = 0 where v = 1" + unless, "commit");
    assertEquals("40001", state(second, "commit"));
  }

  @Test
  void anOuterJoinLocksOnlyItsPreservedSide() throws Exception {
    String join = "select t.v from t left join log on t.k = log.k for update";
    assertEquals("0A000", state(first, join));
    each(first, "begin", join + " of t");
    assertEquals("55P03", state(second, "select v from t where k = 0 for update nowait"));
  }

  @Test
  void forUpdateLocksTheRowsBehindAViewOrSubquery() throws Exception {
    each(
        first,
        "create view low as select k, v from t where k < 5",
        "create view lower as select * from low where k < 4");
    String free = "select k from t where k < 3 order by k for update skip locked";
    for (String source : List.of("low", "lower", "(select * from t) s")) {
      String query = "select v from " + source + " where k = 1";
      each(first, "begin", query + " for update");
      assertEquals("0;2", rows(second, free), source);
      each(first, "commit", "begin", query);
      assertEquals("0;1;2", rows(second, free), source);
      each(first, "commit");
    }
    each(first, "begin", "select 1 from t, (select * from t) s where t.k = 0 for update of t");
    assertEquals("1;2", rows(second, free));
    each(first, "commit");
    concurrently(
        2,
        (session, client, round) ->
            each(
                session,
                "update t set v = 1 + "
                    + rows(session, "select v from low where k = 0 for update")
                    + " where k = 0"));
    assertEquals("16", rows(first, "select v from t where k = 0"));
    each(first, "drop view lower, low");
  }

  @Test
  void forUpdateLocksOnlyTheRowsOfALimitedSubqueryAndNoneOfAWithQuery() throws Exception {
    String next = "select s.k from (select k from t order by k limit 1) s for update";
    each(first, "begin", next);
    assertEquals("1", rows(second, next + " skip locked"));
    each(
        first,
        "commit",
        "begin",
        "with w as (select k from t) select 1 from t, w where t.k = 0 for update");
    assertEquals("1", rows(second, next + " skip locked"));
    assertEquals(
        "1",
        rows(
            second, "select k from (select k from t) s order by k limit 1 for update skip locked"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void concurrentStatementsAllCount(String level) throws Exception {
    everywhere("set meridian.read_committed = " + level);
    concurrently(
        5,
        (session, _, _) ->
            each(
                session,
                "commit",
                INCREMENT,
                "insert into t values (99, 1) on conflict (k) do update set v = t.v + 1",
                "begin"));
    assertEquals("40;40", rows(first, "select v from t where k in (0, 99)"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void aWaitingUpdateContinuesWithTheHoldersResult(String level) throws Exception {
    everywhere("set meridian.read_committed = " + level, "begin");
    each(first, "select * from t where k = 0 for update", INCREMENT);
    Future<String> waiting = blocked(() -> rows(second, INCREMENT + " returning v"));
    each(first, "commit");
    assertEquals("2", waiting.get());
    each(second, "commit");
  }

  @Test
  void readCommittedSeesNewCommitsAndIgnoresTheRowsThatItOnlyRead() throws Exception {
    each(second, READ_COMMITTED, "begin");
    assertEquals("0", rows(second, "select sum(v) from t"));
    each(first, INCREMENT);
    assertEquals("1", rows(second, "select sum(v) from t"));
    each(second, "update t set v = 5 where k = 1", "insert into log(k) values (0)");
    each(first, INCREMENT);
    assertEquals("ok", state(second, "commit"));
  }

  @Test
  void aFailedTransactionReleasesItsLocks() throws Exception {
    String lock = "select v from t where k = 0 for update";
    each(first, "begin", lock);
    Future<String> waiting = blocked(() -> rows(second, lock));
    assertEquals("22012", state(first, "select 1 / 0"));
    assertEquals("0", waiting.get(30, TimeUnit.SECONDS));
  }

  @Test
  void aFunctionHandlesALockThatIsNotAvailable() throws Exception {
    each(
        first,
        """
        create function try_lock(wanted int) returns text language plpgsql as $$
        begin
          perform 1 from t where k = wanted for update nowait;
          return 'locked';
        exception when lock_not_available then
          return 'busy';
        end $$""",
        "begin",
        "select 1 from t where k = 0 for update");
    each(second, "begin");
    assertEquals("busy locked", rows(second, "select try_lock(0), try_lock(1)"));
    assertEquals(
        "2", rows(sessions.get(1), "select k from t order by k limit 1 for update skip locked"));
    each(second, "commit");
  }
}
