package meridian.ledger.audit;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.ledger.format.ChainRecord;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// The time through which an export has every part of every transaction (rule T27). Its chains end
/// at different times, and anyone can shorten one to an earlier head, so later transactions may
/// lack parts.
///
/// @param closed for each shard that may have further commits, the time through which it has none
/// @param newestCommits the time of each shard's newest commit
/// @param mayBeRetired the shards that may no longer exist, although their chains do not show it
/// @param isPruned whether a chain lacks its oldest blocks
public record Completeness(
    SortedMap<ShardId, Timestamp> closed,
    SortedMap<ShardId, Timestamp> newestCommits,
    Set<ShardId> mayBeRetired,
    boolean isPruned) {
  public Timestamp through() {
    return Collections.min(closed.values());
  }

  /// The shard that determines [#through].
  public ShardId shortest() {
    return Collections.min(closed.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  /// The shards that have commits after [#through].
  public List<ShardId> ahead() {
    Timestamp through = through();
    return newestCommits.entrySet().stream()
        .filter(newest -> newest.getValue().isAfter(through))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns the completeness once the user has confirmed that a shard's chain is final.
  public Completeness retiring(ShardId shard) {
    SortedMap<ShardId, Timestamp> rest = new TreeMap<>(closed);
    if (rest.remove(shard) != null && (rest.isEmpty() || !mayBeRetired.contains(shard))) {
      throw new IllegalArgumentException(
          "shard " + shard + " is not retired: no other shard of the export has its keys");
    }
    return new Completeness(rest, newestCommits, mayBeRetired, isPruned);
  }

  static Stream<Timestamp> commitTimes(List<ChainRecord> records) {
    return records.stream()
        .filter(ChainRecord.Committed.class::isInstance)
        .map(record -> ((ChainRecord.Committed) record).ts());
  }
}
