package meridian.gateway.pg;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.gateway.access.TestServer;
import meridian.model.Loops;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares READ COMMITTED with PostgreSQL's on the anomalies of Martin Kleppmann's Hermitage.
@Tag("slow")
class HermitageTest {
  /// A step has its session's number, with `!` if it blocks. `r` reads, and `w` writes, a row.
  private static final String SCHEDULES =
      """
      G0; 0 w 1 11; 1! w 1 12; 0 w 2 21; 0 commit; 1 w 2 22; 1 commit
      G1a; 0 w 1 99; 1 r 1; 0 rollback; 1 r 1; 1 commit
      G1b; 0 w 1 99; 1 r 1; 0 w 1 11; 0 commit; 1 r 1; 1 commit
      G1c; 0 w 1 11; 1 w 2 22; 0 r 2; 1 r 1; 0 commit; 1 commit
      OTV; 0 w 1 11; 0 w 2 19; 1! w 1 12; 0 commit; 2 r 1; 1 w 2 18; 2 r 2; 1 commit; 2 r 2; 2 r 1; 2 commit
      PMP; 0 where v = 30; 1 insert into t values (3, 30); 1 commit; 0 where v % 3 = 0; 0 commit
      PMP-write; 0 update t set v = v + 10; 1! delete from t where v = 20; 0 commit; 1 where v = 20; 1 commit
      P4; 0 r 1; 1 r 1; 0 w 1 11; 1! w 1 12; 0 commit; 1 commit
      G-single; 0 r 1; 1 w 1 12; 1 w 2 18; 1 commit; 0 r 2; 0 commit
      G-single-predicate; 0 where v % 5 = 0; 1 update t set v = 12 where v = 10; 1 commit; 0 where v % 3 = 0; 0 commit
      G-single-write; 0 r 1; 1 w 1 12; 1 w 2 18; 1 commit; 0 delete from t where v = 20; 0 commit
      G2-item; 0 where k < 3; 1 where k < 3; 0 w 1 11; 1 w 2 21; 0 commit; 1 commit
      G2; 0 where v % 3 = 0; 1 where v % 3 = 0; 0 insert into t values (3, 30); 1 insert into t values (4, 42); 0 commit; 1 commit
      G2-three; 0 where true; 1 w 2 25; 1 commit; 2 where true; 2 commit; 0 w 1 0; 0 commit
      """;

  @Test
  void onlyAStatementThatHasWaitedDiffers(@TempDir Path folder) throws Exception {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    try (var postgres = new Postgres(Postgres.programs().orElseThrow());
        var server = new TestServer(folder);
        var gateway = new TestGateway(server.callers())) {
      Map<String, String> expected = results(() -> postgres.connect(""));
      // PostgreSQL rechecks only the row that it waited for. Meridian repeats the statement, and so
      // also deletes the row that matches now.
      assertEquals("[2, 0, 0, [20], 0] 50", expected.put("PMP-write", "[2, 1, 0, [], 0] 30"));
      assertEquals(expected, results(gateway::connect));
    }
  }

  private static Map<String, String> results(Callable<Connection> connect) throws Exception {
    Map<String, String> results = new LinkedHashMap<>();
    try (Connection a = connect.call();
        Connection b = connect.call();
        Connection c = connect.call();
        var threads = Executors.newCachedThreadPool()) {
      List<Connection> sessions = List.of(a, b, c);
      each(a, "create table t(k int primary key, v int)");
      for (String schedule : SCHEDULES.lines().toList()) {
        each(a, "delete from t", "insert into t values (1, 10), (2, 20)");
        for (Connection session : sessions) {
          each(session, "rollback", "set meridian.read_committed = on", "begin");
        }
        List<String> steps = List.of(schedule.split("; ", -1));
        List<Future<String>> answers = new ArrayList<>();
        Map<Connection, Future<String>> blocked = new HashMap<>();
        for (String step : steps.subList(1, steps.size())) {
          Connection session = sessions.get(step.charAt(0) - '0');
          if (blocked.containsKey(session)) {
            // The driver unlocks the connection before the blocked step's thread has finished.
            blocked.remove(session).get();
          }
          answers.add(threads.submit(() -> run(session, step.substring(2).strip())));
          if (step.charAt(1) == '!') {
            blocked.put(session, answers.getLast());
            assertThrows(
                TimeoutException.class,
                () -> answers.getLast().get(200, TimeUnit.MILLISECONDS),
                schedule);
          } else {
            answers.getLast().get();
          }
        }
        results.put(
            steps.getFirst(),
            Loops.map(answers, Future::resultNow) + " " + rows(a, "select sum(v) from t"));
      }
    }
    return results;
  }

  private static String run(Connection session, String step) throws SQLException {
    String sql =
        step.replaceFirst("^w (.) (.*)", "update t set v = $2 where k = $1")
            .replaceFirst("^r (.)", "where k = $1")
            .replaceFirst("^where .*", "select v from t $0 order by k");
    try (Statement statement = session.createStatement()) {
      return statement.execute(sql)
          ? rows(statement.getResultSet()).toString()
          : Integer.toString(statement.getUpdateCount());
    }
  }
}
