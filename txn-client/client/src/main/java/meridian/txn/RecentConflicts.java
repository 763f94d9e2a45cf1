package meridian.txn;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import meridian.model.Key;

/// The keys on which a session has recently lost a conflict or waited. Locking one of them is worth
/// a round trip to a distant leader.
final class RecentConflicts {
  private static final int KEYS_MAX = 256;
  private static final long AGE_MICROS_MAX = 10_000_000;

  private final SequencedMap<Key, Long> lastMicros = new LinkedHashMap<>();

  void add(Key key, long nowMicros) {
    lastMicros.putLast(key, nowMicros);
    if (lastMicros.size() > KEYS_MAX) {
      lastMicros.pollFirstEntry();
    }
  }

  boolean contains(Key key, long nowMicros) {
    Long micros = lastMicros.get(key);
    return micros != null && nowMicros - micros < AGE_MICROS_MAX;
  }
}
