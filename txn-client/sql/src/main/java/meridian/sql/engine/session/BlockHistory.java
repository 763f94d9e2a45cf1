package meridian.sql.engine.session;

/// What a session's earlier transaction blocks suggest for its next one.
///
/// A current snapshot doubles the requests of a change, because its locks and its reads travel
/// apart, and it has to advance while the lock of a busy row is held. A block that mostly changes
/// rows by their keys is faster if it reads the latest versions, and has them validated before it
/// shows any to the client. That costs a request for each query, so it depends on the previous
/// block whether the next one does so.
final class BlockHistory {
  private boolean hasCommitFailed;
  private boolean wasMostlyKeyed;

  /// Whether the previous block has failed, so that this one probably repeats it.
  boolean isRetry() {
    return hasCommitFailed;
  }

  void setFailed(boolean hasFailed) {
    hasCommitFailed = hasFailed;
  }

  /// Whether a block that begins with a change by key should do without a snapshot.
  boolean favorsLatest() {
    return wasMostlyKeyed;
  }

  /// Records the statements of a block that has ended.
  ///
  /// @param keyed those that have changed one row by its key, or inserted rows, and shown nothing
  void record(int keyed, int others) {
    if (keyed + others > 0) {
      wasMostlyKeyed = keyed > 2 * others;
    }
  }
}
