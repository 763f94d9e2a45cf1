package meridian.shard;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.ledger.ChainArchives;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.DiskSpaceLevel;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.participant.Participant;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.participant.vote.TentativeVotes;
import meridian.paxos.Acceptor;
import meridian.paxos.Log;
import meridian.paxos.Membership;
import meridian.paxos.PaxosMessage;
import meridian.paxos.Replica;
import meridian.paxos.ServerMessage;
import meridian.paxos.StateMachine;
import meridian.shard.transfer.LogReconciler;
import meridian.shard.transfer.SnapshotReceiver;
import meridian.shard.transfer.SnapshotSender;
import meridian.shard.transfer.StateRepairer;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.LogArchive;
import meridian.storage.RecoveredLog;
import meridian.storage.ShardMetadata;
import meridian.storage.StateReader;
import meridian.watch.replica.ChangeRequestHandler;
import meridian.watch.replica.IndexMemory;
import meridian.watch.replica.WatchedReplica;

/// One shard on one node. Connects the Paxos replica, the participant that applies its log, and the
/// state on disk, which [StateFlusher] writes and [StateSynchronizer] transfers and repairs.
public final class ShardReplica implements StateMachine {

  /// The shard with its initial key range.
  private final ShardMap.Shard owned;

  private final ClusterLayoutView layout;
  private final Tuning tuning;
  private final WriteBuffer buffer;
  private final IndexMemory indexMemory;
  private final LogArchive archive;
  private final ChainArchives chains;
  private final StateReader state;
  private final RandomGenerator random;
  private final Replica replica;
  private final ReplicaGroup group;
  private final SnapshotReceiver receiver;
  private final SnapshotSender sender;

  /// Votes on the fast path; they outlive the participant, which a snapshot replaces.
  private final TentativeVotes tentatives;

  private final LeaderMover mover;
  private final IdleTracker idleTracker;
  private final StateFlusher flusher;
  private final StateSynchronizer synchronizer;
  private Participant participant;
  private ChangeRequestHandler changes;

  private final ApplyBacklog backlog = new ApplyBacklog();
  private final StateRepairer repairer;
  private final ParcelHandler parcels;
  private final LostCounters lostCounters;

  /// The highest slot that a leader has reported as chosen, which may be beyond the local log.
  private long chosenElsewhere;

  public ShardReplica(
      ShardMap.Shard owned,
      NodeId self,
      ClusterLayoutView layout,
      Tuning tuning,
      WriteBuffer buffer,
      ScanPermit scanPermit,
      IndexMemory indexMemory,
      RecoveredLog recovered,
      LogArchive archive,
      ChainArchives chains,
      StateReader state,
      RandomGenerator random,
      Now now,
      Effects out) {
    this.owned = owned;
    this.layout = layout;
    this.idleTracker = new IdleTracker(layout.idleShards());
    this.tuning = tuning;
    this.buffer = buffer;
    this.indexMemory = indexMemory;
    this.archive = archive;
    this.chains = chains;
    this.state = state;
    this.random = random;
    this.group = new ReplicaGroup(this, layout, buffer, scanPermit);
    long chunkBytes = SnapshotSender.pieceBytes(tuning.flushBytes());
    this.receiver = new SnapshotReceiver(owned.id(), this::nearest);
    this.sender = new SnapshotSender(owned.id(), state, chunkBytes);
    this.repairer =
        new StateRepairer(owned.id(), this::repairers, state, () -> shardState().attachedSlot());
    ShardMetadata stored = state.tables(owned.id()).orElse(ShardMetadata.empty());
    this.flusher = new StateFlusher(this, layout, tuning, buffer, chains, sender, receiver, stored);
    this.synchronizer = new StateSynchronizer(this, flusher, sender, receiver, repairer);
    this.parcels = new ParcelHandler(this, state, receiver, repairer);
    this.lostCounters = new LostCounters(this, receiver);
    this.tentatives = new TentativeVotes(owned.id(), recovered.tentatives());
    this.participant = newParticipant(new VersionStore(owned.id(), state), stored);
    this.changes = newChangeReads();
    Acceptor acceptor = LogReconciler.of(owned.id(), recovered, stored, out);
    Optional<ShardMap> firstMap =
        owned.id().equals(ShardId.DIRECTORY) ? Optional.of(layout.first().map()) : Optional.empty();
    this.replica =
        new Replica(
            owned.id(),
            new Membership(
                recovered.configuration().orElse(Configuration.first(owned.replicas())), self),
            tuning.timing(),
            tuning.fastPath(),
            random,
            acceptor,
            stored.slot(),
            this,
            firstMap,
            recovered.damaged(),
            now);
    this.mover = new LeaderMover(owned.id(), tuning, replica, layout);
    this.replica.markPartialUntil(stored.wholeFromSlot());
    this.participant.dropObsoleteVotes(out);
    shareMap();
  }

