package meridian.directory;

import java.time.Duration;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Migrations;
import meridian.model.Timestamp;

/// Leaves time for garbage collection between automatic migrations of the same keys (rule H14).
///
/// A target retains copied versions as if they had just been written, and neither shard collects
/// during a copy. Keys that keep moving would therefore carry their entire history along.
///
/// @param retention how long shards keep overwritten versions

public record MigrationThrottle(Duration retention, Timestamp now) {
  /// The most consecutive migrations of a range after which it may still split without a pause.
  /// This lets one shard divide into 256.
  private static final int MOVES_BEFORE_SPLIT_MAX = 7;

  private static final int MOVES_BEFORE_MERGE_MAX = 2;

  /// The time added to a pause to cover the interval between garbage collections.
  private static final long MARGIN_MILLIS = 30_000;

  /// The longest pause between migrations, so that a long retention period cannot keep an oversized
  /// shard from splitting.
  private static final long PAUSE_MILLIS_MAX = 1_800_000;

  boolean allowsSplit(Migrations migrations, KeyRange keys) {
    return movesWithoutPause(migrations, keys) <= MOVES_BEFORE_SPLIT_MAX;
  }

  boolean allowsMerge(Migrations migrations, KeyRange keys) {
    return movesWithoutPause(migrations, keys) <= MOVES_BEFORE_MERGE_MAX;
  }

  /// Counts the migrations of any of these keys since the last pause long enough for garbage
  /// collection. Uses each migration's `cutoff` timestamp as the time at which it happened. The two
  /// differ much only if the source shard was idle. The error is then harmless, since an idle shard
  /// has no recently overwritten versions to collect.
  private int movesWithoutPause(Migrations migrations, KeyRange keys) {
    long retainedMillis = Math.max(retention.toMillis(), Limits.TXN_MILLIS_MAX);
    long pauseMillis = Math.min(retainedMillis + MARGIN_MILLIS, PAUSE_MILLIS_MAX);
    int moves = 0;
    Timestamp later = now;
    for (Migrations.Made made : migrations.recent().reversed()) {
      // A local clock that is far behind must not prolong the pause by its error.
      boolean isPlausible = made.cutoff().isBefore(now.plusMillis(pauseMillis));
      if (!made.keys().intersect(keys).isEmpty()
          && isPlausible
          && made.cutoff().plusMillis(pauseMillis).isAfter(later)) {
        moves++;
        later = Timestamp.min(later, made.cutoff());
      }
    }
    return moves;
  }
}
