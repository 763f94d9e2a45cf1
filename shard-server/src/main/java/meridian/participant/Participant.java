package meridian.participant;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.ledger.format.SignerHandover;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageAnswer;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.participant.group.Settings;
import meridian.participant.leaderless.LeaderlessParticipant;
import meridian.participant.maintenance.GarbageCollector;
import meridian.participant.maintenance.HorizonTracker;
import meridian.participant.maintenance.KeyExpirer;
import meridian.participant.maintenance.TimestampCloser;
import meridian.participant.maintenance.WatchTimestampCloser;
import meridian.participant.migration.CopyCheckpoints;
import meridian.participant.migration.Resharding;
import meridian.participant.migration.UnconfirmedMigrationDetector;
import meridian.participant.read.ReadHandler;
import meridian.participant.recovery.FastPathRecovery;
import meridian.participant.recovery.TxnRecovery;
import meridian.participant.stage.StageLeases;
import meridian.participant.turn.RecentRenewals;
import meridian.participant.vote.DecisionHandler;
import meridian.participant.vote.Elector;
import meridian.participant.vote.HeldRequests;
import meridian.participant.vote.StatusReplies;
import meridian.participant.vote.TentativeVotes;
import meridian.participant.vote.TxnLookup;
import meridian.participant.vote.VoteOutbox;
import meridian.participant.vote.VoteRequestHandler;
import meridian.participant.vote.Voter;
import meridian.participant.vote.Votes;
import meridian.paxos.PaxosMessage;
import meridian.state.ProgramInputPruner;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;

/// One replica's side of two-phase commit. Every replica applies the log to the shard state, and
/// reports the votes that it has accepted. The leader also votes, logs decisions, and recovers
/// orphaned transactions.
public final class Participant implements LeaderlessParticipant.RequestHandler {
  private static final long HOUSEKEEPING_MICROS = 100_000;

  private final ShardId shard;
  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final ReadHandler reads;
  private final LeadershipState leadership;
  private final TxnRecovery recovery;
  private final HorizonTracker horizon;
  private final GarbageCollector collector;
  private final ProgramInputPruner inputPruner;

  private final LeaderTask inputPruning;

  private final TimestampCloser closer;
  private final WatchTimestampCloser watchCloser;

  /// Votes that this replica has accepted or cast, and will report with the next batch.
  private final VoteOutbox outbox = new VoteOutbox();

  private final RecentRenewals renewals = new RecentRenewals();
  private final StageLeases stageLeases = new StageLeases();
  private final CopyCheckpoints checkpoints = new CopyCheckpoints();
  private final Elector elector;
  private final LeaderlessParticipant leaderless;

  private final TxnLookup lookup;
  private final VoteRequestHandler requests;
  private final DecisionHandler decisions;
  private final HeldRequests held;
  private final RandomGenerator random;

  private long housekeptMicros;

  /// Damage that a held message has met, until [#takeDamage] reports it.
  private Optional<CorruptRecord> damage = Optional.empty();

  /// Creates the participant of one replica, initially as a follower.
  ///
  /// @param tentatives this replica's fast-path votes, including those recovered from disk
  public Participant(
      ShardId shard,
      Settings settings,
      Group group,
      ShardState shardState,
      TentativeVotes tentatives,
      RandomGenerator random) {
    this.shard = shard;
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.random = random;
    this.leadership = new LeadershipState(group);
    this.reads = new ReadHandler(shard, settings, group, shardState, leadership);
    this.lookup = new TxnLookup(group, shardState, leadership);
    var statuses = new StatusReplies(group, shardState, leadership);
    this.held = new HeldRequests(group, leadership);
    this.decisions = new DecisionHandler(shard, shardState, leadership, statuses);
    this.elector = new Elector(shard, settings, group, shardState, lookup, tentatives, outbox);
    this.requests =
        new VoteRequestHandler(
            shard, settings, group, shardState, leadership, elector, lookup, statuses);
    this.recovery =
        new TxnRecovery(shard, settings, group, shardState, lookup, statuses, leadership, random);
    this.horizon = new HorizonTracker(settings, shardState);
    this.collector = new GarbageCollector(shard, settings, group, shardState, horizon);
    this.inputPruner = new ProgramInputPruner(shard, shardState, group.settledShards());
    this.inputPruning = new InputPruning(inputPruner);
    this.watchCloser = new WatchTimestampCloser(shardState);
    this.closer = new TimestampCloser(group, shardState, leadership, reads, collector, watchCloser);
    this.leaderless = new LeaderlessParticipant(settings, group, shardState, tentatives, this);
  }

