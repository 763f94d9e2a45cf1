package meridian.participant.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.group.Settings;
import meridian.participant.turn.TurnQueues;
import meridian.participant.vote.LeaderlessClaims;
import meridian.participant.vote.Leadership;
import meridian.participant.vote.Voter;
import meridian.state.RangeMaxima;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.txn.Reading;
import meridian.txn.Turns;
import meridian.validation.LatestReadResult;
import meridian.validation.LogTail;
import meridian.validation.SnapshotReads;

/// Serves the reads of one shard (rule S5). Replies show only applied entries, which are chosen, so
/// they never wait for this node's disk.
public final class ReadHandler {
  /// A read that undecided transactions have blocked for this long is served from the applied
  /// state, and is validated at commit.
  private static final long UNDECIDED_WAIT_MICROS = 300_000;

  /// The longest wait of a strict read of several keys, which are reserved meanwhile so that
  /// writers cannot starve it (rule L6).
  private static final long RESERVED_WAIT_MICROS = 1_000_000;

  /// The longest wait of a read with a claim for undecided transactions. It outlasts their
  /// recovery, because an outdated answer would waste the turn.
  private static final long CLAIMED_WAIT_MICROS = 3_000_000;

  /// A read is refused if no majority confirms the leader within this time.
  private static final long MAJORITY_WAIT_MICROS = 5_000_000;

  private static final String NOT_WHOLE = "this replica is being brought up to date";
  private static final String UNDECIDED = "an earlier transaction is still undecided";

  /// A read that waits for a majority to confirm this leader, or for a conflicting transaction to
  /// be decided.
  private static final class Waiting {
    final ParticipantMessage.ReadRequest request;
    final NodeId from;
    final long probe;

    /// The last slot of the log when the read arrived. Every commit acknowledged before then has
    /// its vote at or below this slot.
    final long slotLast;

    final long sinceMicros;

    /// The id that gives the read its age in conflicts with transactions.
    final TxnId age;

    /// The read's start time: its answer must show every write up to this timestamp (rule S13).
    /// Zero without a clock bound.
    final Timestamp begin;

    /// The closed timestamp that the read waits for; zero until it is known.
    Timestamp limit = Timestamp.ZERO;

    /// Whether the shard was leaderless during the read, so that the leader's log may lack a
    /// commit. The client must then validate the answer (rule O12).
    boolean isLeaderless;

    Turns.Answer turns = Turns.Answer.NONE;

    /// For a request of the ceiling: the highest timestamp in the log when it arrived, and whether
    /// a writer was undecided then. That may have been acknowledged, at a timestamp above its vote.
    Timestamp ceiling = Timestamp.ZERO;

    boolean awaitsWriters;

    Waiting(
        ParticipantMessage.ReadRequest request,
        NodeId from,
        long probe,
        long slotLast,
        Timestamp begin,
        Timestamp clock,
        Now now) {
      this.request = request;
      this.from = from;
      this.probe = probe;
      this.slotLast = slotLast;
      this.begin = begin;
      this.sinceMicros = now.monotonicMicros();
      this.age = new TxnId(clock, from.number(), request.id(), 0);
    }

    List<KeyRange> ranges() {
      return Loops.map(request.ranges(), Reading.Range::keys);
    }

    /// Returns how long the read waits for undecided transactions.
    long waitMicrosMax() {
      if (request.claim().isPresent()) {
        return CLAIMED_WAIT_MICROS;
      }
      return isStrongOfSeveral() || request.asksForCeiling()
          ? RESERVED_WAIT_MICROS
          : UNDECIDED_WAIT_MICROS;
    }

    boolean isStrong() {
      return request.asksForProvenCeiling()
          || (request.mode() == Reading.Mode.STRICT && !isLeaderless);
    }

    /// Returns whether this is a strict read of several keys, which must show a single point in
    /// time.
    boolean isStrongOfSeveral() {
      return isStrong() && !isOfOneKey(request) && !request.asksForCeiling();
    }
  }

