package meridian.sql.engine.session;

import java.util.function.LongSupplier;

/// What a session's earlier transaction blocks suggest for its next one.
///
/// A current snapshot doubles the requests of a change, because its locks and its reads travel
/// apart, and it has to advance while the lock of a busy row is held. A block that mostly changes
/// rows by their keys is faster if it reads the latest versions, and has them validated before it
/// shows any to the client. That costs a request for each query, so it depends on the previous
/// block whether the next one does so.

final class BlockHistory {
  /// After this many blocks within its region, a session is taken to stay there. A coordinator also
  /// mistakes an overloaded neighbor for a distant one, which must not slow a session for good.
  private static final int LOCAL_BLOCKS_MIN = 16;

  private final LongSupplier wideAreaRoundTrips;
  private long roundTripsSeen;
  private int localBlocks = LOCAL_BLOCKS_MIN;
  private boolean hasCommitFailed;
  private boolean wasMostlyKeyed;

  BlockHistory(LongSupplier wideAreaRoundTrips) {
    this.wideAreaRoundTrips = wideAreaRoundTrips;
  }

  /// Whether the previous block has failed, so that this one probably repeats it.
  boolean isRetry() {
    return hasCommitFailed;
  }

  void setFailed(boolean hasFailed) {
    hasCommitFailed = hasFailed;
  }

  /// Whether a block that begins with a change by key should do without a snapshot. Its validations
  /// must reach the leaders, so these should be near.
  boolean favorsLatest() {
    noteRoundTrips();
    return wasMostlyKeyed && localBlocks == LOCAL_BLOCKS_MIN;
  }

  private void noteRoundTrips() {
    long total = wideAreaRoundTrips.getAsLong();
    if (total != roundTripsSeen) {
      roundTripsSeen = total;
      localBlocks = 0;
    }
  }

  /// Records the statements of a block that has ended.
  ///
  /// @param keyed those that have changed one row by its key, or inserted rows, and shown nothing
  void record(int keyed, int others) {
    if (keyed + others > 0) {
      wasMostlyKeyed = keyed > 2 * others;
      localBlocks = Math.min(LOCAL_BLOCKS_MIN, localBlocks + 1);
      noteRoundTrips();
    }
  }
}
