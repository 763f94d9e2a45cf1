package meridian.participant.vote;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeSet;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.group.Settings;
import meridian.participant.turn.TurnQueues;
import meridian.program.Inputs;
import meridian.state.ProgramEffects;
import meridian.state.ReadTimestampFloors;
import meridian.state.ShardState;
import meridian.storage.RangeTombstone;
import meridian.storage.ShardMetadata;
import meridian.validation.LockTable;
import meridian.validation.LogTail;
import meridian.validation.PlainPuts;
import meridian.validation.PrepareTimeReads;
import meridian.validation.RangeValidation;
import meridian.validation.Validation;
import meridian.validation.VoteTimestamps;

/// Casts a leader's votes: validates each transaction, resolves lock conflicts by wait-die, and
/// logs one YES or NO (rules L1, L5). Its state is volatile and lasts for one ballot; the next
/// leader rebuilds it from the log.
public final class Voter {
  /// The result of a vote request.
  enum Answer {
    /// The vote is in the log. The replicas that accept it will report it.
    VOTED,
    /// The transaction waits for a lock, or for the next step of its validation.
    WAITING,
    /// Too many transactions are waiting, or the shard's metadata has reached its size limit (rule
    /// M8).
    FULL
  }

  public static final AbortReason MOVING =
      AbortReason.of(
          AbortReason.Kind.TOO_OLD, "its keys are moving to another shard: run it again");

  public static final AbortReason LANE_ENDED =
      AbortReason.of(AbortReason.Kind.TOO_OLD, "its lane has no timestamp left: run it again");

  private final Settings settings;
  private final Group group;
  private final LogTail tail;
  private final ShardState shardState;
  private final LeaderlessClaims claims;
  private final TombstoneSweeper sweeper;
  private final GroupWriter writer;
  private final StageInstaller installer;

  /// The transactions that wait for a lock (rule L5), each listed once and indexed by the locks
  /// that it requests.
  private final LockTable waiting = new LockTable();

  private final KeyReservations reservations;
  private final TurnQueues turns;
  private final BulkWriteThrottle bulkWrites;
  private final IncrementalValidations validations;

  /// The waiting transactions that may be unblocked.
  private final TreeSet<TxnId> toWake = new TreeSet<>();

  /// The read-timestamp floors, which later writes must exceed, of the commits in this ballot.
  /// Reads of earlier ballots are covered by `floorBase`, the largest timestamp in the ballot's
  /// initial log (rule B4).
  private final ReadTimestampFloors floors = new ReadTimestampFloors();

  private final Timestamp floorBase;

  /// The ballot's electorate; empty if the ballot has no fast path.
  private final Electorate electorate;

  /// The transactions with a fast YES from this leader. They are kept until applied, so that a
  /// repeated request gets the same vote (rule L1).
  private final TreeSet<TxnId> votedFast = new TreeSet<>();

  /// The keys on which new transactions are refused, since they are about to be handed off (rule
  /// H4).
  private KeyRange closed = KeyRange.NONE;

  public Voter(Settings settings, Group group, ShardState shardState, Electorate electorate) {
    this.settings = settings;
    this.group = group;
    this.electorate = electorate;
    this.reservations = new KeyReservations(settings.waitersMax());
    this.tail = new LogTail(shardState, !electorate.isEmpty());
    this.writer = new GroupWriter(group, tail);
    this.turns = new TurnQueues(tail.stages()::ownerOf);
    this.validations = new IncrementalValidations(tail);
    for (long slot = shardState.slot() + 1; slot <= group.log().slotLast(); slot++) {
      group.log().get(slot).unbatched().forEach(tail::appended);
    }
    this.floorBase = tail.tsMax();
    this.shardState = shardState;
    this.claims =
        new LeaderlessClaims(group, this, new UnloggedVoteValidator(shardState, tail, floors));
    this.bulkWrites = new BulkWriteThrottle(settings);
    this.sweeper = new TombstoneSweeper(group, shardState, this);
    this.installer = new StageInstaller(group, shardState, this);
  }

  public TombstoneSweeper sweeper() {
    return sweeper;
  }

  public StageInstaller installer() {
    return installer;
  }