  private final ShardId shard;
  private final Settings settings;
  private final Group group;
  private final Leadership leadership;
  private final ShardState shardState;

  private final SnapshotReads snapshots;

  private final List<Waiting> waiting = new ArrayList<>();

  /// The newest probe that a majority has answered.
  private long probeConfirmed;

  /// The largest closed timestamp that a strict read of several keys has waited for.
  private Timestamp awaitedClosedTimestamp = Timestamp.ZERO;

  /// The latest start time of any strict read under a clock bound, or the latest ceiling.
  private Timestamp beginMax = Timestamp.ZERO;

  private final RequestedClosings closings = new RequestedClosings();

  /// Whether a waiting read may have become unblocked.
  private boolean dirty;

  public ReadHandler(
      ShardId shard, Settings settings, Group group, ShardState shardState, Leadership leadership) {
    this.leadership = leadership;
    this.shard = shard;
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.snapshots =
        new SnapshotReads(
            shardState,
            settings.waitersMax(),
            settings.budgets(),
            new SnapshotReadHost(group, shardState, closings));
  }

  public RequestedClosings closings() {
    return closings;
  }

  public SnapshotReads snapshots() {
    return snapshots;
  }

  /// Answers, refuses or queues a read request.
  ///
  /// @param sentAt the send time on the sender's clock
  public void on(
      ParticipantMessage.ReadRequest request,
      NodeId from,
      Timestamp sentAt,
      ShardMap.Shard owned,
      Timestamp clock,
      Now now,
      Effects out) {
    Optional<String> complaint = refusalReason(request, owned);
    if (complaint.isPresent()) {
      group.sendMap(from, out);
      refuse(request, from, complaint.get(), out);
      return;
    }
    if (request.isSnapshot() && !request.asksForCeiling()) {
      snapshots.on(request, from, now, out);
      return;
    }
    if (request.mode() == Reading.Mode.NEAREST) {
      serve(request, from, Turns.Answer.NONE, false, true, out);
      return;
    }
    if (group.leading().isEmpty()) {
      redirect(request, from, out);
      return;
    }
    if (waiting.size() >= settings.waitersMax()) {
      refuse(request, from, "too many reads are waiting at the leader", out);
      return;
    }
    if (request.claim().isPresent() && request.mode() == Reading.Mode.LEADER) {
      leadership.voter().orElseThrow().turns().claim(request, from, now);
      return;
    }
    LeaderlessClaims claims = leadership.voter().orElseThrow().claims();
    if (request.asksForProvenCeiling() && !claims.isSettled(LeaderlessClaims.of(request, from))) {
      refuse(request, from, "the leader may not know of all leaderless commits yet", out);
      return;
    }
    boolean asksMajority = request.mode() == Reading.Mode.STRICT && !request.witnessed();
    long probe = asksMajority ? group.probe() : 0;
    Timestamp begin = begin(request, sentAt, clock, now);
    // Cap the start time at this node's clock. The leader closes `beginMax` immediately only if it
    // is not in the future, so one start time from a fast clock would delay other reads too.
    beginMax = Timestamp.max(beginMax, Timestamp.min(begin, clock));
    for (ParticipantMessage.ReadRequest piece : divided(request, begin)) {
      waiting.add(new Waiting(piece, from, probe, group.log().slotLast(), begin, clock, now));
      waiting.getLast().isLeaderless = claims.areRequired();
    }
    if (request.asksForCeiling()) {
      noteCeiling(waiting.getLast(), leadership.voter().orElseThrow().tail(), clock);
    }
    if (request.asksForProvenCeiling()) {
      claims.release(LeaderlessClaims.of(request, from), out);
    }
    dirty = true;
  }

