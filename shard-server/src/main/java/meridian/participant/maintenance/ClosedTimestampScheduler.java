package meridian.participant.maintenance;

import java.util.Optional;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.Settings;

/// Decides when a leader logs a `ClosedTimestamp` (rule K2):
///
/// - periodically, in step with the node's other groups, so that one disk batch and one frame per
///   peer carry the entries of all;
/// - as soon as the configured lag allows, if the caller wants a timestamp closed early, for
///   example so that the per-range read timestamps below it can be dropped;
/// - immediately, if a read waits for it.
///
/// A closed timestamp trails the clock, so that writes in flight need not be pushed above it.
/// Timestamps are closed only through the log, since the next leader would not know of any others.
final class ClosedTimestampScheduler {
  /// How far the closed timestamp of a dormant shard may fall behind (rule B14).
  private static final long DORMANT_MICROS = 3_000_000;

  private final Group group;

  /// The number of the time interval in which a timestamp was last closed.
  private long closedIn;

  ClosedTimestampScheduler(Group group) {
    this.group = group;
  }

  /// Returns the timestamp to close now, if any.
  ///
  /// @param clock this node's time
  /// @param logged the largest closed timestamp in the log
  /// @param awaited the largest timestamp that a read waits for
  /// @param wanted a timestamp to close as soon as it trails the clock by the configured lag
  Optional<Timestamp> due(
      Timestamp clock, Timestamp logged, Timestamp awaited, Timestamp wanted, Now now) {
    Settings settings = group.currentSettings();
    Timestamp trailing = clock.minusMillis(settings.closedLagMillis());
    long interval = now.monotonicMicros() / settings.closeMicros();
    boolean urgent = awaited.isAfter(logged) && !awaited.isAfter(clock);
    boolean enough = wanted.isAfter(logged) && !trailing.isBefore(wanted);
    long stride = group.isDormant() ? Math.max(1, DORMANT_MICROS / settings.closeMicros()) : 1;
    if (interval / stride == closedIn / stride && !urgent && !enough) {
      return Optional.empty();
    }
    closedIn = interval;
    Timestamp limit = urgent ? Timestamp.max(trailing, awaited) : trailing;
    return limit.isAfter(logged) ? Optional.of(limit) : Optional.empty();
  }
}
