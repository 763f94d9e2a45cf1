package meridian.harness.torture;

import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import meridian.harness.workload.Findings;

/// Counters that show lost and repeated updates. Row 0 is protected only by an advisory lock, and
/// one statement increments all other rows.
final class SqlTallies {
  private final Bounds locked = new Bounds("under an advisory lock", "id = 0");
  private final Bounds together = new Bounds("of all rows", "id > 0");

  /// How many increments of some rows have begun, and how many are known to be complete.
  private record Bounds(String manner, String rows, AtomicLong begun, AtomicLong done) {
    Bounds(String manner, String rows) {
      this(manner, rows, new AtomicLong(), new AtomicLong());
    }
  }

  /// Reads and writes in separate transactions, and returns whether the lock was free.
  boolean incrementUnderLock(SqlStore store) throws SQLException {
    try {
      if (store
          .execute("select pg_try_advisory_lock(hashtext('$'))::int")
          .getFirst()
          .contains("0")) {
        return false;
      }
      String seen = store.execute("select n from tally_$ where id = 0").getFirst().getFirst();
      locked.begun.incrementAndGet();
      store.execute("update tally_$ set n = " + seen + " + 1 where id = 0");
      locked.done.incrementAndGet();
      store.execute("select pg_advisory_unlock_all()");
      return true;
    } catch (SQLException error) {
      store.disconnect(); // releases the lock
      throw error;
    }
  }

  boolean incrementAll(SqlStore store) throws SQLException {
    together.begun.incrementAndGet();
    store.execute("update tally_$ set n = n + 1 where id > 0");
    together.done.incrementAndGet();
    return true;
  }

  void check(SqlStore store, Findings findings) {
    for (Bounds bounds : List.of(locked, together)) {
      SqlTables.reportRows(
          store,
          "select id, n from tally_$ where %s and n not between %s and %s"
              .formatted(bounds.rows, bounds.done, bounds.begun),
          findings,
          "the tallies",
          row ->
              "%s to %s increments %s have left the row %s"
                  .formatted(bounds.done, bounds.begun, bounds.manner, row));
    }
  }
}
