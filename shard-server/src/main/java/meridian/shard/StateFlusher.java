package meridian.shard;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.ledger.ChainArchives;
import meridian.model.HiddenKeys;
import meridian.model.Invariant;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.paxos.Log;
import meridian.paxos.Replica;
import meridian.shard.transfer.SnapshotReceiver;
import meridian.shard.transfer.SnapshotSender;
import meridian.state.ShardState;
import meridian.state.UnappliedBlocks;
import meridian.state.VersionStore;
import meridian.storage.RangeTombstone;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;

/// Writes a replica's state to the state store, one flush at a time. It decides when a flush is
/// due, counts the memory that awaits one, and truncates the log afterwards (rules M1, M7).
final class StateFlusher {
  /// An idle shard is flushed this many times less often.
  private static final long IDLE_FLUSH_FACTOR = 10;

  /// The factor by which the retained log may grow while another replica catches up. The log is in
  /// memory, so a slow replica must not grow it without limit. A leader archives the rest.
  private static final long CATCH_UP_LOG_FACTOR = 4;

  /// All replicas of a node together retain about this many full-size logs at most.
  private static final long FULL_LOGS_PER_NODE = 8;

  /// The per-node limit on logs that are extended for lagging replicas. One slow server lags in all
  /// its shards at once, and could otherwise fill the heap (rule M7).
  private static final long CATCH_UP_LOGS_PER_NODE = 4;

  /// What all replicas of a node together retain while no member lags or is absent. The heap would
  /// otherwise grow with the number of shards, and so with the data.
  private static final long SPARE_LOG_BYTES = 4 << 20;

  /// The kind of data that a flush writes.
  enum FlushKind {
    /// Applied changes that are buffered in memory.
    STATE,
    /// A chunk of an incoming snapshot.
    CHUNK,
    /// The replacement for damaged data.
    REPAIR,
    /// The declaration that transfers may pass over some damage.
    GAPS,
    /// The marks of keys whose additions have no known result.
    LOSS,

    /// A parcel for a migration's target.
    SEAL,
    /// The versions of a parcel.
    ATTACH
  }

  /// A flush in progress.
  ///
  /// @param metadata the shard metadata that is on disk after the flush
  private record Flush(FlushKind kind, ShardMetadata metadata) {}

  private final ShardReplica owner;
  private final ClusterLayoutView layout;
  private final Tuning tuning;
  private final WriteBuffer buffer;
  private final ChainArchives chains;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;

  /// The flush in progress. The state store accepts one per shard at a time.
  private Optional<Flush> flushing = Optional.empty();

  /// The shard metadata of the last durable flush.
  private ShardMetadata flushedMetadata;

  private long flushBegunMicros;
  private long lastFlushMicros;

  /// The keys that the next flush of the state discards.
  private final List<KeyRange> trimmed = new ArrayList<>(0);

  /// The tombstones whose hidden versions the last flush of the state drops.
  private List<RangeTombstone> purged = List.of();

  /// Whether an entry that changes the keys' versions by reference awaits a flush.
  private boolean hasMovedKeys;

  /// Whether a stage has ended, or installed rows, since the last flush of the state.
  private boolean hasObsoleteStageRows;

  /// The size of the entries that were applied since the last flush of the state began, and of
  /// those that the flush under way covers. The log keeps both in memory (rule M1).
  private long freshEntryBytes;

  private long flushingEntryBytes;

  StateFlusher(
      ShardReplica owner,
      ClusterLayoutView layout,
      Tuning tuning,
      WriteBuffer buffer,
      ChainArchives chains,
      SnapshotSender sender,
      SnapshotReceiver receiver,
      ShardMetadata flushedMetadata) {
    this.owner = owner;
    this.layout = layout;
    this.tuning = tuning;
    this.buffer = buffer;
    this.chains = chains;
    this.sender = sender;
    this.receiver = receiver;
    this.flushedMetadata = flushedMetadata;
  }

  ShardMetadata flushedMetadata() {
    return flushedMetadata;
  }

  /// Whether a flush is in progress.
  boolean isFlushing() {
    return flushing.isPresent();
  }

  boolean isFlushing(FlushKind kind) {
    return flushing.filter(flush -> flush.kind() == kind).isPresent();
  }

  /// Returns how long the last flush of the state took, or the one in progress if that is longer.
  long latestFlushMicros(Now now) {
    long running = isFlushing(FlushKind.STATE) ? now.monotonicMicros() - flushBegunMicros : 0;
    return Math.max(lastFlushMicros, running);
  }

