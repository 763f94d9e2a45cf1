package meridian.server.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.model.Timestamp;
import meridian.txn.Entry;

/// Tells from the rows of the members whether any gateway could pass on a renewal (rule X38). It
/// notices that a row's version has changed, and so needs no wall clock.
public final class GatewayPresence {
  /// The pause between a gateway's writes of its row.
  public static final Duration ANNOUNCEMENT_PERIOD = Duration.ofSeconds(1);

  /// Leaves an announcement a second for its commit.
  private static final long SILENCE_MICROS_MAX = 2_000_000;

  private Set<Timestamp> seen = new TreeSet<>();
  private long silentFromMicros = Long.MIN_VALUE;

  boolean observe(List<Entry> members, long monotonicMicros) {
    Set<Timestamp> versions = new TreeSet<>();
    members.forEach(row -> versions.add(row.version().orElseThrow()));
    if (!seen.containsAll(versions)) {
      silentFromMicros = monotonicMicros + SILENCE_MICROS_MAX;
    }
    seen = versions;
    return monotonicMicros < silentFromMicros;
  }
}
