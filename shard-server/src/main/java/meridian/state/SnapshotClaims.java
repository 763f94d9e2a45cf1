package meridian.state;

import java.util.NavigableMap;
import java.util.TreeMap;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.node.Now;

/// The snapshots that readers have asked one replica to retain (rule G5). A new claim replaces no
/// earlier one, because a coordinator forwards the claims of different readers at different times.
public final class SnapshotClaims {
  /// How long a claim stays in effect. A short outage can lose two renewals in a row. The third is
  /// sent just as the silence limit is reached, so a margin is added for its transit.
  private static final long CLAIM_MICROS = Limits.SNAPSHOT_SILENCE_MICROS_MAX + 5_000_000;

  private final NavigableMap<Timestamp, Long> keptUntilMicros = new TreeMap<>();

  /// Records a claim on the snapshots at or after a timestamp.
  public void add(Timestamp at, Now now) {
    dropExpiredClaims(now);
    keptUntilMicros.put(at, now.monotonicMicros() + CLAIM_MICROS);
  }

  /// Returns the oldest claimed timestamp, or [Timestamp#MAX] if no claim is in effect.
  public Timestamp oldest(Now now) {
    dropExpiredClaims(now);
    return keptUntilMicros.isEmpty() ? Timestamp.MAX : keptUntilMicros.firstKey();
  }

  private void dropExpiredClaims(Now now) {
    if (!keptUntilMicros.isEmpty()) {
      keptUntilMicros.values().removeIf(until -> until < now.monotonicMicros());
    }
  }
}
