package meridian.federation.node;

import java.util.List;
import java.util.Optional;
import meridian.federation.membership.Configuration;
import meridian.model.ShardId;
import meridian.node.Now;

/// Decides when a server starts a [ConfigurationLookup], and whom it asks. Attempts alternate
/// between the servers of the newest known configuration and those in the cluster file. The file
/// has no configuration number, so the server cannot tell which of the two lists is more recent.
final class LookupSchedule {
  /// The delay before the first attempt, long enough for a restart or a view change.
  private static final long DELAY_MICROS = 2_000_000;

  /// Each attempt lasts this much longer than the previous one, since a large configuration may
  /// cross a slow link.
  private static final long ATTEMPT_MICROS = 3_000_000;

  private static final long ATTEMPT_MICROS_MAX = 45_000_000;

  private final Configuration file;
  private final List<ShardId> shards;

  /// The number of the current attempt; 0 before the first.
  private int attempt;

  private boolean isActive;
  private long sinceMicros;

  LookupSchedule(Configuration file, List<ShardId> shards) {
    this.file = file;
    this.shards = shards;
  }

  /// Advances the schedule, and returns whether a new lookup attempt begins.
  boolean update(boolean mayBeOutdated, Now now) {
    boolean continues = isActive && mayBeOutdated;
    isActive = mayBeOutdated;
    if (continues && now.monotonicMicros() - sinceMicros < durationMicros()) {
      return false;
    }
    attempt = continues ? attempt + 1 : 0;
    extend(now);
    return continues;
  }

  /// Restarts the current attempt's timer. Called when a configuration arrives, since the servers
  /// being asked may have later configurations too.
  void extend(Now now) {
    sinceMicros = now.monotonicMicros();
  }

  private long durationMicros() {
    return Math.clamp(attempt * ATTEMPT_MICROS, DELAY_MICROS, ATTEMPT_MICROS_MAX);
  }

  Optional<ConfigurationLookup> lookup(int number, Configuration known) {
    return attempt == 0
        ? Optional.empty()
        : Optional.of(
            new ConfigurationLookup(number, attempt % 2 == 1 ? known : file, shards, attempt));
  }
}