  public LeaderlessParticipant leaderless() {
    return leaderless;
  }

  public ShardState shardState() {
    return shardState;
  }

  /// Returns the number of undecided transactions. At a leader it includes unapplied ones, and
  /// those that wait for a lock.
  public int undecided() {
    return leadership
        .voter()
        .map(v -> v.tail().locks().size() + v.waiters())
        .orElse(shardState.prepared().size());
  }

  /// The size of the entries that this replica has not applied, while it leads.
  public long tailBytes() {
    return leadership.voter().map(leading -> leading.tail().bytes()).orElse(0L);
  }

  /// The expired keys whose deletion this replica has proposed since it became the leader.
  public long expiredKeys() {
    return expirer().map(KeyExpirer::deletions).orElse(0L);
  }

  /// Whether this replica leads, and has logged an attachment that it has not applied.
  public boolean isAttaching() {
    return leadership.voter().filter(leading -> leading.tail().isAttaching()).isPresent();
  }

  /// Whether the shard may be dissolved.
  public boolean mayDissolve() {
    return shardState.mayDissolve();
  }

  /// Handles one message.
  ///
  /// @param sentAt the send time on the sender's clock; zero if unknown
  /// @param clock this node's time; not its hybrid logical clock, which other nodes may have pushed
  ///   ahead
  /// @param owned the shard's entry in this node's map
  public void on(
      ParticipantMessage message,
      NodeId from,
      Timestamp sentAt,
      Timestamp clock,
      ShardMap.Shard owned,
      Now now,
      Effects out) {
    if (held.hold(message, from)) {
      return;
    }
    if (held.mustPrecede(message)) {
      handleHeld(clock, now, out);
    }
    handle(message, from, sentAt, clock, owned, now, out);
  }

