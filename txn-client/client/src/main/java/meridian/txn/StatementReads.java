package meridian.txn;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Controls the reads and locks of one SQL statement within an attempt. Until the application has
/// seen a statement's result, its reads can be discarded and repeated. Callers need exclusive
/// access to the session.
public final class StatementReads {
  private final Attempt attempt;
  private final TxnRetryLoop run;

  /// The size of the read set when the statement began.
  private final int sizeBefore;

  private final int emptiedBefore;

  /// The number of lock marks when the statement began.
  private final int marksBefore;

  private final int gapChecksBefore;
  private final int talliedBefore;
  private final FreshReads fresh;
  private boolean isStrict;

  private Optional<Timestamp> redirection = Optional.empty();

  /// The timestamp of the newest version or deletion that the statement has seen.
  private Timestamp newest = Timestamp.ZERO;

  private Predicate<Key> claimsWithRead = key -> false;
  private Turns.Terms terms = Turns.Terms.IMPLICIT;

  private boolean waitsWithClaim;

  /// Selects the reads that the statement's own locks must protect.
  private Predicate<KeyRange> followsOwnLocks = _ -> false;

  /// The key for which a read has waited.
  private Optional<Key> awaited = Optional.empty();

  /// The keys that the statement has claimed, and that the transaction did not hold before.
  private final TreeSet<Key> claimed = new TreeSet<>();

  /// Selects the reads that the statement can still repeat, because the application has seen none
  /// of its rows.
  private Predicate<KeyRange> repeatable = _ -> false;

  /// Whether the running statement has lost its reads, and mixes two snapshots.
  private boolean isTorn;

  StatementReads(Attempt attempt, TxnRetryLoop run) {
    this.attempt = attempt;
    this.run = run;
    this.sizeBefore = attempt.buffer().coverage().size();
    this.emptiedBefore = attempt.overflow().emptied();
    this.marksBefore = attempt.marks().size();
    this.gapChecksBefore = attempt.buffer().gapChecks().size();
    this.talliedBefore = attempt.buffer().tallied().size();
    this.fresh = new FreshReads(attempt, run);
    run.turns().busy().clear();
  }

  /// Returns the position of its first read in the read set, whose earlier reads may have left.
  private int start() {
    return attempt.overflow().emptied() == emptiedBefore ? sizeBefore : 0;
  }

  private int talliedStart() {
    return attempt.overflow().emptied() == emptiedBefore ? talliedBefore : 0;
  }

  /// Begins a run of the statement. Until [#settle], a current snapshot may advance although rows
  /// that this statement has read have changed.
  ///
  /// @param selected the ranges that another run reads again
  public void beginRun(Predicate<KeyRange> selected) {
    repeatable = selected;
  }

  /// Ends a run, and reports whether it has read one snapshot that shows the latest versions of the
  /// locked rows, as far as the earlier statements allow. If not, it must run again (rule S22).
  public void settle(Consumer<CallbackResult<Boolean>> then) {
    Runnable report =
        () -> {
          boolean stands = !isTorn;
          isTorn = false;
          repeatable = _ -> false;
          then.accept(new CallbackResult.Ok<>(stands));
        };
    attempt
        .current()
        .ifPresentOrElse(
            snapshot ->
                snapshot.prepare(
                    List.of(), report, why -> then.accept(new CallbackResult.Failed<>(why))),
            report);
  }

  /// Whether a locked row is newer than the snapshot, which earlier reads keep from advancing.
  public boolean isBehindLocks() {
    return attempt.isBehindLocks();
  }

  /// See [Attempt#discardStatementReads].
  boolean discardReads(List<KeyRange> changed, OptionalInt changedTally) {
    List<TalliedRead> tallied = attempt.buffer().tallied();
    boolean repeatsTallied =
        tallied.stream().skip(talliedStart()).map(TalliedRead::range).allMatch(repeatable);
    if (changedTally.isPresent() && (changedTally.getAsInt() < talliedStart() || !repeatsTallied)) {
      return false;
    }
    Set<Key> ownStarts =
        attempt.buffer().coverage().since(start()).stream()
            .map(TxnReadSet.ReadInterval::range)
            .filter(repeatable)
            .map(KeyRange::start)
            .collect(Collectors.toCollection(TreeSet::new));
    if (Loops.any(changed, range -> !ownStarts.contains(range.start()))) {
      return false;
    }
    forget(repeatable, List.of(), List.of());
    isTorn = true;
    return true;
  }

  /// Sends further reads to the leaders, unless the transaction reads a snapshot.
  public void readAtLeaders() {
    fresh.clear();
    if (attempt.readsLatest()) {
      redirection = Optional.of(Timestamp.ZERO);
    }
  }

