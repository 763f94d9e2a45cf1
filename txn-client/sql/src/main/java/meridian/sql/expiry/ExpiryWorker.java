package meridian.sql.expiry;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.function.BiConsumer;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.StatementMemory;
import meridian.sql.engine.session.StoreErrors;
import meridian.sql.syntax.SqlError;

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
        } catch (RuntimeException failed) {
          if (failed instanceof SqlError error && error.state().equals("3D000")) {
            return;
          }
          Thread.sleep(report("all tables", failed));
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void poll() throws InterruptedException {
    var tables = new HashMap<ExpiryPolicy, ExpiredRowDeleter>();
    try (Session session = newSession(database, id)) {
      while (true) {
        List<ExpiryPolicy> policies = ExpiryPolicy.all(session.catalog());
        tables.keySet().retainAll(policies);
        boolean hasBacklog = false;
        for (ExpiryPolicy policy : policies) {
          ExpiredRowDeleter rows =
              tables.computeIfAbsent(policy, _ -> new ExpiredRowDeleter(database, session, policy));
          try {
            hasBacklog |= rows.deleteBatch();
          } catch (SqlError | MeridianException failed) {
            rows.pause(report("table " + policy.table().name(), failed));
          }
        }
        Thread.sleep(hasBacklog ? Duration.ZERO : POLL_INTERVAL);
      }
    }
  }

  static Session newSession(Database database, DatabaseId id) {
    return new Session(
        database,
        new Session.Options(
            id,
            "",
            "row expiry",
            0,
            InstantSource.system(),
            Thread::sleep,
            StatementMemory.standard(),
            Quota.UNLIMITED,
            _ -> {}));
  }

  /// Logs a failure, and returns how long to wait.
  private Duration report(String subject, Exception failure) {
    Exception error =
        failure instanceof MeridianException store ? StoreErrors.translated(store) : failure;
    String state = error instanceof SqlError sql ? sql.state() : "";
    boolean isTransient = state.matches("(08|40|57).*") || Thread.currentThread().isInterrupted();
    boolean isExpected = isTransient || state.equals("42501");
    log.accept(
        isExpected ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
        "row expiry failed for " + subject + ": " + error.getMessage());
    return isTransient ? POLL_INTERVAL : FAILURE_PAUSE;
  }
}
