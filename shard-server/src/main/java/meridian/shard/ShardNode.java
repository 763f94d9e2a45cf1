package meridian.shard;

import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Parcel;
import meridian.ledger.ChainArchives;
import meridian.ledger.Ledger;
import meridian.ledger.LedgerMessage;
import meridian.ledger.format.ChainExtent;
import meridian.ledger.format.LedgerArchive;
import meridian.model.Hlc;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageAnswer;
import meridian.model.Timestamp;
import meridian.node.ClockStamp;
import meridian.node.ClusterClock;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.node.Reachability;
import meridian.participant.leaderless.LeaderlessParticipant;
import meridian.paxos.PaxosMessage;
import meridian.paxos.ServerMessage;
import meridian.shard.placement.PartialPartitions;
import meridian.state.StateMessage;
import meridian.storage.Feature;
import meridian.storage.LogArchive;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.watch.replica.IndexMemory;

/// Hosts all shard replicas of one node and routes inputs to them. It refuses requests for shards
/// that it does not hold, so that the sender tries another node.
public final class ShardNode implements Node {
  /// How far ahead of the clock its durable upper bound is set, and how close the clock may get
  /// before the bound is renewed.
  private static final long CLOCK_AHEAD_MILLIS = 1_000;

  private static final long CLOCK_MARGIN_MILLIS = 500;

  /// The memory limit of all watch indexes on one node, as a multiple of the flush size (rule W11).
  private static final long CHANGE_INDEX_FLUSHES = 8;

  private static final long IDLE_TICKS_PER_HEARTBEAT = 4;
  private static final long IDLE_TICKS_PER_CLOSE = 12;

  private final NodeId self;
  private final ShardHost host;
  private final Hlc hlc;
  private final ClusterClock clusterClock;
  private final ClusterLayoutView layout;
  private final Reachability reachability;
  private final Tuning tuning;
  private final LogArchive archive;
  private final StateReader state;
  private final RandomGenerator random;
  private final NavigableMap<ShardId, ShardReplica> replicas = new TreeMap<>();
  private final TickScheduler<ShardReplica> tickScheduler = new TickScheduler<>();
  private final WriteBuffer buffer;
  private final IndexMemory indexMemory;
  private final BackgroundScans scans = new BackgroundScans();
  private final ScanPermit scanPermit = new ScanPermit();
  private final ChainArchives chains;
  private final LeaderGathering gathering;

  /// This server's part in the ledger protocol; present once the cluster has enabled the ledger.
  private Optional<Ledger> ledger = Optional.empty();

  /// The promises and configurations of removed replicas, and the shards whose state is still being
  /// erased.
  private final SortedMap<ShardId, RecoveredLog> left = new TreeMap<>();

  private final SortedMap<ShardId, Erasure> erasures = new TreeMap<>();

  /// The clock's last written upper bound, and its last durable one. A restart resumes from the
  /// durable bound, so no reading above it is revealed.
  private Timestamp clockBound;

  private Timestamp clockBoundDurable;

  /// The shard number of the last migration target whose replica was closed here because its
  /// migration was withdrawn.
  private int withdrawnTarget;

  /// The effects of startup, emitted with the first step.
  private final Effects starting = new Effects();

  /// The phase of erasing a shard's state.
  private enum Erasure {
    /// An earlier flush must finish first.
    WAITS,
    GOES_ON
  }

