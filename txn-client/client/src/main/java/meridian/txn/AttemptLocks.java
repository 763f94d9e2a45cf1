package meridian.txn;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Timestamp;

/// Claims turns at the request of an attempt's body, and compares the locked keys with what the
/// attempt has read.

final class AttemptLocks {
  private final Attempt attempt;
  private final TxnRetryLoop run;

  /// The keys that were read for update, which the next attempt claims at its start.
  private final List<Key> forUpdate = new ArrayList<>();

  AttemptLocks(Attempt attempt, TxnRetryLoop run) {
    this.attempt = attempt;
    this.run = run;
  }

  List<Key> forUpdate() {
    return forUpdate;
  }

  void lockForUpdate(List<Key> keys, Runnable whenDone, Consumer<RuntimeException> whenFailed) {
    var wanted = new TreeSet<>(keys);
    run.turns().makeRoom(wanted, _ -> true);
    if (!run.turns().hasRoomFor(wanted)) {
      whenFailed.accept(tooMany());
      return;
    }
    forUpdate.addAll(keys);
    lock(
        keys,
        Turns.Terms.FIRM,
        Long.MAX_VALUE,
        result -> {
          if (result.end() == LockResult.End.DEADLOCK) {
            run.turns().release(run.turns().held());
            whenFailed.accept(
                attempt.abort(
                    AbortReason.at(
                        AbortReason.Kind.LOCK_CONFLICT,
                        keys.getFirst(),
                        "deadlock: lock keys in the same order, or with one getAllForUpdate")));
          } else {
            run.turns().markRequested(keys);
            failureUnlessHeld(keys)
                .or(() -> failureIfOutdated(result.changed()))
                .ifPresentOrElse(whenFailed, whenDone);
          }
        },
        whenFailed);
  }

  /// Returns an error if a claim has ended without a key that the application has asked to lock
  /// (rule L22).
  Optional<RuntimeException> failureUnlessHeld(Collection<Key> keys) {
    HeldTurns turns = run.turns();
    Optional<Key> missing =
        keys.stream().filter(key -> !turns.holdsFirmly(key) || turns.isShared(key)).findFirst();
    if (missing.isPresent() && (turns.isOnFederation() || attempt.isOnLearner())) {
      return Optional.of(
          new InvalidRequest(
              "a federation or a learner cannot lock what it reads: read without a lock in a serializable transaction, and retry after a conflict"));
    }
    return missing
        .filter(_ -> turns.areOffered())
        .map(
            key ->
                turns.hasRoomFor(new TreeSet<>(List.of(key)))
                    ? attempt.abort(
                        AbortReason.at(
                            AbortReason.Kind.OVERLOADED,
                            key,
                            "its shard has no room for further locks: try again"))
                    : tooMany());
  }

  private static InvalidRequest tooMany() {
    return new InvalidRequest(
        ErrorReason.LIMIT_EXCEEDED,
        "a transaction can lock at most %d MiB of keys, which is about 9,000 keys or rows: lock fewer, or one that stands for them"
            .formatted(Turns.TXN_BYTES_MAX >> 20));
  }

  /// Returns an error if the attempt keeps seeing a key as it was before its lock's last holder
  /// changed it (rule L22).
  ///
  /// @param changed locked keys whose latest version differs from the one that was read
  Optional<RuntimeException> failureIfOutdated(Collection<Key> changed) {
    return changed.stream()
        .filter(key -> !attempt.followsLocks() || attempt.buffer().coverage().at(key).isPresent())
        .findFirst()
        .map(
            key ->
                attempt.abort(
                    AbortReason.at(
                        AbortReason.Kind.READ_CONFLICT,
                        key,
                        "it was overwritten between a plain read and the read for update")));
  }

  /// Claims keys, and adds those that were not read before to the read set.
  ///
  /// @param untilMicros when to stop waiting
  void lock(
      List<Key> keys,
      Turns.Terms terms,
      long untilMicros,
      Consumer<LockResult> whenDone,
      Consumer<RuntimeException> whenFailed) {
    new Locking(
            terms.waits() ? List.copyOf(new TreeSet<>(keys)) : keys,
            terms,
            untilMicros,
            whenDone,
            whenFailed)
        .next();
  }

  /// Sends a claim that would accompany a read of the latest versions, ahead of a snapshot read.
  void claimAhead(Turns.Claim claim, Runnable whenDone, Consumer<RuntimeException> whenFailed) {
    var fetch = new ArrayList<Attempt.Fetch>();
    fetch.add(
        attempt.fetchAside(
            Loops.map(claim.keys(), Reading.Range::point),
            Timestamp.ZERO,
            page -> noteVersion(page, fetch.getFirst(), claim.terms()),
            whenDone,
            whenFailed));
    fetch.getFirst().allowNearest();
    fetch.getFirst().start(Optional.of(claim), Long.MAX_VALUE);
  }

