package meridian.sql.h2;

import java.util.List;
import meridian.client.Result;
import meridian.model.ShardId;

/// The execution statistics of one statement.
public final class StatementStats {
  private int runs;
  private int rounds;
  private long ranges;
  private long rows;
  private int attempts = 1;
  private List<ShardId> shards = List.of();

  /// Returns how many times the statement ran before all its speculative reads were confirmed.
  public int runs() {
    return runs;
  }

  /// Returns the number of round trips to the store, excluding the commit.
  public int rounds() {
    return rounds;
  }

  /// Returns the number of keys and key ranges requested.
  public long ranges() {
    return ranges;
  }

  /// Returns the number of transaction attempts: one more than the number of conflicts.
  public int attempts() {
    return attempts;
  }

  /// The shards that took part.
  public List<ShardId> shards() {
    return shards;
  }

  /// Records the attempts and shards of the finished transaction.
  public void recordResult(Result<?> result) {
    attempts = result.attempts();
    shards = result.shards();
  }

  /// Returns the number of rows and index entries that scans have waited for.
  public long rowsScanned() {
    return rows;
  }

  void countRows(int more) {
    rows += more;
  }

  void countRun() {
    runs++;
  }

  void countRequest(int more) {
    rounds++;
    ranges += more;
  }
}