  /// Publishes the migrations that this replica has applied to the node's layout.
  private void shareMap() {
    participant.confirmedMap().ifPresent(layout::learn);
  }

  /// Returns the peers to ask for repairs. During a membership change, a previous member may have
  /// the only intact copy (rule M3).
  private List<NodeId> repairers() {
    return replica.membership().electionPeers();
  }

  private Optional<NodeId> nearest() {
    return replica.membership().others().stream()
        .filter(node -> layout.roundTripMicros(node) < Long.MAX_VALUE)
        .min(Comparator.comparingLong(layout::roundTripMicros));
  }

  private Participant newParticipant(VersionStore versions, ShardMetadata metadata) {
    ShardState shardState = new ShardState(owned.id(), versions, metadata);
    metadata.chain().ifPresent(chain -> chains.resume(chain.position()));
    return new Participant(owned.id(), tuning.settings(), group, shardState, tentatives, random);
  }

  private ChangeRequestHandler newChangeReads() {
    return new ChangeRequestHandler(
        new WatchedReplica.OfGroup(group),
        shardState(),
        indexMemory,
        () -> indexMemory.bytesMax() / Math.max(1, layout.replicasOn(group.self())));
  }

  /// Returns the shard with its key range according to the applied log.
  public ShardMap.Shard shard() {
    return shardState().ownership().keys().map(owned::with).orElse(owned);
  }

  public Replica replica() {
    return replica;
  }

  /// The group, as the participant sees it.
  public Group group() {
    return group;
  }

  ShardId id() {
    return owned.id();
  }

  /// Whether this replica has had no work for long enough to share heartbeats and skip ticks (rule
  /// B10).
  public boolean isIdle() {
    return idleMicros() > 0;
  }

  /// Whether nobody has used this replica for so long that it needs no recent closed timestamps.
  boolean isUnused() {
    return idleTracker.isUnused();
  }

  /// Whether this replica leads, and all replicas are unused (rule B14).
  public boolean isDormant() {
    return idleTracker.isDormant();
  }

  void wake() {
    idleTracker.wake();
  }

  long idleMicros() {
    return idleTracker.idleMicros();
  }

  ChangeRequestHandler changes() {
    return changes;
  }

  StateFlusher flusher() {
    return flusher;
  }

  ParcelHandler parcels() {
    return parcels;
  }

  LeaderMover mover() {
    return mover;
  }

  public Participant participant() {
    return participant;
  }

  public ShardState shardState() {
    return participant.shardState();
  }

  void on(PaxosMessage message, NodeId from, Now now, Effects out) {
    idleTracker.received(message);
    if (message instanceof PaxosMessage.Accept accept) {
      // Ignore the chosen slot that a deposed leader reports: a rebuild may have lost it (rule
      // N13).
      if (!accept.ballot().isBelow(replica.ballot())) {
        chosenElsewhere = Math.max(chosenElsewhere, accept.chosenThrough());
      }
      if (isFull()) {
        // Drop the entries to bound memory (rule M7), but keep the heartbeat. The leader resends
        // them.
        replica.on(accept.asHeartbeat(), from, now, out);
        return;
      }
    }
    if (message instanceof PaxosMessage.Members m && isToSurvive(m.configuration())) {
      survive(m, from, now, out);
    } else {
      replica.on(message, from, now, out);
    }
  }

  /// Whether a rebuild names this replica as a survivor, and the replica has not yet promised a
  /// ballot of that configuration.
  private boolean isToSurvive(Configuration told) {
    return told.isRebuilt()
        && told.isMember(group.self())
        && replica.ballot().configuration() < told.number();
  }

  /// Joins a rebuilt group as a survivor. Drops pending transfers and repairs, which could bring
  /// back history that the rebuild lost (rule N13).
  private void survive(PaxosMessage.Members rebuild, NodeId from, Now now, Effects out) {
    if (!shardState().isComplete()
        && rebuild.configuration().number() > group.configuration().number()) {
      return; // Partial state may reflect entries that no survivor's log has.
    }
    receiver.abandon();
    repairer.cancelFetch();
    chosenElsewhere = 0;
    replica.on(rebuild, from, now, out);
    replica.acceptor().catchUpWith(shardState().barrier(), out);
  }

