package meridian.sql.h2;

import java.sql.SQLException;
import java.util.function.Consumer;

/// Holds a connection's batch size and progress listener for work on large tables. Each batch, or
/// *step*, is one transaction.
public final class DdlBatching {
  /// A step ends after about this many bytes, well below the limit of a transaction.
  public static final long BYTES = 2 * 1024 * 1024;

  private int rows = 5_000;
  private Consumer<Progress> listener = progress -> {};

  /// The state of a long statement.
  ///
  /// @param activity such as `building index by_name`
  /// @param rows how many rows or keys the activity has processed
  public record Progress(String activity, long rows) {}

  /// The most rows that one step processes. A table with more rows counts as large.
  public int rows() {
    return rows;
  }

  public void setRows(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("a step needs at least 1 row, not " + count);
    }
    rows = count;
  }

  /// Sets the listener, which runs on the statement's thread between steps.
  public void onProgress(Consumer<Progress> to) {
    listener = to;
  }

  /// Reports progress, and throws if the statement has been cancelled. The explicit check is needed
  /// because the key-value client notices an interrupt only when it has to wait for the store.
  public void advance(String activity, long rowsDone) throws SQLException {
    report(activity, rowsDone);
    if (Thread.currentThread().isInterrupted()) {
      throw new SQLException("the statement was cancelled", "57014");
    }
  }

  public void report(String activity, long rowsDone) {
    listener.accept(new Progress(activity, rowsDone));
  }
}
