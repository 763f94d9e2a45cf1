package meridian.participant;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.log.Command;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.RangeTombstones;
import meridian.state.ShardState;
import meridian.storage.RangeTombstone;
import meridian.storage.Version;
import meridian.validation.ScanBudget;

/// Has a leader replace range tombstones with stored deletions, a bounded step at a time, so that
/// garbage collection reclaims the hidden values (rule X13). It lasts for one ballot.
final class TombstoneSweeper {
  /// Tombstones are part of the tables (rule M8).
  static final long TOMBSTONE_BYTES_MAX = 1024 * 1024;

  static final AbortReason TOO_MANY =
      AbortReason.of(
          AbortReason.Kind.INVALID,
          "the shard has reached its limit of 1 MiB of range tombstones: delete small ranges by key,"
              + " or wait until old versions are collected");

  private static final long STEP_MICROS = 50_000;
  private static final int KEYS_PER_STEP = 2_000;
  private static final int TOMBSTONES_PER_STEP = 32;

  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private long dueMicros;

  /// No sweep is logged after this slot, by this leader or an earlier one.
  private long slotLogged;

  TombstoneSweeper(Group group, ShardState shardState, Voter voter) {
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.slotLogged = group.log().slotLast();
  }

  /// @throws meridian.storage.CorruptRecord if a version on the way is stored damaged
  void tick(Now now, Effects out) {
    RangeTombstones tombstones = shardState.versions().tombstones();
    if (tombstones.isEmpty() || now.monotonicMicros() < dueMicros || !maySweep()) {
      return;
    }
    dueMicros = now.monotonicMicros() + STEP_MICROS;
    var budget = new ScanBudget(Math.min(KEYS_PER_STEP, group.closing().budgets().scanKeysMax()));
    for (RangeTombstone tombstone :
        tombstones.stream()
            .filter(one -> !one.unswept().isEmpty())
            .limit(TOMBSTONES_PER_STEP)
            .toList()) {
      if (!budget.isSpent()) {
        slotLogged = voter.append(step(tombstone, budget), out);
      }
    }
  }

  private boolean maySweep() {
    return group.mayPropose()
        && group.hasMemoryForEntries()
        && shardState.isWhole()
        && shardState.slot() >= slotLogged;
  }

  private Command.Sweep step(RangeTombstone tombstone, ScanBudget budget) {
    List<Key> hidden = new ArrayList<>();
    List<Key> visited = new ArrayList<>();
    shardState
        .versions()
        .scanStored(
            tombstone.unswept(),
            false,
            Timestamp.MAX,
            (key, _, newest) -> {
              if (isDeletedBy(tombstone, key, newest)) {
                hidden.add(key);
              }
              visited.add(key);
              budget.visited(key, newest);
              return !budget.isSpent();
            });
    KeyRange rest =
        budget.isSpent()
            ? new KeyRange(visited.getLast().next(), tombstone.range().end())
            : KeyRange.NONE;
    return new Command.Sweep(tombstone.slot(), tombstone.range(), hidden, rest);
  }

  /// Replicas store the deletion without a read, so it must be the key's newest version in the log.
  private boolean isDeletedBy(RangeTombstone tombstone, Key key, Version newest) {
    return voter.tail().unapplied(key).isEmpty()
        && shardState
            .versions()
            .tombstones()
            .deletionOf(key, newest)
            .equals(Optional.of(tombstone.deletion()));
  }
}