  void on(StateMessage message, NodeId from, Now now, Effects out) {
    idleTracker.received(message);
    synchronizer.on(message, from, now, out);
  }

  /// Extends timeouts while a large message from `from` is arriving, so that a slow link causes no
  /// elections or repeated requests (rule P10).
  void receiving(NodeId from, Now now, Effects out) {
    replica.receiving(from, now, out);
    receiver.receiving(from, now);
  }

  void on(ParticipantMessage message, Input.Deliver deliver, Now now, Effects out) {
    boolean wasUnused = isUnused();
    idleTracker.received(message);
    NodeId leader = replica.ballot().leader();
    if (wasUnused && !isUnused() && leader.isServer() && !leader.equals(group.self())) {
      out.send(leader, new ServerMessage.Wake(id()));
    }
    NodeId from = deliver.from();
    switch (message) {
      case ParticipantMessage.LoadReport m -> mover.reported(from, m, now);
      case ParticipantMessage.ChangesRequest m ->
          synchronizer.runOrRepair(() -> changes.on(m, from, now, out));
      case ParticipantMessage.PinLeader m -> mover.pin(m.leader());
      default -> {
        Timestamp clock = Timestamp.ofMicros(now.wallMicros());
        Timestamp sentAt = deliver.sent().time();
        synchronizer.runOrRepair(
            () -> participant.on(message, from, sentAt, clock, shard(), now, out));
      }
    }
    participant.takeDamage().ifPresent(repairer::found);
  }

  void on(LeaderlessMessage.ToReplica message, NodeId from, Now now, Effects out) {
    idleTracker.received(message);
    synchronizer.runOrRepair(() -> participant.leaderless().on(message, from, now, out));
    participant.takeDamage().ifPresent(repairer::found);
  }

  void onDiskSpace(DiskSpaceLevel room, Now now, Effects out) {
    boolean isNews = room != replica.room();
    replica.room(room);
    if (isNews) {
      mover.move(participant.electorate(), now, out);
    }
  }

  /// Whether to process the group's messages. While the disk is unwritable they would only
  /// accumulate in memory, so they are dropped. A leader still processes them, in order to hand
  /// over.
  boolean canFollow() {
    return replica.room().isWritable() || replica.leader().isPresent();
  }

  /// Runs only the consensus timers, unless a full tick is needed.
  ///
  /// @return whether the caller may skip `tick` and `finish`
  boolean tickIfIdle(Now now, Effects out) {
    if (idleTracker.needsFullTick(layout, now)) {
      return false;
    }
    replica.tick(now, out);
    return isIdle();
  }

  void tick(Now now, Effects out) {
    idleTracker.tick(this, layout, now);
    sender.tick(now);
    replica.tick(now, out);
    Timestamp clock = Timestamp.ofMicros(now.wallMicros());
    synchronizer.runOrRepair(() -> participant.tick(clock, now, out));
    for (LeaderTask task : participant.tasks()) {
      synchronizer.runOrRepair(() -> task.tick(clock, now, out));
    }
    // If this replica leads, pass the maximum slot, which makes the receiver abandon any incoming
    // snapshot. A leader accepts no chunks, so the transfer would never finish and would keep
    // blocking flushes (rule M5).
    receiver.tick(replica.leader().isPresent() ? Long.MAX_VALUE : replica.applied(), now, out);
    synchronizer.repairIfDue(now, out);
    flusher.flushIfDue(now, out);
    synchronizer.runOrRepair(() -> changes.tick(now, out));
    mover.tick(participant.electorate(), now, out);
  }

  /// Takes one step of a scan for watches, and returns whether more remains.
  boolean scanChanges(Now now, Effects out) {
    synchronizer.runOrRepair(() -> changes.scanNext(now, out));
    return changes.isScanning();
  }

  /// Runs one step of the scan for expiring keys, and returns whether more remains.
  boolean scanDeadlines(Now now, Effects out) {
    synchronizer.runOrRepair(() -> participant.scanDeadlines(now));
    return participant.isScanningDeadlines(now);
  }

  /// Returns the number of slots that this replica knows to be chosen but has not applied.
  public long lag() {
    long chosen = Math.max(chosenElsewhere, replica.acceptor().chosenThrough());
    return Math.max(0, chosen - replica.applied());
  }

