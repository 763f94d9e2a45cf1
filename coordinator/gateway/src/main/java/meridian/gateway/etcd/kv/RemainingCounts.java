package meridian.gateway.etcd.kv;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// The numbers of keys that follow recent pages. Each page reports the count of its whole range, so
/// without them a listing would take quadratic time. Thread-safe.
final class RemainingCounts {
  private static final int COUNT_MAX = 1_024;

  private record Rest(Timestamp snapshot, KeyRange keys) {}

  private final SequencedMap<Rest, Long> counts = new LinkedHashMap<>();

  synchronized Optional<Long> find(Timestamp snapshot, KeyRange keys) {
    return Optional.ofNullable(counts.get(new Rest(snapshot, keys)));
  }

  synchronized void remember(Timestamp snapshot, KeyRange keys, long count) {
    counts.putLast(new Rest(snapshot, keys), count);
    if (counts.size() > COUNT_MAX) {
      counts.pollFirstEntry();
    }
  }
}