  public LeaderlessClaims claims() {
    return claims;
  }

  public TurnQueues turns() {
    return turns;
  }

  public BulkWriteThrottle bulkWrites() {
    return bulkWrites;
  }

  /// Returns the reservations, as placeholder parts that hold the reserved keys.
  public List<TxnPart> reservations() {
    return reservations.all();
  }

  public LogTail tail() {
    return tail;
  }

  /// Reserves ranges for a waiting strict read, so that writers cannot starve it (rule L6).
  public void reserve(TxnId whom, ShardId shard, List<KeyRange> ranges, Timestamp clock) {
    reservations.reserve(whom, shard, ranges, clock);
  }

  /// Refuses younger transactions that conflict with a part, until its deadline (rule X4).
  public void reserve(TxnPart own) {
    reservations.reserve(own);
  }

  /// Releases a reservation, and wakes the transactions that waited for it.
  public void release(TxnId whom) {
    reservations.release(whom).ifPresent(this::wakeBehind);
  }

  public int waiters() {
    return waiting.size();
  }

  /// Refuses all transactions on these keys, including those that already wait. An empty range
  /// reopens the keys.
  public void close(KeyRange keys, Effects out) {
    closed = keys;
    // Their owners would be refused, or go to another shard, and so would not release them.
    reservations.removeIf(this::touchesClosedKeys).forEach(this::wakeBehind);
    waiting.inOrderOfAge().stream()
        .filter(this::touchesClosedKeys)
        .forEach(part -> refuse(part, MOVING, out));
  }

  /// Whether a key is about to be handed off (rule H4).
  public boolean isClosed(Key key) {
    return closed.contains(key);
  }

  /// Whether any of some keys is about to be handed off.
  public boolean isClosed(KeyRange keys) {
    return closed.overlaps(keys);
  }

  private boolean touchesClosedKeys(TxnPart part) {
    return !closed.isEmpty() && part.keys().anyMatch(closed::overlaps);
  }

  /// Returns whether the closed keys have no locks and no unapplied writes.
  public boolean isDrained() {
    return !tail.isUnsettled(closed)
        && tail.locks().inOrderOfAge().stream().noneMatch(this::touchesClosedKeys);
  }

  /// Votes on a part that is not in the log yet, or queues it.
  ///
  /// @param fast whether the coordinator has also asked the electors
  /// @throws meridian.storage.CorruptRecord if a version that the part has read is damaged here
  Answer vote(TxnPart part, boolean fast, Timestamp clock, Effects out) {
    // Release the reservation even if this attempt is refused, so that it blocks no writers while
    // its client waits for an older transaction.
    release(part.txn());
    Optional<RangeValidation> begun = validations.remove(part.txn());
    if (!part.txn().begin().isAfter(tail.watermark())) {
      return refuse(
          part,
          AbortReason.of(AbortReason.Kind.TOO_OLD, "it began before the shard's watermark"),
          out);
    }
    if (part.ts().isAfter(clock.plusMillis(settings.aheadMillisMax()))) {
      return refuse(
          part,
          AbortReason.of(
              AbortReason.Kind.CLOCK_SKEW,
              "its timestamp "
                  + part.ts()
                  + " is more than "
                  + settings.aheadMillisMax()
                  + " ms ahead of this node's clock: set the clocks"),
          out);
    }
    if (touchesClosedKeys(part)) {
      return refuse(part, MOVING, out);
    }
    if (RebuiltShardReadGuard.areLost(part, group)) {
      return refuse(part, RebuiltShardReadGuard.LOST, out);
    }
    for (BatchedProgram program : part.programs()) {
      if (!program.txn().equals(part.txn()) && tail.isOver(program.txn())) {
        return refuse(part, AbortReason.isOver(program.txn()), out);
      }
    }
    Optional<AbortReason> ofStages = StageVotes.complaint(part, tail.stages(), group);
    if (ofStages.isPresent()) {
      return refuse(part, ofStages.get(), out);
    }
    if (isBehindStageCommit(part)) {
      return Answer.FULL;
    }
    RangeValidation ranges = begun.orElseGet(() -> new RangeValidation(part, settings.budgets()));
    Optional<Validation.Result> validated = Validation.step(part, ranges, tail);
    Answer answer =
        validated.isPresent() ? vote(part, validated.get(), fast, clock, out) : enqueue(part);
    if (answer == Answer.WAITING && (begun.isPresent() || validated.isEmpty())) {
      validations.keep(part.txn(), ranges);
    }
    return answer;
  }

