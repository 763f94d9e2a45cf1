package meridian.model;

/// The isolation level of a transaction, declared from strongest to weakest (rule S4). Weaker
/// levels cost less: fewer shards participate in the commit, or fewer commits are rejected.
/// Transactions at different levels may access the same keys, and each retains its own guarantees.
public enum Isolation {
  /// Transactions appear to run serially, in an order consistent with real time. Both reads and
  /// writes are locked and validated.
  STRICT_SERIALIZABLE("strict-serializable"),

  /// Transactions appear to run serially. A read-only transaction may read slightly stale data from
  /// a nearby replica and needs no commit. A transaction that writes is validated as in
  /// [#STRICT_SERIALIZABLE].
  SERIALIZABLE("serializable"),

  /// The transaction reads a snapshot at one timestamp, which includes the earlier transactions of
  /// its session. It commits if no other transaction has since written the keys that it writes.
  /// Keys that it only read may have changed.
  SNAPSHOT("snapshot"),

  /// Like [#SNAPSHOT], but without session order: the transaction never waits for the recent writes
  /// of its session.
  PARALLEL_SNAPSHOT("parallel-snapshot"),

  /// The transaction reads committed data and overwrites concurrent writes.
  READ_COMMITTED("read-committed");

  private final String label;

  Isolation(String label) {
    this.label = label;
  }

  /// Returns the name of this level in recorded histories.
  public String label() {
    return label;
  }

  /// Returns whether a commit validates the transaction's reads and prevents changes to that data
  /// until it completes.
  public boolean validatesReads() {
    return this == STRICT_SERIALIZABLE || this == SERIALIZABLE;
  }

  /// Returns whether a commit is rejected if another transaction wrote a key in the write set after
  /// the snapshot.
  public boolean isSnapshot() {
    return this == SNAPSHOT || this == PARALLEL_SNAPSHOT;
  }
}
