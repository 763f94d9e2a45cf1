package meridian.shard;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.entry.Parcel;
import meridian.model.Loops;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.shard.StateFlusher.FlushKind;
import meridian.shard.transfer.SnapshotReceiver;
import meridian.shard.transfer.StateRepairer;
import meridian.storage.Feature;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;

/// Moves a migration's versions between the replicas of one node, by reference. A source's replica
/// stores a [Parcel] when it applies a seal. A target's replica attaches it, or fetches the keys
/// from a peer if its node has none (rules H16 to H18).
final class ParcelHandler {
  /// How long a target's replica waits for its node's source replica before it asks its peers.
  /// Until it has the keys, it could not be the survivor of a rebuild.
  private static final long WAIT_MICROS = 500_000;

  /// The source reopens its keys after this time, so a slower replica declines a seal (rule H19).
  private static final long FLUSH_MICROS_MAX = 3_000_000;

  private final ShardReplica owner;
  private final StateReader state;
  private final StateFlusher flusher;
  private final SnapshotReceiver receiver;
  private final StateRepairer repairer;

  /// The seals that wait for the flush in progress.
  private final Deque<StateFlush.Effect.Seals> unstored = new ArrayDeque<>(0);

  /// The slot of the attachment at which applying has last stopped, and since when.
  private long awaitedSlot;

  private long awaitedMicros;

  /// Whether the store has the versions of that attachment.
  private boolean isInstalled;

  ParcelHandler(
      ShardReplica owner, StateReader state, SnapshotReceiver receiver, StateRepairer repairer) {
    this.owner = owner;
    this.state = state;
    this.flusher = owner.flusher();
    this.receiver = receiver;
    this.repairer = repairer;
  }

  /// Returns the parcels that this node holds for this shard.
  List<Parcel> stored() {
    return state.parcels().stream().filter(one -> one.seal().target().equals(owner.id())).toList();
  }

  private Optional<Parcel> stored(Command.Attach attach) {
    return stored().stream().filter(one -> one.id() == attach.parcel().id()).findFirst();
  }

  /// Returns whether an entry can be applied now. If it attaches a parcel, this first puts the
  /// versions into the store. Nothing reads them yet, since the shard does not own their keys.
  boolean prepare(LogEntry entry, Now now, Effects out) {
    if (!(entry.command() instanceof Command.Attach attach)) {
      return true;
    }
    if (awaitedSlot != entry.slot()) {
      awaitedSlot = entry.slot();
      awaitedMicros = now.monotonicMicros();
      isInstalled = false;
    }
    if (isInstalled || flusher.isFlushing()) {
      return isInstalled;
    }
    Optional<Parcel> own = stored(attach);
    if (own.isPresent()) {
      receiver.abandon();
      repairer.cancelFetch();
      // A repair of this node's source replica may have dropped more history than the leader's.
      owner.shardState().raiseHorizon(own.get().horizon());
      var effect = new StateFlush.Effect.Attaches(own.get(), entry.slot());
      flusher.begin(FlushKind.ATTACH, flushOf(effect), out);
    } else if (now.monotonicMicros() - awaitedMicros >= WAIT_MICROS) {
      repairer.fetch(attach.parcel().keys(), entry.slot());
    }
    return false;
  }

  /// Applies the awaited attachment, whose versions are now stored.
  void installed(Now now, Effects out) {
    isInstalled = true;
    owner.replica().applyChosen(now, out);
    isInstalled = false;
  }

  void applied(LogEntry entry, Now now, Effects out) {
    if (!(entry.command() instanceof Command.Seal seal)) {
      return;
    }
    // A partial state may have versions of later slots, or lack earlier ones (rule M5). Purged
    // versions that are still stored would lack their tombstone (rule M39).
    boolean isPossible =
        owner.shardState().isComplete()
            && owner.shardState().versions().tombstones().purged().isEmpty()
            && !receiver.isReceiving();
    boolean isTooSlow = flusher.latestFlushMicros(now) > FLUSH_MICROS_MAX;
    if ((!isPossible || isTooSlow) && owner.group().isInUse(Feature.VERSION_6)) {
      report(seal.id(), /* isDeclined= */ true, out);
    } else if (isPossible) {
      unstored.add(owner.shardState().seal(seal));
      storeNext(out);
    }
  }

  /// Stores the next seal. Call it before any other flush can begin, which would add later versions
  /// to the slices that the parcel refers to.
  void storeNext(Effects out) {
    if (!unstored.isEmpty() && !flusher.isFlushing()) {
      flusher.begin(FlushKind.SEAL, flushOf(unstored.getFirst()), out);
    }
  }

  /// Reports a durable parcel to the source's leader.
  void sealed(Effects out) {
    report(unstored.removeFirst().parcel().id(), /* isDeclined= */ false, out);
  }

  private void report(long id, boolean isDeclined, Effects out) {
    out.send(
        owner.replica().ballot().leader(),
        new ParticipantMessage.ParcelStored(owner.id(), id, isDeclined));
  }

  private StateFlush flushOf(StateFlush.Effect effect) {
    return StateFlush.of(owner.id(), flusher.flushedMetadata(), effect);
  }

  /// Returns whether one of some unapplied entries attaches a parcel that this node lacks.
  boolean lacksParcelOf(List<LogEntry> unapplied) {
    return Loops.any(
        unapplied,
        entry -> entry.command() instanceof Command.Attach attach && stored(attach).isEmpty());
  }

  /// Returns the last attachment that some consecutive entries prove to be chosen, or 0. A leader
  /// changes neither keys nor members until it has applied its attachments (rule H18).
  static long lastChosenAttachment(List<LogEntry> entries) {
    long last = 0;
    long chosen = 0;
    for (LogEntry entry : entries) {
      if (attaches(entry)) {
        last = entry.slot();
      } else if (entry.command() instanceof Command.Remap
          || entry.command() instanceof Command.Configure) {
        chosen = last;
      }
    }
    return chosen;
  }

  private static boolean attaches(LogEntry entry) {
    return entry.command() instanceof Command.Attach;
  }
}