  private Answer vote(
      TxnPart part, Validation.Result reads, boolean fast, Timestamp clock, Effects out) {
    if (reads.complaint().isPresent()) {
      attemptAborted(part, reads.complaint().get(), clock);
      return refuse(part, reads.complaint().get(), out);
    }
    for (Key key : turns.writesOutOfTurn(part)) {
      if (!isLeased(key)) {
        return refuse(
            part,
            AbortReason.at(
                AbortReason.Kind.LOCK_CONFLICT, key, "another transaction has locked it"),
            out);
      }
    }
    NavigableMap<TxnId, Key> obstacles = tail.conflicts(tail.locks(), part);
    tail.conflicts(waiting, part)
        .forEach(
            (txn, key) -> {
              if (txn.isOlderThan(part.txn())) {
                obstacles.putIfAbsent(txn, key);
              }
            });
    reservations.blockersOf(part, clock).forEach(obstacles::putIfAbsent);
    if (part.staged().isPresent()) {
      // Its blocks hold their locks already, so only others' votes on their reads can be in its
      // way.
      obstacles.keySet().removeIf(txn -> tail.undecided(txn).isEmpty() || isStaged(txn));
    }
    if (!obstacles.isEmpty()) {
      return waitOrDie(part, obstacles, out);
    }
    Optional<AbortReason> invalid = Validation.checkWrites(part, tail);
    if (invalid.isPresent()) {
      return refuse(part, invalid.get(), out);
    }
    if (!tail.locks().isEmpty()
        && tail.locks().bytes() + ShardMetadata.sizeBytes(part) > Settings.UNDECIDED_BYTES_MAX) {
      return Answer.FULL;
    }
    if (!part.deletedRanges().isEmpty()
        && tail.tombstoneBytesWith(part) > TombstoneSweeper.TOMBSTONE_BYTES_MAX) {
      return sweeper.canMakeRoomFor(part)
          ? Answer.FULL
          : refuse(part, TombstoneSweeper.TOO_MANY, out);
    }
    if (tail.floorBytes() > Settings.FLOOR_BYTES_MAX || sweeper.delays(part)) {
      return Answer.FULL;
    }
    Optional<Inputs> inputs = PrepareTimeReads.inputs(part, tail);
    if (inputs.isEmpty()) {
      return refuse(part, PrepareTimeReads.inputsTooLarge(part), out);
    }
    if (part.staged().isEmpty() && !installer.makeWayFor(part.writes(), out)) {
      return Answer.FULL;
    }
    Timestamp ts = timestampFor(part, reads.above());
    if (part.lane().isPresent() && part.lane().get().endsBefore(ts)) {
      return refuse(part, LANE_ENDED, out);
    }
    if (part.isPlainPut()) {
      return commitPlainPut(part, ts, out);
    }
    // Cast no fast vote until the end of a leaderless period is applied. A new leader whose log
    // lacks that end would not recover the vote (rule O16).
    boolean isLeaderBased = !claims.areRequired() && shardState.leaderless().isEmpty();
    boolean votesFast = isLeaderBased && mayVoteFast(part, ts);
    if (part.isOnlyParticipant() && !(fast && votesFast)) {
      append(new Command.OnePhase(part, ts, inputs.get()), out);
      return Answer.VOTED;
    }
    if (votesFast) {
      votedFast.add(part.txn());
    }
    long slot = append(new Command.Prepare(part, ts), out);
    if (fast) {
      group.markSentToElectors(slot);
    }
    return Answer.VOTED;
  }

  private Answer commitPlainPut(TxnPart part, Timestamp ts, Effects out) {
    Optional<TxnPart> completed = PlainPuts.complete(part, tail);
    if (completed.isEmpty()) {
      return refuse(part, PlainPuts.NEEDS_READ, out);
    }
    append(new Command.OnePhase(completed.get(), ts), out);
    return Answer.VOTED;
  }

