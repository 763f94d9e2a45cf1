package meridian.txn;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.TxnId;

/// The client's record of one transaction's turns. It numbers the claims, renews and releases the
/// turns, and detects deadlocks. One claim is pending at a time.
final class HeldTurns {
  /// Renewals have no reply, so a second coordinator covers the silent failure of the first.
  private static final int RENEWAL_COPIES = 2;

  private record Pending(Turns.Claim claim, Consumer<LockResult.End> stop, Timers.Timer timeout) {}

  private final Session session;
  private final Timers timers;
  private TxnId txn;
  private long deadlineMicros;
  private final long silenceMicrosMax;
  private final BooleanSupplier hasStages;
  private final TreeSet<Key> held = new TreeSet<>();

  /// The held keys that were granted before any firm claim. A waiter may have taken them over.
  private final TreeSet<Key> revocable = new TreeSet<>();

  /// The held keys that the application has asked to lock. None is given up silently (rule L22).
  private final TreeSet<Key> requested = new TreeSet<>();

  /// The held keys that other transactions may hold too (rule L24).
  private final TreeSet<Key> shared = new TreeSet<>();

  /// The keys that the latest claims have found locked.
  private final TreeSet<Key> busy = new TreeSet<>();

  private long heldBytes;
  private int step;
  private boolean isFirm;
  private boolean isClosed;

  /// Whether the cluster has ignored a claim, so that optional ones are not worth a request.
  private boolean wasIgnored;

  private Optional<Pending> pending = Optional.empty();
  private List<TxnId> blockers = List.of();
  private long heardMicros;

  /// The keys that the pending claim has already taken, as far as the leaders have reported.
  private List<Key> taken = List.of();

  private Timers.Timer renewal = Timers.Timer.NONE;

  /// @param deadlineMicros the transaction's deadline, after which its turns are released
  /// @param silenceMicrosMax how long a claim waits without any report from the cluster
  /// @param hasStages whether it has locks besides its turns (rule L59)
  HeldTurns(
      Session session,
      TxnId txn,
      long deadlineMicros,
      long silenceMicrosMax,
      BooleanSupplier hasStages) {
    this.hasStages = hasStages;
    this.session = session;
    this.timers = session.requests().timers();
    this.txn = txn.firstAttempt();
    this.deadlineMicros = deadlineMicros;
    this.silenceMicrosMax = silenceMicrosMax;
  }

  SortedSet<Key> held() {
    return held;
  }

  SortedSet<Key> busy() {
    return busy;
  }

  boolean isFirm() {
    return isFirm;
  }

  /// Whether a key is held, and no waiter can have taken it over.
  boolean holdsFirmly(Key key) {
    return held.contains(key) && !revocable.contains(key);
  }

  boolean isShared(Key key) {
    return shared.contains(key);
  }

  /// Records that the application relies on the turns of keys.
  void markRequested(Collection<Key> keys) {
    keys.stream().filter(held::contains).forEach(requested::add);
  }

  boolean holdsRequested() {
    return !requested.isEmpty();
  }

  boolean hasRoomFor(Set<Key> keys) {
    return excessBytes(keys) <= 0;
  }

  private long excessBytes(Set<Key> keys) {
    return heldBytes + keys.stream().mapToLong(this::addedBytes).sum() - Turns.TXN_BYTES_MAX;
  }

  private long addedBytes(Key key) {
    return held.contains(key) ? 0 : Turns.sizeBytes(key);
  }

  boolean isClaiming() {
    return pending.isPresent();
  }

  /// Returns the next claim, for those keys that are not held and fit the limit. Returns empty if
  /// there are none, or if the claim would have no effect.
  Optional<Turns.Claim> nextClaim(Collection<Key> keys, Turns.Terms terms) {
    List<Key> claimed = new ArrayList<>();
    long bytes = heldBytes;
    for (Key key : terms.waits() ? new TreeSet<>(keys) : new LinkedHashSet<>(keys)) {
      boolean isHeld =
          (terms.isFirm() ? holdsFirmly(key) : held.contains(key))
              && (terms.isShared() || !isShared(key));
      if (!isHeld && bytes + addedBytes(key) <= Turns.TXN_BYTES_MAX) {
        bytes += addedBytes(key);
        claimed.add(key);
      }
    }
    long nowMicros = timers.nowMicros();
    boolean isOptional =
        terms.isOnlyIfNear()
            && !Loops.any(claimed, key -> session.conflicts().contains(key, nowMicros));
    if (claimed.isEmpty()
        || isClosed
        || (isOptional && wasIgnored)
        || !session.requests().endpoints().knowTurns()) {
      return Optional.empty();
    }
    // A bounded wait leaves time to finish the transaction without the turn.
    long patienceMicros =
        Math.min(terms.patienceMicros(), Math.max(1, (deadlineMicros - nowMicros) / 2));
    return Optional.of(
        new Turns.Claim(
            txn,
            step + 1,
            claimed,
            terms.withPatience(patienceMicros).onlyIfNear(isOptional),
            !held.isEmpty() || hasStages.getAsBoolean()));
  }

