package meridian.simulate.ledger;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.ledger.format.Block;
import meridian.ledger.format.ChainRecord;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.simulate.oracle.VersionOracle;
import meridian.state.ShardState;

/// Rebuilds a shard's versions from its chain alone, as a learner does, and compares them with what
/// the logs have chosen.
final class ChainReplay {
  private final ShardId shard;
  private final VersionOracle committed;
  private final SortedMap<Key, NavigableMap<Timestamp, Optional<Value>>> replayed = new TreeMap<>();
  private KeyRange owned = KeyRange.NONE;
  private boolean hasBase;
  private Timestamp validFrom = Timestamp.ZERO;
  private Timestamp closed = Timestamp.ZERO;

  ChainReplay(ShardId shard, VersionOracle committed) {
    this.shard = shard;
    this.committed = committed;
  }

  void apply(Block block) {
    block.records().forEach(this::apply);
    closed = block.header().closed();
  }

  private void apply(ChainRecord record) {
    switch (record) {
      case ChainRecord.Committed r ->
          Invariant.check(r.ts().isAfter(closed), "%s has closed %s before %s", shard, closed, r);
      case ChainRecord.Read r -> check(r.key(), new Timestamp(r.ts().packed() - 1), r.value());
      case ChainRecord.Written r -> put(r.key(), r.ts(), r.value());
      case ChainRecord.Row r -> put(r.key(), r.ts(), r.value());
      case ChainRecord.Added r ->
          put(
              r.key(),
              r.ts(),
              ShardState.result(new Write.Add(r.key(), r.delta()), asOf(r.key(), r.ts())));
      case ChainRecord.RangeDeleted r ->
          replayed.keySet().stream()
              .filter(r.range()::contains)
              .forEach(key -> put(key, r.ts(), Optional.empty()));
      case ChainRecord.BaseComplete r -> {
        hasBase = true;
        validFrom = Timestamp.max(validFrom, r.ts());
      }
      case ChainRecord.Owns r -> {
        compare();
        owned = r.range();
        validFrom = Timestamp.max(validFrom, r.ts());
      }
      case ChainRecord.Aborted _,
          ChainRecord.Ran _,
          ChainRecord.Author _,
          ChainRecord.SignersChanged _ -> {}
    }
  }

  /// Checks each owned key at every timestamp at which the chain or the logs change it.
  void compare() {
    if (!hasBase || validFrom.isAfter(closed) || owned.isEmpty()) {
      return;
    }
    SortedSet<Key> keys = new TreeSet<>(committed.within(owned).keySet());
    replayed.keySet().stream().filter(owned::contains).forEach(keys::add);
    for (Key key : keys) {
      var times = new TreeSet<>(versionsOf(key).keySet());
      committed.within(KeyRange.point(key)).values().forEach(all -> times.addAll(all.keySet()));
      times.add(validFrom);
      times.subSet(validFrom, true, closed, true).forEach(at -> check(key, at, asOf(key, at)));
    }
  }

  private void check(Key key, Timestamp at, Optional<Value> shown) {
    Optional<Value> expected = committed.asOf(key, at).map(row -> row.value());
    Invariant.check(
        shown.equals(expected) || committed.isUnknown(key, at),
        "the chain of %s gives %s for %s as of %s, and the logs say %s",
        shard,
        shown,
        key,
        at,
        expected);
  }

  private void put(Key key, Timestamp ts, Optional<Value> value) {
    versionsOf(key).put(ts, value);
  }

  private Optional<Value> asOf(Key key, Timestamp at) {
    return Optional.ofNullable(versionsOf(key).floorEntry(at)).flatMap(Map.Entry::getValue);
  }

  private NavigableMap<Timestamp, Optional<Value>> versionsOf(Key key) {
    return replayed.computeIfAbsent(key, _ -> new TreeMap<>());
  }
}
