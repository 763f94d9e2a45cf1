package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import meridian.gateway.access.CallerConnectionPool;
import meridian.sql.Local;
import meridian.sql.postgres.Postgres;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Bounds the cost of analytical queries by counts that do not depend on the machine: the rows read
/// from the store, and the bytes allocated, which also grow with the work on rows in memory.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WarehouseQueriesTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Pattern QUERY =
      Pattern.compile("-- (\\d+): (\\d+) rows, (\\d+) MB\n([^;]+);");
  private static final Pattern DECIMAL = Pattern.compile("\\d+\\.\\d+");

  private final WarehouseData data = new WarehouseData();
  private final Local store = new Local(1_000);
  private final AtomicLong sessionThread = new AtomicLong();
  private final AtomicLong rowsRead = new AtomicLong();
  private TestGateway gateway;
  private Connection client;

  record Query(int number, long rowsMax, long megabytesMax, String sql) {
    @Override
    public String toString() {
      return "query " + number;
    }
  }

  static List<Query> queries() throws IOException {
    try (InputStream in = WarehouseQueriesTest.class.getResourceAsStream("warehouse-queries.sql")) {
      List<Query> all =
          QUERY
              .matcher(new String(in.readAllBytes(), UTF_8))
              .results()
              .map(
                  one ->
                      new Query(
                          Integer.parseInt(one.group(1)),
                          Long.parseLong(one.group(2)),
                          Long.parseLong(one.group(3)),
                          one.group(4)))
              .toList();
      assertEquals(22, all.size());
      return all;
    }
  }

  @BeforeAll
  void load() throws IOException, SQLException {
    gateway =
        new TestGateway(
            new CallerConnectionPool(
                (_, _) -> {
                  sessionThread.set(Thread.currentThread().threadId());
                  return store.database();
                }));
    client = gateway.connect();
    data.load(client);
    store
        .transport()
        .lose(
            0,
            request -> false,
            reply -> {
              if (reply instanceof ClientMessage.ReadDone done) {
                done.results().stream()
                    .flatMap(result -> result.pages().stream())
                    .forEach(page -> rowsRead.addAndGet(page.rows().size()));
              }
              return false;
            });
  }

  @AfterAll
  void close() throws SQLException {
    client.close();
    gateway.close();
  }

  @ParameterizedTest
  @MethodSource("queries")
  void aQueryStaysWithinItsCounts(Query query) throws SQLException {
    rowsRead.set(0);
    long before = THREADS.getThreadAllocatedBytes(sessionThread.get());
    String result = Local.rows(client, query.sql());
    long megabytes = (THREADS.getThreadAllocatedBytes(sessionThread.get()) - before) / 1_000_000;
    assertFalse(result.isEmpty() || result.equals("null"), "the data gives no result");
    assertTrue(
        rowsRead.get() > 0
            && rowsRead.get() <= query.rowsMax()
            && megabytes <= query.megabytesMax(),
        query
            + ": "
            + rowsRead
            + " rows, "
            + megabytes
            + " MB\n"
            + Local.rows(client, "explain " + query.sql()).replace(';', '\n'));
  }

  @Test
  void theResultsAreThoseOfPostgres() throws IOException, SQLException {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    try (var server = new Postgres(Postgres.programs().get());
        Connection postgres = server.connect()) {
      data.load(postgres);
      for (Query query : queries()) {
        assertEquals(rounded(postgres, query), rounded(client, query), query.toString());
      }
    }
  }

  private static String rounded(Connection database, Query query) throws SQLException {
    return DECIMAL
        .matcher(Local.rows(database, query.sql()))
        .replaceAll(
            number ->
                new BigDecimal(number.group(), new MathContext(11))
                    .stripTrailingZeros()
                    .toPlainString());
  }
}