  /// Asks the leaders for strict answers, which need no request in [#checkFreshness].
  public void preferStrictReads() {
    isStrict = true;
  }

  /// Makes further reads use a new snapshot, which includes everything that the statement has seen.
  public void readNewSnapshot() {
    redirection = Optional.of(Timestamp.max(run.seen(), run.clock()));
  }

  /// Makes reads of the selected single keys take their turns if they are free, which costs no
  /// round trip.
  public void claimWithReads(Predicate<Key> selected, Turns.Terms how) {
    claimsWithRead = selected;
    terms = how;
    waitsWithClaim = false;
  }

  /// Makes the first read that [claims][#claimWithReads] a turn wait for it, if it has one key.
  public void waitWithFirstClaim() {
    waitsWithClaim = true;
  }

  /// Whether a read has waited for a key for as long as its terms allow, without getting it.
  public boolean hasAwaited(Key key) {
    return awaited.filter(key::equals).isPresent() && isBusy(key);
  }

  public void claimNothingWithReads() {
    claimsWithRead = key -> false;
  }

  /// Claims keys.
  ///
  /// @param timeoutMicros the limit for the wait; 0 for none
  public void lock(
      List<Key> keys,
      Turns.Terms how,
      long timeoutMicros,
      Consumer<CallbackResult<LockResult>> then) {
    keys.stream().filter(key -> !holds(key)).forEach(claimed::add);
    attempt
        .locks()
        .lock(
            keys,
            how,
            timeoutMicros == 0 ? Long.MAX_VALUE : run.nowMicros() + timeoutMicros,
            result -> then.accept(new CallbackResult.Ok<>(result)),
            why -> then.accept(new CallbackResult.Failed<>(why)));
  }

  /// Gives up turns of written keys if a claim of `keys` would otherwise exceed the limit.
  public void makeRoom(Set<Key> keys) {
    run.turns().makeRoom(keys, attempt.buffer()::isWritten);
  }

  public boolean hasRoomFor(Set<Key> keys) {
    return run.turns().hasRoomFor(keys);
  }

  /// Fails if a claim has ended without one of the keys, which the application has asked to lock.
  public void requireHeld(Collection<Key> keys, Consumer<CallbackResult<Boolean>> then) {
    then.accept(resultOf(attempt.locks().failureUnlessHeld(keys)));
  }

  /// Fails if another run would again see an old version of one of the locked keys. The statement's
  /// own reads must have been discarded.
  public void requireRereadable(Collection<Key> changed, Consumer<CallbackResult<Boolean>> then) {
    then.accept(resultOf(attempt.locks().failureIfOutdated(changed)));
  }

  private static CallbackResult<Boolean> resultOf(Optional<RuntimeException> failure) {
    return failure.isPresent()
        ? new CallbackResult.Failed<>(failure.get())
        : new CallbackResult.Ok<>(true);
  }

  /// Records that the application relies on the locks of keys until the transaction ends.
  public void markRequested(Collection<Key> keys) {
    run.turns().markRequested(keys);
  }

  /// Whether an earlier statement has locked a key because the application asked for that.
  public boolean holdsRequested() {
    return run.turns().holdsRequested();
  }

  /// Makes [#checkFreshness] prove again that the selected reads are current, because they may be
  /// older than the statement's locks, or than the reading of its marks.
  public void doubt(Predicate<KeyRange> selected) {
    followsOwnLocks = selected;
    fresh.forget(selected);
  }

  /// Makes the commit conflict with other holders of the rows' locks; see [LockMarks].
  ///
  /// @param group gives the prefix of a row's mark
  public void mark(Collection<Key> rows, UnaryOperator<Key> group, boolean isShared) {
    rows.forEach(row -> attempt.marks().add(row, group.apply(row), isShared));
  }

  /// Drops the marks of this statement and all later ones.
  public void dropMarks() {
    attempt.marks().truncate(marksBefore);
  }

  /// Reads the transaction's new marks, so that its locks protect all later reads.
  public void readMarks(Consumer<CallbackResult<Boolean>> then) {
    readMarks(() -> then.accept(new CallbackResult.Ok<>(true)), then);
  }

  private void readMarks(Runnable whenDone, Consumer<CallbackResult<Boolean>> ifFailed) {
    if (attempt.readsLatest() && attempt.marks().hasUnread()) {
      // Another holder may have committed since the reads so far.
      fresh.forget(attempt.marks().hasUnreadAmong(marksBefore) ? _ -> true : followsOwnLocks);
      attempt.marks().read(whenDone, why -> ifFailed.accept(new CallbackResult.Failed<>(why)));
    } else {
      whenDone.run();
    }
  }