  private void handle(
      ParticipantMessage message,
      NodeId from,
      Timestamp sentAt,
      Timestamp clock,
      ShardMap.Shard owned,
      Now now,
      Effects out) {
    requests.owned(owned);
    if (leaderless.defers(message, from, out)) {
      return;
    }
    switch (message) {
      // Drop requests while key ownership is in doubt. Their senders retry.
      case ParticipantMessage.PrepareTxn m when isInDoubt() -> {}
      case ParticipantMessage.QueryOrFence m when isInDoubt() -> {}
      case ParticipantMessage.ReadRequest m when isInDoubt() -> {}
      case ParticipantMessage.PrepareTxn m when recovery.isReminder(m) ->
          recovery.postpone(m.part().txn());
      case ParticipantMessage.PrepareTxn m -> {
        // Retry waiting transactions before handling the new request. Single-shard programs that
        // waited for the previous batch would otherwise still be queued, and wait-die would refuse
        // the next batch as the younger transaction.
        leadership.active().ifPresent(leading -> wake(leading, clock, out));
        requests.on(m, from, clock, out);
      }
      case ParticipantMessage.Decided m -> decisions.on(m, from, clock, out);
      case ParticipantMessage.QueryOrFence m -> recovery.on(m, from, out);
      case ParticipantMessage.StatusReport m -> recovery.on(m, out);
      case ParticipantMessage.ReadRequest m -> {
        if (m.claim().isPresent()) {
          leadership.term().ifPresent(term -> term.turns().followKeys(now, out));
        }
        Optional<CoordinatorMessage.ReadReply> unlogged = leaderless.readUnlogged(m);
        if (unlogged.isPresent()) {
          out.send(from, unlogged.get());
        } else {
          reads.on(m, from, sentAt, owned, clock, now, out);
        }
      }
      case ParticipantMessage.RenewTurns m -> {
        if (Loops.any(m.renewal().held(), key -> !owned.range().contains(key))) {
          group.sendMap(from, out);
        }
        leadership
            .voter()
            .ifPresentOrElse(
                leading -> leading.turns().renew(m.renewal(), now),
                () -> renewals.add(m.renewal(), now));
      }
      case ParticipantMessage.ToStage m -> on(m, from, clock, now, out);
      // The shard replica handles leader placement.
      case ParticipantMessage.LoadReport m -> {}
      case ParticipantMessage.PinLeader m -> {}
      case ParticipantMessage.ChangesRequest m -> {} // Handled by ChangeRequestHandler.
      case ParticipantMessage.CloseWanted m -> {
        if (leadership.voter().isPresent() && m.range().isEmpty()) {
          reads.closings().add(m.at());
        } else if (leadership.voter().isPresent()) {
          watchCloser.on(m, !from.equals(group.self()), clock, now);
        }
      }
      case ParticipantMessage.KeepPast m -> horizon.keep(m.at(), now);
      case ParticipantMessage.ParcelStored m ->
          resharding().ifPresent(leading -> leading.on(m, from));
      case ParticipantMessage.KeysCopied m -> checkpoints.on(m);
      case ParticipantMessage.TargetReply m ->
          resharding().ifPresent(leading -> leading.on(m, now));
      case ParticipantMessage.ToTarget m -> {
        if (resharding().isEmpty() || !resharding().get().take(m, from, out)) {
          // A deposed leader must not name itself as the leader, or the migration's source would
          // retry here forever (rule H13).
          NodeId promised = group.promised().leader();
          boolean isDeposed = resharding().isEmpty() && promised.equals(group.self());
          NodeId leader = isDeposed ? NodeId.NONE : promised;
          out.send(from, new ParticipantMessage.TargetReply(m.from(), m.id(), false, leader));
        }
      }
      case ParticipantMessage.WhoLeads m -> {
        if (group.members(group.promised()).contains(group.self())) {
          out.send(
              from,
              new CoordinatorMessage.PromisedTo(
                  shard, m.id(), group.promised(), group.reportedMemberCount(group.promised())));
        }
      }
      case ParticipantMessage.Resolved m ->
          group.settledShards().record(m.from(), m.through(), m.closed());
      case ParticipantMessage.MapRequest m ->
          confirmedMap()
              .ifPresent(
                  map -> out.send(from, new CoordinatorMessage.MapReply(shard, m.id(), map)));
    }
  }

  private void on(
      ParticipantMessage.ToStage m, NodeId from, Timestamp clock, Now now, Effects out) {
    if (leadership.active().isPresent() && !isInDoubt()) {
      leadership.term().orElseThrow().stages().on(m, from, clock, now, out);
    } else {
      NodeId promised = group.promised().leader();
      NodeId leader = promised.equals(group.self()) ? NodeId.NONE : promised;
      var retry = new StageAnswer.Retry(leader, "this replica does not lead " + shard);
      out.send(from, new CoordinatorMessage.FromStage(shard, m.id(), retry));
    }
  }

  @Override
  public void resume(ParticipantMessage request, NodeId from, Now now, Effects out) {
    Timestamp clock = Timestamp.ofMicros(now.wallMicros());
    handleHeld(clock, now, out);
    handle(request, from, Timestamp.ZERO, clock, group.shard(), now, out);
  }

  /// Handles the held messages, and the waiters that they unblock, as one group (rule G7).
  private void handleHeld(Timestamp clock, Now now, Effects out) {
    if (held.isEmpty()) {
      return;
    }
    ShardMap.Shard owned = group.shard();
    Runnable steps =
        () -> {
          for (HeldRequests.Held one : held.take()) {
            try {
              handle(one.message(), one.from(), Timestamp.ZERO, clock, owned, now, out);
            } catch (CorruptRecord damaged) {
              damage = Optional.of(damaged); // It must fail neither `finish` nor another member.
            }
          }
          leadership.active().ifPresent(leading -> wake(leading, clock, out));
        };
    leadership.active().ifPresentOrElse(leading -> leading.inGroup(steps, out), steps);
  }

