package meridian.bench.suite;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import meridian.bench.BenchmarkException;

/// Runs pgbench's built-in scripts over Meridian's JDBC driver, with prepared statements.
final class JdbcPgbench implements AutoCloseable {
  enum Script {
    TPCB,
    SELECT;

    /// A prefix of its name in pgbench, which accepts that.
    String title() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  interface Connector {
    Connection connect() throws SQLException;

    /// Connects with the driver among some libraries, which may be those of another release.
    static Connector of(ClassLoader libraries, String endpoint) {
      Driver driver =
          ServiceLoader.load(Driver.class, libraries).stream()
              .filter(one -> one.type().getName().startsWith("meridian.jdbc."))
              .findFirst()
              .orElseThrow(() -> new IllegalStateException("the release has no JDBC driver"))
              .get();
      return () -> {
        // The driver's libraries find their services through this loader.
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        thread.setContextClassLoader(libraries);
        try {
          return driver.connect("jdbc:meridian://" + endpoint, new Properties());
        } finally {
          thread.setContextClassLoader(own);
        }
      };
    }
  }

  private static final int ACCOUNTS_PER_BRANCH = 100_000;
  private static final int TELLERS_PER_BRANCH = 10;
  private static final int DELTA_MAX = 5_000;
  private static final String SERIALIZATION_FAILURE = "40001";
  private static final String BALANCE = "SELECT abalance FROM pgbench_accounts WHERE aid = ?";

  private final Connection connection;
  private final int scale;
  private final Map<String, PreparedStatement> statements = new LinkedHashMap<>();

  private JdbcPgbench(Connector connector, int scale) throws SQLException {
    this.connection = connector.connect();
    this.scale = scale;
  }

  /// Returns transactions per second, excluding the time to connect.
  static double perSecond(Connector connector, int scale, Script script, int clients, Duration time)
      throws BenchmarkException, InterruptedException {
    List<JdbcPgbench> all = new ArrayList<>();
    try {
      while (all.size() < clients) {
        all.add(new JdbcPgbench(connector, scale));
      }
      Queue<JdbcPgbench> unassigned = new ConcurrentLinkedQueue<>(all);
      var committed = new AtomicLong();
      long start = System.nanoTime();
      new WorkerThreads(
              clients,
              () ->
                  committed.addAndGet(unassigned.remove().runUntil(script, start + time.toNanos())))
          .await();
      return committed.get() * 1e9 / (System.nanoTime() - start);
    } catch (SQLException failure) {
      throw new BenchmarkException("cannot connect over JDBC: " + failure.getMessage(), failure);
    } finally {
      all.forEach(JdbcPgbench::close);
    }
  }

  private long runUntil(Script script, long endNanos) {
    try {
      connection.setAutoCommit(script == Script.SELECT);
      long committed = 0;
      for (; System.nanoTime() < endNanos; committed++) {
        switch (script) {
          case SELECT -> execute(BALANCE, randomId(ACCOUNTS_PER_BRANCH));
          case TPCB ->
              deposit(randomId(ACCOUNTS_PER_BRANCH), randomId(TELLERS_PER_BRANCH), randomId(1));
        }
      }
      return committed;
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }

  /// Runs one TPC-B transaction. Retries use the same parameters, as in pgbench.
  private void deposit(int account, int teller, int branch) throws SQLException {
    int delta = ThreadLocalRandom.current().nextInt(-DELTA_MAX, DELTA_MAX + 1);
    while (true) {
      try {
        execute(
            "UPDATE pgbench_accounts SET abalance = abalance + ? WHERE aid = ?", delta, account);
        execute(BALANCE, account);
        execute("UPDATE pgbench_tellers SET tbalance = tbalance + ? WHERE tid = ?", delta, teller);
        execute("UPDATE pgbench_branches SET bbalance = bbalance + ? WHERE bid = ?", delta, branch);
        execute(
            "INSERT INTO pgbench_history (tid, bid, aid, delta, mtime) VALUES (?, ?, ?, ?, CURRENT_TIMESTAMP)",
            teller,
            branch,
            account,
            delta);
        connection.commit();
        return;
      } catch (SQLException failure) {
        if (!SERIALIZATION_FAILURE.equals(failure.getSQLState())) {
          throw failure;
        }
        connection.rollback();
      }
    }
  }

  private int randomId(int perBranch) {
    return 1 + ThreadLocalRandom.current().nextInt(perBranch * scale);
  }

  private void execute(String sql, int... parameters) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      statements.put(sql, statement);
    }
    for (int i = 0; i < parameters.length; i++) {
      statement.setInt(i + 1, parameters[i]);
    }
    boolean found =
        statement.execute() ? statement.getResultSet().next() : statement.getUpdateCount() == 1;
    if (!found) {
      throw new SQLException("expected one row: " + sql);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }
}
