package meridian.sql.engine.pieces;

import java.util.ArrayList;
import java.util.List;
import meridian.sql.engine.Steps;
import meridian.sql.engine.eval.Memory;
import org.jspecify.annotations.Nullable;

/// Collects the rows of a COPY, and commits them whenever they fill a piece.
public final class DividedCopy {
  /// Stores rows in a transaction of their own.
  public interface Loader {
    /// Returns how many of the rows no trigger has skipped.
    long commit(List<@Nullable Object[]> rows);
  }

  private final Loader loader;
  private final Steps steps;
  private final List<@Nullable Object[]> pending = new ArrayList<>();
  private long pendingBytes;
  private long committed;
  private long stored;

  public DividedCopy(Loader loader, Steps steps) {
    this.loader = loader;
    this.steps = steps;
  }

  /// How many of the received rows have been committed.
  public long committed() {
    return committed;
  }

  public void add(@Nullable Object[] row) {
    pending.add(row);
    pendingBytes += Memory.sizeOf(row);
    if (pending.size() >= steps.rows() || pendingBytes >= 2 * Steps.BYTES) {
      flush();
    }
  }

  /// Commits the last piece, and returns the number of all stored rows.
  public long finish() {
    if (!pending.isEmpty()) {
      flush();
    }
    return stored;
  }

  private void flush() {
    commit(pending);
    pending.clear();
    pendingBytes = 0;
  }

  private void commit(List<@Nullable Object[]> rows) {
    try {
      stored += loader.commit(rows);
    } catch (RuntimeException failed) {
      if (!TooLarge.explains(failed) || rows.size() == 1) {
        throw failed;
      }
      // Indexes, defaults and triggers can make a piece too large for one transaction.
      commit(rows.subList(0, rows.size() / 2));
      commit(rows.subList(rows.size() / 2, rows.size()));
      return;
    }
    committed += rows.size();
    steps.report("copying rows", committed);
  }
}
