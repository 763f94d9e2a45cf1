package meridian.shard;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.paxos.Replica;
import meridian.shard.StateFlusher.FlushKind;
import meridian.shard.transfer.PreRebuildFilter;
import meridian.shard.transfer.SnapshotReceiver;
import meridian.shard.transfer.SnapshotSender;
import meridian.shard.transfer.StateRepairer;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;

/// Exchanges stored state with other replicas: snapshots for those that lag, and repairs for
/// damaged records. It orders the resulting writes with the regular flushes of the [StateFlusher].
final class StateSynchronizer {
  /// A damaged replica asks all members for a repair more often than this.
  private static final long REPAIRING_MICROS = 5_000_000;

  private final ShardReplica owner;
  private final StateFlusher flusher;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;
  private final StateRepairer repairer;

  /// The peers' requests for repairs that wait for a flush of this replica.
  private final SortedMap<NodeId, StateMessage.SnapshotFetch> deferred = new TreeMap<>();

  /// The peers' chunks for this replica's repair that wait for a flush to end, or for a leader to
  /// learn that their slot is chosen. A busy follower often knows that first.
  private final SortedMap<NodeId, StateMessage.SnapshotChunk> answers = new TreeMap<>();

  /// The damage to declare as a gap once the flush in progress has ended.
  private Optional<StateExtent> pendingGap = Optional.empty();

  /// Until when some peer counts as damaged, because it has asked for a repair.
  private long peerRepairsUntilMicros = Long.MIN_VALUE;

  StateSynchronizer(
      ShardReplica owner,
      StateFlusher flusher,
      SnapshotSender sender,
      SnapshotReceiver receiver,
      StateRepairer repairer) {
    this.owner = owner;
    this.flusher = flusher;
    this.sender = sender;
    this.receiver = receiver;
    this.repairer = repairer;
  }

  void on(StateMessage message, NodeId from, Now now, Effects out) {
    if (PreRebuildFilter.mayPredateRebuild(message, from, owner.group().configuration())) {
      return;
    }
    switch (message) {
      // A replica with an empty disk must first learn from its peers which promises it may have
      // forgotten (rule M4). If it stored a snapshot now and then restarted, its disk would no
      // longer be empty, and it would skip that step.
      case StateMessage.SnapshotOffer m when replica().isNewcomer() -> {}
      case StateMessage.SnapshotChunk m when repairer.awaits(m) -> onRepairChunk(m, from, now, out);
      // Ignore an offer whose configuration comes from a rebuild that excludes this replica. The
      // node must learn that configuration from a `Members` message instead, because handling that
      // message erases the replica (rule N13).
      case StateMessage.SnapshotOffer m
          when m.configuration().filter(replica()::isLeftOutBy).isPresent() -> {}
      case StateMessage.SnapshotOffer m -> {
        m.configuration().ifPresent(newest -> replica().learn(newest, out));
        onOffer(m, from, now, out);
      }
      case StateMessage.SnapshotFetch m -> onFetch(m, from, now, out);
      case StateMessage.SnapshotChunk m when receiver.isLateRefusal(m, from) -> {}
      case StateMessage.SnapshotChunk m -> runOrRepair(() -> onChunk(m, now, out));
      case StateMessage.Inspect m -> {} // The node answers it.
      case StateMessage.Holding _, StateMessage.Inspection _ -> {} // Meant for the control plane.
    }
  }

  /// Accepts a snapshot offer only if nothing is buffered, and otherwise starts a flush. A transfer
  /// blocks flushes, so buffered versions would stay in memory without counting towards the memory
  /// limit (rule M7). The sender might also need one of those versions to repair its own state, and
  /// repairs are served only from disk.
  ///
  /// If damage prevents the flush, the replica waits until that is repaired, unless its peers have
  /// refused the rows (rules H18, M33).
  ///
  /// A replica whose log reaches the bound of a gap first stores the state of that slot, since the
  /// transfer discards the log, and the gap could then never be filled (rule M32).
  private void onOffer(StateMessage.SnapshotOffer m, NodeId from, Now now, Effects out) {
    if (!receiver.isReceiving()) {
      m.gaps().forEach(gap -> replica().applyThrough(gap.slot(), gap.origin(), now, out));
    }
    // A transfer that refusals have started must be able to turn to a new leader.
    boolean isRefused =
        repairer.isRefused(from) || (receiver.isReceiving() && repairer.mayNeedSnapshot());
    long chosen = isRefused ? replica().applied() : replica().acceptor().chosenThrough();
    long stored = flusher.flushedMetadata().slot();
    boolean mayFillGap = Loops.any(m.gaps(), gap -> gap.slot() > stored && gap.slot() <= chosen);
    boolean isStuck = isRefused && flusher.mayBeStalledBeforeBarrier();
    if ((flusher.bufferedBytes() == 0 && !mayFillGap) || isStuck) {
      receiver.onOffer(m, from, replica().applied(), now, out);
    } else if (flusher.mayFlush()) {
      flusher.flush(now, out);
    }
  }