  /// Creates a node, and opens the replicas that it holds.
  ///
  /// @param layout the layout that the cluster began with
  /// @param hlc this node's clock, started from the recovered bound
  public ShardNode(
      NodeId self,
      ShardLayout layout,
      Tuning tuning,
      Hlc hlc,
      RecoveredStores stores,
      ShardHost host,
      RandomGenerator random,
      Now now) {
    this.self = self;
    this.host = host;
    this.archive = stores.archive();
    this.reachability = new Reachability(self);
    this.layout =
        new ClusterLayoutView(
            layout, tuning.settings(), host, new PartialPartitions(self, reachability));
    this.tuning = tuning;

    this.buffer = new WriteBuffer(tuning);
    this.indexMemory = new IndexMemory(CHANGE_INDEX_FLUSHES * tuning.flushBytes());
    this.state = stores.state();
    this.chains = new ChainArchives(state.chains());
    this.random = random;
    this.hlc = hlc;
    this.clockBound = stores.clockBound();
    this.clockBoundDurable = clockBound;
    this.clusterClock = new ClusterClock(layout.replicaCounts().size(), true, clockBound);
    clusterClock.groupBy(host.serverOf(self), host::serverOf);
    this.gathering = new LeaderGathering(self, host.gathering(), tuning.placement().distances());
    SortedMap<ShardId, ShardMap.Shard> shards = new TreeMap<>();
    stores.logs().keySet().forEach(id -> shards.put(id, ShardMap.Shard.target(id, List.of())));
    layout.shards().forEach(shard -> shards.put(shard.id(), shard));
    for (ShardMap.Shard shard : shards.values()) {
      Optional<RecoveredLog> log = Optional.ofNullable(stores.logs().get(shard.id()));
      if (log.isPresent() && !isHeld(shard, log.get())) {
        left.put(shard.id(), log.get());
        if (hasState(shard.id())) {
          erasures.put(shard.id(), Erasure.GOES_ON);
          starting.flush(StateFlush.erasure(shard.id()));
        }
      } else if (log.isPresent() || shard.replicas().contains(self)) {
        ShardReplica replica = open(shard, log.orElse(RecoveredLog.EMPTY), now, starting);
        if (log.isEmpty()) {
          replica.replica().startWithEmptyDisk();
        }
        replica.replica().followRoster(host::hasReplacedDisk);
        if (host.hasLostStores()) {
          replica.replica().markStorageLost();
        }
      }
    }
  }

  /// Whether the disk holds a live replica, rather than the remains of a removed one.
  private boolean isHeld(ShardMap.Shard shard, RecoveredLog log) {
    List<NodeId> members = log.configuration().map(Configuration::members).orElse(shard.replicas());
    return log.hasLog() || (members.contains(self) && !log.isPromiseAhead());
  }

  private ShardReplica open(ShardMap.Shard shard, RecoveredLog log, Now now, Effects out) {
    ShardReplica replica =
        new ShardReplica(
            shard,
            self,
            layout,
            tuning,
            buffer,
            scanPermit,
            indexMemory,
            log,
            archive,
            chains,
            state,
            random,
            now,
            out);
    replicas.put(shard.id(), replica);
    return tickScheduler.markActive(replica);
  }

  /// Handles a membership announcement: opens a requested replica, or closes one that is no longer
  /// wanted. A reopened replica keeps the node's earlier promises, so that it cannot vote twice
  /// (rule N7).
  private void on(PaxosMessage.Members m, NodeId from, Now now, Effects out) {
    ShardReplica replica = replicas.get(m.shard());
    if (replica != null) {
      boolean isLeftOut = replica.replica().isLeftOutBy(m.configuration());
      tickScheduler.markActive(replica).on(m, from, now, out);
      if (isLeftOut || replica.replica().hasToLeave(m)) {
        close(replica, m.configuration(), out);
      }
      return;
    }
    RecoveredLog log = left.getOrDefault(m.shard(), RecoveredLog.EMPTY);
    boolean isWanted =
        (m.wish() == PaxosMessage.Wish.KEEP || owesPromise(m, from, log))
            && log.acceptsConfiguration(m.configuration())
            && !erasures.containsKey(m.shard())
            && (!m.shard().equals(ShardId.DIRECTORY) || host.isListed())
            && !layout.present().map().isDissolved(m.shard());
    if (isWanted) {
      left.remove(m.shard());
      // A replica that opens only to promise stores the configuration with its first log (rule N6).
      if (m.wish() == PaxosMessage.Wish.KEEP || m.configuration().isMember(self)) {
        out.write(new LogWrite.Configured(m.shard(), m.configuration()));
      }
      var shard =
          new ShardMap.Shard(m.shard(), m.range(), m.generation(), m.configuration().members());
      open(shard, log.withConfiguration(m.configuration()), now, out);
    }
  }

