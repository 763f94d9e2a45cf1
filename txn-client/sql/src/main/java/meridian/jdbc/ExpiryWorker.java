package meridian.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.function.BiConsumer;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.ExpiryPolicy;

/// Polls all tables that have an expiry policy, until its thread is interrupted or its database is
/// dropped.
final class ExpiryWorker implements Runnable {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /// The pause after a permanent failure, so that a user without privileges does not flood the
  /// audit log.
  private static final Duration FAILURE_PAUSE = Duration.ofMinutes(1);

  private final Database database;
  private final DatabaseId id;
  private final BiConsumer<System.Logger.Level, String> log;

  ExpiryWorker(Database database, DatabaseId id, BiConsumer<System.Logger.Level, String> log) {
    this.id = id;
    this.database = database.newSession();
    this.log = log;
  }

  @Override
  public void run() {
    try {
      while (true) {
        try {
          poll();
        } catch (SQLException | RuntimeException failed) {
          if (failed instanceof SQLException sql && "3D000".equals(sql.getSQLState())) {
            return;
          }
          Thread.sleep(report("all tables", failed));
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void poll() throws SQLException, InterruptedException {
    var tables = new HashMap<ExpiryPolicy, ExpiredRowDeleter>();
    var session = new SqlSession(database, id);
    try (Connection connection = new ConnectionHandler(session, "row expiry", () -> {}).proxy()) {
      while (true) {
        List<ExpiryPolicy> policies = ExpiryPolicy.all(session.catalog());
        tables.keySet().retainAll(policies);
        boolean hasBacklog = false;
        for (ExpiryPolicy policy : policies) {
          ExpiredRowDeleter rows =
              tables.computeIfAbsent(policy, any -> new ExpiredRowDeleter(connection, policy));
          try {
            hasBacklog |= rows.deleteBatch();
          } catch (SQLException | MeridianException failed) {
            rows.pause(report("table " + policy.table().name(), failed));
          }
        }
        Thread.sleep(hasBacklog ? Duration.ZERO : POLL_INTERVAL);
      }
    }
  }

  /// Logs a failure, and returns how long to wait.
  private Duration report(String subject, Exception failure) {
    Exception error =
        failure instanceof MeridianException store ? SqlErrorTranslator.translated(store) : failure;
    String state = error instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
    boolean isTransient = state.matches("(08|40|57).*") || Thread.currentThread().isInterrupted();
    boolean isExpected = isTransient || state.equals("42501");
    log.accept(
        isExpected ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
        "row expiry failed for " + subject + ": " + error);
    return isTransient ? POLL_INTERVAL : FAILURE_PAUSE;
  }
}
