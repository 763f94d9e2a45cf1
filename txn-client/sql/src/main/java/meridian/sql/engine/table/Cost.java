package meridian.sql.engine.table;

/// What a statement has read from the store.
public final class Cost {
  private long rounds;
  private long keys;

  void count(long keysRead) {
    rounds++;
    keys += keysRead;
  }

  /// The rounds of requests. Those of one round run in parallel.
  public long rounds() {
    return rounds;
  }

  /// The rows and index entries that were returned. A search that found none counts as one.
  public long keys() {
    return keys;
  }
}