  /// Returns whether this node must open an empty replica just to take part in an election. That
  /// applies to a previous member that never had a log, since the new members may need promises
  /// from a majority of the previous ones (rule N6).
  ///
  /// A node that had a log and erased it on leaving must not take part (rule N7). Such a node is
  /// recognized by having stored both the new configuration and a promise that belongs to it. The
  /// announcement must come from a member, since other nodes may not know the shard's key range.
  private boolean owesPromise(PaxosMessage.Members m, NodeId from, RecoveredLog log) {
    Configuration next = m.configuration();
    return m.wish() == PaxosMessage.Wish.KNOW
        && next.isMember(from)
        && next.before().contains(self)
        && (log.promised().configuration() < next.number() || log.isPromiseAhead());
  }

  /// Opens a replica of a new migration target, and erases the replicas of dissolved shards.
  private void followMap(Now now, Effects out) {
    ShardMap map = layout.present().map();
    Optional<Migrations.Plan> plan =
        map.migrations().plan().filter(any -> any.founders().contains(self));
    if (plan.isPresent()) {
      ShardMap.Shard target = ShardMap.Shard.target(plan.get().target(), plan.get().founders());
      on(
          new PaxosMessage.Members(
              target.id(),
              target.range(),
              target.generation(),
              Configuration.firstOfNewShard(target.replicas()),
              PaxosMessage.Wish.KEEP),
          self,
          now,
          out);
    }
    for (ShardReplica replica : List.copyOf(replicas.values())) {
      if (map.isDissolved(replica.shard().id())) {
        close(replica, Configuration.DISSOLVED, out);
      }
    }
    eraseUnwantedParcels(out);
  }

  private void eraseUnwantedParcels(Effects out) {
    for (Parcel parcel : state.parcels()) {
      if (isUnwanted(parcel.seal(), layout.present().map())) {
        eraseIfUnheld(parcel.seal().target(), out);
      }
    }
  }

  /// Whether a parcel's migration has ended, and no replica of its target is about to open here.
  private boolean isUnwanted(Command.Seal seal, ShardMap map) {
    return map.migrations().count() > seal.migrations()
        && map.find(seal.target()).filter(target -> target.replicas().contains(self)).isEmpty();
  }

  private void close(ShardReplica replica, Configuration without, Effects out) {
    ShardId shard = replica.shard().id();
    Ballot promised = replica.replica().promisedOnLeaving();
    out.write(new LogWrite.Configured(shard, without));
    out.write(new LogWrite.Left(shard, promised));
    replicas.remove(shard);
    tickScheduler.closed(replica);
    scans.closed(replica);
    left.put(shard, RecoveredLog.left(promised, without));
    if (replica.flusher().isFlushing()) {
      erasures.put(shard, Erasure.WAITS);
    } else {
      erase(shard, out);
    }
  }

  private void erase(ShardId shard, Effects out) {
    erasures.put(shard, Erasure.GOES_ON);
    out.flush(chains.addTo(StateFlush.erasure(shard)));
  }

  /// Stores the pending ledger blocks of a shard that has no replica here. Blocks are written only
  /// as part of a flush, and the only flush possible without a replica is an erasure of the shard's
  /// state. So this starts an erasure to carry the blocks, unless one is already in progress.
  void eraseIfUnheld(ShardId shard, Effects out) {
    if (!replicas.containsKey(shard) && !erasures.containsKey(shard)) {
      erase(shard, out);
    }
  }

  /// Returns the configuration that removed this node from a shard.
  Optional<Configuration> successors(ShardId shard) {
    return left.getOrDefault(shard, RecoveredLog.EMPTY).configuration();
  }

