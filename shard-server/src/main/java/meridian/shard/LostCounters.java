package meridian.shard;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.shard.StateFlusher.FlushKind;
import meridian.shard.transfer.SnapshotReceiver;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;

/// Lets a replica apply an addition to a key whose value no member has (rule M40). The sum is
/// unknown, so the replica stores the key as damaged up to the addition, and skips that write.
final class LostCounters {
  /// How long an addition waits. A read error may be transient, and a leader that has the sum may
  /// offer a snapshot.
  private static final long WAIT_MICROS = 10_000_000;

  private final ShardReplica owner;
  private final SnapshotReceiver receiver;

  /// The slot at which applying has last stopped, and since when it has waited in vain.
  private long awaitedSlot;

  private long awaitedMicros;

  /// The keys that the flush in progress marks as lost.
  private List<Key> storing = List.of();

  /// The keys that were given up since a peer last sent rows. Further additions to them do not
  /// wait, since the log may hold hundreds.
  private final Set<Key> lost = new TreeSet<>();

  LostCounters(ShardReplica owner, SnapshotReceiver receiver) {
    this.owner = owner;
    this.receiver = receiver;
  }

  /// Called whenever the next entry fails on damage.
  void blocked(LogEntry entry, StateExtent damaged, Now now, Effects out) {
    if (awaitedSlot != entry.slot()) {
      awaitedSlot = entry.slot();
      awaitedMicros = now.monotonicMicros();
    }
    Optional<Timestamp> ts = commitTimestamp(entry.command());
    if (owner.flusher().isFlushing() || ts.isEmpty()) {
      return;
    }
    List<Key> keys =
        owner.shardState().settledBy(entry.command()).orElseThrow().writes().stream()
            .filter(write -> write instanceof Write.Add && damaged.keys().contains(write.key()))
            .map(Write::key)
            .toList();
    if (!keys.isEmpty() && (lost.containsAll(keys) || isHopeless(now))) {
      giveUp(keys, ts.get(), out);
    }
  }

  /// No member of a batch adds to a key (rule G8).
  private static Optional<Timestamp> commitTimestamp(Command command) {
    return switch (command) {
      case Command.OnePhase one -> Optional.of(one.ts());
      case Command.Decide(var _, Decision.Commit commit) -> Optional.of(commit.ts());
      default -> Optional.empty();
    };
  }

  /// A silent member may have the last copy, which would be outdated once the log has moved on.
  private boolean isHopeless(Now now) {
    return now.monotonicMicros() - awaitedMicros >= WAIT_MICROS
        && (owner.damage().isBlockedByLoss() || owner.replica().membership().others().isEmpty());
  }

  /// The state becomes partial until the addition's slot, so that no repair brings the earlier
  /// value back in place of the sum.
  private void giveUp(List<Key> keys, Timestamp ts, Effects out) {
    receiver.abandon();
    storing = keys;
    StateFlusher flusher = owner.flusher();
    var metadata = flusher.flushedMetadata().withWholeFrom(awaitedSlot);
    owner.shardState().markPartialUntil(awaitedSlot);
    owner.replica().markPartialUntil(owner.shardState().wholeFromSlot());
    var effect = new StateFlush.Effect.Loses(keys, ts);
    flusher.beginRepair(FlushKind.LOSS, StateFlush.of(owner.id(), metadata, effect), out);
  }

  /// Continues with the log once the loss is durable.
  void stored(Now now, Effects out) {
    lost.addAll(storing);
    if (owner.shardState().slot() + 1 == awaitedSlot) {
      owner.shardState().skipAdditions(storing);
      owner.replica().applyChosen(now, out);
    }
  }

  /// Called when a chunk of a transfer is stored, which may have brought the keys.
  void received(Now now) {
    lost.clear();
    awaitedMicros = now.monotonicMicros();
  }

  /// Called when a chunk of a repair is stored.
  void repaired() {
    lost.clear();
  }
}
