package meridian.sql.engine.table;

import java.time.Duration;
import java.util.List;
import meridian.client.Known;
import meridian.model.Limits;

/// What a statement has read from the store, and the budget of a query that can start again in a
/// way that suits large ones.
public final class Cost {
  private long rounds;
  private long keys;
  private long bytes;
  private long keysMax = Long.MAX_VALUE;
  private long deadlineNanos;

  /// The rounds of requests. Those of one round run in parallel.
  public long rounds() {
    return rounds;
  }

  /// The rows and index entries that were returned. A search that found none counts as one.
  public long keys() {
    return keys;
  }

  /// Makes the run end with a [Rerun] once it has read or returned more, or taken longer.
  public void setBudget(long keyCount, Duration time) {
    keysMax = keyCount;
    deadlineNanos = System.nanoTime() + time.toNanos();
  }

  public void removeBudget() {
    keysMax = Long.MAX_VALUE;
  }

  public void checkBudget() {
    if (keysMax < Long.MAX_VALUE
        && (keys > keysMax
            || bytes > Limits.TXN_READ_BYTES_MAX / 4
            || System.nanoTime() - deadlineNanos > 0)) {
      throw new Rerun(Rerun.Cause.TOO_LARGE);
    }
  }

  public void checkResult(long rows) {
    if (rows > keysMax) {
      throw new Rerun(Rerun.Cause.TOO_LARGE);
    }
  }

  void count(List<Known> pages) {
    rounds++;
    for (Known page : pages) {
      keys += Math.max(1, page.rows().size());
      bytes += page.rows().stream().mapToLong(row -> row.value().size()).sum();
    }
    checkBudget();
  }
}
