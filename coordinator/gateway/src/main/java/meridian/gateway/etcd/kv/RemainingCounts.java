package meridian.gateway.etcd.kv;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.ToLongFunction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// The numbers of keys that follow recent pages. Each page reports the count of its whole range, so
/// without them a listing would take quadratic time. Thread-safe.
final class RemainingCounts {
  private static final int COUNT_MAX = 1_024;

  private record Rest(Optional<String> user, Timestamp snapshot, KeyRange keys) {
    boolean endsWith(Rest later) {
      return snapshot.equals(later.snapshot)
          && user.equals(later.user)
          && keys.end().equals(later.keys.end())
          && keys.start().compareTo(later.keys.start()) <= 0;
    }
  }

  private final SequencedMap<Rest, Long> counts;
  private final Optional<String> user;

  RemainingCounts() {
    this(new LinkedHashMap<>(), Optional.empty());
  }

  private RemainingCounts(SequencedMap<Rest, Long> counts, Optional<String> user) {
    this.counts = counts;
    this.user = user;
  }

  /// Returns the counts of one user, who may lack the right to count another's range.
  RemainingCounts of(Optional<String> caller) {
    return new RemainingCounts(counts, caller);
  }

  /// Returns the number of keys in a range. Clients send their pages to several gateways in turn,
  /// so this one may have to count the pages since its own last.
  ///
  /// @param counter counts a range of the snapshot
  long count(Timestamp snapshot, KeyRange keys, ToLongFunction<KeyRange> counter) {
    Optional<Map.Entry<Key, Long>> known = nearest(new Rest(user, snapshot, keys));
    if (known.isEmpty()) {
      return counter.applyAsLong(keys);
    }
    KeyRange passed = KeyRange.of(known.get().getKey(), keys.start());
    return known.get().getValue() - (passed.isEmpty() ? 0 : counter.applyAsLong(passed));
  }

  /// Returns the start and the count of the shortest known range that ends with this one.
  private Optional<Map.Entry<Key, Long>> nearest(Rest wanted) {
    synchronized (counts) {
      return counts.entrySet().stream()
          .filter(known -> known.getKey().endsWith(wanted))
          .map(known -> Map.entry(known.getKey().keys().start(), known.getValue()))
          .max(Comparator.comparing(Map.Entry::getKey));
    }
  }

  void remember(Timestamp snapshot, KeyRange keys, long count) {
    synchronized (counts) {
      counts.putLast(new Rest(user, snapshot, keys), count);
      if (counts.size() > COUNT_MAX) {
        counts.pollFirstEntry();
      }
    }
  }
}