  /// Whether a part must wait until a stage's commit is applied, since the log tail lacks its rows.
  private boolean isBehindStageCommit(TxnPart part) {
    return !tail.stages().isEmpty()
        && part.staged().isEmpty()
        && part.keys().anyMatch(tail.stages()::isCommittingIn);
  }

  private boolean isStaged(TxnId txn) {
    return pending(txn).flatMap(TxnPart::staged).isPresent();
  }

  /// Whether a transaction or a stage has locked a key that the leader itself wants to write.
  public boolean isLocked(TxnPart own) {
    return !tail.conflicts(tail.locks(), own).isEmpty()
        || tail.stages().lockedAmong(own.writes()).isPresent()
        || isBehindStageCommit(own)
        || Loops.any(own.writes(), write -> installer.isPending(write.key()));
  }

  /// Returns whether a key belongs to a lease, whose end no turn may delay.
  private boolean isLeased(Key key) {
    return LeaseSpace.contains(key)
        || tail.latest(key)
            .filter(version -> version.lifetime() instanceof Lifetime.Leased)
            .isPresent();
  }

  /// Returns whether the YES that is about to be logged also counts on the fast path (rule L3). A
  /// new leader that finds only tentative votes must be able to derive the same YES from the
  /// entries that are chosen by now. So the barrier and all entries that this YES relies on must be
  /// chosen, and the timestamp must be the one that the electors were asked for. Snapshot isolation
  /// always takes the slow path, since it depends on the horizon, which may differ between
  /// replicas.
  private boolean mayVoteFast(TxnPart part, Timestamp ts) {
    return !electorate.isEmpty()
        && !part.isolation().isSnapshot()
        && part.deletedRanges().isEmpty()
        && ts.equals(part.ts())
        && tail.stages().allowsFastVote(part)
        && group.barrierChosen()
        && tail.isOver(part);
  }

  /// Whether this leader's YES for a transaction counts on the fast path.
  boolean hasVotedFast(TxnId txn) {
    return votedFast.contains(txn);
  }

  /// Called when the vote on a transaction has been applied.
  public void applied(TxnId txn) {
    votedFast.remove(txn);
  }

  private Timestamp timestampFor(TxnPart part, Timestamp above) {
    return VoteTimestamps.of(part, Timestamp.max(above, floorBase), floors, tail);
  }

  /// Applies wait-die: a transaction waits only if it is older than all conflicting ones, which
  /// prevents deadlocks across shards. It also waits for its own earlier attempt. A single-shard
  /// program always waits, since it holds no locks that others could wait for (rule Q9).
  private Answer waitOrDie(TxnPart part, NavigableMap<TxnId, Key> obstacles, Effects out) {
    // Nothing waits for a stage's vote, which may therefore wait for anything (rule L44).
    if (part.staged().isPresent()) {
      return enqueue(part);
    }
    boolean holdsNothing = part.hasPrograms() && part.isOnlyParticipant();
    for (Map.Entry<TxnId, Key> obstacle : obstacles.entrySet()) {
      TxnId other = obstacle.getKey();
      boolean mayWait =
          holdsNothing || part.txn().isOlderThan(other) || part.txn().isSameTransaction(other);
      mayWait &= !isStaged(other);
      if (!mayWait) {
        return refuse(part, AbortReason.heldBy(obstacle.getValue(), other), out);
      }
    }
    return enqueue(part);
  }

  private Answer enqueue(TxnPart part) {
    if (waiting.size() >= settings.waitersMax()) {
      return Answer.FULL;
    }
    waiting.add(part);
    return Answer.WAITING;
  }

  /// Logs a NO, which counts only once it is chosen (rule L5).
  Answer refuse(TxnPart part, AbortReason reason, Effects out) {
    fence(part.txn(), part.participants(), part.coordinator(), reason, out);
    wakeBehind(part);
    return Answer.VOTED;
  }

