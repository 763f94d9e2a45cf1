package meridian.participant.vote;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.state.RangeTombstones;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.Feature;
import meridian.storage.RangeTombstone;
import meridian.storage.Version;
import meridian.validation.LogTail;
import meridian.validation.ScanBudget;

/// Replaces range tombstones with per-key deletions at the leader, in bounded steps, so that
/// garbage collection reclaims the hidden values (rule X13). It lasts for one ballot.
public final class TombstoneSweeper implements LeaderTask {
  /// The maximum total size of a shard's range tombstones. They are stored in its metadata record,
  /// whose size is bounded (rule M8).
  static final long TOMBSTONE_BYTES_MAX = 1024 * 1024;

  static final AbortReason TOO_MANY =
      AbortReason.of(
          AbortReason.Kind.INVALID,
          "the shard retains 1 MiB of range tombstones until old versions are collected:"
              + " read or drop a lagging change feed, or delete by key");

  private static final long STEP_MICROS = 50_000;
  private static final int KEYS_PER_STEP = 2_000;
  private static final int PASSES_MAX = 128;

  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final PendingTombstoneSweeps unapplied = new PendingTombstoneSweeps();

  /// The running sweep passes. They take turns, so that small tombstones do not pile up behind a
  /// large one.
  private final Deque<TombstoneSweepPass> passes = new ArrayDeque<>();

  private final Set<RangeTombstone.Id> inPasses = new LinkedHashSet<>();

  private long dueMicros;

  /// [#retainsHalf] as of the last step. Computing it for each vote would visit all tombstones.
  private boolean isCrowded;

  /// The damaged keys at which a pass has last failed. The store may not have found them yet.
  private KeyRange unreadable = KeyRange.NONE;

  /// An upper bound for the slot of the last sweep step that this or an earlier leader has logged.
  private long slotLogged;

  TombstoneSweeper(Group group, ShardState shardState, Voter voter) {
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.slotLogged = group.log().slotLast();
    this.isCrowded = retainsHalf();
    for (long slot = shardState.slot() + 1; slot <= slotLogged; slot++) {
      if (group.log().get(slot).command() instanceof Command.Sweep sweep) {
        unapplied.logged(slot, sweep);
      }
    }
  }

  /// Returns whether sweeping alone can free enough space for the tombstones of a part.
  boolean canMakeRoomFor(TxnPart part) {
    return retainedBytes()
            + part.deletedRanges().stream().mapToLong(RangeTombstone::sizeBytes).sum()
        <= TOMBSTONE_BYTES_MAX;
  }

  private boolean retainsHalf() {
    return retainedBytes() >= TOMBSTONE_BYTES_MAX / 2;
  }

  /// The size of the tombstones that stay until the horizon has passed them.
  private long retainedBytes() {
    return shardState.versions().tombstones().stream()
        .filter(one -> one.sweptSlot() > 0)
        .mapToLong(one -> RangeTombstone.sizeBytes(one.range()))
        .sum();
  }

  /// Returns whether a part must wait for the sweep of its keys, because its commit would retain a
  /// tombstone and there is little room for another. Unlike the horizon, which a change feed can
  /// hold back, a sweep depends on no client (rule X19).
  boolean delays(TxnPart part) {
    if (!isCrowded) {
      return false;
    }
    RangeTombstones ahead = sweepable();
    Timestamp ever = Timestamp.ZERO.next();
    if (part.staged().isPresent()) { // A stage's rows appear at once, without a sweep.
      return ahead.overlapsSince(part.staged().get().keys(), ever);
    }
    if (!Loops.any(part.writes(), write -> ahead.coversSince(write.key(), ever))) {
      return false;
    }
    var budget = new ScanBudget(ScanBudget.KEYS_MAX);
    var _ = hiddenKeys(part, budget);
    return budget.isSpent();
  }

  /// Returns the unswept parts of the tombstones that can still be swept completely.
  private RangeTombstones sweepable() {
    List<KeyRange> damaged = group.damagedKeys();
    var ahead = new RangeTombstones();
    Stream.concat(unswept(), voter.tail().tombstones().stream())
        .filter(one -> one.sweptSlot() == 0 && damaged.stream().noneMatch(one.range()::overlaps))
        .forEach(one -> ahead.add(new RangeTombstone(one.unswept(), one.ts(), one.slot())));
    return ahead;
  }

  /// Logs per-key deletions for the range-deleted keys that a commit is about to write. Afterwards
  /// it would be too late, because a sweep can only add a key's newest version. If the keys exceed
  /// one scan budget, their range tombstone stays until the horizon has passed it.
  void beforeCommit(TxnPart part, Effects out) {
    if ((shardState.versions().tombstones().isEmpty() && voter.tail().tombstones().isEmpty())
        || !shardState.isComplete()) {
      return;
    }
    hiddenKeys(part, new ScanBudget(ScanBudget.KEYS_MAX))
        .forEach(
            (one, keys) -> log(one.sweep(List.copyOf(keys), unapplied.unswept(one), true), out));
  }

  /// Returns the written keys whose values each tombstone hides, as far as a budget reaches.
  private Map<RangeTombstone, Set<Key>> hiddenKeys(TxnPart part, ScanBudget budget) {
    unapplied.appliedThrough(shardState.slot());
    Map<RangeTombstone, Set<Key>> hidden = new LinkedHashMap<>();
    for (Write write : part.writes()) {
      if (!(write instanceof Write.DeleteRange) && !budget.isSpent()) {
        unsweptOver(write.key(), budget)
            .ifPresent(one -> hidden.computeIfAbsent(one, _ -> new TreeSet<>()).add(write.key()));
      }
    }
    return hidden;
  }

