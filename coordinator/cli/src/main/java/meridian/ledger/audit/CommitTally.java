package meridian.ledger.audit;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// Counts each shard's commits. The time through which an export is complete is known only after
/// its last block, but is the closed timestamp of one of its heads, so one counter for each head
/// suffices.
final class CommitTally {
  private final NavigableSet<Timestamp> bounds = new TreeSet<>(List.of(Timestamp.MAX));
  private final Map<ShardId, NavigableMap<Timestamp, Long>> counts = new TreeMap<>();
  private final SortedMap<ShardId, Timestamp> newest = new TreeMap<>();

  /// The commits of the current chain that had no rows, and whose time is not closed yet. A large
  /// transaction begins so, and repeats its record before each group of its rows (rule L55).
  private final Map<TxnId, Timestamp> rowless = new TreeMap<>();

  private Optional<ShardId> chain = Optional.empty();

  /// The chain's last commit, until a row follows it.
  private Optional<ChainRecord.Committed> last = Optional.empty();

  /// Registers a head. All must be registered before the first commit.
  void addHead(Head head) {
    bounds.add(head.header().closed());
  }

  /// Counts the commits of a block. Each chain's blocks must be added together, and in order.
  void add(Header header, List<ChainRecord> records) {
    if (!header.shard().equals(chain.orElse(null))) {
      chain = Optional.of(header.shard());
      rowless.clear();
      last = Optional.empty();
    }
    for (ChainRecord record : records) {
      if (record instanceof ChainRecord.Committed commit) {
        last.ifPresent(one -> rowless.put(one.txn(), one.ts()));
        last = Optional.of(commit);
        if (!rowless.containsKey(commit.txn())) {
          add(header.shard(), commit.ts());
        }
      } else if (record instanceof ChainRecord.Written || record instanceof ChainRecord.Added) {
        last = Optional.empty();
      }
    }
    rowless.values().removeIf(ts -> !ts.isAfter(header.closed()));
  }

  private void add(ShardId shard, Timestamp commit) {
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
