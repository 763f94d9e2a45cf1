package meridian.shard;

import meridian.model.Key;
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
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;

/// Exchanges stored state with other replicas: snapshots for those that lag, and repairs for
/// damaged records. It orders the resulting writes with the regular flushes of the [StateFlusher].
final class StateSynchronizer {
  private final ShardReplica owner;
  private final StateFlusher flusher;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;
  private final StateRepairer repairer;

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
      case StateMessage.SnapshotChunk m -> runOrRepair(() -> onChunk(m, now, out), now, out);
      case StateMessage.RepairFetch m ->
          runOrRepair(
              () -> repairer.onRepairFetch(m, from, owner.group().configuration(), out), now, out);
      case StateMessage.Inspect m -> {} // The node answers it.
      case StateMessage.Holding _, StateMessage.Inspection _ -> {} // Meant for the control plane.
      case StateMessage.RepairRow m -> onRepairRow(m, from, out);
      case StateMessage.OutcomeFetch m ->
          runOrRepair(
              () ->
                  repairer.onOutcomeFetch(
                      m, from, owner.group().configuration(), shardState(), out),
              now,
              out);
      case StateMessage.OutcomeRepair m ->
          queueRepair(metadata -> repairer.repair(m, metadata), out);
    }
  }

  /// Accepts a snapshot offer only if nothing is buffered, and otherwise starts a flush. A transfer
  /// blocks flushes, so buffered versions would stay in memory without counting towards the memory
  /// limit (rule M7). The sender might also need one of those versions to repair its own state, and
  /// repairs are served only from disk.
  ///
  /// If a damaged record prevents the flush, the replica waits until the record is repaired. A
  /// transfer would have to wait for that repair too.
  private void onOffer(StateMessage.SnapshotOffer m, NodeId from, Now now, Effects out) {
    if (flusher.bufferedBytes() == 0) {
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
    runOrRepair(() -> sender.onFetch(m, from, replica().slotFirstToSend(), now, out), now, out);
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
    receiver
        .onChunk(m, shardState(), flusher.flushedMetadata(), now, out)
        .ifPresent(
            flush -> {
              replica().markPartialUntil(shardState().wholeFromSlot());
              flusher.begin(FlushKind.CHUNK, flush, out);
            });
  }

  /// Continues a transfer once a chunk is durable.
  void chunkStored(Now now, Effects out) {
    if (receiver.stored()) {
      owner.restore(out);
    }
    receiver.yieldToLog(replica().applied());
    receiver.takeAhead().ifPresent(m -> runOrRepair(() -> onChunk(m, now, out), now, out));
  }

  /// Handles a peer's reply to a repair request. The reply can prove that a damaged version was
  /// garbage-collected only if the peer's state is as new as the snapshot chunks stored here.
  ///
  /// The leader's state may be older than those chunks because the leader does not know that their
  /// slot is chosen. This replica then requests a snapshot of that slot, which the leader takes as
  /// evidence that the slot is chosen. Otherwise the repair, and with it the transfer, could stall
  /// (rule M15).
  private void onRepairRow(StateMessage.RepairRow m, NodeId from, Effects out) {
    long slotShown = flusher.flushedMetadata().wholeFromSlot();
    if (m.slot() < slotShown && from.equals(replica().ballot().leader())) {
      var start = new StateMessage.Cursor.Keys(Key.EMPTY);
      out.send(
          from, new StateMessage.SnapshotFetch(owner.id(), replica().ballot(), slotShown, start));
    }
    replica().leader().ifPresent(leading -> leading.shown(m.slot()));
    queueRepair(metadata -> repairer.repair(m, metadata, repairSlotMax()), out);
  }

  /// Returns the highest slot that a repair may reflect. A leader votes and answers waiting reads
  /// from its state and its log. It may be deposed without knowing, so its state must not include a
  /// successor's writes (rule M3).
  private long repairSlotMax() {
    return replica().leader().isPresent() ? replica().acceptor().chosenThrough() : Long.MAX_VALUE;
  }

  /// Runs `step`, and requests a repair if it reads a damaged record. This method does not rerun
  /// the failed step; a later tick or a resent message does.
  void runOrRepair(Runnable step, Now now, Effects out) {
    try {
      step.run();
    } catch (CorruptRecord damaged) {
      repairer.requestRepair(damaged, now, out);
      // Rewrite damaged metadata now. Any flush would rewrite it, but a shard that waits for a
      // state transfer does not flush (rule M15).
      if (damaged.isMetadata() && !flusher.isFlushing()) {
        repair(flusher.metadataFlush(), out);
      }
    }
  }

  /// Queues a repair reply until no flush is in progress. If replies were dropped during flushes,
  /// the repair might never happen. A slow disk is always flushing. Also, the nearest peer's reply
  /// may start a flush that repairs nothing, during which the useful replies would arrive.
  private void queueRepair(StateRepairer.Answer answer, Effects out) {
    repairer.enqueue(answer);
    repairNext(out);
  }

  void repairNext(Effects out) {
    if (!flusher.isFlushing()) {
      repairer.nextRepair(flusher.flushedMetadata()).ifPresent(flush -> repair(flush, out));
    }
  }

  /// Starts the flush that replaces a damaged record.
  private void repair(StateFlush flush, Effects out) {
    ShardMetadata metadata = flush.tables();
    shardState().raiseHorizon(metadata.horizon());
    if (metadata.wholeFromSlot() > shardState().wholeFromSlot()) {
      shardState().markPartialUntil(metadata.wholeFromSlot());
      replica().markPartialUntil(metadata.wholeFromSlot());
    }
    flusher.beginRepair(flush, out);
  }

  private Replica replica() {
    return owner.replica();
  }

  private ShardState shardState() {
    return owner.shardState();
  }
}