  /// Returns the unswept tombstone that hides a key's newest version, if any. Returns empty if that
  /// version is damaged, so that the commit proceeds; the sweep that later reaches the key is then
  /// marked incomplete.
  private Optional<RangeTombstone> unsweptOver(Key key, ScanBudget budget) {
    LogTail tail = voter.tail();
    RangeTombstones applied = shardState.versions().tombstones();
    Timestamp ever = Timestamp.ZERO.next();
    if (!(applied.coversSince(key, ever) || tail.tombstones().coversSince(key, ever))
        || tail.hasUnappliedCopy(key)) {
      return Optional.empty();
    }
    try {
      Optional<Version> stored =
          tail.unapplied(key).or(() -> shardState.versions().latestStored(key));
      stored.ifPresentOrElse(version -> budget.visited(key, version), () -> budget.visited(0));
      return stored
          .flatMap(
              newest ->
                  applied.firstOver(key, newest).or(() -> tail.tombstones().firstOver(key, newest)))
          .filter(one -> unapplied.unswept(one).contains(key) && !unapplied.deletes(one, key));
    } catch (CorruptRecord damaged) {
      return Optional.empty();
    }
  }

  /// Takes the next sweep step, if one is due.
  ///
  /// @throws meridian.storage.CorruptRecord if a scanned version is damaged
  @Override
  public void tick(Timestamp clock, Now now, Effects out) {
    unapplied.appliedThrough(shardState.slot());
    RangeTombstones tombstones = shardState.versions().tombstones();
    isCrowded &= !tombstones.isEmpty();
    if (tombstones.isEmpty() || now.monotonicMicros() < dueMicros || !maySweep()) {
      return;
    }
    isCrowded = retainsHalf();
    if (tombstones.stream().anyMatch(one -> !one.unswept().isEmpty()) && !group.tryScan(now)) {
      return;
    }
    dueMicros = now.monotonicMicros() + STEP_MICROS;
    List<KeyRange> damaged =
        group.isInUse(Feature.VERSION_6)
            ? Stream.concat(group.damagedKeys().stream(), Stream.of(unreadable)).toList()
            : List.of();
    unreadable = KeyRange.NONE;
    if (!damaged.stream().allMatch(KeyRange::isEmpty) && purge(damaged, out)) {
      return;
    }
    var budget =
        new ScanBudget(Math.min(KEYS_PER_STEP, group.currentSettings().budgets().scanKeysMax()));
    unswept()
        .filter(one -> !inPasses.contains(one.id()))
        // A sweep could end without meeting the damage, which would then stay.
        .filter(one -> !Loops.any(damaged, one.range()::overlaps))
        .takeWhile(_ -> passes.size() < PASSES_MAX)
        .forEach(this::assign);
    while (!passes.isEmpty() && !budget.isSpent()) {
      TombstoneSweepPass pass = passes.removeFirst();
      passes.addLast(pass);
      for (Command.Sweep sweep : step(pass, budget)) {
        slotLogged = log(sweep, out);
        if (sweep.unswept().isEmpty()) {
          inPasses.remove(RangeTombstone.Id.of(sweep));
        }
      }
      if (pass.isDone()) {
        passes.removeLast();
      }
    }
  }

  private Stream<RangeTombstone> unswept() {
    return shardState.versions().tombstones().stream()
        .filter(one -> !one.unswept().isEmpty())
        // Another attachment could remove such a tombstone before its sweep is applied.
        .filter(one -> !shardState.ownership().isIncoming(one));
  }

  private List<Command.Sweep> step(TombstoneSweepPass pass, ScanBudget budget) {
    try {
      return pass.step(budget);
    } catch (CorruptRecord damaged) {
      unreadable = damaged.extent().keys();
      throw damaged;
    }
  }

  /// Purges the tombstones over damage that the horizon has passed, and returns whether there were
  /// any. A later gap must stay, since it may lack later writes (rule M39).
  private boolean purge(List<KeyRange> damaged, Effects out) {
    List<RangeTombstone> due =
        unswept()
            .filter(one -> one.slot() <= shardState.horizonSlot())
            .filter(one -> Loops.any(damaged, one.range()::overlaps))
            .filter(one -> !group.hasGapSince(one.range(), one.slot()))
            .toList();
    for (RangeTombstone tombstone : due) {
      slotLogged = log(tombstone.purge(), out);
      passes.clear();
      inPasses.clear();
    }
    return !due.isEmpty();
  }

  /// Assigns a tombstone to a sweep pass. Tombstones that arrive while their keys are being scanned
  /// wait, and then share the next pass.
  private void assign(RangeTombstone tombstone) {
    KeyRange span = TombstoneSweepPass.span(tombstone, shardState);
    Optional<TombstoneSweepPass> earlier =
        passes.stream().filter(pass -> pass.precedes(tombstone, span)).findFirst();
    if (earlier.map(TombstoneSweepPass::isOpen).orElse(true)) {
      inPasses.add(tombstone.id());
      earlier.ifPresentOrElse(
          pass -> pass.add(tombstone),
          () -> passes.add(new TombstoneSweepPass(tombstone, shardState, voter.tail(), unapplied)));
    }
  }

  private boolean maySweep() {
    return group.mayPropose()
        && group.hasMemoryForEntries()
        && shardState.isComplete()
        && shardState.slot() >= slotLogged;
  }

  private long log(Command.Sweep sweep, Effects out) {
    long slot = voter.append(sweep, out);
    unapplied.logged(slot, sweep);
    return slot;
  }
}