  /// Returns the reason, if any, why this replica could not lead without a peer's help. A rebuild
  /// with such a survivor would stop the shard permanently (rule N9).
  public Optional<String> obstacleToLeading() {
    return switch (condition()) {
      case ABSENT, DAMAGED -> Optional.of("its log is damaged or lost");
      case IN_PIECES -> Optional.of("it was still receiving the shard's state");
      case WHOLE -> Optional.empty();
    };
  }

  StateMessage.Condition condition() {
    if (replica.isNewcomer() || replica.isDamaged()) {
      return StateMessage.Condition.DAMAGED;
    }
    // Report a partial state as such even if the log reaches the slot that would complete it. The
    // unapplied entries may come from a deposed leader, and differ from the chosen ones.
    return shardState().isComplete() && !parcels.lacksParcelOf(unapplied())
        ? StateMessage.Condition.WHOLE
        : StateMessage.Condition.IN_PIECES;
  }

  List<LogEntry> unapplied() {
    Log log = group.log();
    return LongStream.rangeClosed(replica.applied() + 1, log.slotLast())
        .filter(log::holds)
        .mapToObj(log::get)
        .toList();
  }

  /// Returns the nodes that are copying this shard to become members, with each one's lag in slots.
  public SortedMap<NodeId, Long> copies() {
    return replica.copies();
  }

  /// Returns the approximate size of the unflushed state.
  public long unflushedBytes() {
    return shardState().versions().unflushedBytes();
  }

  /// Returns the size of the entries that cannot be applied yet, because they wait for a repair or,
  /// at a leader, for a majority. A leader's entries can accumulate: followers that refuse entries
  /// for lack of memory still answer heartbeats, so the leader does not step down.
  long backlogBytes() {
    return Math.max(
        backlog.bytes(replica.acceptor(), replica.applied()),
        participant.tailBytes() - buffer.allowanceBytes());
  }

  /// Whether this replica must refuse entries until it has applied or flushed some, so that they do
  /// not fill the heap (rule M7).
  boolean isFull() {
    boolean hasReserve = replica.leader().isPresent() && buffer.hasReserveToLead();
    return (!buffer.hasMemoryToFollow() && flusher.bufferedBytes() > 0 && !hasReserve)
        || (!buffer.hasMemoryForBacklogs() && backlogBytes() > 0);
  }

  /// Returns the leader that an operator has pinned, as far as this replica knows.
  public Optional<NodeId> pinnedLeader() {
    return mover.pinned();
  }

  void finish(Now now, Effects out) {
    participant.finish(Timestamp.ofMicros(now.wallMicros()), now, out);
    participant.takeDamage().ifPresent(repairer::found);
    replica.finish(now, out);
    synchronizer.runOrRepair(() -> changes.finish(now, out));
  }

  /// Completes the flush in progress, which is now durable.
  ///
  /// @param slot the slot of the shard metadata now on disk
  void flushed(long slot, Now now, Effects out) {
    StateFlusher.FlushKind kind = flusher.complete(slot);
    if (kind == StateFlusher.FlushKind.SEAL) {
      parcels.sealed(out);
    }
    parcels.storeNext(out);
    switch (kind) {
      case STATE -> flusher.stateStored(now, out);
      case CHUNK -> {
        lostCounters.received(now);
        synchronizer.chunkStored(now, out);
      }
      case LOSS -> lostCounters.stored(now, out);
      case SEAL, GAPS -> {}
      case ATTACH -> parcels.installed(now, out);
      case REPAIR -> {
        lostCounters.repaired();
        if (repairer.repaired()) {
          parcels.installed(now, out);
        }
        // The request for the next chunk postpones flushes again, and a repair can have thousands.
        if (flusher.isLarge()) {
          flusher.flushIfDue(now, out);
        }
      }
    }
    synchronizer.flushed(now, out);
    synchronizer.repairIfDue(now, out);
  }

  /// Switches the in-memory state to a received snapshot that is now durable.
  void restore(Effects out) {
    ShardMetadata metadata = flusher.flushedMetadata();
    if (metadata.slot() <= replica.applied()) {
      return;
    }
    flusher.restored();
    repairer.blockedBy(Optional.empty());
    repairer.cancelFetch();
    participant = newParticipant(new VersionStore(owned.id(), state), metadata);
    changes.close();
    changes = newChangeReads();
    shareMap();
    replica.markPartialUntil(metadata.wholeFromSlot());
    replica.restored(metadata.slot(), metadata.origin(), out);
    participant.dropObsoleteVotes(out);
  }