  /// Returns whether this replica leads a rebuilt shard that must not serve yet, since it may have
  /// handed off some of its keys (rule N11).
  public boolean isInDoubt() {
    return leadership.isInDoubt();
  }

  /// Returns the applied shard map, if nodes may act on it. After a rebuild, a map that cancels a
  /// split is withheld until the directory has recorded the cancellation. Otherwise nodes would
  /// erase the split's target, which this shard's leaders still have to query (rule N22).
  public Optional<ShardMap> confirmedMap() {
    return reportedMap()
        .filter(
            map ->
                !hasUnconfirmedEnd(map)
                    || !map.migrations().last().orElseThrow().isWithdrawnSplit());
  }

  /// Returns the applied shard map, if it may be reported to the directory. After a rebuild, a map
  /// that completes or withdraws a migration is withheld until confirmed, since its entry may never
  /// have been chosen (rule N22).
  public Optional<ShardMap> reportedMap() {
    return shardState
        .map()
        .filter(
            map ->
                !hasUnconfirmedEnd(map)
                    || resharding().filter(Resharding::mayReportEnd).isPresent());
  }

  private boolean hasUnconfirmedEnd(ShardMap applied) {
    return UnconfirmedMigrationDetector.isPossible(group.configuration(), shardState.barrier())
        && UnconfirmedMigrationDetector.ends(applied, shard, group.map());
  }

  /// Called when this replica has accepted an entry in a ballot. If the entry is a vote, it is
  /// reported to its coordinator once it is durable (rule C5).
  public void accepted(Ballot ballot, LogEntry entry, Effects out) {
    for (LogEntry member : entry.unbatched()) {
      acceptedMember(ballot, member, out);
    }
  }

  private void acceptedMember(Ballot ballot, LogEntry entry, Effects out) {
    lookup.appended(entry);
    leaderless.accepted(entry);
    watchCloser.appended(entry.command());
    Optional<CoordinatorMessage.Vote> vote = Votes.of(entry);
    if (vote.isPresent()) {
      elector.drop(vote.get().txn(), out);
      NodeId to = Votes.coordinator(entry);
      if (!to.equals(NodeId.NONE) && mayReportVote(entry, ballot) && needsReport(entry, ballot)) {
        elector.report(to, leadership.withFastFlag(vote.get()));
      }
    }
  }

  /// Whether a coordinator needs this replica's vote. A leader learns the outcome of its own
  /// one-phase commit by applying it (rule L20). It still reports to itself, which tells its
  /// coordinator the ballot.
  private boolean needsReport(LogEntry entry, Ballot ballot) {
    return !entry.origin().leader().equals(ballot.leader())
        || ballot.leader().equals(group.self())
        || leadersOwnCommit(entry).isEmpty();
  }

  /// Returns an entry's one-phase commit, if the leader that logged it also coordinates it.
  private Optional<Command.OnePhase> leadersOwnCommit(LogEntry entry) {
    return entry.command() instanceof Command.OnePhase commit
            && commit.coordinator().equals(entry.origin().leader())
            && !commit.part().hasPrograms()
            && !group.configuration().isAfterRebuild()
        ? Optional.of(commit)
        : Optional.empty();
  }

  /// Returns whether an entry's vote may be reported to its coordinator. A rebuilt shard reports a
  /// vote only in the ballot that logged it, because the rebuild may have revived a vote on keys
  /// that have since migrated (rule N21).
  ///
  /// The leader also withholds its report while key ownership is uncertain. Followers need no such
  /// check: a rebuild leaves at most two members, so the coordinator cannot count a majority
  /// without the leader's report.
  private boolean mayReportVote(LogEntry entry, Ballot ballot) {
    return !group.configuration().isAfterRebuild()
        || (entry.origin().equals(ballot) && !isInDoubt());
  }

  /// Called when the log has moved to a higher ballot. Drops earlier tentative votes (rule P3), and
  /// reports the undecided entries again.
  public void moved(Ballot ballot, List<LogEntry> undecided, Effects out) {
    lookup.changed();
    elector.moved(ballot, out);
    undecided.forEach(entry -> accepted(ballot, entry, out));
  }

