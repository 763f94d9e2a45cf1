package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import meridian.gateway.access.CallerConnectionPool;
import meridian.sql.Local;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Counts the bytes that a session's thread allocates to execute a prepared statement. The counts
/// are upper bounds, since tests run without the optimizing compiler's escape analysis.
@Tag("slow")
@Isolated
class PreparedCostTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int EXECUTIONS = 200;
  private static final String SELECT = "select balance from account where id = $1";

  private final AtomicLong sessionThread = new AtomicLong();

  @Test
  void aPointSelectAllocatesLittleAndDoesNotReadItsTextAgain() throws Exception {
    var callers =
        new CallerConnectionPool(
            (_, _) -> {
              sessionThread.set(Thread.currentThread().threadId());
              return new Local(1_000).database();
            });
    try (var gateway = new TestGateway(callers);
        WireClient client = WireClient.login(gateway)) {
      client.ask("create table account(id int primary key, balance int)");
      client.ask("insert into account values (1, 7)");
      long plain = bytesPerExecution(client, "plain", SELECT);
      assertTrue(plain > 1_000 && plain < 22_000, plain + " bytes");
      // The parentheses add tokens, but nothing to the plan.
      String padded = SELECT.replace("$1", "(".repeat(100) + "$1" + ")".repeat(100));
      long more = bytesPerExecution(client, "padded", padded) - plain;
      assertTrue(more < 500, more + " bytes");
    }
  }

  @Test
  void aStatementWithATimeoutStartsNoTimerOfItsOwn() throws Exception {
    try (var gateway =
            new TestGateway(new CallerConnectionPool((_, _) -> new Local(1_000).database()));
        WireClient client = WireClient.login(gateway)) {
      client.ask("select 1");
      long before = schedulerWaits();
      for (int i = 0; i < EXECUTIONS; i++) {
        client.ask("select 1");
      }
      long waits = schedulerWaits() - before;
      assertTrue(waits < EXECUTIONS / 10, waits + " waits");
    }
  }

  /// Counts how often the thread that runs the timers has gone to sleep.
  private static long schedulerWaits() {
    return Stream.of(THREADS.getThreadInfo(THREADS.getAllThreadIds()))
        .filter(
            thread ->
                thread != null
                    && thread.getThreadName().equals("ForkJoinPool.commonPool-delayScheduler"))
        .findAny()
        .orElseThrow()
        .getWaitedCount();
  }

  private long bytesPerExecution(WireClient client, String name, String sql) throws Exception {
    client.ask("> P " + name + " " + sql + " | D S " + name + " | S");
    String execution = "> B - " + name + " 1 | E - 0 | S";
    long least = Long.MAX_VALUE;
    // The least of several rounds excludes those that have planned the statement.
    for (int round = 0; round < 5; round++) {
      long before = THREADS.getThreadAllocatedBytes(sessionThread.get());
      for (int i = 0; i < EXECUTIONS; i++) {
        assertEquals("2, D 7, C SELECT 1, Z I", client.ask(execution));
      }
      least = Math.min(least, THREADS.getThreadAllocatedBytes(sessionThread.get()) - before);
    }
    return least / EXECUTIONS;
  }
}