  /// Reports whether the statement's selected reads show all commits that were acknowledged before
  /// it began, and those of all earlier holders of the transaction's locks. If not, it must run
  /// again after [#readNewSnapshot].
  ///
  /// @param validated the ranges that the commit validates
  /// @param isShown selects the validated reads that need a check anyway, because the application
  ///   sees their rows before the commit
  /// @param widen extends a range to the keys that another run may read in its place
  public void checkFreshness(
      Predicate<KeyRange> selected,
      Collection<KeyRange> validated,
      Predicate<KeyRange> isShown,
      UnaryOperator<KeyRange> widen,
      Consumer<CallbackResult<Boolean>> then) {
    TxnReadSet read = attempt.buffer().coverage();
    var exempt = new TxnReadSet();
    validated.forEach(range -> read.pages(range).forEach(exempt::add));
    Predicate<KeyRange> isUnvalidated = range -> exempt.unread(range).isPresent();
    List<ClientMessage.ShardRead> own =
        read.since(start()).stream()
            .filter(one -> selected.and(isShown.or(isUnvalidated)).test(one.range()))
            .map(TxnReadSet.ReadInterval::read)
            .toList();
    if (own.isEmpty() || !attempt.readsLatest()) {
      then.accept(new CallbackResult.Ok<>(true));
    } else if (Loops.any(own, one -> isUnvalidated.test(one.observed().range()))) {
      readMarks(() -> fresh.confirm(own, widen, then), then);
    } else {
      fresh.confirm(own, widen, then);
    }
  }

  /// Ends a wait for a lock, as if it had timed out.
  public void stopWaiting() {
    run.turns().stop(LockResult.End.TIMED_OUT);
  }

  public boolean holds(Key key) {
    return run.turns().held().contains(key);
  }

  /// Whether a key is held, and no waiter can have taken it over.
  public boolean holdsFirmly(Key key) {
    return run.turns().holdsFirmly(key);
  }

  /// Whether a key is held, but other transactions may hold it too.
  public boolean isShared(Key key) {
    return run.turns().isShared(key);
  }

  /// Whether the statement's last claim of a key has found it locked by another transaction.
  public boolean isBusy(Key key) {
    return run.turns().busy().contains(key);
  }

  /// Returns the keys that this statement has locked.
  public List<Key> locked() {
    return claimed.isEmpty() ? List.of() : claimed.stream().filter(this::holds).toList();
  }

  public void release(Collection<Key> keys) {
    run.turns().release(keys);
  }

  /// Releases the locks of the keys that were first read by this statement or a later one.
  public void releaseKeysRead() {
    release(
        attempt.buffer().coverage().since(start()).stream()
            .map(TxnReadSet.ReadInterval::range)
            .flatMap(
                range ->
                    run.turns().held().tailSet(range.start()).stream().takeWhile(range::contains))
            .toList());
  }

  /// Releases the locks of all statements, to end a deadlock. If the application relies on one of
  /// them, the transaction cannot continue.
  public void releaseAll() {
    if (holdsRequested()) {
      attempt.abort(
          AbortReason.of(
              AbortReason.Kind.LOCK_CONFLICT, "a deadlock has ended the transaction's locks"));
    }
    release(run.turns().held());
  }

  /// Reports whether the statement's selected reads show a single point in time. Reads that one
  /// shard has served from one log position do. Others are compared with a snapshot.
  public void checkConsistency(
      Predicate<KeyRange> selected, Consumer<CallbackResult<Boolean>> then) {
    TxnReadSet read = attempt.buffer().coverage();
    List<TxnReadSet.ReadInterval> own =
        read.since(start()).stream().filter(one -> selected.test(one.range())).toList();
    if (!attempt.readsLatest()
        || !Loops.any(own, one -> !isSameState(one.read(), own.getFirst().read()))) {
      then.accept(new CallbackResult.Ok<>(true));
      return;
    }
    Timestamp asOf = Timestamp.max(newest, run.settled());
    new Rereading(attempt, asOf, read::differsFrom)
        .read(
            Loops.map(own, TxnReadSet.ReadInterval::range),
            Optional.empty(),
            same -> then.accept(new CallbackResult.Ok<>(same.isPresent())),
            why -> then.accept(new CallbackResult.Failed<>(why)));
  }

  private static boolean isSameState(ClientMessage.ShardRead one, ClientMessage.ShardRead other) {
    return one.shard().equals(other.shard()) && one.observed().slot() == other.observed().slot();
  }

