package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.gateway.access.TestServer;
import meridian.sql.engine.Client;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs concurrent sessions of `meridian.sql.engine`, without retry code, against a real server. A
/// parameter of a test is the value of `meridian.read_committed`.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EngineLocksTest {
  private static final String INCREMENT = "UPDATE t SET v = v + 1 WHERE k = 0";
  private static final int ROUNDS = 10;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Client> sessions = new ArrayList<>();
  private TestServer server;
  private Database database;
  private Client first;
  private Client second;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = new TestServer(folder);
    database = Meridian.connect(server.uri());
    Stream.generate(() -> new Client(database)).limit(4).forEach(sessions::add);
    first = sessions.get(0);
    second = sessions.get(1);
    first.each(
        "CREATE TABLE t (k int PRIMARY KEY, v int)",
        "CREATE TABLE child (id serial PRIMARY KEY, k int REFERENCES t)");
  }

  @BeforeEach
  void reset() {
    everywhere("ROLLBACK", "RESET ALL");
    first.each(
        "DELETE FROM child",
        "DELETE FROM t",
        "INSERT INTO t SELECT n, 0 FROM generate_series(0, 39) n");
  }

  @AfterAll
  void stop() throws Exception {
    threads.shutdownNow();
    sessions.forEach(Client::close);
    database.close();
    server.close();
  }

  private void everywhere(String... statements) {
    sessions.forEach(session -> session.each(statements));
  }

  private void concurrently(Consumer<Client> round) throws Exception {
    var running = new ArrayList<Future<?>>();
    for (Client session : sessions) {
      running.add(
          threads.submit(() -> Stream.generate(() -> session).limit(ROUNDS).forEach(round)));
    }
    for (Future<?> one : running) {
      one.get(50, TimeUnit.SECONDS);
    }
  }

  /// Starts a statement that must wait, and returns its SQLSTATE.
  private Future<String> blocked(Client session, String sql) {
    Future<String> state = threads.submit(() -> session.state(sql));
    assertThrows(TimeoutException.class, () -> state.get(300, TimeUnit.MILLISECONDS));
    return state;
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void concurrentIncrementsAllCount(String level) throws Exception {
    everywhere("SET meridian.read_committed = " + level);
    concurrently(session -> session.each(INCREMENT));
    concurrently(
        session ->
            session.each("INSERT INTO t VALUES (99, 1) ON CONFLICT (k) DO UPDATE SET v = t.v + 1"));
    concurrently(
        session -> {
          session.each("BEGIN");
          int seen = Integer.parseInt(session.rows("SELECT v FROM t WHERE k = 0 FOR UPDATE"));
          session.each("UPDATE t SET v = %d WHERE k = 0".formatted(seen + 1), "COMMIT");
        });
    assertEquals("80;40", first.rows("SELECT v FROM t WHERE k IN (0, 99) ORDER BY k"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void workersTakeEachJobOnce(String level) throws Exception {
    everywhere("SET meridian.read_committed = " + level);
    concurrently(
        session -> {
          session.each("BEGIN");
          String job =
              session.rows("SELECT k FROM t WHERE v = 0 ORDER BY k LIMIT 1 FOR UPDATE SKIP LOCKED");
          session.each("UPDATE t SET v = v + 1 WHERE k = " + job, "COMMIT");
        });
    assertEquals("1|1", first.rows("SELECT min(v), max(v) FROM t"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void aWaitingUpdateContinuesWithTheHoldersResult(String level) throws Exception {
    everywhere("SET meridian.read_committed = " + level, "BEGIN");
    first.each("SELECT * FROM t WHERE k = 0 FOR UPDATE", INCREMENT);
    Future<String> waiting = blocked(second, INCREMENT);
    first.each("COMMIT");
    assertEquals("ok", waiting.get());
    second.each("COMMIT");
    assertEquals("2", first.rows("SELECT v FROM t WHERE k = 0"));
  }

  @Test
  void aLockedRowIsSkippedRefusedOrAwaitedUntilALimit() throws Exception {
    String lock = "SELECT k FROM t WHERE k < 3 ORDER BY k LIMIT 2 FOR UPDATE";
    first.each("BEGIN", "SELECT * FROM t WHERE k = 0 FOR UPDATE");
    assertEquals("1;2", second.rows(lock + " SKIP LOCKED"));
    assertEquals("55P03", second.state(lock + " NOWAIT"));
    second.each("SET lock_timeout = 100");
    assertEquals("55P03", second.state(lock));
    second.each("RESET lock_timeout", "SET statement_timeout = 100");
    assertEquals("57014", second.state(lock));
    second.each("RESET statement_timeout", "BEGIN", "SAVEPOINT s");
    Future<String> waiting = blocked(second, lock);
    second.session.cancel();
    assertEquals("57014", waiting.get());
    first.each("ROLLBACK");
    second.each("ROLLBACK TO s");
    assertEquals("0;1", second.rows(lock));
  }

  @Test
  void aDeadlockFailsOneTransaction() throws Exception {
    first.each("BEGIN", "SELECT * FROM t WHERE k = 0 FOR UPDATE");
    second.each("BEGIN", "SELECT * FROM t WHERE k = 1 FOR UPDATE");
    Future<String> waiting = blocked(first, "SELECT * FROM t WHERE k = 1 FOR UPDATE");
    String closing = second.state("SELECT * FROM t WHERE k = 0 FOR UPDATE");
    assertEquals(List.of("40P01", "ok"), Stream.of(closing, waiting.get()).sorted().toList());
  }

  @Test
  void readCommittedSeesNewCommitsAndIgnoresTheRowsThatItOnlyRead() {
    first.each("SET meridian.read_committed = on", "BEGIN");
    assertEquals("0", first.rows("SELECT sum(v) FROM t"));
    second.each(INCREMENT);
    assertEquals("1", first.rows("SELECT sum(v) FROM t"));
    first.each("UPDATE t SET v = 5 WHERE k = 1", "INSERT INTO child (k) VALUES (0)");
    second.each(INCREMENT);
    assertEquals("ok", first.state("COMMIT"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void aForeignKeyHoldsInEitherOrderOfCommits(String level) {
    everywhere("SET meridian.read_committed = " + level);
    for (int k : List.of(1, 2)) {
      first.each("BEGIN", "INSERT INTO child (k) VALUES (%d)".formatted(k));
      second.each("BEGIN", "DELETE FROM t WHERE k = " + k);
      (k == 1 ? first : second).each("COMMIT");
      assertEquals("40001", (k == 1 ? second : first).state("COMMIT"));
    }
    assertTrue(first.rows("SELECT * FROM child WHERE k NOT IN (SELECT k FROM t)").isEmpty());
  }
}