  /// Returns the component that finds, repairs and counts damage in the stored state.
  public StateRepairer damage() {
    return repairer;
  }

  @Override
  public boolean apply(LogEntry entry, Now now, Effects out) {
    if (receiver.isRewinding() || !parcels.prepare(entry, now, out)) {
      return false;
    }
    try {
      changes.applying(entry.command());
      participant.apply(entry, now, out);
      if (shardState().chain().isPresent()) {
        shardState().chain().get().drainTo(chains::append);
      }
      repairer.blockedBy(Optional.empty());
      flusher.applied(entry);
      parcels.applied(entry, now, out);
      if (entry.command() instanceof Command.Remap) {
        shareMap();
      }
      return true;
    } catch (CorruptRecord damaged) {
      repairer.found(damaged);
      repairer.blockedBy(Optional.of(damaged.extent()));
      lostCounters.blocked(entry, damaged.extent(), now, out);
      return false;
    }
  }

  @Override
  public void accepted(Ballot ballot, LogEntry entry, Effects out) {
    idleTracker.accepted(entry.command());
    participant.accepted(ballot, entry, out);
  }

  @Override
  public void moved(Ballot ballot, List<LogEntry> undecided, Effects out) {
    idleTracker.wake();
    participant.moved(ballot, undecided, out);
  }

  @Override
  public List<Tentative> tentatives() {
    return tentatives.all();
  }

  @Override
  public Optional<TxnPart> content(TxnId txn, long hash) {
    return participant.content(txn, hash);
  }

  @Override
  public boolean mayHaveVotesOutsideLog() {
    return participant.leaderless().hasPeriod();
  }

  @Override
  public void requestLoggedVoting(Now now) {
    participant.leaderless().suspend(now);
  }

  @Override
  public boolean mayChangeMembers() {
    return participant.leaderless().leadsWithoutPeriod() && !participant.isAttaching();
  }

  @Override
  public boolean mayRemoveMembers(List<NodeId> next, Now now) {
    // A new member has copied this leader's state. Without one, the leader must be intact.
    boolean keepsCopy =
        next.contains(group.self())
            ? !group.configuration().members().containsAll(next) || state.damage(id()).isEmpty()
            : !synchronizer.isPeerRepairing(now);
    return keepsCopy && !hasGaps();
  }

  @Override
  public boolean hasGaps() {
    return !state.gaps(id()).isEmpty();
  }

  StateReader stored() {
    return state;
  }

  @Override
  public long slotNeededToLead(List<LogEntry> suffix) {
    return ParcelHandler.lastChosenAttachment(suffix);
  }

  @Override
  public long slotFirstForNewMembers() {
    return shardState().attachedSlot() + 1;
  }

  @Override
  public boolean mayHaveVoted() {
    return participant.mayHaveVoted();
  }

  @Override
  public Optional<List<Command.Prepare>> adoptable(
      Ballot logBallot,
      List<LogEntry> suffix,
      SortedMap<NodeId, PaxosMessage.Promise> promises,
      Now now,
      Effects out) {
    // Such a leader could not apply its log, and the members that hold the parcel might be removed.
    if (parcels.lacksParcelOf(suffix)) {
      return Optional.empty();
    }
    try {
      return Optional.of(participant.adoptable(logBallot, suffix, promises));
    } catch (CorruptRecord damaged) {
      repairer.found(damaged);
      return Optional.empty();
    }
  }

  @Override
  public void lead(Ballot ballot, Now now, Effects out) {
    participant.lead(Timestamp.ofMicros(now.wallMicros()), out);
  }

  @Override
  public void follow(Effects out) {
    idleTracker.wake();
    participant.follow(out);
  }

  @Override
  public void confirmed(long probe, Now now, Effects out) {
    participant.confirmed(probe);
  }

  @Override
  public LogArchive archive() {
    return archive;
  }

  @Override
  public void offerSnapshot(NodeId follower, Ballot ballot, Effects out) {
    sender.offer(follower, ballot, flusher.flushedMetadata(), replica.membership().newest(), out);
  }

  @Override
  public void sendMembers(NodeId to, Effects out) {
    out.send(
        to,
        new PaxosMessage.Members(
            owned.id(),
            owned.range(),
            owned.generation(),
            replica.membership().newest(),
            replica.wishOf(to)));
  }
}
