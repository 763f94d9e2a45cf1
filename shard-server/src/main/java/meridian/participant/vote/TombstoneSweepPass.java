package meridian.participant.vote;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.RangeTombstone;
import meridian.storage.Version;
import meridian.validation.LogTail;
import meridian.validation.ScanBudget;

/// One scan that replaces several range tombstones with per-key deletions (rule X13). If a range is
/// deleted more often than it can be scanned, a scan for each tombstone would fall behind without
/// bound.
final class TombstoneSweepPass {
  /// The maximum number of tombstones in a pass, since each visited key is compared with all of
  /// them.
  private static final int MEMBERS_MAX = 256;

  private final ShardState shardState;
  private final LogTail tail;
  private final PendingTombstoneSweeps unapplied;
  private final long firstSlot;

  /// The tombstones that cover keys that the scan has not reached yet. Each step processes them
  /// newest first.
  private final List<RangeTombstone> members = new ArrayList<>();

  /// The key ranges in which this pass's tombstones may hide values. They may overlap.
  private final List<KeyRange> parts = new ArrayList<>();

  private final KeyRange span;
  private KeyRange ahead = KeyRange.ALL;

  TombstoneSweepPass(
      RangeTombstone first, ShardState shardState, LogTail tail, PendingTombstoneSweeps unapplied) {
    this.shardState = shardState;
    this.tail = tail;
    this.unapplied = unapplied;
    this.firstSlot = first.slot();
    this.span = span(first, shardState);
    add(first);
  }

  /// Returns the smallest range around the subranges that a tombstone's sweep must scan. Single
  /// keys are excluded, since they are cheap to look up.
  static KeyRange span(RangeTombstone tombstone, ShardState shardState) {
    return extent(tombstone, shardState)
        .filter(part -> !part.isPoint())
        .reduce((low, high) -> new KeyRange(low.start(), high.end()))
        .orElse(KeyRange.NONE);
  }

  private static Stream<KeyRange> extent(RangeTombstone tombstone, ShardState shardState) {
    return shardState.extents().of(tombstone.range(), tombstone.ts()).stream()
        .map(tombstone.unswept()::intersect)
        .filter(part -> !part.isEmpty());
  }

  /// Returns whether a tombstone overlaps this pass and is no older than its first tombstone. It
  /// must then join the pass, or wait for the pass to end.
  boolean precedes(RangeTombstone tombstone, KeyRange itsSpan) {
    return firstSlot <= tombstone.slot() && span.overlaps(itsSpan);
  }

  boolean isOpen() {
    return ahead.equals(KeyRange.ALL) && members.size() < MEMBERS_MAX;
  }

  void add(RangeTombstone tombstone) {
    members.add(tombstone);
    extent(tombstone, shardState).forEach(parts::add);
  }

  boolean isDone() {
    return members.isEmpty();
  }

  /// Scans as much as a budget allows, and returns the entries to log.
  ///
  /// @throws meridian.storage.CorruptRecord if a version is damaged; nothing has changed then
  List<Command.Sweep> step(ScanBudget budget) {
    parts.sort(Comparator.comparing(KeyRange::start));
    members.sort(Comparator.comparing(RangeTombstone::ts).reversed());
    var step = new Step(budget);
    for (KeyRange part : parts) {
      if (!budget.isSpent()) {
        shardState.versions().scanStored(part.intersect(step.rest), false, Timestamp.MAX, step);
      }
    }
    ahead = budget.isSpent() ? step.rest : KeyRange.NONE;
    List<Command.Sweep> sweeps = new ArrayList<>();
    for (RangeTombstone member : members) {
      KeyRange rest = member.unswept().intersect(ahead);
      List<Key> keys = step.hidden.getOrDefault(member.id(), List.of());
      boolean hasSkipped = step.skipped.contains(member.id());
      // The oldest tombstone always logs its progress, from which the next leader continues.
      if (!keys.isEmpty() || hasSkipped || rest.isEmpty() || member.equals(members.getLast())) {
        sweeps.add(member.sweep(keys, rest.isEmpty() ? KeyRange.NONE : rest, !hasSkipped));
      }
    }
    members.removeIf(member -> !member.unswept().overlaps(ahead));
    return sweeps;
  }

  private final class Step implements VersionStore.PastVisitor {
    private final ScanBudget budget;
    private final Map<RangeTombstone.Id, List<Key>> hidden = new LinkedHashMap<>();
    private final Set<RangeTombstone.Id> skipped = new LinkedHashSet<>();
    private KeyRange rest = ahead;

    Step(ScanBudget budget) {
      this.budget = budget;
    }

    @Override
    public boolean visit(Key key, Optional<Version> unused, Version newest) {
      budget.visited(key, newest);
      VersionStore versions = shardState.versions();
      Optional<Version> below = Optional.of(newest);
      Optional<RangeTombstone> first = versions.tombstones().firstOver(key, newest);
      for (RangeTombstone tombstone : members) {
        if (!tombstone.unswept().contains(key)) {
          continue;
        }
        if (below.filter(version -> version.ts().isAfter(tombstone.ts())).isPresent()) {
          below = versions.storedAsOf(key, tombstone.ts());
          below.flatMap(Version::value).ifPresent(value -> budget.readHidden(value.size()));
          first = below.flatMap(version -> versions.tombstones().firstOver(key, version));
        }
        boolean isFirst = first.filter(one -> one.id().equals(tombstone.id())).isPresent();
        sweep(tombstone, key, isFirst, newest.ts().isAfter(tombstone.ts()));
      }
      rest = KeyRange.from(key.next());
      return !budget.isSpent();
    }

    private void sweep(RangeTombstone tombstone, Key key, boolean hidesValue, boolean isRewritten) {
      if (hidesValue && !unapplied.deletes(tombstone, key)) {
        // Sweep only keys that have not been written again. Replicas store the deletion without
        // reading the key, so it must be the newest version.
        if (!isRewritten && tail.unapplied(key).isEmpty()) {
          hidden.computeIfAbsent(tombstone.id(), _ -> new ArrayList<>()).add(key);
        } else {
          skipped.add(tombstone.id());
        }
      } else if (isRewritten && shardState.horizon().isAfter(tombstone.ts())) {
        // Mark the sweep as incomplete: a repair may have dropped a value here that other replicas
        // still store.
        skipped.add(tombstone.id());
      }
    }
  }
}