  /// Continues or ends an erasure, after one of its steps or the preceding flush has finished.
  private void erased(ShardId shard, Effects out) {
    chains.flushed(shard);
    if (erasures.get(shard) == Erasure.WAITS || hasState(shard)) {
      erase(shard, out);
    } else {
      erasures.remove(shard);
    }
  }

  private boolean hasState(ShardId shard) {
    return state.tables(shard).isPresent();
  }

  /// Whether another server is so near that a client of this one may as well use it.
  public boolean isNear(NodeId server) {
    return gathering.nearby().contains(server);
  }

  public Reachability reachability() {
    return reachability;
  }

  /// The chains that this server stores. Only for the thread that steps the node.
  public LedgerArchive ledger() {
    return chains;
  }

  private Optional<Ledger> activeLedger() {
    if (ledger.isEmpty() && layout.isInUse(Feature.LEDGER)) {
      ledger =
          Optional.of(new Ledger(self, host.ledgerKey(), new NodeLedgerHost(this, layout), chains));
    }
    return ledger;
  }

  /// The shards held here, in order.
  public Collection<ShardReplica> replicas() {
    return replicas.values();
  }

  public Optional<ShardReplica> replica(ShardId shard) {
    return Optional.ofNullable(replicas.get(shard));
  }

  /// Returns the replica that an input addresses, and schedules its tick.
  Optional<ShardReplica> addressed(ShardId shard) {
    return replica(shard).map(tickScheduler::markActive);
  }

  /// Returns `now` with its wall time replaced by cluster time.
  public Now adjust(Now now) {
    return clusterClock.adjust(now);
  }

  /// Returns this node's source of cluster time.
  public ClusterClock clusterClock() {
    return clusterClock;
  }

  /// Whether enough servers have reported their clocks to compute cluster time.
  public boolean knowsTime() {
    return clusterClock.hasHeardMajority();
  }

  /// Records the sender's clock rule and, if it is another server, its clock readings. A clock that
  /// is too far ahead is not followed.
  public void recordStamp(NodeId from, ClockStamp sent, Now now) {
    layout.followClockRule(sent.rule(), tuning);
    if (from.isServer() && !from.equals(self)) {
      reachability.heard(from);
      clusterClock.recordReading(from, sent, now);
      if (mayAdvanceClock()) {
        var ignored = hlc.merge(sent.clock(), clusterClock.adjust(now).wallMicros());
      }
    }
  }

  /// Whether clock readings may advance this node's hybrid logical clock, which never goes back. A
  /// node with a new disk first waits to hear a majority's clocks, because its own wall clock may
  /// be far ahead.
  private boolean mayAdvanceClock() {
    return clockBound.isAfter(Timestamp.ZERO) || clusterClock.hasHeardMajority();
  }

  @Override
  public void step(Input input, Now raw, Effects out) {
    if (input instanceof Input.Deliver deliver) {
      recordStamp(deliver.from(), deliver.sent(), raw);
    }
    stepAt(input, adjust(raw), out);
  }

  /// Processes one input. `now` must already be adjusted to cluster time.
  public void stepAt(Input input, Now now, Effects out) {
    starting.writes().forEach(out::write);
    starting.writes().clear();
    starting.flushes().forEach(out::flush);
    starting.flushes().clear();
    boundClock(now, out);
    switch (input) {
      case Input.Deliver deliver -> {
        deliver(deliver, now, out);
      }
      case Input.Tick tick -> tick(now, out);
      case Input.Flushed flushed when erasures.containsKey(flushed.shard()) ->
          erased(flushed.shard(), out);
      case Input.Flushed flushed -> {
        addressed(flushed.shard()).ifPresent(replica -> replica.flushed(flushed.slot(), now, out));
        eraseUnwantedParcels(out); // A lagging replica stores one after its migration has ended.
      }
      case Input.Mapped mapped -> {
        layout.learn(mapped);
        followMap(now, out);
      }
      case Input.Measured measured -> {
        reachability.answeredPing(measured.node());
        layout.measured(measured.node(), measured.roundTripMicros());
        gathering.nearby().measured(measured.node(), measured.roundTripMicros());
      }
      case Input.Receiving receiving -> {
        reachability.heard(receiving.from());
        replicas.values().stream()
            .filter(ShardReplica::canFollow)
            .forEach(replica -> replica.receiving(receiving.from(), now, out));
      }
      case Input.Down down ->
          replicas.values().stream()
              .filter(ShardReplica::canFollow)
              .forEach(replica -> replica.replica().down(down.server(), now, out));
      case Input.RoomLeft left -> {
        ledger.ifPresent(active -> active.onDiskSpace(left.room()));
        replicas
            .values()
            .forEach(
                replica -> tickScheduler.markActive(replica).onDiskSpace(left.room(), now, out));
      }
    }
  }

