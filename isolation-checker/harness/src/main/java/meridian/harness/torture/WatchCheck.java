package meridian.harness.torture;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.checker.Level;
import meridian.harness.workload.Findings;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Checks the events that one watcher receives for a set of counters. Each transaction increments
/// two of the counters.
final class WatchCheck {
  private final Findings findings;
  private final Map<Key, Long> counters = new HashMap<>();
  private final NavigableMap<Timestamp, Map<Key, Long>> awaited = new TreeMap<>();
  private Timestamp reached = Timestamp.ZERO;

  WatchCheck(Findings findings) {
    this.findings = findings;
  }

  /// Notes an acknowledged commit, which the watch must deliver at its timestamp.
  void expect(Timestamp at, Map<Key, Long> writes) {
    awaited.computeIfAbsent(at, _ -> new HashMap<>()).putAll(writes);
  }

  boolean isBehind() {
    return !awaited.isEmpty();
  }

  void snapshot(List<Change> rows) {
    rows.forEach(row -> counters.put(row.key(), count(row.value())));
  }

  void revision(Timestamp at, List<Change> changes) {
    if (changes.isEmpty() ? at.isBefore(reached) : !at.isAfter(reached)) {
      fail("revision %s is out of order after %s".formatted(at, reached));
    }
    reached = at;
    if (changes.size() % 2 != 0) {
      fail("revision %s has part of a transaction: %s".formatted(at, changes));
    }
    changes.forEach(this::apply);
    var delivered =
        changes.stream().map(change -> Map.entry(change.key(), count(change.value()))).toList();
    var due = awaited.headMap(at, true);
    due.forEach(
        (committed, writes) -> {
          if (!committed.equals(at) || !delivered.containsAll(writes.entrySet())) {
            fail("the commit of %s at %s was not delivered".formatted(writes, committed));
          }
        });
    due.clear();
  }

  private void apply(Change change) {
    long before = counters.getOrDefault(change.key(), 0L);
    if (count(change.oldValue()) != before || count(change.value()) != before + 1) {
      fail("%s does not follow the value %d".formatted(change, before));
    }
    counters.put(change.key(), count(change.value()));
  }

  static long count(Optional<Value> counter) {
    return counter.map(value -> value.asNumber().orElseThrow()).orElse(0L);
  }

  private void fail(String what) {
    findings.add(Level.READ_COMMITTED, what);
  }
}
