package meridian.participant.turn;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.Turns;

/// A leader's turns, and the claims that wait for them (rules L10 to L14, and L24).
public final class TurnQueues {
  /// The memory limit. Beyond it, claims are answered without a turn.
  static final long BYTES_MAX = 8 << 20;

  /// How long a leader grants no turn after it has taken keys over. Meanwhile the holders restore
  /// their turns with their next renewal (rule L12). The first renewal may only correct the
  /// coordinator's map.
  static final long RESTORATION_MICROS = 2 * Turns.RENEWAL_MICROS + 100_000;

  private static final long CLAIMANT_BYTES = 256;
  private static final long BLOCKER_BYTES = 64;
  private static final long REVIEW_MICROS = 20_000;

  /// How long a claimant with other locks waits for a stage. It may be in a deadlock with the
  /// stage's transaction, which no chain of blockers would show (rule L59).
  private static final long STAGE_MICROS = 5_000_000;

  /// Tells which large transaction has locked a key.
  public interface Stages {
    /// Returns the first attempt of the transaction whose stage has a key, unless it is `asker`.
    Optional<TxnId> ownerOf(Key key, TxnId asker, boolean countsReads);
  }

  /// A read whose claim has been decided.
  public record Ready(ParticipantMessage.ReadRequest request, NodeId from, Turns.Answer answer) {}

  private final Stages stages;

  /// The claimants, in the order in which their leases expire.
  private final SequencedMap<TxnId, Claimant> claimants = new LinkedHashMap<>();

  private final TreeMap<TxnId, Claimant> waiters = new TreeMap<>();
  private final Map<Key, Turn> turns = new TreeMap<>();
  private List<Ready> ready = new ArrayList<>();
  private long bytes;
  private long nowMicros;
  private long reviewedMicros;
  private OptionalLong restorationEndMicros = OptionalLong.empty();

  public TurnQueues(Stages stages) {
    this.stages = stages;
  }

  /// Suspends grants, because another leader may have granted turns on this leader's keys.
  public void awaitRestoration(Now now) {
    restorationEndMicros = OptionalLong.of(now.monotonicMicros() + RESTORATION_MICROS);
  }

  /// Accepts a read with a claim. It appears in [#takeReady] once the claim is decided.
  public void claim(ParticipantMessage.ReadRequest request, NodeId from, Now now) {
    nowMicros = now.monotonicMicros();
    Turns.Claim claim = request.claim().orElseThrow();
    Claimant known = claimants.get(claim.txn());
    if (claim.keys().isEmpty()
        || (known != null && claim.step() < known.step)
        || !hasRoomFor(PendingClaim.sizeBytes(request))) {
      ready.add(new Ready(request, from, Turns.Answer.NONE));
      return;
    }
    if (known != null && known.pending.filter(same -> same.claim.equals(claim)).isPresent()) {
      // A copy does not renew the lease: a coordinator also resends the read of a dead client.
      addRead(known.pending.get(), request, from);
      return;
    }
    Claimant claimant = heard(claim.txn());
    giveUp(claimant);
    claimant.advanceTo(claim.step());
    claimant.isFirm |= claim.terms().isFirm();
    claimant.pending = Optional.of(new PendingClaim(claim, nowMicros));
    addRead(claimant.pending.get(), request, from);
    waiters.put(claimant.txn, claimant);
    proceed(claimant);
  }

  private void addRead(PendingClaim pending, ParticipantMessage.ReadRequest request, NodeId from) {
    bytes -= pending.sizeBytes();
    pending.add(new PendingClaim.Read(request, from));
    bytes += pending.sizeBytes();
  }

  /// Renews a transaction's lease, releases the turns that it no longer lists, and restores the
  /// listed ones that are free.
  public void renew(Turns.Renewal renewal, Now now) {
    nowMicros = now.monotonicMicros();
    Claimant known = claimants.get(renewal.txn());
    if (known == null ? !hasRoomFor(0) : renewal.step() < known.step) {
      return;
    }
    Claimant claimant = heard(renewal.txn());
    if (renewal.step() > claimant.step) {
      claimant.advanceTo(renewal.step());
      releaseAllBut(claimant, new TreeSet<>(renewal.held()));
    } else {
      // The message that released a previous claim may have been lost, or overtaken by the current
      // claim.
      var kept = new TreeSet<>(renewal.held());
      kept.addAll(claimant.newlyHeld);
      handOverAllBut(claimant, kept);
    }
    claimant.isFirm |= renewal.isFirm();
    for (Key key : renewal.shared()) {
      // The client has withdrawn an upgrade that was granted meanwhile.
      if (holdsAlone(claimant, key) && !claimant.newlyHeld.contains(key)) {
        Turn turn = Objects.requireNonNull(turns.get(key));
        turn.isShared = true;
        admitWaiters(key, turn);
      }
    }
    // A renewal that was sent before a grant reports the wait that this grant has ended.
    boolean isCurrent =
        new TreeSet<>(renewal.held()).containsAll(claimant.held)
            && !Loops.any(renewal.shared(), key -> holdsAlone(claimant, key));
    setBlockers(claimant, isCurrent && hasRoomFor(0) ? renewal.blockers() : List.of());
    var shared = new TreeSet<>(renewal.shared());
    for (Key key : renewal.held()) {
      boolean shares = shared.contains(key);
      boolean isMissing = shares ? !claimant.held.contains(key) : !holdsAlone(claimant, key);
      if (isMissing && admits(key, claimant, shares) && hasRoomFor(Turns.sizeBytes(key))) {
        hold(key, claimant, shares);
      }
    }
  }

