package meridian.simulate.oracle;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.Change;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.state.ProgramEffects;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.txn.Reading.Row;

/// A reference model of every version of every key, derived from the chosen logs alone. No version
/// is ever collected.
public final class VersionOracle {
  private final NavigableMap<Key, NavigableMap<Timestamp, Optional<Value>>> versions =
      new TreeMap<>();

  private final SortedMap<ShardId, SortedMap<TxnId, TxnPart>> prepared = new TreeMap<>();

  private final RebuildLosses losses;
  private boolean hasRebuild;
  private final LifetimeOracle lifetimes = new LifetimeOracle();

  /// The newest timestamp of any version, including lost ones.
  private Timestamp newest = Timestamp.ZERO;

  private Timestamp newestAtRebuild = Timestamp.ZERO;

  /// When each key was first overwritten after the last rebuild.
  private final SortedMap<Key, Timestamp> overwritten = new TreeMap<>();

  public VersionOracle(RebuildLosses losses) {
    this.losses = losses;
  }

  public LifetimeOracle lifetimes() {
    return lifetimes;
  }

  /// Forgets all entries.
  void clear() {
    versions.clear();
    prepared.clear();
    lifetimes.clear();
  }

  /// Records a rebuild, which may have lost any earlier version.
  void rebuilt() {
    hasRebuild = true;
    newestAtRebuild = newest;
    overwritten.clear();
  }

  /// Whether a rebuild has left a key's value at a timestamp undetermined. It is known again from
  /// the first later write that does not depend on the old value.
  public boolean isUnknown(Key key, Timestamp at) {
    return losses.isUnknown(key)
        && (!overwritten.containsKey(key) || overwritten.get(key).isAfter(at));
  }

  /// Applies a newly chosen entry. Entries must arrive in slot order.
  public void chosen(ShardId shard, LogEntry entry) {
    SortedMap<TxnId, TxnPart> undecided = prepared.computeIfAbsent(shard, s -> new TreeMap<>());
    switch (entry.command()) {
      case Command.Prepare prepare -> undecided.put(prepare.part().txn(), prepare.part());
      case Command.OnePhase onePhase ->
          write(onePhase.part(), new Decision.Commit(onePhase.ts(), onePhase.inputs()));
      case Command.Decide decide -> {
        TxnPart part = undecided.remove(decide.txn());
        if (part != null && decide.decision() instanceof Decision.Commit commit) {
          write(part, commit);
        }
      }
      case Command.Fence fence -> {}
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.OfGroup upkeep -> {}
    }
  }

  private void write(TxnPart part, Decision.Commit commit) {
    Timestamp ts = commit.ts();
    if (part.hasPrograms()) {
      part.reads().forEach(read -> checkInput(part, read.range().start(), commit));
    }
    for (Write write : writesByKey(part, commit)) {
      NavigableMap<Timestamp, Optional<Value>> all =
          versions.computeIfAbsent(write.key(), k -> new TreeMap<>());
      Optional<Value> before = all.isEmpty() ? Optional.empty() : all.lastEntry().getValue();
      all.put(ts, ShardState.result(write, before));
      lifetimes.written(part, write, ts);
      newest = Timestamp.max(newest, ts);
      if (ts.isAfter(newestAtRebuild)
          && !(write instanceof Write.Add)
          && !losses.isAffected(part.txn())) {
        overwritten.putIfAbsent(write.key(), ts);
      }
    }
  }

  /// Returns a part's writes, with each range deletion expanded into deletions of the keys that
  /// have a value.
  private Collection<Write> writesByKey(TxnPart part, Decision.Commit commit) {
    SortedMap<Key, Write> writes = new TreeMap<>();
    for (KeyRange range : part.deletedRanges()) {
      asOf(range, Timestamp.MAX).keySet().forEach(key -> writes.put(key, new Write.Delete(key)));
    }
    ProgramEffects.of(part, commit.inputs())
        .writes()
        .forEach(write -> writes.put(write.key(), write));
    return writes.values();
  }

  /// Checks that a program read the key's current value at this log position, so that no update is
  /// lost (rule Q2). Exempts a value that a rebuild has left unknown: a rebuilt shard may repeat a
  /// lost decision long after a migration's target has overwritten the key.
  private void checkInput(TxnPart part, Key key, Decision.Commit commit) {
    lifetimes.checkInput(key, commit);
    Optional<Value> held =
        Optional.ofNullable(versions.get(key)).flatMap(all -> all.lastEntry().getValue());
    Optional<Optional<Value>> input = Optional.ofNullable(commit.inputs().values().get(key));
    Invariant.check(
        input.equals(Optional.of(held)) || isUnknown(key, commit.ts()),
        "%s runs on %s of %s, which holds %s",
        part.txn(),
        input,
        key,
        held);
  }

