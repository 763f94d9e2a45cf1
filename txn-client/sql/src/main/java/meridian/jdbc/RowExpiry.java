package meridian.jdbc;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import meridian.client.Database;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ExpiryPolicy;

/// Deletes expired SQL rows in the background, with the privileges of a [Database]'s user. All
/// instances for one `Database` share a thread, which stops when the last is closed.
///
/// A JDBC connection starts one when it learns of a table with an expiry policy. Call [#start] to
/// delete rows while no connection is open.
public final class RowExpiry implements AutoCloseable {
  private record Worker(Thread thread, Set<RowExpiry> users) {}

  /// Its monitor also guards `isClosed`.
  private static final Map<Database, Worker> WORKERS = new HashMap<>();

  private final Database database;
  private Catalog checked = Catalog.EMPTY;
  private boolean isClosed;

  RowExpiry(Database database) {
    this.database = database;
  }

  /// Starts deleting expired rows. Close the result before the database.
  public static RowExpiry start(Database database) {
    var expiry = new RowExpiry(database);
    expiry.join();
    return expiry;
  }

  /// Applications without expiry policies get no thread and send no requests.
  void startIfNeeded(Catalog known) {
    if (!known.equals(checked) && !ExpiryPolicy.all(known).isEmpty()) {
      join();
    }
    checked = known;
  }

  private void join() {
    synchronized (WORKERS) {
      if (!isClosed) {
        WORKERS.computeIfAbsent(database, RowExpiry::newWorker).users().add(this);
      }
    }
  }

  private static Worker newWorker(Database database) {
    return new Worker(
        Thread.ofPlatform().daemon().name("meridian-row-expiry").start(new ExpiryWorker(database)),
        new HashSet<>());
  }

  @Override
  public void close() {
    synchronized (WORKERS) {
      isClosed = true;
      Worker worker = WORKERS.get(database);
      if (worker != null && worker.users().remove(this) && worker.users().isEmpty()) {
        WORKERS.remove(database);
        worker.thread().interrupt();
      }
    }
  }
}
