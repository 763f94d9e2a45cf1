package meridian.simulate.oracle;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.state.ProgramEffects;

/// Checks that timestamp order matches conflict order in each shard's chosen log, so that snapshots
/// never show an effect before its cause (rule K1). Client histories alone would rarely reveal a
/// violation. The timestamp of a YES vote must exceed:
///
/// - for a write, all earlier committed reads and writes of the key;
/// - for a read, all earlier committed writes in its range;
/// - every earlier `ClosedTimestamp`.
final class TimestampOrderOracle {
  /// One shard's committed reads and writes, and its closed timestamp.
  private static final class Shard {
    Timestamp limit = Timestamp.ZERO;

    /// The keys that each migration handed off, by migration number.
    final NavigableMap<Integer, KeyRange> ceded = new TreeMap<>();

    final NavigableMap<Key, Timestamp> written = new TreeMap<>();
    final Map<KeyRange, Timestamp> read = new LinkedHashMap<>();
    final SortedMap<TxnId, TxnPart> prepared = new TreeMap<>();
  }

  private final SortedMap<ShardId, Shard> shards = new TreeMap<>();

  /// The numbers of the migrations already checked. A migration can appear twice: if a rebuild
  /// loses its entry, the shard logs it again, so that the keys do not get two owners (rule N11).
  private final Set<Integer> migrations = new TreeSet<>();

  private final Set<ShardId> rebuilt = new TreeSet<>();

  /// Records a rebuild. The directory may now overrule a migration in this shard's log, so that
  /// both agree on the owner of its keys (rule N11).
  void rebuilt(ShardId id) {
    rebuilt.add(id);
  }

  /// Forgets all entries.
  void clear() {
    shards.clear();
  }

  void forget(ShardId id) {
    shards.remove(id);
  }

  /// Checks and records a newly chosen entry. Entries must arrive in slot order.
  void chosen(ShardId id, LogEntry entry) {
    Shard shard = shards.computeIfAbsent(id, s -> new Shard());
    switch (entry.command()) {
      case Command.Prepare prepare -> {
        check(shard, prepare.part(), prepare.ts());
        shard.prepared.put(prepare.part().txn(), prepare.part());
      }
      case Command.OnePhase onePhase -> {
        check(shard, onePhase.part(), onePhase.ts());
        committed(shard, onePhase.part(), new Decision.Commit(onePhase.ts(), onePhase.inputs()));
      }
      case Command.Decide decide -> {
        TxnPart part = shard.prepared.remove(decide.txn());
        if (part != null && decide.decision() instanceof Decision.Commit commit) {
          committed(shard, part, commit);
        }
      }
      case Command.Fence fence -> {}
      case Command.Collect collect -> {}
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.Barrier barrier -> {}
      case Command.Configure configure -> {}
      case Command.Import _, Command.ByReference _ -> {}
      case Command.OfLedger _, Command.OfLeaderless _ -> {}
      case Command.Sweep _, Command.OfStage _ -> {}
      case Command.Remap(ShardMap map) -> remapped(id, shard, map);
      case Command.ClosedTimestamp limit -> shard.limit = Timestamp.max(shard.limit, limit.limit());
    }
  }

  /// Checks that no prepared transaction holds keys when they migrate, since it would then commit
  /// in a shard that no longer owns them (rule H4). Also copies the source's read, write and closed
  /// timestamps to the target, so that later checks detect a target that commits below an earlier
  /// read (rule H5).
  private void remapped(ShardId id, Shard shard, ShardMap map) {
    if (map.migrations().plan().isPresent()) {
      return;
    }
    Migrations.Made made = map.migrations().last().orElseThrow();
    if (made.isWithdrawal() && rebuilt.contains(id)) {
      shard.ceded.remove(map.migrations().count());
    }
    if (!made.from().equals(id) || made.isWithdrawal()) {
      return;
    }
    shard.ceded.put(map.migrations().count(), KeyRange.from(made.keys().start()));
    if (migrations.add(map.migrations().count())) {
      shard
          .prepared
          .values()
          .forEach(
              part ->
                  Invariant.check(
                      part.keys().noneMatch(made.keys()::overlaps),
                      "%s is undecided at %s",
                      part,
                      made));
      Shard target = shards.computeIfAbsent(map.owner(made.keys().start()).id(), s -> new Shard());
      shard.written.forEach(
          (key, ts) -> {
            if (made.keys().contains(key)) {
              target.written.put(key, ts);
            }
          });
      shard.read.forEach(
          (range, ts) -> target.read.merge(range.intersect(made.keys()), ts, Timestamp::max));
      target.read.merge(made.keys(), shard.limit, Timestamp::max);
    }
  }

  private static void check(Shard shard, TxnPart part, Timestamp ts) {
    KeyRange ceded = shard.ceded.isEmpty() ? KeyRange.NONE : shard.ceded.lastEntry().getValue();
    Invariant.check(part.keys().noneMatch(ceded::overlaps), "%s after %s was ceded", part, ceded);
    checkAbove(part, ts, shard.limit, "the past was closed");
    for (Write write : part.writes()) {
      Timestamp before = shard.written.getOrDefault(write.key(), Timestamp.ZERO);
      checkAbove(part, ts, before, write.key() + " written");
      shard.read.forEach(
          (range, readAt) -> {
            if (range.overlaps(write.keys())) {
              checkAbove(part, ts, readAt, range + " read");
            }
          });
    }
    for (KeyRange range : part.deletedRanges()) {
      shard.written.entrySet().stream()
          .filter(last -> range.contains(last.getKey()))
          .forEach(last -> checkAbove(part, ts, last.getValue(), last.getKey() + " written"));
    }
    for (Observed read : part.reads()) {
      NavigableMap<Key, Timestamp> tail = shard.written.tailMap(read.range().start(), true);
      (read.range().end().isPresent() ? tail.headMap(read.range().end().get(), false) : tail)
          .forEach((key, writtenAt) -> checkAbove(part, ts, writtenAt, key + " written"));
    }
  }

  private static void checkAbove(TxnPart part, Timestamp ts, Timestamp before, String what) {
    Invariant.check(
        ts.isAfter(before),
        "%s: %s votes at %s after %s at %s",
        part.shard(),
        part.txn(),
        ts,
        what,
        before);
  }

  private static void committed(Shard shard, TxnPart part, Decision.Commit commit) {
    Timestamp ts = commit.ts();
    ProgramEffects.of(part, commit.inputs())
        .writes()
        .forEach(write -> shard.written.merge(write.key(), ts, Timestamp::max));
    part.reads().forEach(read -> shard.read.merge(read.range(), ts, Timestamp::max));
    part.deletedRanges().forEach(range -> shard.read.merge(range, ts, Timestamp::max));
  }
}