  /// Releases as few dispensable turns as are needed for a claim of `keys` to fit the limit, or
  /// none if that is not enough.
  void makeRoom(Set<Key> keys, Predicate<Key> isDispensable) {
    long excess = excessBytes(keys);
    List<Key> released = new ArrayList<>();
    for (Iterator<Key> last = held.descendingIterator(); excess > 0 && last.hasNext(); ) {
      Key key = last.next();
      if (isDispensable.test(key) && !requested.contains(key) && !keys.contains(key)) {
        released.add(key);
        excess -= Turns.sizeBytes(key);
      }
    }
    if (excess <= 0) {
      release(released);
    }
  }

  boolean isOnFederation() {
    return session.isOnFederation();
  }

  /// Whether a coordinator has announced that it takes claims.
  boolean areOffered() {
    return session.requests().endpoints().knowTurns();
  }

  /// Returns a claim without keys. Its read waits for the commits that the leaders know of.
  Turns.Claim emptyClaim() {
    return new Turns.Claim(txn, step, List.of(), Turns.Terms.IMPLICIT, false);
  }

  /// Records that a claim is being sent.
  ///
  /// @param stop called if the claim is withdrawn before its answer
  void begin(Turns.Claim claim, long untilMicros, Consumer<LockResult.End> stop) {
    step = claim.step();
    isFirm |= claim.terms().isFirm();
    heardMicros = timers.nowMicros();
    pending =
        Optional.of(
            new Pending(
                claim,
                stop,
                untilMicros < deadlineMicros
                    ? timers.at(untilMicros, () -> stop(LockResult.End.TIMED_OUT))
                    : Timers.Timer.NONE));
    if (session.turnHolders().add(this)) {
      renewal = timers.after(Turns.RENEWAL_MICROS, this::renew);
    }
  }

  /// Passes a chain of waits on to the transactions that wait for this one. A chain that returns to
  /// its origin is a deadlock, and its youngest transaction gives up (rule L14).
  void onQueued(Turns.Wait wait) {
    heardMicros = timers.nowMicros();
    Turns.Terms terms = pending.orElseThrow().claim().terms();
    if (terms.waits()) {
      taken =
          pending.get().claim().keys().stream()
              .filter(key -> key.compareTo(wait.key()) < 0)
              .toList();
    }
    if (terms.isFirm() && terms.patienceMicros() > 0) {
      return; // This wait soon ends by itself, so no other transaction should give up for it.
    }
    int own = wait.blockers().indexOf(txn);
    List<TxnId> others = own < 0 ? wait.blockers() : wait.blockers().subList(0, own);
    if (own > 0 && others.stream().allMatch(other -> other.isOlderThan(txn))) {
      stop(LockResult.End.DEADLOCK);
    } else if (!others.equals(blockers)) {
      blockers = others;
      if (!held.isEmpty()) {
        send(List.of(), 1);
      }
    }
  }

  void onAnswer(Turns.Answer answer) {
    boolean hasReportedWait = !blockers.isEmpty() && !held.isEmpty();
    Turns.Claim claim = endClaim();
    claim.keys().forEach(busy::remove);
    busy.addAll(answer.busy());
    // A failed upgrade leaves the share.
    forget(answer.busy().stream().filter(key -> !isShared(key)).toList());
    wasIgnored |= answer.isEmpty();
    for (Key key : answer.granted()) {
      if (!claim.terms().isShared()) {
        shared.remove(key);
      } else if (!holdsFirmly(key)) {
        shared.add(key);
      }
      heldBytes += held.add(key) ? Turns.sizeBytes(key) : 0;
      if (isFirm) {
        revocable.remove(key);
      } else {
        revocable.add(key);
      }
      if (answer.waitedMicros() > 0) {
        session.conflicts().add(key, timers.nowMicros());
      }
    }
    if (hasReportedWait) {
      send(List.of(), 1);
    }
  }