  /// Serves a request for a snapshot chunk. A leader also takes the request as evidence that the
  /// snapshot's slot is chosen, but only in its own ballot: a request from another ballot may
  /// predate a rebuild.
  private void onFetch(StateMessage.SnapshotFetch m, NodeId from, Now now, Effects out) {
    replica()
        .leader()
        .filter(leader -> leader.ballot().equals(m.ballot()))
        .ifPresent(leader -> leader.shown(m.slot()));
    if (m.isRepair()) {
      peerRepairsUntilMicros = now.monotonicMicros() + REPAIRING_MICROS;
    }
    ShardMetadata flushed = flusher.flushedMetadata();
    boolean isTooOld = flushed.slot() < m.slot() || !flushed.isComplete();
    boolean isCurrent = shardState().slot() >= m.slot() && shardState().isComplete();
    Optional<StateExtent> lost =
        isTooOld && m.isRepair() && (!isCurrent || flusher.mayBeStalledBeforeBarrier())
            ? lostAt(m.after(), now)
            : Optional.empty();
    if (lost.isPresent()) {
      // Replicas that wait at an addition would otherwise wait for each other (rule M40).
      sender.refuseRepair(m, lost.get(), from, out);
    } else if (m.isRepair() && isTooOld && isCurrent) {
      deferred.put(from, m);
      if (flusher.mayFlush()) {
        flusher.flush(now, out);
      }
    } else {
      try {
        sender.onFetch(m, from, slotFirstFor(from), now, out);
      } catch (CorruptRecord damaged) {
        repairer.found(damaged);
        onDamagedChunk(m, damaged.extent(), from, now, out);
      }
    }
  }

  /// Returns the extent at a position that this replica could not supply even if it were current.
  /// It can supply no version while its transfer is stalled.
  private Optional<StateExtent> lostAt(StateMessage.Cursor position, Now now) {
    return receiver.isStalled(now) && position instanceof StateMessage.Cursor.Keys
        ? Optional.of(new StateExtent.Versions(RowSpan.ALL))
        : repairer.damageAt(position);
  }

  /// Returns the first slot that a receiver can get. One that follows the log, and only cannot
  /// apply it, has the truncated entries itself.
  private long slotFirstFor(NodeId receiving) {
    long slotFirst = replica().slotFirstToSend();
    long slotLast = owner.group().log().slotLast();
    boolean hasLog =
        replica()
            .leader()
            .filter(led -> slotLast - led.lagOf(receiving) + 1 >= slotFirst)
            .isPresent();
    return hasLog ? 0 : slotFirst;
  }

  private void onDamagedChunk(
      StateMessage.SnapshotFetch m, StateExtent damaged, NodeId from, Now now, Effects out) {
    boolean mayPass = m.acceptsGaps() && mayDeclareGap(damaged, from);
    if (m.isRepair()) {
      sender.refuseRepair(m, damaged, from, out);
      if (mayPass) {
        // The peer cannot apply its log, and only a transfer passes damage (rules H18, M33).
        owner.offerSnapshot(from, replica().ballot(), out);
      }
    } else if (mayPass) {
      passOver(damaged, from, now, out);
    }
  }

  boolean isPeerRepairing(Now now) {
    return now.monotonicMicros() < peerRepairsUntilMicros;
  }

  /// Declares a gap as a last resort. The receiver may have the last copy that fills an earlier
  /// gap, here or at a follower, and would lose it by inheriting a later one (rule M32).
  private void passOver(StateExtent damaged, NodeId receiving, Now now, Effects out) {
    boolean mayDeclare = !sender.hasGapIn(damaged, shardState().slot());
    if (owner.mover().yieldTransfer(receiving, mayDeclare, now, out) || !mayDeclare) {
      return;
    }
    if (flusher.mayFlush()) {
      pendingGap = Optional.of(damaged);
      flusher.flush(now, out);
    } else if (flusher.mayBeStalledBeforeBarrier()) {
      declare(damaged, out); // This leader may wait at an addition for the receiver's answer.
    }
  }

  private void declare(StateExtent damaged, Effects out) {
    ShardMetadata stored = flusher.flushedMetadata();
    if (!flusher.isFlushing() && !receiver.isReceiving() && stored.isComplete()) {
      var declaration = new StateFlush.Effect.DeclaresGaps(damaged);
      flusher.begin(FlushKind.GAPS, StateFlush.of(owner.id(), stored, declaration), out);
    }
  }

  /// Whether to let a member's transfer pass over damage. The shard then continues without the
  /// replica that may have an intact copy. A logged change of members or keys is no obstacle, since
  /// it may not be chosen until the receiver has caught up (rule M41).
  private boolean mayDeclareGap(StateExtent damaged, NodeId receiving) {
    return replica().leader().isPresent()
        && owner.group().configuration().isMember(receiving)
        && (repairer.isUnrepairable(damaged) || repairer.lacksCurrentPeer());
  }