  private boolean holdsAlone(Claimant claimant, Key key) {
    Turn turn = turns.get(key);
    return turn != null && turn.isExclusiveTo(claimant);
  }

  private boolean admits(Key key, Claimant claimant, boolean shares) {
    Turn turn = turns.get(key);
    return turn == null || turn.admits(claimant, shares);
  }

  /// Ends the turns of a transaction whose commit is in the log.
  public void committed(TxnId txn) {
    Claimant claimant = claimants.isEmpty() ? null : claimants.get(txn.firstAttempt());
    if (claimant != null) {
      claimant.step = Integer.MAX_VALUE; // A late renewal must not restore them.
      releaseAllBut(claimant, Collections.emptySortedSet());
    }
  }

  /// Returns the keys that a part has read and would write during another transaction's turn (rule
  /// L11).
  public List<Key> writesOutOfTurn(TxnPart part) {
    if (turns.isEmpty() || part.reads().isEmpty() || part.hasPrograms()) {
      return List.of();
    }
    Claimant own = claimants.get(part.txn().firstAttempt());
    // A transaction that makes no claims would starve beside those that do.
    if (own == null && part.txn().hasTriedOften()) {
      return List.of();
    }
    var taken = new TreeSet<Key>();
    for (Write write : Write.ofSingleKeys(part.writes())) {
      Turn turn = turns.get(write.key());
      if (turn != null
          && turn.holders.values().stream()
              .anyMatch(
                  holder ->
                      !holder.txn.isSameTransaction(part.txn())
                          && (holder.isFirm
                              || own == null
                              || !own.displacedFrom.contains(write.key())))) {
        taken.add(write.key());
      }
    }
    return part.reads().stream()
        .map(Observed::range)
        .flatMap(read -> Stream.ofNullable(taken.ceiling(read.start())).filter(read::contains))
        .toList();
  }

  /// Returns and clears the reads that no longer wait for a turn.
  public List<Ready> takeReady() {
    if (ready.isEmpty()) {
      return List.of();
    }
    List<Ready> taken = ready;
    ready = new ArrayList<>();
    return taken;
  }

  /// Removes and returns all reads, so that they can be redirected.
  public List<Ready> takeAll() {
    List.copyOf(waiters.values()).forEach(this::giveUp);
    return takeReady();
  }

  /// Ends expired leases and bounded waits, and tells waiters whom they wait for.
  public void tick(Now now, Effects out) {
    nowMicros = now.monotonicMicros();
    if (nowMicros - reviewedMicros < REVIEW_MICROS) {
      return;
    }
    reviewedMicros = nowMicros;
    expireLeases();
    if (restorationEndMicros.isPresent() && nowMicros >= restorationEndMicros.getAsLong()) {
      restorationEndMicros = OptionalLong.empty();
      List.copyOf(waiters.values()).forEach(this::proceed);
    }
    for (Claimant waiter : List.copyOf(waiters.values())) {
      waiter.pending.ifPresent(pending -> review(waiter, pending, out));
    }
  }

  private void expireLeases() {
    while (!claimants.isEmpty()) {
      Claimant oldest = claimants.firstEntry().getValue();
      if (nowMicros - oldest.heardMicros < Turns.LEASE_MICROS) {
        return;
      }
      releaseAllBut(oldest, Collections.emptySortedSet());
      claimants.remove(oldest.txn);
      bytes -= CLAIMANT_BYTES;
    }
  }