  /// Called when an attempt has aborted, here or in another shard. If concurrent writes caused the
  /// abort and the transaction has failed often, its keys are reserved for the next attempt (rule
  /// L6). A conflict with an older transaction needs no reservation, since the number of older ones
  /// only decreases.
  void attemptAborted(TxnPart part, AbortReason reason, Timestamp clock) {
    boolean mayStarve = part.txn().hasTriedOften() || isLeaderlessScan(part);
    if (mayStarve && reason.kind().isOvertaken() && !touchesClosedKeys(part)) {
      reservations.reserveForNext(part, clock);
    }
  }

  /// Whether a part only validates a scan of a leaderless shard. A strict scan takes this form
  /// there (rule O12), whereas a leader-based shard reserves its keys at once.
  private boolean isLeaderlessScan(TxnPart part) {
    return claims.areRequired()
        && part.isOnlyParticipant()
        && part.writes().isEmpty()
        && Loops.any(part.reads(), read -> !read.range().isPoint());
  }

  /// The part of a transaction that is undecided in the log, or waits.
  Optional<TxnPart> pending(TxnId txn) {
    return tail.undecided(txn).or(() -> waiting.part(txn));
  }

  /// Logs a NO for a transaction that is not in the log. A program in an undecided batch already
  /// has a vote under the batch's id, so no NO is ever logged for it (rule Q6). Its coordinator
  /// retries, and learns the batch's outcome.
  public void fence(
      TxnId txn, List<ShardId> participants, NodeId coordinator, AbortReason reason, Effects out) {
    stopWaiting(txn);
    if (!tail.isInBatch(txn)) {
      append(new Command.Fence(txn, participants, coordinator, reason), out);
    }
  }

  /// Logs how a transaction that is prepared here ended.
  public void decide(TxnId txn, Decision decision, Effects out) {
    Decision own =
        group.configuration().isAfterRebuild()
            ? LostVoteReconciler.applicable(txn, decision, tail)
            : decision;
    if (!own.agreesWith(decision)) {
      out.contradiction(
          txn, "%s is decided as %s, and a rebuilt shard logs %s".formatted(txn, decision, own));
    }
    if (own instanceof Decision.Abort abort) {
      append(new Command.Decide(txn, new Decision.Abort(abort.reasonForOthers())), out);
    } else if (!lacksInputs(txn, own)) {
      append(new Command.Decide(txn, withLifetimes(txn, own)), out);
    }
  }

  private Decision withLifetimes(TxnId txn, Decision decision) {
    if (!(decision instanceof Decision.Commit commit)) {
      return decision;
    }
    Inputs inputs =
        PrepareTimeReads.withLifetimes(commit.inputs(), tail.undecided(txn).orElseThrow(), tail);
    return new Decision.Commit(commit.ts(), inputs, commit.end());
  }

  /// Commits a transaction that the leader itself has created, to delete expired keys (rule X2). It
  /// must read nothing and conflict with no lock.
  public void commitOwn(TxnPart own, Effects out) {
    append(new Command.OnePhase(own, timestampFor(own, Timestamp.ZERO)), out);
  }

  /// Returns whether a commit decision lacks the inputs that its programs need. Inputs are dropped
  /// only after this shard has applied the decision (rule Q4), so their absence shows that this
  /// leader has been deposed (rule G2).
  private boolean lacksInputs(TxnId txn, Decision decision) {
    return decision instanceof Decision.Commit commit
        && commit.inputs().isEmpty()
        && !ProgramEffects.canRun(tail.undecided(txn).orElseThrow(), Inputs.NONE);
  }

  /// Appends a command to the log.
  ///
  /// @return the slot. During a leaderless period, a `ClosedTimestamp` or `Collect` is only claimed
  ///   now, and logged later (rule O6)
  public long append(Command command, Effects out) {
    if (!claims.areRequired()) {
      return log(command, out);
    }
    claims.append(command, out);
    return group.log().slotLast();
  }

  /// Appends a command at once, even during a leaderless period, and returns its slot.
  long log(Command command, Effects out) {
    sweepBefore(command, out);
    LogEntry entry = writer.append(command, out);
    logged(entry);
    return entry.slot();
  }