  private void tick(Now now, Effects out) {
    // Tick all replicas often enough to keep heartbeats and closed timestamps on schedule.
    long roundMicrosMax =
        Math.min(tuning.timing().heartbeatMicros() / 2, layout.closing().closeMicros());
    // With a configured bound on clock error, leaders close timestamps `leadMillis` ahead of
    // cluster time. Closed timestamps also advance cluster time, so subtract that lead before
    // recording them. Otherwise the two would push each other ever further ahead of the wall clocks
    // (rule K3).
    long leadMillis = Math.max(0, -layout.closing().closedLagMillis());
    layout.idleShards().tick(replicas.values(), tuning.timing(), now, out);
    scanPermit.beginTick(now).flatMap(this::replica).ifPresent(tickScheduler::markActive);
    for (ShardReplica replica :
        tickScheduler.takeDueForTick(
            replicas.values(),
            roundMicrosMax,
            now,
            one -> !scanPermit.isHeldBy(one.id()) && one.tickIfIdle(now, out))) {
      replica.tick(now, out);
      clusterClock.recordClosedTimestamp(
          replica.shardState().closedTimestamp().minusMillis(leadMillis));
      scans.offer(replica, now);
    }
    scans.tick(now, out);
    layout.settlements().tick(now, out);
    reachability.tick(layout::holders, now);
    layout.partitions().tick(layout.holders(), now, out);
    gathering.tick(replicas.values(), now, out);
    activeLedger().ifPresent(active -> active.tick(now, out));
    buffer.count(replicas.values(), now).ifPresent(largest -> largest.flusher().flush(now, out));
    // Erase the target of a withdrawn migration as soon as a shard's log shows the withdrawal. Do
    // not wait for the directory, which may lack the disk space to record the withdrawal (rule
    // H10).
    if (layout.present().map().migrations().withdrawnTarget() > withdrawnTarget) {
      withdrawnTarget = layout.present().map().migrations().withdrawnTarget();
      followMap(now, out);
    }
  }

  /// An idle node needs ticks only for heartbeats and closed timestamps, and delays them by a small
  /// part of their intervals.
  @Override
  public long tickIntervalMicrosMax(Now now) {
    return layout.idleShards().areAllIdle(now)
            && scans.isEmpty()
            && ledger.isEmpty()
            && scanPermit.isUnused()
        ? Math.min(
            tuning.timing().heartbeatMicros() / IDLE_TICKS_PER_HEARTBEAT,
            layout.closing().closeMicros() / IDLE_TICKS_PER_CLOSE)
        : 0;
  }