  /// Takes each key that may have to wait for a writer out of a group, so that it delays no other
  /// (rule S31). The applied state has every acknowledged write of those that remain.
  private List<ParticipantMessage.ReadRequest> divided(
      ParticipantMessage.ReadRequest request, Timestamp begin) {
    if (!request.isGroup()) {
      return List.of(request);
    }
    LogTail tail = leadership.voter().orElseThrow().tail();
    List<ParticipantMessage.ReadRequest> pieces = new ArrayList<>();
    List<Reading.Range> settled = new ArrayList<>(request.ranges().size());
    for (Reading.Range key : request.ranges()) {
      if (begin.isAfter(Timestamp.ZERO) || tail.isUnsettled(key.keys())) {
        pieces.add(
            new ParticipantMessage.ReadRequest(
                shard, request.generation(), request.id(), List.of(key), request.mode()));
      } else {
        settled.add(key);
      }
    }
    if (!settled.isEmpty()) {
      pieces.add(pieces.isEmpty() ? request : request.withKeys(settled));
    }
    return pieces;
  }

  private void noteCeiling(Waiting read, LogTail tail, Timestamp clock) {
    read.ceiling = tail.tsMax();
    read.awaitsWriters = tail.hasUndecidedWriter();
    // The reader's next request is for this snapshot, so close it while the majority confirms.
    Timestamp wanted = Timestamp.max(read.ceiling, read.request.at());
    beginMax = Timestamp.max(beginMax, Timestamp.min(wanted, clock));
  }

  /// Returns the start time of a strict read under a clock bound, and otherwise zero. Every commit
  /// that clients knew of before the read has an earlier timestamp. Clock-based reads show writes
  /// in timestamp order, so a write that the strict read misses must get a later one (rule S13).
  private Timestamp begin(
      ParticipantMessage.ReadRequest request, Timestamp sentAt, Timestamp clock, Now now) {
    // A lag of zero or less indicates a clock bound, under which closed timestamps lead the clock,
    // possibly by less than a millisecond.
    boolean hasClockBound = group.currentSettings().closedLagMillis() <= 0;
    if (request.mode() != Reading.Mode.STRICT || !hasClockBound) {
      return Timestamp.ZERO;
    }
    // Use the machine's clock if it is later: delayed messages can put the node's cluster time
    // behind it (rule K11).
    Timestamp arrival = Timestamp.max(clock, Timestamp.ofMicros(now.machineMicros()));
    return sentAt.equals(Timestamp.ZERO) ? arrival : Timestamp.min(sentAt, arrival);
  }

  /// Returns whether a strict read has begun after the closed timestamp `limit`, and so needs a
  /// later timestamp to be closed.
  public boolean hasBegunAfter(Timestamp limit) {
    return beginMax.isAfter(limit);
  }

  private Optional<String> refusalReason(
      ParticipantMessage.ReadRequest request, ShardMap.Shard owned) {
    if (request.generation() != owned.generation()) {
      return Optional.of("the shard is now at generation " + owned.generation());
    }
    // Refuse reads before any entry is applied: an empty replacement disk would look like a shard
    // that was never written.
    boolean isBlank = request.mode() == Reading.Mode.NEAREST && shardState.slot() == 0;
    if (isBlank || !shardState.isComplete()) {
      return Optional.of(NOT_WHOLE);
    }
    boolean outside =
        Loops.any(request.ranges(), range -> !owned.owns(range.keys()))
            || Loops.any(request.claimedKeys(), key -> !owned.range().contains(key));
    return outside ? Optional.of("the shard does not own all of these keys") : Optional.empty();
  }

  private void refuse(
      ParticipantMessage.ReadRequest request, NodeId from, String why, Effects out) {
    out.send(from, new CoordinatorMessage.ReadRefused(shard, request.id(), why));
  }

  private void redirect(ParticipantMessage.ReadRequest request, NodeId from, Effects out) {
    out.send(
        from,
        new CoordinatorMessage.NotLeader(shard, group.promised(), Optional.empty(), request.id()));
  }

  public void confirmed(long probe) {
    probeConfirmed = Math.max(probeConfirmed, probe);
    dirty = true;
  }

  /// Schedules a retry of the waiting reads, after an entry was applied or a lock released.
  public void changed() {
    dirty = true;
    snapshots.changed();
  }

