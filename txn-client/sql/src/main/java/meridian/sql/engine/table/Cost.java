package meridian.sql.engine.table;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import meridian.client.Known;
import meridian.client.Result;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.ShardId;

/// What a statement has read from the store, and the budget of a query that can start again in a
/// way that suits large ones.
public final class Cost {
  private long rounds;
  private long keys;
  private long bytes;
  private long rowsScanned;
  private int runs;
  private int attempts = 1;
  private List<ShardId> shards = List.of();
  private long keysMax = Long.MAX_VALUE;
  private BooleanSupplier isLate = () -> false;

  /// The rounds of requests. Those of one round run in parallel.
  public long rounds() {
    return rounds;
  }

  /// The rows and index entries that were returned. A search that found none counts as one.
  public long keys() {
    return keys;
  }

  /// The rows that scans of tables have produced, also from the transaction's cache.
  public long rowsScanned() {
    return rowsScanned;
  }

  /// How often the statement has started, in all attempts.
  public int runs() {
    return runs;
  }

  /// The attempts of the statement's own transaction: one more than its conflicts.
  public int attempts() {
    return attempts;
  }

  /// The shards that took part in the statement's own transaction.
  public List<ShardId> shards() {
    return shards;
  }

  public void countCommit(Result<?> result) {
    attempts = result.attempts();
    shards = result.shards();
  }

  /// Makes the run end with a [Rerun] once it has read or returned more, or taken longer.
  public void setBudget(long keyCount, Duration time, InstantSource clock) {
    keysMax = keyCount;
    long deadlineMillis = clock.millis() + time.toMillis();
    isLate = () -> clock.millis() > deadlineMillis;
  }

  /// Whether the run ends once it has read some amount.
  public boolean hasBudget() {
    return keysMax < Long.MAX_VALUE;
  }

  public void removeBudget() {
    keysMax = Long.MAX_VALUE;
  }

  public void checkBudget() {
    if (hasBudget()
        && (keys > keysMax || bytes > Limits.TXN_READ_BYTES_MAX / 4 || isLate.getAsBoolean())) {
      throw new Rerun(Rerun.Cause.TOO_LARGE);
    }
  }

  public void checkResult(long rows) {
    if (rows > keysMax) {
      throw new Rerun(Rerun.Cause.TOO_LARGE);
    }
  }

  void countRun() {
    runs++;
  }

  void countScanned(int rows) {
    rowsScanned += rows;
  }

  /// Notes a range whose rows the servers have counted. Like an empty search, it counts as one key.
  void countSummary(long rows) {
    rounds++;
    keys++;
    rowsScanned += rows;
  }

  void count(List<Known> pages) {
    rounds++;
    for (Known page : pages) {
      keys += Math.max(1, page.rows().size());
      bytes += Loops.sum(page.rows(), row -> row.value().size());
    }
    checkBudget();
  }
}