  private void deliver(Input.Deliver deliver, Now now, Effects out) {
    if (deliver.message() instanceof PaxosMessage.TransferLeader) {
      gathering.pause();
    }
    switch (deliver.message()) {
      case ServerMessage.Heartbeat m -> layout.idleShards().on(m, deliver.from(), replicas, now);
      case ServerMessage.Wake m -> addressed(m.shard()).ifPresent(ShardReplica::wake);
      case ServerMessage.Unreachable m -> layout.partitions().on(m, deliver.from(), now, out);
      case ServerMessage.Settled m -> layout.settlements().on(m);
      case ServerMessage.ServerLoad m -> gathering.onLoadReport(deliver.from(), m);
      case PaxosMessage.Members m -> on(m, deliver.from(), now, out);
      case PaxosMessage.AskStanding m when m.isCensus() ->
          out.send(deliver.from(), censusReply(m.shard(), m.life()));
      case StateMessage.Inspect m ->
          replica(m.shard())
              .ifPresent(held -> out.send(deliver.from(), new RecoveryEvidence(held, m).answer()));
      case PaxosMessage.PreVote m when left.containsKey(m.shard()) ->
          sendSuccessors(m.shard(), m.ballot().configuration(), deliver.from(), out);
      case PaxosMessage.AskStanding m when left.containsKey(m.shard()) ->
          sendSuccessors(m.shard(), 0, deliver.from(), out);
      // A rebuild may have lost migrations from the shard's log. Ignore membership changes until
      // the leader has checked for that, since only the rebuilt configuration runs the check (rule
      // N11). The sender retries.
      case PaxosMessage.ChangeMembers m
          when replica(m.shard()).filter(one -> one.participant().isInDoubt()).isPresent() -> {}
      case PaxosMessage m ->
          addressed(m.shard())
              .filter(ShardReplica::canFollow)
              .ifPresent(replica -> replica.on(m, deliver.from(), now, out));
      case StateMessage m ->
          addressed(m.shard())
              .filter(ShardReplica::canFollow)
              .ifPresent(replica -> replica.on(m, deliver.from(), now, out));
      case LeaderlessMessage.ToReplica m ->
          addressed(m.shard())
              .ifPresentOrElse(
                  replica -> replica.on(m, deliver.from(), now, out),
                  () -> LeaderlessParticipant.decline(m, deliver.from(), out));
      case LedgerMessage m ->
          activeLedger().ifPresent(active -> active.on(m, deliver.from(), now, out));
      case ParticipantMessage.KeepPast m ->
          replicas.values().forEach(replica -> replica.on(m, deliver, now, out));
      case ParticipantMessage.Resolved m when m.shard().equals(ParticipantMessage.Resolved.EVERY) ->
          layout.settlements().heard().record(m.from(), m.through(), m.closed());
      case ParticipantMessage m -> {
        Optional<ShardReplica> replica = addressed(m.shard());
        if (replica.isPresent()) {
          replica.get().on(m, deliver, now, out);
        } else {
          decline(m, deliver.from(), out);
        }
      }
      default -> {}
    }
  }

  /// Describes this node's replica of a shard for a rebuild, which queries all servers in order to
  /// keep the most recent logs (rule N15).
  private StateMessage.Holding censusReply(ShardId shard, long census) {
    boolean lacksMap = !host.isListed();
    Optional<ChainExtent> chain = activeLedger().flatMap(_ -> chains.extent(shard));
    Timestamp closed =
        replicas.values().stream()
            .map(RecoveryEvidence::lastClosed)
            .reduce(Timestamp.ZERO, Timestamp::max);
    ShardReplica held = replicas.get(shard);
    if (held == null) {
      Optional<Configuration> successors =
          successors(shard).filter(later -> !later.members().isEmpty());
      return new StateMessage.Holding(
          shard,
          census,
          StateMessage.Condition.ABSENT,
          successors,
          Ballot.ZERO,
          0,
          false,
          lacksMap,
          chain,
          closed);
    }
    return new StateMessage.Holding(
        shard,
        census,
        held.condition(),
        Optional.of(held.group().configuration()),
        // A rebuild ranks replicas by this ballot. A received snapshot may reflect a later ballot
        // than the local log does, so report the higher of the two (rule N13).
        Ballot.max(held.replica().acceptor().logBallot(), held.shardState().barrier()),
        held.replica().acceptor().log().slotLast(),
        held.replica().leader().isPresent(),
        lacksMap,
        chain,
        closed);
  }