  /// Returns the largest timestamp that a read needs to be closed.
  public Timestamp awaitedClosedTimestamp() {
    return Timestamp.max(Timestamp.max(awaitedClosedTimestamp, beginMax), snapshots.wanted());
  }

  /// Redirects all waiting reads, because this replica no longer leads.
  public void follow(Effects out) {
    waiting.forEach(read -> redirect(read.request, read.from, out));
    leadership
        .voter()
        .ifPresent(
            last ->
                last.turns().takeAll().forEach(read -> redirect(read.request(), read.from(), out)));
    waiting.clear();
    probeConfirmed = 0;
  }

  /// Serves the waiting reads that are no longer blocked.
  public void serveWaiting(Voter voter, Timestamp clock, Now now, Effects out) {
    for (TurnQueues.Ready read : voter.turns().takeReady()) {
      waiting.add(
          new Waiting(
              read.request(), read.from(), 0, group.log().slotLast(), Timestamp.ZERO, clock, now));
      waiting.getLast().turns = read.answer();
      dirty = true;
    }
    if (!dirty || waiting.isEmpty() || !group.barrierChosen()) {
      return;
    }
    dirty = false;
    List<Waiting> still = new ArrayList<>();
    for (Waiting read : waiting) {
      if (answer(read, voter, now, out)) {
        voter.release(read.age);
      } else {
        still.add(read);
        if (read.isStrongOfSeveral() && !isUnblocked(read, voter)) {
          voter.reserve(read.age, shard, read.ranges(), clock);
        }
      }
    }
    waiting.clear();
    waiting.addAll(still);
  }

  /// Answers a read if possible.
  ///
  /// @return whether the read was answered or refused
  private boolean answer(Waiting read, Voter voter, Now now, Effects out) {
    // Check the whole log: the target may write the keys before the migration is applied here (rule
    // H5).
    if (Loops.any(read.request.ranges(), range -> voter.tail().ownership().lacks(range.keys()))) {
      refuse(read.request, read.from, "some of these keys have migrated to another shard", out);
      return true;
    }
    read.isLeaderless |= voter.claims().areRequired();
    boolean confirmed = !read.isStrong() || read.probe <= probeConfirmed;
    boolean isClear = isUnblocked(read, voter) && !read.begin.isAfter(shardState.closedTimestamp());
    long waitedMicros = now.monotonicMicros() - read.sinceMicros;
    boolean isTired = waitedMicros > read.waitMicrosMax() && !read.request.asksForProvenCeiling();
    // Recheck that the state is complete: since the read arrived, a repair may have installed data
    // from later slots (rule M5).
    if (confirmed && (isClear || isTired) && shardState.isComplete()) {
      if (read.request.asksForCeiling()) {
        sendCeiling(read, read.isStrong() && isClear, out);
        return true;
      }
      read.limit =
          serve(read.request, read.from, read.turns, read.isStrong() && isClear, isTired, out);
      awaitedClosedTimestamp = Timestamp.max(awaitedClosedTimestamp, read.limit);
      return read.limit.equals(Timestamp.ZERO);
    }
    if (waitedMicros > MAJORITY_WAIT_MICROS) {
      String why = confirmed ? UNDECIDED : "no majority confirms the shard's leader";
      refuse(read.request, read.from, shardState.isComplete() ? why : NOT_WHOLE, out);
      return true;
    }
    return false;
  }

  /// Returns whether the applied state can answer the read: it has every commit acknowledged before
  /// the read arrived, and no commit without its predecessors.
  ///
  /// The versions of one key are applied in order, so a single-key read need not wait for later
  /// writes. With several keys, an applied write may have begun after one that is still undecided,
  /// and a closed timestamp must cover all versions read.
  private boolean isUnblocked(Waiting read, Voter voter) {
    if (read.limit.isAfter(shardState.closedTimestamp())) {
      return false;
    }
    if (read.request.asksForCeiling()) {
      return !voter.tail().isAttaching() && (!read.awaitsWriters || areWritersApplied(read));
    }
    if (read.request.isGroup()) {
      return true;
    }
    List<KeyRange> ranges = read.ranges();
    if (voter.isSettled(ranges)) {
      return true;
    }
    long slotLast =
        isOfOneKey(read.request) || read.request.claim().isPresent()
            ? read.slotLast
            : Long.MAX_VALUE;
    return shardState.slot() >= read.slotLast
        && shardState.prepared().values().stream()
            .filter(prepared -> prepared.slot() <= slotLast || !prepared.ts().isAfter(read.begin))
            .map(prepared -> prepared.part().writes())
            .noneMatch(RangeMaxima.writesTo(ranges.stream()));
  }