  /// Returns the electorate of the log's ballot.
  public Electorate electorate() {
    return elector.electorate();
  }

  /// Returns the part that a coordinator has sent to this elector, if it is still held; see
  /// `StateMachine`.
  public Optional<TxnPart> content(TxnId txn, long hash) {
    return elector.content(txn, hash);
  }

  /// Returns whether this replica may have cast fast-path votes in the log's ballot.
  public boolean mayHaveVoted() {
    return elector.electorate().contains(group.self());
  }

  /// Returns the transactions that a new leader must add to its initial log, because the fast path
  /// may have committed them (rule B2); see `StateMachine`.
  ///
  /// @throws CorruptRecord if a version that validation reads is damaged
  public List<Command.Prepare> adoptable(
      Ballot logBallot, List<LogEntry> suffix, SortedMap<NodeId, PaxosMessage.Promise> promises) {
    return new FastPathRecovery(shardState, suffix)
        .of(logBallot, promises, group.members(logBallot).size());
  }

  /// Drops the tentative votes that the log or the state makes obsolete, after either was replaced
  /// as a whole (rule P3).
  public void dropObsoleteVotes(Effects out) {
    lookup.changed();
    elector.dropObsoleteVotes(out);
  }

  /// Applies the next chosen entry.
  ///
  /// @throws CorruptRecord if a version that the entry reads is damaged; nothing has changed then
  public void apply(LogEntry entry, Now now, Effects out) {
    List<LogEntry> members = entry.unbatched();
    List<Optional<TxnPart>> settled =
        Loops.map(members, member -> shardState.settledBy(member.command()));
    shardState.apply(
        entry, txn -> leadership.voter().flatMap(leading -> leading.tail().effects(txn)));
    for (int i = 0; i < members.size(); i++) {
      applied(members.get(i), settled.get(i), now, out);
    }
  }

  private void applied(LogEntry entry, Optional<TxnPart> settled, Now now, Effects out) {
    lookup.applied(entry);
    leaderless.apply(entry, settled, out);
    if (entry.command() instanceof Command.Collect || entry.command() instanceof Command.Remap) {
      elector.collected(out);
    }
    horizon.applied(now);
    if (leadership.term().isPresent()) {
      leadership.term().get().applied(entry, settled, out);
      if (entry.command() instanceof Command.Decide decide) {
        settled.ifPresent(part -> decisions.acknowledge(part, decide, out));
      }
    }
    if (entry.origin().leader().equals(group.self())) { // even if it no longer leads
      leadersOwnCommit(entry).ifPresent(commit -> reportCommitted(commit, out));
    }
    reads.changed();
    Votes.txn(entry).ifPresent(txn -> recovery.chosen(txn, out));
    settled.ifPresent(
        part -> {
          inputPruner.settled(part);
          renewals.remove(part.txn());
          part.programs().forEach(program -> recovery.chosen(program.txn(), out));
        });
  }

  private void reportCommitted(Command.OnePhase commit, Effects out) {
    var status = new TxnStatus.Settled(new Decision.Commit(commit.ts()));
    out.send(group.self(), new CoordinatorMessage.Status(shard, commit.txn(), status));
  }

  public void lead(Timestamp clock, Effects out) {
    var term =
        new LeaderTerm(
            settings,
            group,
            shardState,
            elector.electorate(),
            leadership,
            leaderless,
            inputPruning,
            stageLeases,
            checkpoints,
            random);
    leadership.lead(term);
    Voter voter = term.voter();
    renewals.restoreInto(voter.turns());
    leaderless.lead(voter, term.resharding(), out);
    collector.expireLostSnapshots(voter, clock, out);
    term.tasks().forEach(task -> task.start(out));
    reads.changed();
  }

  public void follow(Effects out) {
    reads.follow(out);
    leadership.follow();
    leaderless.follow();
    watchCloser.clear();
    recovery.follow();
  }

  public void confirmed(long probe) {
    reads.confirmed(probe);
  }

