package meridian.watch.coordinator;

import meridian.model.ChangeCursor;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;

/// Retains the history of watches that lag while their clients poll. Scans, failovers and the
/// backlog that they leave may take longer than versions are normally kept (rule W18).
final class WatchRetention {
  private static final long LAG_MILLIS_MIN = 20_000;

  /// The largest lag for which history is retained. It bounds the disk space held by a stream that
  /// cannot keep up.
  private static final long LAG_MILLIS_MAX = 900_000;

  private static final long CLAIM_MICROS = 1_000_000;

  private final WatchHost host;
  private Timestamp unclaimed = Timestamp.MAX;
  private long nextClaimMicros;

  WatchRetention(WatchHost host) {
    this.host = host;
  }

  /// Records that a watch still needs the changes after `cursor`.
  void needs(ChangeCursor cursor, Now now) {
    Timestamp position = cursor.timestamp();
    long lagMillis = host.clock(now).millis() - position.millis();
    if (lagMillis >= LAG_MILLIS_MIN && lagMillis <= LAG_MILLIS_MAX) {
      // Keep the garbage-collection horizon strictly below the cursor's timestamp. The cursor may
      // point between two changes with that timestamp. If the horizon were equal to it, a deletion
      // among the unread changes might have been collected, so replicas would refuse the cursor
      // (rule W7).
      unclaimed = Timestamp.min(unclaimed, position.minusMillis(1));
    }
  }

  void tick(Now now, Effects out) {
    if (unclaimed.isBefore(Timestamp.MAX) && now.monotonicMicros() >= nextClaimMicros) {
      host.retain(unclaimed, out);
      unclaimed = Timestamp.MAX;
      nextClaimMicros = now.monotonicMicros() + CLAIM_MICROS;
    }
  }
}
