package meridian.participant;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.log.Ballot;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.RangeMaxima;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.txn.Reading;
import meridian.validation.LatestPages;
import meridian.validation.SnapshotReads;

/// Serves reads of one shard (rule S5). Whatever is shown is applied, so chosen: a reply never has
/// to wait for this node's disk.
final class Reads {
  /// A read that something undecided has held up for this long is served as it stands; commit
  /// validates it.
  private static final long UNDECIDED_WAIT_MICROS = 300_000;

  /// The same of a strict read, for which the keys are kept meanwhile (rule L6).
  private static final long RESERVED_WAIT_MICROS = 1_000_000;

  /// A read that no majority confirms for this long is given back to its coordinator.
  private static final long MAJORITY_WAIT_MICROS = 5_000_000;

  private static final String NOT_WHOLE = "this replica is being brought up to date";

  /// A read that waits: for a majority to confirm this leader, or for something undecided in its
  /// way.
  private static final class Waiting {
    final ParticipantMessage.ReadRequest request;
    final NodeId from;
    final long probe;

    /// Where the log ended when it came: whatever was acknowledged before is in the log up to
    /// there.
    final long slotLast;

    final long sinceMicros;

    /// How old it is among transactions.
    final TxnId age;

    /// It must show every write up to this timestamp (rule S13); zero without a clock bound.
    final Timestamp begin;

    /// The ClosedTimestamp that it needs, once that is known.
    Timestamp limit = Timestamp.ZERO;

    /// Whether the log may have lacked a commit. The client then validates the answer (rule O12).
    boolean isLeaderless;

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

    boolean isStrong() {
      return request.mode() == Reading.Mode.STRICT && !isLeaderless;
    }

    /// Whether it is to show several keys as they were at one moment.
    boolean isStrongOfSeveral() {
      return isStrong() && !isOfOneKey(request);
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

  /// The largest ClosedTimestamp that a strong read of several keys has waited for.
  private Timestamp limitAwaited = Timestamp.ZERO;

  /// The latest begin of a strict read under a clock bound.
  private Timestamp beginMax = Timestamp.ZERO;

  /// Whether something has happened that may let a waiting read go on.
  private boolean dirty;

  Reads(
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
            new SnapshotHost(group, shardState));
  }

  SnapshotReads snapshots() {
    return snapshots;
  }

  /// Takes a request: answers it, or has it wait.
  ///
  /// @param sentAt by the sender's clock
  void on(
      ParticipantMessage.ReadRequest request,
      NodeId from,
      Timestamp sentAt,
      ShardMap.Shard owned,
      Timestamp clock,
      Now now,
      Effects out) {
    Optional<String> complaint = complaint(request, owned);
    if (complaint.isPresent()) {
      group.tellMap(from, out);
      refuse(request, from, complaint.get(), out);
      return;
    }
    if (request.isSnapshot()) {
      snapshots.on(request, from, now, out);
      return;
    }
    if (request.mode() == Reading.Mode.NEAREST) {
      serve(request, from, false, true, out);
      return;
    }
    if (group.leading().isEmpty()) {
      out.send(
          from,
          new CoordinatorMessage.NotLeader(
              shard, group.promised(), Optional.empty(), request.id()));
      return;
    }
    if (waiting.size() >= settings.waitersMax()) {
      refuse(request, from, "too many reads are waiting at the leader", out);
      return;
    }
    boolean asksMajority = request.mode() == Reading.Mode.STRICT && !request.witnessed();
    long probe = asksMajority ? group.probe() : 0;
    Timestamp begin = begin(request, sentAt, clock, now);
    // A limit that wrong clocks put far ahead would keep others from being logged at once.
    beginMax = Timestamp.max(beginMax, Timestamp.min(begin, clock));
    waiting.add(new Waiting(request, from, probe, group.log().slotLast(), begin, clock, now));
    waiting.getLast().isLeaderless = leadership.voter().orElseThrow().claims().areRequired();
    dirty = true;
  }

  /// With a clock bound, all that clients knew before a strict read began has an earlier timestamp
  /// than this. Reads by the clock show writes in the order of their timestamps, so a write that
  /// the strict read misses must get a later one (rule S13).
  private Timestamp begin(
      ParticipantMessage.ReadRequest request, Timestamp sentAt, Timestamp clock, Now now) {
    // Under a bound, limits do not trail the clock. They may be ahead by less than a millisecond.
    boolean hasClockBound = group.closing().closedLagMillis() <= 0;
    if (request.mode() != Reading.Mode.STRICT || !hasClockBound) {
      return Timestamp.ZERO;
    }
    // Late messages put a node's time behind its machine's clock (rule K11).
    Timestamp arrival = Timestamp.max(clock, Timestamp.ofMicros(now.machineMicros()));
    return sentAt.equals(Timestamp.ZERO) ? arrival : Timestamp.min(sentAt, arrival);
  }

  /// Whether a strict read has begun after a ClosedTimestamp, and so needs a later one.
  boolean hasBegunAfter(Timestamp limit) {
    return beginMax.isAfter(limit);
  }

  private Optional<String> complaint(ParticipantMessage.ReadRequest request, ShardMap.Shard owned) {
    if (request.generation() != owned.generation()) {
      return Optional.of("the shard is now at generation " + owned.generation());
    }
    // A disk that took the place of a lost one looks like a shard that nobody has ever written to.
    boolean isBlank = request.mode() == Reading.Mode.NEAREST && shardState.slot() == 0;
    if (isBlank || !shardState.isWhole()) {
      return Optional.of(NOT_WHOLE);
    }
    boolean outside = Loops.any(request.ranges(), range -> !owned.owns(range.keys()));
    return outside ? Optional.of("the shard does not own all of these keys") : Optional.empty();
  }