  private void review(Claimant waiter, PendingClaim pending, Effects out) {
    if (pending.awaitsStage) {
      reviewStage(waiter, pending, out);
      return;
    }
    Turn turn = turns.get(pending.nextKey());
    if (turn == null || restorationEndMicros.isPresent()) {
      report(pending, List.of(), false, out);
      return;
    }
    Claimant holder = turn.blockerOf(waiter);
    long blockedMicros = nowMicros - Math.max(turn.sinceMicros, pending.queuedMicros);
    long patienceMicros = pending.claim.terms().patienceMicros();
    if (holder.pending.isPresent() || !holder.blockers.isEmpty()) {
      turn.holderWaitedMicros = nowMicros;
    }
    // A holder that waits itself is not stalled, so that time does not count towards a takeover.
    long stalledMicros =
        waiter.isFirm
            ? blockedMicros
            : Math.min(blockedMicros, nowMicros - turn.holderWaitedMicros);
    if (patienceMicros == 0 || stalledMicros < patienceMicros) {
      boolean mayDeadlock = pending.claim.holdsTurns() && blockedMicros >= REVIEW_MICROS;
      report(pending, blockers(holder), mayDeadlock, out);
    } else if (waiter.isFirm
        || holder.isFirm
        || turn.isShared
        || !turn.queue.headMap(waiter.txn).isEmpty()) {
      giveUp(waiter);
    } else {
      takeOver(pending.nextKey(), holder, waiter);
      proceed(waiter);
    }
  }

  /// Ends a wait for a stage if the stage has ended, or the waiter must not wait any longer. One
  /// that passes the stage gets its turn, but cannot commit a write of the key (rule L59).
  private void reviewStage(Claimant waiter, PendingClaim pending, Effects out) {
    Optional<TxnId> owner = stages.ownerOf(pending.nextKey(), waiter.txn, !shares(waiter));
    long blockedMicros = nowMicros - pending.queuedMicros;
    long patienceMicros = pending.claim.terms().patienceMicros();
    boolean isTired = patienceMicros > 0 && blockedMicros >= patienceMicros;
    boolean mayDeadlock = pending.claim.holdsTurns() || !waiter.held.isEmpty();
    if (owner.isPresent() && isTired && waiter.isFirm) {
      giveUp(waiter);
    } else if (owner.isEmpty() || isTired || (mayDeadlock && blockedMicros >= STAGE_MICROS)) {
      pending.passesStages = owner.isPresent();
      proceed(waiter);
    } else {
      report(pending, List.of(owner.get()), mayDeadlock, out);
    }
  }

  private static List<TxnId> blockers(Claimant holder) {
    return holder.blockers.isEmpty()
        ? List.of(holder.txn)
        : Stream.concat(Stream.of(holder.txn), holder.blockers.stream())
            .distinct()
            .limit(Turns.CHAIN_MAX)
            .toList();
  }

  /// Reports a wait periodically.
  ///
  /// @param isUrgent whether to report changed blockers at once
  private void report(PendingClaim pending, List<TxnId> blockers, boolean isUrgent, Effects out) {
    if (nowMicros - pending.reportedMicros >= Turns.RENEWAL_MICROS
        || (isUrgent && !blockers.equals(pending.reportedBlockers))) {
      pending.reportedMicros = nowMicros;
      pending.reportedBlockers = blockers;
      var wait = new Turns.Wait(pending.nextKey(), blockers);
      for (PendingClaim.Read read : pending.reads) {
        out.send(
            read.from(),
            new CoordinatorMessage.ReadQueued(read.request().shard(), read.request().id(), wait));
      }
    }
  }

  /// Takes a claim's keys in order, until it must wait or is complete.
  private void proceed(Claimant claimant) {
    if (restorationEndMicros.isPresent()) {
      return;
    }
    PendingClaim pending = claimant.pending.orElseThrow();
    pending.awaitsStage = false;
    while (!pending.isComplete()) {
      Key key = pending.nextKey();
      if (isStaged(key, claimant, pending)) {
        if (pending.claim.terms().waits()) {
          pending.awaitsStage = true;
          pending.queuedMicros = nowMicros;
          return;
        }
        pending.busy.add(key);
        continue;
      }
      Turn turn = turns.get(key);
      if (turn != null
          && !turn.isShared
          && !turn.isExclusiveTo(claimant)
          && mayTakeOverAtOnce(claimant, turn.blockerOf(claimant))
          && pending.claim.terms().waits()) {
        takeOver(key, turn.blockerOf(claimant), claimant);
      }
      if (turn == null || turn.admits(claimant, shares(claimant))) {
        grant(key, claimant);
        pending.granted.add(key);
      } else if (pending.claim.terms().waits()) {
        turn.queue.put(claimant.txn, claimant);
        pending.queuedMicros = nowMicros;
        return;
      } else {
        pending.busy.add(key);
      }
    }
    answer(claimant, pending);
  }