  /// Tells a current snapshot how far it must advance to show a locked key (rule S22). For an
  /// absent key, only an upper bound of the time of its deletion is known.
  private void noteVersion(Reading.Page page, Attempt.Fetch fetch, Turns.Terms terms) {
    Key key = page.covered().start();
    if (attempt.current().isEmpty() || !run.turns().held().contains(key)) {
      return;
    }
    CurrentSnapshot snapshot = attempt.current().get();
    TxnReadSet read = attempt.buffer().coverage();
    if (read.at(key).isEmpty() || read.differsFrom(page)) {
      snapshot.sawUnderLock(
          page.rows().isEmpty() ? fetch.revealed() : page.rows().getFirst().version());
    }
    if (terms.isFirm()) {
      snapshot.preferPresent(); // The lock may guard other keys, which its last holder has changed.
    }
  }

  /// Claims a list of keys, one request's worth at a time.
  private final class Locking {
    private final Turns.Terms terms;
    private final long untilMicros;
    private final Consumer<LockResult> whenDone;
    private final Consumer<RuntimeException> whenFailed;
    private final List<Key> changed = new ArrayList<>();
    private List<Key> left;
    private Optional<Attempt.Fetch> fetch = Optional.empty();
    private Optional<Attempt.Fetch> lastRead = Optional.empty();

    Locking(
        List<Key> keys,
        Turns.Terms terms,
        long untilMicros,
        Consumer<LockResult> whenDone,
        Consumer<RuntimeException> whenFailed) {
      this.left = keys;
      this.terms = terms;
      this.untilMicros = untilMicros;
      this.whenDone = whenDone;
      this.whenFailed = whenFailed;
    }

    void next() {
      LockResult.End end = fetch.map(Attempt.Fetch::claimEnd).orElse(LockResult.End.ANSWERED);
      if (left.isEmpty() || end != LockResult.End.ANSWERED) {
        whenDone.accept(new LockResult(end, List.copyOf(changed)));
      } else {
        attempt.afterClaim(this::send, whenFailed);
      }
    }

    private void send() {
      List<Key> keys = left.subList(0, Math.min(left.size(), Limits.PAGE_ROWS_MAX));
      List<Key> claimed = new ArrayList<>(keys);
      if (terms.waits() && !terms.isShared()) {
        run.takeRetryClaim().ifPresent(earlier -> claimed.addAll(earlier.keys()));
      }
      Optional<Turns.Claim> claim = run.turns().nextClaim(claimed, terms);
      if (claim.isEmpty()) {
        left = left.subList(keys.size(), left.size());
        next();
        return;
      }
      read(keys, claim, () -> answered(keys));
    }

    /// Reads keys, with further requests for those that a full reply leaves out.
    private void read(List<Key> keys, Optional<Turns.Claim> claim, Runnable then) {
      var unread = new TreeSet<>(keys);
      Attempt.Fetch request =
          attempt.fetchAside(
              Loops.map(keys, Reading.Range::point),
              Timestamp.ZERO,
              page -> take(page, unread),
              () -> {
                if (unread.isEmpty()) {
                  then.run();
                } else {
                  attempt.afterClaim(
                      () -> read(List.copyOf(unread), Optional.empty(), then), whenFailed);
                }
              },
              whenFailed);
      fetch = claim.isPresent() ? Optional.of(request) : fetch;
      lastRead = Optional.of(request);
      request.start(claim, untilMicros);
    }

    private void take(Reading.Page page, Set<Key> unread) {
      Key key = page.covered().start();
      TxnReadSet read = attempt.buffer().coverage();
      unread.remove(key);
      if (read.differsFrom(page)) {
        changed.add(key);
      }
      noteVersion(page, lastRead.orElseThrow(), terms);
      if (attempt.readsLatest()
          && !attempt.overflow().holdsReads()
          && read.at(key).isEmpty()
          && run.turns().held().contains(key)) {
        attempt.keep(page);
      }
    }

    private void answered(List<Key> keys) {
      // An unbounded wait ends without its key only if this client has missed its renewals.
      boolean mustRepeat =
          terms.waits()
              && terms.patienceMicros() == 0
              && Loops.any(keys, run.turns().busy()::contains);
      left = mustRepeat ? left : left.subList(keys.size(), left.size());
      next();
    }
  }
}
