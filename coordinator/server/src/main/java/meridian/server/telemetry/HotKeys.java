package meridian.server.telemetry;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.admin.NodeStats;
import meridian.model.Key;
import meridian.model.LeaseSpace;
import meridian.txn.LockClaim;

/// The keys that this node's clients have recently used or conflicted on most. Thread-safe.
final class HotKeys {
  /// One in this many requests is counted.
  static final int SAMPLE_EVERY = 16;

  private static final int SHOWN_MAX = 20;

  private final KeySketch accesses = new KeySketch();
  private final KeySketch conflicts = new KeySketch();

  void sampled(Key key) {
    accesses.add(key);
  }

  void conflicted(Key key) {
    conflicts.add(key);
  }

  void halve() {
    accesses.halve();
    conflicts.halve();
  }

  /// Returns the most used and most contended keys that the caller may read.
  ///
  /// @param waits the coordinator's count of conflicts per key. Unlike the aborts counted here, it
  ///   includes programs that waited for a key instead of aborting.
  List<NodeStats.KeyLoad> hottest(
      Predicate<Key> mayRead, Map<Key, Long> waits, Function<Key, String> names) {
    Map<Key, Long> samples = accesses.counts();
    // A single sample says nothing about a key's frequency.
    samples.values().removeIf(count -> count == 1);
    Map<Key, Long> aborts = conflicts.counts();
    return Stream.concat(samples.keySet().stream(), aborts.keySet().stream())
        .distinct()
        .filter(mayRead)
        .map(
            key ->
                new NodeStats.KeyLoad(
                    name(key, names),
                    SAMPLE_EVERY * samples.getOrDefault(key, 0L),
                    Math.max(aborts.getOrDefault(key, 0L), waits.getOrDefault(key, 0L))))
        .sorted(Comparator.comparingLong(load -> -load.accesses() - load.conflicts()))
        .limit(SHOWN_MAX)
        .toList();
  }

  /// The internal keys of leases and locks would otherwise appear in hexadecimal.
  private static String name(Key key, Function<Key, String> names) {
    return LeaseSpace.contains(key)
        ? "(a lease)"
        : LockClaim.lockOfQueue(key)
            .map(lock -> names.apply(lock) + " (queue of the lock)")
            .orElseGet(() -> names.apply(key));
  }
}
