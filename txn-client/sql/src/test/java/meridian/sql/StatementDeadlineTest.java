package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.sql.engine.Client;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements that compute for longer than the connection's timeout, or than their own.
@Tag("slow")
@Timeout(60)
class StatementDeadlineTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String QUERY = "select count(*) from t a, t b";

  /// Reads the table, and then computes for three seconds.
  private static final String SLOW_QUERY =
      """
      with recursive spin(n, done) as (
        select count(*), false from t a, t b
        union all
        select n, clock_timestamp() > now() + interval '3s' from spin where not done)
      select n from spin where done""";

  @AutoClose private final Local store = new Local(1_000);
  private final Client other = new Client(store.database());

  @BeforeEach
  void create() {
    other.each("create table t(n int)", "insert into t values (1)");
  }

  @Test
  void aLateResultIsUsedIfItsReadsAreCurrent() {
    try (var client = new Client(store.database().withTimeout(TIMEOUT))) {
      assertEquals("1", client.rows(SLOW_QUERY));
    }
  }

  @Test
  void aLateQueryWhoseRowsHaveChangedReadsASnapshot() {
    try (var client = new Client(store.database().withTimeout(TIMEOUT))) {
      client.each(QUERY);
      var change =
          CompletableFuture.runAsync(
              () -> other.each("insert into t values (2)"),
              CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS));
      assertEquals("4", client.rows(SLOW_QUERY));
      change.join();
    }
  }

  @Test
  void aLongerTimeoutAlsoAppliesWithinATransaction() {
    try (var client = new Client(store.database().withTimeout(TIMEOUT))) {
      client.session.setClientTimeout(Duration.ofMinutes(5));
      client.each(QUERY, "begin");
      long dueNanos = System.nanoTime() + TIMEOUT.plusMillis(500).toNanos();
      store.transport().lose(0, _ -> dueNanos - System.nanoTime() > 0, _ -> false);
      assertEquals("1", client.rows(QUERY));
      client.each("commit");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "percentile_disc(0.5) within group (order by x)",
        "percentile_cont(0.25) within group (order by x desc)",
        "count(distinct x)",
        "sum(x) over (order by -x)"
      })
  void anAggregateThatSortsCanBeCanceled(String call) {
    other.each("set statement_timeout = 50");
    assertEquals(
        "57014", other.state("select " + call + " from generate_series(1, 1000000000) x limit 1"));
    other.each("reset statement_timeout", "select " + call + " from generate_series(1, 9) x");
  }
}