  /// Withdraws the pending claim, if any, and tells its read why.
  void stop(LockResult.End why) {
    Optional<Pending> stopped = pending;
    withdraw();
    stopped.ifPresent(claim -> claim.stop().accept(why));
  }

  /// Withdraws the pending claim, if any.
  void withdraw() {
    if (pending.isPresent()) {
      List<Key> claimed = endClaim().keys();
      step++;
      send(claimed, 1);
    }
  }

  private Turns.Claim endClaim() {
    Pending ended = pending.orElseThrow();
    timers.cancel(ended.timeout());
    pending = Optional.empty();
    blockers = List.of();
    taken = List.of();
    return ended.claim();
  }

  void release(Collection<Key> keys) {
    if (keys.isEmpty()) {
      return;
    }
    List<Key> released = keys.stream().filter(held::contains).distinct().toList();
    if (!released.isEmpty()) {
      forget(released);
      step++;
      send(released, 1);
    }
  }

  /// Drops turns that have ended at their leaders, which needs no message.
  void forget(List<Key> keys) {
    for (Key key : keys) {
      heldBytes -= held.remove(key) ? Turns.sizeBytes(key) : 0;
      revocable.remove(key);
      requested.remove(key);
      shared.remove(key);
    }
  }

  /// Moves the turns to a new ID of the transaction. A key that has waiters goes to them instead.
  void transferTo(TxnId other) {
    List<Key> keys = List.copyOf(held);
    List<Key> wereRevocable = List.copyOf(revocable);
    List<Key> wereRequested = List.copyOf(requested);
    List<Key> wereShared = List.copyOf(shared);
    long bytes = heldBytes;
    release(keys);
    txn = other.firstAttempt();
    held.addAll(keys);
    revocable.addAll(wereRevocable);
    requested.addAll(wereRequested);
    shared.addAll(wereShared);
    heldBytes = bytes;
    send(List.of(), 1);
  }

  void extendTo(long laterMicros) {
    deadlineMicros = laterMicros;
  }

  /// Continues from parked turns, before any claim.
  void resume(ParkedTurns parked) {
    txn = parked.holder();
    step = parked.step();
    isFirm = true;
    held.addAll(parked.keys());
    requested.addAll(parked.keys());
    heldBytes = Loops.sum(parked.keys(), Turns::sizeBytes);
  }

  /// Renews the turns, and forgets them without a release.
  ParkedTurns park() {
    sendRenewal();
    var parked = new ParkedTurns(txn, step, List.copyOf(held));
    forget(parked.keys());
    return parked;
  }

  /// Releases all turns, and makes no further claim.
  void close() {
    isClosed = true;
    timers.cancel(renewal);
    session.turnHolders().remove(this);
    stop(LockResult.End.UNANSWERED);
    release(held);
  }

  private void renew() {
    if (timers.nowMicros() >= deadlineMicros) {
      close();
      return;
    }
    renewal = timers.after(Turns.RENEWAL_MICROS, this::renew);
    if (pending.isPresent()
        && timers.nowMicros() - heardMicros > Math.max(silenceMicrosMax, Turns.LEASE_MICROS)) {
      stop(LockResult.End.UNANSWERED);
    } else {
      if (!held.isEmpty()) {
        session.requests().endpoints().openAll(timers.nowMicros());
      }
      sendRenewal();
    }
  }

  private void sendRenewal() {
    send(List.of(), RENEWAL_COPIES);
  }

  private void send(List<Key> released, int copies) {
    List<Key> others = new ArrayList<>(released);
    pending.ifPresent(waiting -> others.addAll(waiting.claim().keys()));
    if (held.isEmpty() && others.isEmpty()) {
      return;
    }
    var statement =
        new Turns.Renewal(
            txn,
            step,
            Stream.concat(held.stream(), taken.stream()).toList(),
            others,
            isFirm,
            blockers,
            sharedNow());
    RequestRegistry requests = session.requests();
    Arrays.stream(requests.endpoints().forTurns(timers.nowMicros()))
        .limit(copies)
        .forEach(
            endpoint ->
                requests.send(
                    endpoint, new ClientMessage.KeepTurns(requests.nextNumber(), statement)));
  }

  /// Returns the shared keys, given what the pending claim has taken.
  private List<Key> sharedNow() {
    var keys = new TreeSet<>(shared);
    if (pending.filter(waiting -> waiting.claim().terms().isShared()).isPresent()) {
      keys.addAll(taken);
    } else {
      taken.forEach(keys::remove);
    }
    return List.copyOf(keys);
  }
}