  void applied(LogEntry entry) {
    freshEntryBytes += entry.sizeBytes();
    if (entry.command() instanceof Command.Trim trim) {
      trimmed.addAll(HiddenKeys.outside(trim.keys()));
    } else if (entry.command() instanceof Command.OfStage step
        && !(step instanceof Command.StageBlock)) {
      hasObsoleteStageRows = true;
      hasMovedKeys |= step instanceof Command.DropStage || shardState().stages().isEmpty();
    }
    hasMovedKeys |=
        entry.command() instanceof Command.Trim
            || entry.command() instanceof Command.Attach
            || (entry.command() instanceof Command.Sweep sweep && sweep.purges());
  }

  /// Called when a snapshot has replaced the state, so that no applied entry awaits a flush.
  void restored() {
    freshEntryBytes = 0;
  }

  /// Returns the memory that flushes will soon free, or zero while a needed snapshot transfer
  /// blocks flushes. The result is the larger of the buffered writes and the applied log entries
  /// that await a flush, less the entries' allowance. Entries matter because a transaction that
  /// reads many keys or aborts logs far more than it writes (rule M7).
  long bufferedBytes() {
    long entryBytes = freshEntryBytes + flushingEntryBytes - buffer.allowanceBytes();
    return receiver.isNeededAt(replica().applied()) ? 0 : Math.max(writtenBytes(), entryBytes);
  }

  /// Returns the size of the buffered writes plus their copies in ledger blocks. The blocks count
  /// only up to the size of the writes, so that an idle shard's periodic blocks count as zero.
  private long writtenBytes() {
    long bytes = versions().bytesInMemory();
    return bytes + Math.min(bytes, chains.bytesInMemory(owner.id()));
  }

  void flushIfDue(Now now, Effects out) {
    long behind = shardState().slot() - flushedMetadata.slot();
    boolean due =
        isLarge()
            || hasMovedKeys
            || chains.isFlushDue(owner.id(), tuning.flushBytes())
            // Flush as soon as the state in memory is complete while the stored one is partial.
            // Peers cannot copy a partial state, and after a restart this replica would again have
            // to wait for the log to complete it.
            || (shardState().isComplete() && !flushedMetadata.isComplete())
            || (behind > 0 && now.monotonicMicros() - flushBegunMicros > microsSinceTurn(now));
    if (due && mayFlush() && !owner.damage().isAwaitingChunk()) {
      flush(now, out);
    }
  }

  /// Whether the unflushed state calls for a flush by its size alone.
  boolean isLarge() {
    return versions().unflushedBytes() >= tuning.flushBytes()
        || shardState().slot() - flushedMetadata.slot() >= tuning.flushEntries();
  }

  boolean mayFlush() {
    return flushing.isEmpty() && !receiver.isReceiving() && !mayBeStalledBeforeBarrier();
  }

  /// Returns whether the replica has unapplied chosen entries, and has not applied the current
  /// leader's first entry (its barrier). The replica must not flush in that case. A rebuild ranks a
  /// stored state by the ballot of its last applied barrier, which would be older than the ballot
  /// that chose the flushed entries. The rebuild could then prefer another replica's outdated log
  /// (rule N13).
  boolean mayBeStalledBeforeBarrier() {
    return replica().applied() < replica().acceptor().chosenThrough()
        && shardState().barrier().isBelow(replica().ballot());
  }

  void flush(Now now, Effects out) {
    flushBegunMicros = now.monotonicMicros();
    flushingEntryBytes = freshEntryBytes;
    freshEntryBytes = 0;
    KeyRange keys = shardState().ownership().keys().orElseGet(owner.group()::keys);
    versions()
        .journal()
        .retainForFeed(
            !shardState().shard().equals(ShardId.DIRECTORY)
                && layout.protectedTimestamps().hasLaggingFeed(keys));
    StateFlush flush = chains.addTo(versions().flush(shardState().tables()));
    if (hasObsoleteStageRows) {
      trimmed.addAll(shardState().stages().obsoleteKeys(shardState().slot()));
      hasObsoleteStageRows = false;
    }
    // Only regular flushes settle old outcomes. A received snapshot's metadata may mark outcomes as
    // obsolete that the state in use still needs.
    purged = versions().tombstones().purged();
    var settles = new StateFlush.Effect.Settles(owner.group().map(), List.copyOf(trimmed), purged);
    begin(FlushKind.STATE, flush.with(settles), out);
    trimmed.clear();
    hasMovedKeys = false;
  }