  public boolean hasRebuild() {
    return hasRebuild;
  }

  public Timestamp newest() {
    return newest;
  }

  /// Returns a watched range's changes with timestamps in `(after, through]`, in key order.
  List<Change> changes(WatchSpec spec, Timestamp after, Timestamp through) {
    List<Change> changes = new ArrayList<>();
    for (var key : within(spec.range()).entrySet()) {
      for (Timestamp ts : key.getValue().subMap(after, false, through, true).keySet()) {
        Optional<Row> old =
            asOf(key.getKey(), new Timestamp(ts.packed() - 1)).filter(any -> spec.hasOldValues());
        changes.add(
            new Change(
                key.getKey(),
                ts,
                asOf(key.getKey(), ts).map(Row::value),
                old.map(Row::value),
                lifetimes.asOf(key.getKey(), ts),
                old.map(Row::version)));
      }
    }
    return changes;
  }

  /// The rows of a range as of a timestamp.
  public NavigableMap<Key, Row> asOf(KeyRange range, Timestamp at) {
    NavigableMap<Key, Row> rows = new TreeMap<>();
    within(range).keySet().forEach(key -> asOf(key, at).ifPresent(row -> rows.put(key, row)));
    return rows;
  }

  /// Checks a replica's keys against this model at every timestamp at which it would serve a
  /// snapshot. Damaged keys are skipped, since the replica refuses to read them.
  public void checkShownBy(NodeId machine, ShardState shardState, KeyRange keys) {
    Timestamp first = shardState.horizon();
    Timestamp last = shardState.closedThrough();
    if (first.isAfter(last) || keys.isEmpty()) {
      return;
    }
    for (var entry : within(keys).entrySet()) {
      // A value changes only at a version, so read both ends of each interval between versions.
      SortedSet<Timestamp> times = new TreeSet<>(List.of(first, last));
      for (Timestamp ts : entry.getValue().subMap(first, false, last, true).keySet()) {
        times.add(ts);
        times.add(new Timestamp(ts.packed() - 1));
      }
      try {
        times.forEach(at -> checkShownBy(machine, shardState, entry.getKey(), at));
      } catch (CorruptRecord refused) {
        // The key is checked again after its repair.
      }
    }
  }

  private void checkShownBy(NodeId machine, ShardState shardState, Key key, Timestamp at) {
    Optional<Row> shown =
        shardState
            .versions()
            .asOf(key, at)
            .flatMap(
                version ->
                    version
                        .value()
                        .map(value -> new Row(key, value, version.ts(), version.lifetime())));
    Optional<Row> written = asOf(key, at);
    Invariant.check(
        shown.equals(written) || isUnknown(key, at),
        "%s shows %s of %s in %s as of %s, and the logs say %s",
        machine,
        shown,
        key,
        shardState.shard(),
        at,
        written);
  }

  public Optional<Row> asOf(Key key, Timestamp at) {
    return Optional.ofNullable(versions.get(key))
        .map(all -> all.floorEntry(at))
        .flatMap(
            newest ->
                newest
                    .getValue()
                    .map(value -> new Row(key, value, newest.getKey(), lifetimes.asOf(key, at))));
  }

  public NavigableMap<Key, NavigableMap<Timestamp, Optional<Value>>> within(KeyRange range) {
    var tail = versions.tailMap(range.start(), true);
    return range.end().map(end -> tail.headMap(end, false)).orElse(tail);
  }

  /// Whether the row matches a committed version of its key.
  boolean has(Row row) {
    return Optional.ofNullable(versions.get(row.key()))
            .map(all -> all.get(row.version()))
            .filter(Optional.of(row.value())::equals)
            .isPresent()
        && lifetimes.asOf(row.key(), row.version()).equals(row.lifetime());
  }

  /// Returns the timestamp of a key's first write after `ts`, if any.
  public Optional<Timestamp> writtenAfter(Key key, Timestamp ts) {
    return Optional.ofNullable(versions.get(key)).map(all -> all.higherKey(ts));
  }
}