  private boolean isStaged(Key key, Claimant claimant, PendingClaim pending) {
    return !pending.passesStages
        && !claimant.held.contains(key)
        && stages.ownerOf(key, claimant.txn, !shares(claimant)).isPresent();
  }

  private static boolean shares(Claimant waiter) {
    return waiter.pending.orElseThrow().claim.terms().isShared();
  }

  private void takeOver(Key key, Claimant holder, Claimant waiter) {
    holder.displacedFrom.add(key);
    holder.displacedBy = Optional.of(waiter.txn);
    drop(key, holder);
    grant(key, waiter);
  }

  /// Whether a claimant has already waited its full time for a holder, which it does once and not
  /// for each key.
  private static boolean mayTakeOverAtOnce(Claimant claimant, Claimant holder) {
    return !claimant.isFirm
        && !holder.isFirm
        && holder.displacedBy.filter(claimant.txn::equals).isPresent();
  }

  private void grant(Key key, Claimant waiter) {
    hold(key, waiter, shares(waiter)).queue.remove(waiter.txn);
  }

  /// An exclusive holder that asks to share stays exclusive.
  private Turn hold(Key key, Claimant to, boolean shares) {
    Turn turn = turns.computeIfAbsent(key, _ -> new Turn());
    // A further holder does not prolong the bounded waits.
    if (turn.admits(to, false)) {
      turn.sinceMicros = nowMicros;
      turn.holderWaitedMicros = nowMicros;
    }
    turn.isShared = shares && !turn.isExclusiveTo(to);
    turn.holders.put(to.txn, to);
    bytes += to.held.add(key) ? Turns.sizeBytes(key) : 0;
    to.newlyHeld.add(key);
    return turn;
  }

  private Turn drop(Key key, Claimant holder) {
    Turn turn = Objects.requireNonNull(turns.get(key));
    turn.holders.remove(holder.txn);
    holder.held.remove(key);
    bytes -= Turns.sizeBytes(key);
    return turn;
  }

  /// Answers a claimant's queued claim, if it has one, without the remaining keys.
  private void giveUp(Claimant claimant) {
    if (claimant.pending.isPresent()) {
      PendingClaim pending = claimant.pending.get();
      Key key = pending.nextKey();
      Optional.ofNullable(turns.get(key)).ifPresent(turn -> turn.queue.remove(claimant.txn));
      pending.busy.add(key);
      answer(claimant, pending);
    }
  }

  private void answer(Claimant claimant, PendingClaim pending) {
    claimant.pending = Optional.empty();
    setBlockers(claimant, List.of());
    waiters.remove(claimant.txn);
    bytes -= pending.sizeBytes();
    var answer = new Turns.Answer(pending.granted, pending.busy, nowMicros - pending.beganMicros);
    pending.reads.forEach(read -> ready.add(new Ready(read.request(), read.from(), answer)));
  }

  private void releaseAllBut(Claimant claimant, Set<Key> kept) {
    claimant.pending.ifPresent(PendingClaim::revokeGrants);
    giveUp(claimant);
    setBlockers(claimant, List.of());
    handOverAllBut(claimant, kept);
  }

  private void handOverAllBut(Claimant claimant, Set<Key> kept) {
    for (Key key : List.copyOf(claimant.held)) {
      if (!kept.contains(key)) {
        admitWaiters(key, drop(key, claimant));
      }
    }
  }

  /// Passes a turn to its oldest waiter and all that can share with it, or ends it (rule L13).
  private void admitWaiters(Key key, Turn turn) {
    for (var next = turn.queue.firstEntry();
        next != null && (turn.isShared || turn.holders.isEmpty());
        next = turn.queue.higherEntry(next.getKey())) {
      Claimant waiter = next.getValue();
      if (turn.admits(waiter, shares(waiter))) {
        grant(key, waiter);
        proceed(waiter);
      }
    }
    if (turn.holders.isEmpty()) {
      turns.remove(key);
    }
  }

  private Claimant heard(TxnId txn) {
    Claimant claimant = claimants.get(txn);
    if (claimant == null) {
      claimant = new Claimant(txn);
      bytes += CLAIMANT_BYTES;
    }
    claimant.heardMicros = nowMicros;
    claimants.putLast(txn, claimant);
    return claimant;
  }

  private void setBlockers(Claimant claimant, List<TxnId> blockers) {
    bytes += BLOCKER_BYTES * (blockers.size() - claimant.blockers.size());
    claimant.blockers = blockers;
  }

  private boolean hasRoomFor(long more) {
    return bytes + CLAIMANT_BYTES + more <= BYTES_MAX;
  }

  long sizeBytes() {
    return bytes;
  }
}