  private void refuse(
      ParticipantMessage.ReadRequest request, NodeId from, String why, Effects out) {
    out.send(from, new CoordinatorMessage.ReadRefused(shard, request.id(), why));
  }

  void confirmed(long probe) {
    probeConfirmed = Math.max(probeConfirmed, probe);
    dirty = true;
  }

  /// Something was applied, or a lock was released.
  void changed() {
    dirty = true;
    snapshots.changed();
  }

  /// A ClosedTimestamp at or above this one is waited for.
  Timestamp limitAwaited() {
    return Timestamp.max(Timestamp.max(limitAwaited, beginMax), snapshots.wanted());
  }

  /// This replica does not lead any more: what waits is for another to answer.
  void follow(Effects out) {
    for (Waiting read : waiting) {
      out.send(
          read.from,
          new CoordinatorMessage.NotLeader(
              shard, group.promised(), Optional.empty(), read.request.id()));
    }
    waiting.clear();
    probeConfirmed = 0;
  }

  /// Serves what need not wait any longer.
  void serveWaiting(Voter voter, Timestamp clock, Now now, Effects out) {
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
        if (read.isStrongOfSeveral() && !isClear(read, voter)) {
          voter.reserve(read.age, shard, read.ranges(), clock);
        }
      }
    }
    waiting.clear();
    waiting.addAll(still);
  }

  /// Answers a read if that can be done now.
  ///
  /// @return whether it need not wait any longer
  private boolean answer(Waiting read, Voter voter, Now now, Effects out) {
    // By the whole log: the target may have written the keys before the migration is applied here
    // (rule
    // H5).
    if (Loops.any(read.request.ranges(), range -> voter.tail().ownership().lacks(range.keys()))) {
      refuse(read.request, read.from, "some of these keys have migrated to another shard", out);
      return true;
    }
    read.isLeaderless |= voter.claims().areRequired();
    boolean confirmed = !read.isStrong() || read.probe <= probeConfirmed;
    boolean isClear = isClear(read, voter) && !read.begin.isAfter(shardState.closedTimestamp());
    long waitedMicros = now.monotonicMicros() - read.sinceMicros;
    boolean isTired =
        waitedMicros > (read.isStrongOfSeveral() ? RESERVED_WAIT_MICROS : UNDECIDED_WAIT_MICROS);
    // A repair may have brought later slots since the read arrived (rule M5).
    if (confirmed && (isClear || isTired) && shardState.isWhole()) {
      read.limit = serve(read.request, read.from, read.isStrong() && isClear, isTired, out);
      limitAwaited = Timestamp.max(limitAwaited, read.limit);
      return read.limit.equals(Timestamp.ZERO);
    }
    if (waitedMicros > MAJORITY_WAIT_MICROS) {
      String why = shardState.isWhole() ? "no majority confirms the shard's leader" : NOT_WHOLE;
      refuse(read.request, read.from, why, out);
      return true;
    }
    return false;
  }

  /// Whether what is applied may be shown: it holds all that was acknowledged before the read came,
  /// and nothing whose predecessor it lacks. Of one key the versions follow on each other, so that
  /// what came after the read need not be waited for; of several, one that is applied may have
  /// begun after one that is still undecided, and all must lie under a ClosedTimestamp.
  private boolean isClear(Waiting read, Voter voter) {
    if (read.limit.isAfter(shardState.closedTimestamp())) {
      return false;
    }
    List<KeyRange> ranges = read.ranges();
    if (voter.isSettled(ranges)) {
      return true;
    }
    long slotLast = isOfOneKey(read.request) ? read.slotLast : Long.MAX_VALUE;
    return shardState.slot() >= read.slotLast
        && shardState.prepared().values().stream()
            .filter(prepared -> prepared.slot() <= slotLast || !prepared.ts().isAfter(read.begin))
            .flatMap(prepared -> prepared.part().writes().stream())
            .noneMatch(RangeMaxima.writesTo(ranges.stream()));
  }

  private static boolean isOfOneKey(ParticipantMessage.ReadRequest request) {
    return request.ranges().size() == 1 && request.ranges().getFirst().keys().isPoint();
  }

  /// Answers a read with what is applied.
  ///
  /// @param strong whether that is the last word on it
  /// @param atOnce whether it is answered even if it is strong only under a later ClosedTimestamp
  /// @return zero, or the ClosedTimestamp that it lacks, and then it has no answer yet
  private Timestamp serve(
      ParticipantMessage.ReadRequest request,
      NodeId from,
      boolean strong,
      boolean atOnce,
      Effects out) {
    LatestPages found;
    try {
      long slot = ReadSlots.marked(shardState.slot(), shardState.barrier(), group);
      found = LatestPages.read(shardState, request, settings.budgets(), slot);
    } catch (CorruptRecord damaged) {
      damage = Optional.of(damaged);
      refuse(request, from, "a stored copy is damaged and is being fetched from a peer", out);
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
            shard, request.id(), found.pages(), strong && covered, unconfirmed, found.deletion()));
    return Timestamp.ZERO;
  }

  /// A stored record that was found damaged since this was last asked.
  Optional<CorruptRecord> takeDamage() {
    Optional<CorruptRecord> met = damage.or(snapshots::takeDamage);
    damage = Optional.empty();
    return met;
  }

  private Optional<CorruptRecord> damage = Optional.empty();
}