  /// Runs steps whose votes and decisions may share a slot (rule G7).
  public void inGroup(Runnable steps, Effects out) {
    writer.open();
    try {
      steps.run();
    } finally {
      writer.close(out);
    }
  }

  private void sweepBefore(Command command, Effects out) {
    if (command instanceof Command.OnePhase commit) {
      sweeper.beforeCommit(commit.part(), out);
    } else if (command instanceof Command.Decide(TxnId txn, Decision.Commit _)) {
      sweeper.beforeCommit(tail.undecided(txn).orElseThrow(), out);
    }
  }

  private void logged(LogEntry entry) {
    Command command = entry.command();
    Optional<TxnPart> released = tail.appended(entry);
    if (command instanceof Command.OnePhase o) {
      committed(o.part(), o.ts());
      // A one-phase commit holds no locks, but it may have been a waiter that blocked others.
      wakeBehind(o.part());
    }
    released.ifPresent(
        part -> {
          if (command instanceof Command.Decide d
              && d.decision() instanceof Decision.Commit commit) {
            committed(part, commit.ts());
          }
          wakeBehind(part);
        });
    if (command instanceof Command.ClosedTimestamp) {
      floors.dropThrough(tail.closedTimestamp());
    }
  }

  private void committed(TxnPart part, Timestamp ts) {
    turns.committed(part.txn());
    validations.committed(part);
    for (KeyRange range : part.deletedRanges()) {
      floors.raise(range, ts);
      validations.deleted(new RangeTombstone(range, ts, group.log().slotLast()));
    }
    part.reads().forEach(read -> floors.raise(read.range(), ts));
    if (part.staged().isPresent()) {
      KeyRange span = part.staged().get().keys();
      floors.raise(span, ts);
      validations.deleted(new RangeTombstone(span, ts, group.log().slotLast()));
    }
  }

  public boolean hasManyFloors() {
    return floors.areMany();
  }

  public Timestamp floorsMax() {
    return floors.max();
  }

  /// Marks for a retry the waiting transactions that conflict with a part, which no longer blocks
  /// them.
  void wakeBehind(TxnPart part) {
    if (waiting.isEmpty()) {
      return;
    }
    for (TxnId txn : waiting.conflicts(part).keySet()) {
      if (!validations.isUnfinished(txn)) {
        toWake.add(txn);
      }
    }
  }

  /// Lets one unfinished validation take its next step (rule S12).
  public void resumeValidation() {
    validations.next().ifPresent(toWake::add);
  }

  /// Whether a transaction waits, and its validation has taken more than one step.
  public boolean hasLongValidation(TxnId txn) {
    return validations.contains(txn);
  }

  public boolean isWaiting(TxnId txn) {
    return waiting.contains(txn);
  }

  void stopWaiting(TxnId txn) {
    waiting
        .part(txn)
        .ifPresent(
            part -> {
              waiting.remove(txn);
              wakeBehind(part);
            });
    toWake.remove(txn);
    validations.remove(txn);
  }

  public boolean hasWoken() {
    return !toWake.isEmpty();
  }

  /// Dequeues and returns the waiters that may be unblocked, oldest first. The caller must vote on
  /// each again.
  public List<TxnPart> wake() {
    List<TxnPart> woken =
        toWake.stream().map(txn -> waiting.part(txn)).flatMap(Optional::stream).toList();
    toWake.clear();
    woken.forEach(part -> waiting.remove(part.txn()));
    return woken;
  }

  /// Drops expired reservations, and refuses the waiting transactions whose deadlines have passed.
  public void expire(Timestamp clock, Effects out) {
    reservations.expire(clock).forEach(this::wakeBehind);
    for (TxnPart part : waiting.inOrderOfAge()) {
      if (part.deadline().isBefore(clock)) {
        String why =
            validations.isUnfinished(part.txn())
                ? "its scans were still being validated at its deadline: scan less, or allow more time"
                : "it waited for a lock until its deadline";
        refuse(part, AbortReason.of(AbortReason.Kind.DEADLINE, why), out);
      }
    }
  }

  /// Returns whether the ranges have no undecided or unapplied writes.
  public boolean isSettled(List<KeyRange> ranges) {
    return !Loops.any(ranges, tail::isUnsettled);
  }
}
