package meridian.backup.feed;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The resume tokens of the recent syncs of the output file of `meridian changes`.
///
/// If another program rotates the file by copying and then truncating it, the lines written between
/// those two steps are lost, even if they were already confirmed to the change feed. The command
/// cannot tell when the copy was made, so after a truncation it writes the changes of a fixed
/// recent period again.
public final class RecentResumeTokens {
  /// How far back changes are repeated after a truncation. It is well within the MVCC retention, so
  /// the cluster still has these changes even if the feed has advanced past them.
  static final Duration PERIOD = Duration.ofSeconds(30);

  /// Tokens by the monotonic time of their sync. Only the first can be older than the period.
  private final TreeMap<Long, String> tokens = new TreeMap<>();

  public void add(long nowNanos, String token) {
    tokens.put(nowNanos, token);
    Optional.ofNullable(tokens.floorKey(nowNanos - PERIOD.toNanos()))
        .ifPresent(oldest -> tokens.headMap(oldest).clear());
  }

  public Optional<String> last() {
    return Optional.ofNullable(tokens.lastEntry()).map(Map.Entry::getValue);
  }

  /// Whether the retained tokens span less than [#PERIOD]. If so, resuming from the oldest token
  /// may not recover all lines that a truncation destroyed.
  public boolean isShorterThanPeriod() {
    return !tokens.isEmpty() && tokens.lastKey() - tokens.firstKey() < PERIOD.toNanos();
  }

  /// Drops all but the oldest token, so that the last period's changes are written again.
  public void rewind() {
    while (tokens.size() > 1) {
      tokens.pollLastEntry();
    }
  }
}