  /// Runs periodic work: closed timestamps, timeouts, orphan recovery and garbage collection.
  public void tick(Timestamp clock, Now now, Effects out) {
    handleHeld(clock, now, out);
    closer.tick(clock, now, out);
    leadership.active().ifPresent(Voter::resumeValidation);
    if (now.monotonicMicros() - housekeptMicros < HOUSEKEEPING_MICROS) {
      return;
    }
    housekeptMicros = now.monotonicMicros();
    renewals.expire(now);
    elector.reportStale(now, out);
    if (!shard.equals(ShardId.DIRECTORY) && !receivesSnapshotClaims()) {
      horizon.missedClaims(now);
    }
    if (leadership.voter().isPresent()) {
      reads.changed();
    }
    leadership.active().ifPresent(leading -> runHousekeeping(leading, clock, now, out));
  }

  /// Returns the background tasks to run after [#tick], in order.
  public List<LeaderTask> tasks() {
    return leadership.term().map(LeaderTerm::tasks).orElseGet(() -> List.of(inputPruning));
  }

  /// Returns whether coordinators send this server their requests to retain snapshots. They do so
  /// only if the directory's map lists it as a replica of some keys. A new server may host a
  /// split's target, or follow and lead a shard, long before it is listed (rule G5).
  private boolean receivesSnapshotClaims() {
    return group.isRecordedWithKeys();
  }

  private void runHousekeeping(Voter leading, Timestamp clock, Now now, Effects out) {
    leading.expire(clock, out);
    recovery.tick(leading, now, out);
    collector.tick(leading, clock, now, out);
  }

  /// Logs a change of the ledger's signers. This replica must be the active leader.
  public void changeSigners(SignerHandover handover, Effects out) {
    leadership.active().orElseThrow().append(new Command.ChangeSigners(handover), out);
  }

  /// Returns whether this replica leads, and a key expiry or a scan for deadlines is due by `time`.
  public boolean hasExpiryWorkBy(Timestamp time) {
    return expirer().isPresent() && expirer().get().hasWorkBy(time);
  }

  public boolean isScanningDeadlines(Now now) {
    return expirer().isPresent()
        && expirer().get().isScanning(Timestamp.ofMicros(now.wallMicros()));
  }

  /// Takes one step of the leader's scan for keys with deadlines, if one is due.
  ///
  /// @throws CorruptRecord if a scanned version is damaged
  public void scanDeadlines(Now now) {
    expirer().ifPresent(leading -> leading.scan(Timestamp.ofMicros(now.wallMicros()), now));
  }

  /// Ends a batch of input messages: retries waiting transactions and reads, and sends the queued
  /// votes.
  public void finish(Timestamp clock, Now now, Effects out) {
    handleHeld(clock, now, out);
    if (leadership.voter().isPresent()) {
      Voter leading = leadership.voter().get();
      wake(leading, clock, out);
      closer.finish(leading, clock, now, out);
      reads.serveWaiting(leading, clock, now, out);
    }
    reads.snapshots().serveWaiting(now, out);
    leaderless.finish(now, out);
    outbox.report(shard, group, out);
  }

  /// Retries waiting transactions that may be unblocked.
  private void wake(Voter leading, Timestamp clock, Effects out) {
    while (group.mayPropose() && leading.hasWoken()) {
      for (TxnPart part : leading.wake()) {
        requests.vote(
            leading, new ParticipantMessage.PrepareTxn(part), part.coordinator(), clock, out);
      }
    }
  }

  /// Returns and clears a damaged record that was found since the last call.
  public Optional<CorruptRecord> takeDamage() {
    Optional<CorruptRecord> met = damage;
    damage = Optional.empty();
    return met.isPresent() ? met : requests.takeDamage().or(reads::takeDamage);
  }

  private Optional<Resharding> resharding() {
    return leadership.term().map(LeaderTerm::resharding);
  }

  private Optional<KeyExpirer> expirer() {
    return leadership.term().map(LeaderTerm::expirer);
  }

  /// It logs nothing, so followers run it too.
  private record InputPruning(ProgramInputPruner pruner) implements LeaderTask {
    @Override
    public void tick(Timestamp clock, Now now, Effects out) {
      pruner.tick();
    }
  }
}