  /// Declares a gap, and answers the requests, that have waited for a flush.
  void flushed(Now now, Effects out) {
    pendingGap.ifPresent(damaged -> declare(damaged, out));
    pendingGap = Optional.empty();
    var waiting = new TreeMap<>(deferred);
    deferred.clear();
    // Filter the requests again, since a rebuild may have left their senders out (rule N13).
    waiting.forEach((peer, fetch) -> on(fetch, peer, now, out));
  }

  private void onChunk(StateMessage.SnapshotChunk m, Now now, Effects out) {
    if (flusher.isFlushing() && !flusher.isFlushing(FlushKind.CHUNK)) {
      return;
    }
    // Drop the chunk if this replica became leader after requesting it. A leader's log makes the
    // transfer unnecessary. Finishing the transfer would also replace the participant object, and
    // the leader would stop voting on transactions (rule M5).
    if (replica().leader().isPresent()) {
      return;
    }
    receiver.yieldToLog(replica().applied());
    receiver
        .onChunk(m, shardState(), flusher.flushedMetadata(), now, out)
        .ifPresent(
            flush -> {
              replica().markPartialUntil(shardState().wholeFromSlot());
              flusher.begin(
                  FlushKind.CHUNK,
                  m.next().isEmpty() ? flusher.withBlocksOfLog(flush) : flush,
                  out);
            });
  }

  /// Continues a transfer once a chunk is durable.
  void chunkStored(Now now, Effects out) {
    if (receiver.stored()) {
      owner.restore(out);
    }
    receiver.yieldToLog(replica().applied());
    receiver.takeAhead().ifPresent(m -> runOrRepair(() -> onChunk(m, now, out)));
  }

  private void onRepairChunk(StateMessage.SnapshotChunk m, NodeId from, Now now, Effects out) {
    replica().leader().ifPresent(leading -> leading.shown(m.sentAtSlot()));
    repairer.noteRefusal(m, from, replica().membership().others());
    if (StateRepairer.hasRows(m)) {
      answers.put(from, m);
      storeAnswer(now, out);
    }
  }

  /// Stores a chunk of a repair, if one is usable by now.
  private void storeAnswer(Now now, Effects out) {
    answers.forEach(
        (peer, m) -> {
          if (repairer.awaits(m) && !flusher.isFlushing() && !receiver.isReceiving()) {
            repairer
                .onChunk(m, flusher.flushedMetadata(), repairSlotMax(m))
                .ifPresent(
                    flush -> {
                      repair(flush, out);
                      if (repairer.isProlonged()) {
                        owner.mover().yieldToIntact(peer, now, out);
                      }
                    });
          }
        });
    answers.values().removeIf(m -> !repairer.awaits(m));
  }

  /// Returns the highest slot that a repair may reflect. A leader votes and answers waiting reads
  /// from its state and its log. It may be deposed without knowing, so its state must not include a
  /// successor's writes. Nor may it lack an outcome that its own watermark has not passed, or it
  /// would report a commit as aborted (rule M3).
  private long repairSlotMax(StateMessage.SnapshotChunk m) {
    if (replica().leader().isEmpty()) {
      return Long.MAX_VALUE;
    }
    return m.after() instanceof StateMessage.Cursor.Keys
        ? replica().acceptor().chosenThrough()
        : replica().applied();
  }

  /// Runs `step`, and schedules a repair if it reads damaged data. This method does not rerun the
  /// failed step; a later tick or a resent message does.
  void runOrRepair(Runnable step) {
    try {
      step.run();
    } catch (CorruptRecord damaged) {
      repairer.found(damaged);
    }
  }

  /// Continues a repair. A transfer makes one unnecessary, since it replaces all stored data.
  void repairIfDue(Now now, Effects out) {
    storeAnswer(now, out);
    if (receiver.isReceiving()) {
      repairer.abandon();
      if (repairer.mayNeedSnapshot()) {
        // This replica has the whole log, so a new leader offers it nothing.
        receiver.follow(replica().acceptor().logBallot());
      }
    } else if (!flusher.isFlushing()) {
      repairer.requestIfDue(flusher.flushedMetadata(), replica().ballot(), now, out);
    }
  }

  /// Starts the flush that replaces damaged data.
  private void repair(StateFlush flush, Effects out) {
    ShardMetadata metadata = flush.tables();
    shardState().raiseHorizon(metadata.horizon());
    if (metadata.wholeFromSlot() > shardState().wholeFromSlot()) {
      shardState().markPartialUntil(metadata.wholeFromSlot());
      replica().markPartialUntil(metadata.wholeFromSlot());
    }
    flusher.beginRepair(FlushKind.REPAIR, flush, out);
  }

  private Replica replica() {
    return owner.replica();
  }

  private ShardState shardState() {
    return owner.shardState();
  }
}