  /// Sends the asker the configuration that removed this node. All members that the asker knows may
  /// have left, so without this reply it would keep its replica forever (rule N7).
  ///
  /// @param known the number of a configuration that the asker knows
  private void sendSuccessors(ShardId shard, int known, NodeId asker, Effects out) {
    successors(shard)
        .filter(later -> later.number() > known && !later.members().isEmpty())
        .map(
            later ->
                new PaxosMessage.Members(shard, KeyRange.NONE, 0, later, PaxosMessage.Wish.KNOW))
        .ifPresent(members -> out.send(asker, members));
  }

  private void decline(ParticipantMessage message, NodeId from, Effects out) {
    switch (message) {
      case ParticipantMessage.ReadRequest m -> {
        layout.sendMap(from, out);
        out.send(
            from,
            new CoordinatorMessage.ReadRefused(
                m.shard(), m.id(), "this node does not hold " + m.shard()));
      }
      case ParticipantMessage.PrepareTxn m -> {
        layout.sendMap(from, out);
        out.send(
            from,
            new CoordinatorMessage.NotLeader(
                m.shard(), Ballot.ZERO, Optional.of(m.part().txn()), 0));
      }
      case ParticipantMessage.ChangesRequest m -> {
        layout.sendMap(from, out);
        out.send(from, new CoordinatorMessage.ChangesRefused(m.shard(), m.id(), Timestamp.ZERO));
      }
      case ParticipantMessage.ToStage m -> {
        layout.sendMap(from, out);
        var retry = new StageAnswer.Retry(NodeId.NONE, "this node does not hold " + m.shard());
        out.send(from, new CoordinatorMessage.FromStage(m.shard(), m.id(), retry));
      }
      case ParticipantMessage.CloseWanted m -> {}
      case ParticipantMessage.QueryOrFence m -> layout.sendMap(from, out);
      case ParticipantMessage.ToTarget m ->
          out.send(from, new ParticipantMessage.TargetReply(m.from(), m.id(), false, NodeId.NONE));
      case ParticipantMessage.TargetReply _, ParticipantMessage.ParcelStored _ -> {}
      case ParticipantMessage.KeysCopied _ -> {}
      case ParticipantMessage.Decided m -> {}
      case ParticipantMessage.StatusReport m -> {}
      case ParticipantMessage.Resolved m -> {}
      case ParticipantMessage.WhoLeads m -> {}
      case ParticipantMessage.KeepPast m -> {}
      case ParticipantMessage.RenewTurns m -> layout.sendMap(from, out);
      case ParticipantMessage.LoadReport m -> {}
      case ParticipantMessage.PinLeader m -> {}
      case ParticipantMessage.MapRequest m -> {}
    }
  }

  /// Keeps the durable upper bound ahead of the clock, so that the clock does not go back in a
  /// restart (rule K4).
  private void boundClock(Now now, Effects out) {
    Timestamp reading = hlc.peek(now.wallMicros());
    if (mayAdvanceClock() && reading.plusMillis(CLOCK_MARGIN_MILLIS).isAfter(clockBound)) {
      clockBound = reading.plusMillis(CLOCK_AHEAD_MILLIS);
      out.write(new LogWrite.ClockBound(clockBound));
    }
  }

  @Override
  public void finish(Now raw, Effects out) {
    Now now = adjust(raw);
    tickScheduler.takeUnfinished().forEach(replica -> replica.finish(now, out));
  }

  /// Caps the reading at the durable bound. After a long pause, the reported clock therefore stops
  /// until a new bound is durable. No cap applies before the first bound is durable.
  @Override
  public Timestamp clock(Now now) {
    long wallMicros = adjust(now).wallMicros();
    if (!mayAdvanceClock()) {
      return hlc.peek(wallMicros);
    }
    Timestamp reading = hlc.stamp(wallMicros);
    return clockBoundDurable.equals(Timestamp.ZERO)
        ? reading
        : Timestamp.min(reading, clockBoundDurable);
  }

  @Override
  public void clockBounded(Timestamp bound) {
    clockBoundDurable = Timestamp.max(clockBoundDurable, bound);
  }
}
