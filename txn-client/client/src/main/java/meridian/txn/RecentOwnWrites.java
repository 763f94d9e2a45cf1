package meridian.txn;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Write;

/// A session's recently committed writes, used to detect a nearby replica that has not applied them
/// yet. A transaction that read from such a replica would abort at its commit.
///
/// This only saves attempts: every commit validates its reads regardless.
final class RecentOwnWrites {
  /// The maximum number of times that a read is repeated. Another client may have deleted the key
  /// since, which is indistinguishable from a lagging replica.
  static final int READ_RETRIES_MAX = 20;

  /// The time within which every healthy replica applies a write, in milliseconds.
  private static final long AGE_MILLIS_MAX = 3_000;

  /// The maximum number of writes tracked, regardless of their age.
  private static final int WRITES_MAX = 5_000;

  /// The writes of one commit that are tracked. Tracking all of a bulk load would cost more than
  /// the attempts that it saves.
  private static final int COMMIT_WRITES_MAX = 500;

  /// A write that was committed.
  ///
  /// @param isValue whether the key got a value, and was not deleted
  private record Written(Key key, Timestamp ts, boolean isValue) {}

  /// The latest write of each key. A hash map until the first scan, which needs a sorted map.
  private Map<Key, Written> byKey = new LinkedHashMap<>();

  /// All tracked writes, including overwritten ones, oldest first.
  private final Deque<Written> byAge = new ArrayDeque<>();

  /// Records the writes of a commit.
  void add(List<Write> writes, Timestamp ts) {
    Write.deletedRanges(writes).forEach(range -> byKey.keySet().removeIf(range::contains));
    List<Write> single = Write.ofSingleKeys(writes);
    if (single.size() > COMMIT_WRITES_MAX) {
      // The writes that are skipped may have replaced tracked ones.
      byKey.clear();
      byAge.clear();
      single = single.subList(single.size() - COMMIT_WRITES_MAX, single.size());
    }
    for (Write write : single) {
      var written = new Written(write.key(), ts, !(write instanceof Write.Delete));
      byKey.put(write.key(), written);
      byAge.add(written);
      if (byAge.size() > WRITES_MAX) {
        forgetOldest();
      }
    }
  }

  /// Whether a page lacks one of this session's recent writes.
  ///
  /// @param now the coordinators' clock
  boolean isMissingFrom(Reading.Page page, Timestamp now) {
    while (!byAge.isEmpty() && byAge.peek().ts().plusMillis(AGE_MILLIS_MAX).isBefore(now)) {
      forgetOldest();
    }
    Collection<Written> within = within(page.covered());
    if (within.isEmpty()) {
      return false;
    }
    var versions = new TreeMap<Key, Timestamp>();
    page.rows().forEach(row -> versions.put(row.key(), row.version()));
    return within.stream()
        .anyMatch(
            written -> {
              Optional<Timestamp> shown = Optional.ofNullable(versions.get(written.key()));
              return shown.map(written.ts()::isAfter).orElse(written.isValue());
            });
  }

  private Collection<Written> within(KeyRange range) {
    if (range.isPoint()) {
      Written written = byKey.get(range.start());
      return written == null ? List.of() : List.of(written);
    }
    NavigableMap<Key, Written> sorted =
        byKey instanceof NavigableMap<Key, Written> tree ? tree : new TreeMap<>(byKey);
    byKey = sorted;
    NavigableMap<Key, Written> tail = sorted.tailMap(range.start(), true);
    return range.end().map(end -> tail.headMap(end, false)).orElse(tail).values();
  }

  private void forgetOldest() {
    Written oldest = byAge.remove();
    byKey.remove(oldest.key(), oldest);
  }
}
