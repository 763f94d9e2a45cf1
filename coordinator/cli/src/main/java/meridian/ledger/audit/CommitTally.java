package meridian.ledger.audit;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.ledger.format.Head;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Counts each shard's commits. The time through which an export is complete is known only after
/// its last block, but is the closed timestamp of one of its heads, so one counter for each head
/// suffices.
final class CommitTally {
  private final NavigableSet<Timestamp> bounds = new TreeSet<>(List.of(Timestamp.MAX));
  private final Map<ShardId, NavigableMap<Timestamp, Long>> counts = new TreeMap<>();
  private final SortedMap<ShardId, Timestamp> newest = new TreeMap<>();

  /// Registers a head. All must be registered before the first commit.
  void addHead(Head head) {
    bounds.add(head.header().closed());
  }

  void add(ShardId shard, Timestamp commit) {
    counts
        .computeIfAbsent(shard, _ -> new TreeMap<>())
        .merge(bounds.tailSet(commit).first(), 1L, Long::sum);
    newest.merge(shard, commit, Timestamp::max);
  }

  long through(ShardId shard, Timestamp closed) {
    return counts
        .getOrDefault(shard, Collections.emptyNavigableMap())
        .headMap(closed, true)
        .values()
        .stream()
        .mapToLong(Long::longValue)
        .sum();
  }

  SortedMap<ShardId, Timestamp> newest() {
    return newest;
  }
}