  /// Removes the statement's reads of the selected ranges from the read set, so that the commit
  /// does not validate them and later statements repeat them.
  ///
  /// @param kept the keys that remain in any case
  /// @param checked the keys whose existence or absence the commit must still confirm
  public void forget(
      Predicate<KeyRange> selected, Collection<KeyRange> kept, Collection<Key> checked) {
    List<TalliedRead> tallied = attempt.buffer().tallied().stream().skip(talliedStart()).toList();
    attempt.buffer().forgetTallied(talliedStart());
    tallied.stream()
        .filter(
            read -> !selected.test(read.range()) || kept.stream().anyMatch(read.range()::overlaps))
        .forEach(attempt.buffer()::learn);
    TxnReadSet own = attempt.forgetReads(start());
    own.pages(KeyRange.ALL).stream()
        .filter(page -> !selected.test(page.covered()))
        .forEach(attempt::keep);
    kept.forEach(range -> own.pages(range).forEach(attempt::keep));
    Map<Key, Reading.Page> checks = attempt.buffer().existenceChecks();
    for (Key key : checked) {
      for (Reading.Page page : own.pages(KeyRange.point(key))) {
        Reading.Page earlier = checks.get(key);
        if (earlier == null || earlier.rows().size() == page.rows().size()) {
          checks.put(key, withoutValues(page));
        } else {
          // The transaction has relied on both answers. Validating both makes its commit fail.
          attempt.keep(page);
        }
      }
    }
  }

  /// Makes the commit validate gaps, even after [#forget]; see [TxnBuffer.GapCheck].
  ///
  /// @param gaps each with the searches that it conceals
  public void checkGaps(Map<KeyRange, List<KeyRange>> gaps) {
    TxnBuffer buffer = attempt.buffer();
    gaps.forEach(
        (gap, searches) -> {
          for (Reading.Page page : buffer.coverage().pages(gap)) {
            buffer.gapChecks().add(new TxnBuffer.GapCheck(withoutValues(page), searches));
          }
        });
  }

  /// Drops the gap checks of this statement and all later ones.
  public void dropGapChecks() {
    List<TxnBuffer.GapCheck> checks = attempt.buffer().gapChecks();
    checks.subList(Math.min(gapChecksBefore, checks.size()), checks.size()).clear();
  }

  static Reading.Page withoutValues(Reading.Page page) {
    return new Reading.Page(
        page.shard(),
        page.generation(),
        page.slot(),
        page.covered(),
        Loops.map(page.rows(), row -> new Reading.Row(row.key(), Value.EMPTY, row.version())),
        Optional.empty());
  }

  /// Ends the statement. Reads between statements claim nothing, and use no statement's snapshot.
  public void end() {
    isStrict = false;
    repeatable = _ -> false;
    stopWaiting();
    claimNothingWithReads();
    redirection = redirection.map(any -> Timestamp.ZERO);
  }

  /// Returns the timestamp at which the leaders serve the statement's reads, or zero for the latest
  /// versions. Returns empty if its reads are like all others of the attempt.
  Optional<Timestamp> redirection() {
    return redirection;
  }

  Optional<Turns.Claim> claimFor(List<Reading.Range> ranges) {
    List<Key> keys = new ArrayList<>();
    for (Reading.Range range : ranges.subList(0, Math.min(ranges.size(), Limits.PAGE_ROWS_MAX))) {
      Key key = range.keys().start();
      if (range.keys().isPoint() && claimsWithRead.test(key) && !holds(key)) {
        keys.add(key);
      }
    }
    if (keys.isEmpty()
        || !attempt.followsLocks()
        || redirection.filter(Timestamp.ZERO::isBefore).isPresent()) {
      return Optional.empty();
    }
    claimed.addAll(keys);
    boolean waits = waitsWithClaim && keys.size() == 1;
    waitsWithClaim = false;
    awaited = waits ? Optional.of(keys.getFirst()) : awaited;
    return run.turns().nextClaim(keys, waits ? terms : terms.takingFree(keys.size()));
  }

  /// Whether a request is worth a majority's confirmation. The commit validates a locked key, and
  /// other transactions may be waiting for it.
  boolean wantsStrict(List<Reading.Range> ranges) {
    return isStrict
        && redirection.equals(Optional.of(Timestamp.ZERO))
        && !Loops.any(ranges, range -> range.keys().isPoint() && holds(range.keys().start()));
  }

  void sawStrictly(List<TxnReadSet.ReadInterval> intervals) {
    if (isStrict) {
      intervals.forEach(interval -> fresh.add(interval.read()));
    }
  }

  void saw(Timestamp revealed) {
    newest = Timestamp.max(newest, revealed);
  }
}
