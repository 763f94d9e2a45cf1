package meridian.sql.engine;

import java.util.function.Consumer;

/// A session's size of a step, and its listener for progress. A statement that works on a large
/// table divides that work into *steps*, each of which is one transaction.
public final class Steps {
  /// A step ends after about this many bytes, well below the limit of a transaction.
  public static final long BYTES = 2 << 20;

  private final Runnable checkCanceled;
  private int rows = 5_000;
  private Consumer<Progress> listener = _ -> {};

  /// The state of a long statement.
  ///
  /// @param activity such as `indexing city(name)`
  /// @param rows how many rows or keys the activity has processed
  public record Progress(String activity, long rows) {}

  /// @param checkCanceled throws if the statement has been canceled
  public Steps(Runnable checkCanceled) {
    this.checkCanceled = checkCanceled;
  }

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

  /// Reports progress, and throws if the statement has been canceled.
  public void advance(String activity, long rowsDone) {
    report(activity, rowsDone);
    checkCanceled();
  }

  public void report(String activity, long rowsDone) {
    listener.accept(new Progress(activity, rowsDone));
  }

  public void checkCanceled() {
    checkCanceled.run();
  }
}