  /// Returns the time since this replica's last turn to flush. The members divide the flush
  /// interval among them by the wall clock, so that a majority of them is never slowed down at
  /// once.
  private long microsSinceTurn(Now now) {
    List<NodeId> members = owner.group().configuration().members();
    NodeId self = owner.group().self();
    long before = Loops.sum(members, id -> id.compareTo(self) < 0 ? 1 : 0);
    long intervalMicros = flushMicros();
    long offsetMicros = intervalMicros / Math.max(1, members.size()) * before;
    return Math.floorMod(now.wallMicros() - offsetMicros, intervalMicros);
  }

  /// Returns the flush interval, which is longer for a shard without writes.
  private long flushMicros() {
    if (shardState().ownership().migratedRange().filter(KeyRange.ALL::equals).isPresent()) {
      // A shard that has handed off all its keys can be removed only after its transaction outcomes
      // are deleted (rule H9). Flushes delete them, so do not use the longer idle interval.
      return Math.min(tuning.flushMicros(), tuning.settings().collectMicros());
    }
    return versions().unflushedBytes() > 0
        ? tuning.flushMicros()
        : IDLE_FLUSH_FACTOR * tuning.flushMicros();
  }

  /// Adds the ledger blocks of the whole log to the last flush of a transfer, which discards that
  /// log. The sender may have the only other copy of them (rule T11).
  StateFlush withBlocksOfLog(StateFlush last) {
    if (last.tables().chain().isPresent()) {
      UnappliedBlocks.of(owner.id(), shardState().tables(), owner.unapplied())
          .forEach(chains::keepUnlinked);
    }
    return chains.addTo(last);
  }

  /// Starts a repair's flush. Its metadata applies at once, because reads may see the repaired rows
  /// before the flush is reported as durable.
  void beginRepair(FlushKind kind, StateFlush flush, Effects out) {
    flushedMetadata = flush.tables();
    begin(kind, flush, out);
  }

  void begin(FlushKind kind, StateFlush flush, Effects out) {
    flushing = Optional.of(new Flush(kind, flush.tables()));
    out.flush(flush);
  }

  /// Ends the flush in progress, which is now durable, and returns its kind.
  FlushKind complete(long slot) {
    Invariant.check(
        flushing.filter(flush -> flush.metadata().slot() == slot).isPresent(),
        "%s: flushed slot %s, but the flush in progress is %s",
        owner.id(),
        slot,
        flushing);
    Flush done = flushing.get();
    flushing = Optional.empty();
    flushedMetadata = done.metadata();
    chains.flushed(owner.id());
    return done.kind();
  }

  /// Frees the memory and the log entries that a completed flush of the state covers.
  void stateStored(Now now, Effects out) {
    lastFlushMicros = now.monotonicMicros() - flushBegunMicros;
    versions().flushed();
    versions().tombstones().removeIf(purged::contains);
    flushingEntryBytes = 0;
    cutLog(now, out);
  }

  private void cutLog(Now now, Effects out) {
    Log log = owner.group().log();
    long bytes = tuning.retainedBytes();
    long replicas = layout.replicasOn(owner.group().self());
    long sharers = Math.max(1, replicas / FULL_LOGS_PER_NODE);
    long wantedBytes = CATCH_UP_LOG_FACTOR * bytes / Math.max(1, replicas / CATCH_UP_LOGS_PER_NODE);
    long wanted =
        Math.min(
            sender.cutThroughMax(now),
            replica().leader().map(leader -> leader.cutThroughMax(now)).orElse(Long.MAX_VALUE));
    long keptBytes = bytes / sharers;
    if (areAllMembersPresent(now)) {
      keptBytes = Math.min(keptBytes, SPARE_LOG_BYTES / Math.max(1, replicas));
    }
    long through = log.cutThroughToKeep(tuning.retainedEntries() / sharers, keptBytes);
    if (wanted < through) { // Measure the log again only if a peer needs more of it.
      through =
          Math.min(through, Math.max(wanted, log.cutThroughToKeep(Long.MAX_VALUE, wantedBytes)));
    }
    replica().cut(Math.min(flushedMetadata.slot(), through), now, out);
  }

  /// A follower does not know how far the others are, but needs its log only if it becomes leader.
  private boolean areAllMembersPresent(Now now) {
    List<NodeId> others = replica().membership().others();
    return replica().leader().isPresent()
        ? owner.group().areCurrent(others, now)
        : layout.partitions().reachesAll(others);
  }

  private VersionStore versions() {
    return shardState().versions();
  }

  private Replica replica() {
    return owner.replica();
  }

  private ShardState shardState() {
    return owner.shardState();
  }
}
