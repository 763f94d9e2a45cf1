package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import meridian.jdbc.MeridianDriver;
import meridian.sql.h2.ClassifiedStatement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Statements that compute for longer than the connection's timeout.
class StatementDeadlineTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String QUERY = "select count(*) from t a, t b";

  @Test
  @Tag("slow")
  void aLateResultIsUsedIfItsReadsAreCurrent() throws SQLException {
    try (var store = new Local(1_000);
        Connection other = store.connect()) {
      each(other, "create table t(n int)", "insert into t values (1)");
      assertEquals("1", rows(other, QUERY));
      try (var session = new SqlSession(store.database().withTimeout(TIMEOUT))) {
        assertEquals("1", slowQuery(session, QUERY, other, "select 1"));
        SQLException outdated =
            assertThrows(
                SQLException.class,
                () -> slowQuery(session, QUERY, other, "insert into t values (2)"));
        assertEquals("54000", outdated.getSQLState(), "the driver then reads a snapshot");
        String locking = QUERY + " where not pg_advisory_unlock(a.n)";
        SQLException late =
            assertThrows(
                SQLException.class,
                () -> slowQuery(session, locking, other, "insert into t values (3)"));
        assertEquals("40001", late.getSQLState(), late.getMessage());
      }
    }
  }

  @Test
  @Tag("slow")
  void aLongerTimeoutAlsoAppliesWithinATransaction() throws SQLException {
    try (var store = new Local(1_000);
        Connection other = store.connect()) {
      each(other, "create table t(n int)", "insert into t values (1)");
      try (Connection c = MeridianDriver.connect(store.database().withTimeout(TIMEOUT))) {
        c.unwrap(SqlSession.class).setDefaultTimeout(Duration.ofMinutes(5));
        each(c, "begin");
        long dueNanos = System.nanoTime() + TIMEOUT.plusMillis(500).toNanos();
        store.transport().lose(0, request -> dueNanos - System.nanoTime() > 0, reply -> false);
        assertEquals("1", rows(c, QUERY));
        each(c, "commit");
      }
    }
  }

  /// H2 reads so few rows without checking for a cancellation, which leaves that to the sort.
  @ParameterizedTest
  @CsvSource({
    "median(-x)::int, -5",
    "percentile_disc(0.5) within group (order by x), 5",
    "percentile_cont(0.25) within group (order by x desc)::int, 7",
    "(median(x) over ())::int, 5"
  })
  void theSortOfAnAggregateCanBeCancelled(String call, String expected) throws SQLException {
    try (var store = new Local(1_000);
        var session = new SqlSession(store.database())) {
      ClassifiedStatement plan =
          session.plan("select " + call + " from system_range(1, 9) where random() < 2 limit 1");
      SqlSession.Work<String> query = () -> rows(session.h2(), plan.h2Sql());
      assertEquals(expected, session.execute(plan, query));

      session.engine().cancel();
      SQLException ended = assertThrows(SQLException.class, () -> session.execute(plan, query));
      assertEquals("57014", ended.getSQLState());
      assertTrue(
          Stream.of(ended.getStackTrace())
              .anyMatch(frame -> frame.getClassName().endsWith("SortingAggregate")),
          "cancelled outside the sort");
      session.engine().clearCancellation();
      assertEquals(expected, session.execute(plan, query));
    }
  }

  private static String slowQuery(
      SqlSession session, String query, Connection other, String meanwhile) throws SQLException {
    ClassifiedStatement plan = session.plan(query);
    return session.execute(
        plan,
        () -> {
          String count = rows(session.h2(), plan.h2Sql());
          if (!count.equals("0")) { // Earlier runs only discover the keys to read.
            each(other, meanwhile);
            long dueNanos = System.nanoTime() + TIMEOUT.toNanos();
            while (dueNanos - System.nanoTime() > 0) {
              LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
          }
          return count;
        });
  }
}