  /// Returns whether the decisions of all writers that had voted before a read arrived are applied.
  private boolean areWritersApplied(Waiting read) {
    return read.slotLast <= shardState.slot()
        && shardState.prepared().values().stream()
            .allMatch(vote -> vote.slot() > read.slotLast || vote.part().writes().isEmpty());
  }

  private static boolean isOfOneKey(ParticipantMessage.ReadRequest request) {
    return request.isGroup()
        || (request.ranges().size() == 1 && request.ranges().getFirst().keys().isPoint());
  }

  /// Reports the ceiling (rule S19). It is at least the closed timestamp, so that its snapshot is
  /// still retained.
  ///
  /// @param isProven whether it covers every commit that was acknowledged before the request
  private void sendCeiling(Waiting read, boolean isProven, Effects out) {
    ParticipantMessage.ReadRequest request = read.request;
    Ballot unconfirmed =
        isProven && request.witnessed() ? group.leading().orElseThrow() : Ballot.ZERO;
    Timestamp ceiling = Timestamp.max(read.ceiling, shardState.ctsMax());
    out.send(
        read.from, CoordinatorMessage.ReadReply.ofCeiling(request, ceiling, isProven, unconfirmed));
  }

  /// Answers a read from the applied state.
  ///
  /// @param strong whether the answer is to be strict, and so needs no validation
  /// @param atOnce whether to send a non-strict answer instead of waiting for a later closed
  ///   timestamp
  /// @return zero if a reply was sent; otherwise the closed timestamp that the read must wait for
  private Timestamp serve(
      ParticipantMessage.ReadRequest request,
      NodeId from,
      Turns.Answer turns,
      boolean strong,
      boolean atOnce,
      Effects out) {
    LatestReadResult found;
    try {
      long slot = RebuiltShardReadGuard.marked(shardState.slot(), shardState.barrier());
      found = LatestReadResult.read(shardState, request, settings.budgets(), slot);
    } catch (CorruptRecord damaged) {
      damage = Optional.of(damaged);
      // Other replicas answer a read at the nearest one for themselves.
      boolean isFinal =
          request.mode() != Reading.Mode.NEAREST && group.isUnrepairable(damaged.extent());
      out.send(from, CoordinatorMessage.ReadRefused.damaged(shard, request.id(), isFinal));
      return Timestamp.ZERO;
    }
    Timestamp newest = found.newest();
    boolean covered = isOfOneKey(request) || !newest.isAfter(shardState.closedTimestamp());
    if (strong && !covered && !atOnce) {
      return newest;
    }
    Ballot unconfirmed =
        strong && request.witnessed() ? group.leading().orElseThrow() : Ballot.ZERO;
    out.send(
        from,
        new CoordinatorMessage.ReadReply(
            shard,
            request.id(),
            found.pages(),
            strong && covered,
            unconfirmed,
            found.deletion(),
            turns));
    List<Reading.Range> unread =
        request.ranges().subList(found.pages().size(), request.ranges().size());
    return request.isGroup() && !unread.isEmpty()
        ? serve(request.withKeys(unread), from, turns, strong, atOnce, out)
        : Timestamp.ZERO;
  }

  /// Returns and clears a damaged record that was found since the last call.
  public Optional<CorruptRecord> takeDamage() {
    Optional<CorruptRecord> met = damage.or(snapshots::takeDamage);
    damage = Optional.empty();
    return met;
  }

  private Optional<CorruptRecord> damage = Optional.empty();
}
