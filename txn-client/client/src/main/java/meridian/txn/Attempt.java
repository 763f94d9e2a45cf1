package meridian.txn;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Invariant;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lane;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;

/// One attempt of a transaction, as seen by its body. Reads complete through callbacks, immediately
/// if the data is buffered. They fail with [InvalidRequest] if they can never succeed, and with
/// [AttemptAbortedException] if the attempt cannot continue. Callers need exclusive access to the
/// session. Operations throw [InvalidRequest] once the attempt has ended.
public final class Attempt {
  private static final int FEW_KEYS_MAX = 16;

  private final TxnRetryLoop run;
  private Reading.Mode mode;

  /// The read timestamp, or zero for the latest versions. In mode NOW, the first reply sets it.
  private Timestamp at;

  /// Chooses and moves `at`, if the attempt must read a current snapshot.
  private Optional<CurrentSnapshot> current;

  /// The newest fencing token that was passed to [#readAfterLock].
  private Timestamp lockToken = Timestamp.ZERO;

  private final TxnBuffer buffer = new TxnBuffer();
  private final Overflow overflow;
  private final TreeSet<ShardId> shards = new TreeSet<>();
  private TxnId txn;
  private Optional<Long> snapshotEpochId = Optional.empty();
  private long lastEpochId;
  private Optional<Long> requiredEpochId = Optional.empty();
  private Optional<Lane> lane = Optional.empty();

  /// The reads in flight.
  private final List<Fetch> fetching = new ArrayList<>();

  /// Reads that wait until the first reply has set the read timestamp, or until a claim is
  /// answered.
  private List<Runnable> deferredReads = new ArrayList<>();

  private final RetryPrefetch expected;

  /// The number of read replies so far, and whether each was strictly serializable by itself.
  private int reads;

  private boolean isStrong = true;

  private Optional<Key> lastShardEnd = Optional.empty();

  /// The abort reason, set once the attempt can no longer commit.
  private Optional<AbortReason> doom = Optional.empty();

  private boolean isOver;

  /// The number of operations so far, and whether a pause between them means that it is abandoned.
  private long operations;

  private boolean mayIdle;

  /// An error that prevents the commit, even if the body has caught it.
  private Optional<RuntimeException> veto = Optional.empty();

  /// The bytes of rows charged to the [ReadBudget].
  private long heldBytes;

  private final boolean isOnLearner;
  private boolean hasReadFromLearner;

  private Optional<AttemptLocks> locks = Optional.empty();
  private Optional<LockMarks> marks = Optional.empty();

  /// The running SQL statement, which may redirect reads and add claims to them.
  private Optional<StatementReads> statement = Optional.empty();

  Attempt(TxnRetryLoop run, TxnId txn, Reading.Mode mode, Timestamp at, RetryPrefetch expected) {
    this.expected = expected;
    this.run = run;
    this.txn = txn;
    this.mode = mode;
    this.at = at;
    this.isOnLearner = run.isOnLearner();
    this.current = run.current().map(terms -> new CurrentSnapshot(this, run, terms));
    this.overflow = new Overflow(this, run);
  }

  /// Whether this attempt reads a learner's snapshot, which may be stale at any isolation level.
  public boolean isOnLearner() {
    return isOnLearner;
  }

  /// Returns the snapshot timestamp, or zero if this attempt reads no snapshot.
  public Timestamp snapshot() {
    return at;
  }

  /// Returns the first epoch that a read of the snapshot has reported (rule N41).
  Optional<Long> snapshotEpochId() {
    return snapshotEpochId;
  }

  /// Returns the id of the epoch in which the latest read was answered.
  public long lastEpochId() {
    return lastEpochId;
  }

  /// Makes coordinators refuse the commit in any other epoch.
  public void requireEpoch(long epochId) {
    requiredEpochId = Optional.of(epochId);
  }

  /// Adds this attempt's epoch and lane to the conditions of its isolation level.
  CommitTracker.CommitConditions conditions(
      Isolation level,
      Timestamp snapshot,
      List<ClientMessage.ShardRead> read,
      Optional<Long> epochId) {
    return new CommitTracker.CommitConditions(
        level, snapshot, read, requiredEpochId.or(() -> epochId), lane);
  }

  /// Whether the attempt can no longer commit.
  public boolean isDoomed() {
    return doom.isPresent() || overflow.failure().isPresent();
  }

  /// Returns the ID for the commit. A large or long transaction gets a fresh one when it commits,
  /// and so does one whose ID a coordinator rejects because of clock skew.
  public TxnId txn() {
    return txn;
  }

  /// Returns the reads and writes so far.
  public TxnBuffer buffer() {
    return buffer;
  }

  public Overflow overflow() {
    return overflow;
  }

  /// Sets whether the idle limit applies, as it does between the calls of an application that ends
  /// the transaction by hand.
  public void setMayIdle(boolean applies) {
    mayIdle = applies;
    operations++;
  }

  long operations() {
    return operations;
  }

  boolean isBusy() {
    return !mayIdle || isOver || !fetching.isEmpty() || overflow.isAwaited();
  }

  boolean isOver() {
    return isOver;
  }

  /// Returns the error for an operation after the attempt's end or abort.
  RuntimeException whyUnusable() {
    return isOver
        ? new InvalidRequest(TOO_LATE)
        : overflow
            .failure()
            .map(StageCalls.Failure::error)
            .orElseGet(() -> new AttemptAbortedException(doom.orElseThrow()));
  }

  /// Makes further reads go to the leaders, and returns whether the earlier ones read a snapshot.
  boolean leaveSnapshot() {
    boolean hadSnapshot = !readsLatest();
    mode = Reading.Mode.LEADER;
    at = Timestamp.ZERO;
    current = Optional.empty();
    return hadSnapshot;
  }

  /// Empties the read set, and returns its reads.
  List<ClientMessage.ShardRead> takeReads() {
    expected.discard();
    heldBytes = 0;
    return buffer.takeReads();
  }

  /// Returns the end of the range that was read last, clipped to the shard that served it. Empty
  /// means the end of the key space.
  public Optional<Key> lastShardEnd() {
    return lastShardEnd;
  }

  /// Reads a key.
  public void get(Key key, Consumer<CallbackResult<Optional<Entry>>> then) {
    getAll(List.of(key), found -> then.accept(map(found, List::getFirst)));
  }

  /// Reads keys; the answers come in the order of the keys.
  public void getAll(List<Key> keys, Consumer<CallbackResult<List<Optional<Entry>>>> then) {
    requireRunning();
    fetchMissing(() -> missing(keys), () -> Loops.map(keys, buffer::get), then);
  }

  /// Waits for the turns of keys, and then reads the keys. The youngest transaction of a deadlock
  /// is aborted, and its next attempt claims all its keys at once.
  public void getAllForUpdate(
      List<Key> keys, Consumer<CallbackResult<List<Optional<Entry>>>> then) {
    requireRunning();
    requireValidatedReads("a read for update");
    keys.forEach(buffer::missing); // rejects an invalid key
    locks().lockForUpdate(keys, () -> fetchLocked(keys, then), why -> then.accept(failed(why)));
  }

  /// Reads keys whose turns the attempt holds. A snapshot must advance to their latest versions.
  private void fetchLocked(List<Key> keys, Consumer<CallbackResult<List<Optional<Entry>>>> then) {
    fetchMissing(
        () -> missing(keys),
        () -> Loops.map(keys, buffer::get),
        found -> {
          if (found instanceof CallbackResult.Ok<?> && isBehindLocks() && !keys.isEmpty()) {
            String why = "it has changed, and so has something that the transaction read before";
            then.accept(
                failed(
                    abort(AbortReason.at(AbortReason.Kind.READ_CONFLICT, keys.getFirst(), why))));
          } else {
            then.accept(found);
          }
        });
  }

  /// Makes later reads include the commits that have been acknowledged by now. This concerns only a
  /// strict transaction with a current snapshot, and aborts it if a later read cannot comply.
  public void requirePresent() {
    current.ifPresent(CurrentSnapshot::requirePresent);
  }

  /// Like [#requirePresent] if a key has not been read yet, but keeps the snapshot if it cannot
  /// advance.
  public void preferPresent(Key key) {
    if (buffer.missing(key).isPresent()) {
      current.ifPresent(CurrentSnapshot::preferPresent);
    }
  }

  /// Makes later reads include the commits that preceded the grant of a lock.
  public void readAfterLock(Timestamp token) {
    if (token.isAfter(lockToken)) {
      lockToken = token;
      requirePresent();
    }
  }

  /// Fixes the snapshot at a timestamp that is right for all keys of a range, and reports it.
  /// Reports empty if the attempt reads no snapshot, or has read something that rules this out.
  public void fixSnapshot(KeyRange range, Consumer<CallbackResult<Optional<Timestamp>>> then) {
    requireRunning();
    Consumer<Boolean> report =
        isFixed ->
            then.accept(
                new CallbackResult.Ok<>(
                    Optional.of(at).filter(ts -> isFixed && ts.isAfter(Timestamp.ZERO))));
    current.ifPresentOrElse(
        snapshot -> snapshot.fix(range, report, why -> then.accept(failed(why))),
        () -> report.accept(true));
  }

  Optional<CurrentSnapshot> current() {
    return current;
  }

  void moveSnapshot(Timestamp to) {
    at = to;
    run.onSnapshot(to);
  }

  /// Makes the running statement start again without its reads, if it can and if they include all
  /// the changed intervals. Returns whether it has done so.
  ///
  /// @param changedTally the index of the first tallied read that has changed
  boolean discardStatementReads(List<KeyRange> changed, OptionalInt changedTally) {
    return statement.isPresent() && statement.get().discardReads(changed, changedTally);
  }

  /// Whether the attempt sees the latest versions of the keys that it locks, if it can.
  public boolean followsLocks() {
    return readsLatest() || current.filter(CurrentSnapshot::isStrict).isPresent();
  }

  boolean isBehindLocks() {
    return current.filter(CurrentSnapshot::isBehindLocks).isPresent();
  }

  /// Ends a wait for a lock, as if it had timed out.
  public void stopWaiting() {
    run.turns().stop(LockResult.End.TIMED_OUT);
  }

  /// Begins a statement, and ends the previous one.
  public StatementReads beginStatement() {
    requireRunning();
    statement = Optional.of(new StatementReads(this, run));
    return statement.get();
  }

  TxnRetryLoop run() {
    return run;
  }

  AttemptLocks locks() {
    if (locks.isEmpty()) {
      locks = Optional.of(new AttemptLocks(this, run));
    }
    return locks.get();
  }

  LockMarks marks() {
    if (marks.isEmpty()) {
      marks = Optional.of(new LockMarks(this));
    }
    return marks.get();
  }

  /// Returns the reads and writes of a commit, including those of the lock marks.
  LockMarks.Commit withMarks(List<ClientMessage.ShardRead> read, List<Write> writes) {
    var own = new LockMarks.Commit(read, writes);
    return marks.isPresent() ? marks.get().addTo(own) : own;
  }

  /// Whether the body manages locks itself.
  boolean hasLocks() {
    return locks.isPresent() || statement.isPresent();
  }

  /// Whether reads return the latest versions, and not those of a snapshot.
  boolean readsLatest() {
    return mode != Reading.Mode.NOW && at.equals(Timestamp.ZERO) && current.isEmpty();
  }

  /// Removes the reads since the read set had the given size, and returns them.
  TxnReadSet forgetReads(int size) {
    expected.discard();
    TxnReadSet removed = buffer.forgetReads(size);
    heldBytes =
        Math.max(0, heldBytes - Loops.sum(removed.pages(KeyRange.ALL), Reading.Page::heapBytes));
    return removed;
  }

  /// Creates a request to the leaders whose pages go to `sink` instead of the read set.
  Fetch fetchAside(
      List<Reading.Range> ranges,
      Timestamp asOf,
      Consumer<Reading.Page> sink,
      Runnable whenDone,
      Consumer<RuntimeException> whenFailed) {
    var fetch = new Fetch(ranges, Optional.empty(), whenDone, whenFailed);
    fetch.redirect(asOf);
    fetch.sink = Optional.of(sink);
    return fetch;
  }

  /// Runs an action once no claim is pending.
  void afterClaim(Runnable action, Consumer<RuntimeException> whenFailed) {
    if (isOver || doom.isPresent()) {
      whenFailed.accept(whyUnusable());
    } else if (run.isClaiming()) {
      deferredReads.add(() -> afterClaim(action, whenFailed));
    } else {
      action.run();
    }
  }

  /// Makes the attempt abort, and returns the error for its body.
  AttemptAbortedException abort(AbortReason reason) {
    doom = Optional.of(doom.orElse(reason));
    return new AttemptAbortedException(doom.get());
  }

  /// Reads keys until all are buffered, or the attempt has read more than `bytesMax`. Reports
  /// whether all are buffered.
  void readWithin(List<Key> keys, long bytesMax, Consumer<CallbackResult<Boolean>> then) {
    requireRunning();
    fetchMissing(
        () -> buffer.bytesRead() > bytesMax ? List.of() : missing(keys),
        () -> missing(keys).isEmpty(),
        then);
  }

  private List<Reading.Range> missing(List<Key> keys) {
    List<Reading.Range> ranges = new ArrayList<>(keys.size());
    for (Key key : keys.size() == 1 ? keys : new LinkedHashSet<>(keys)) {
      buffer.missing(key).ifPresent(ranges::add);
    }
    return ranges;
  }

  /// Starts a range scan, whose rows are fetched by `rows` and `page`; see `TxnBuffer.scan`.
  public Scan scan(KeyRange range, int limit, boolean reverse) {
    requireRunning();
    return buffer.scan(range, limit, reverse);
  }

  /// Reads all remaining rows of a scan.
  public void rows(Scan scan, Consumer<CallbackResult<List<Entry>>> then) {
    requireRunning();
    fetchMissing(() -> scan.advance().stream().toList(), scan::take, then);
  }

  /// Reads the next rows of a scan: at least one, unless the scan has ended.
  public void page(Scan scan, Consumer<CallbackResult<List<Entry>>> then) {
    requireRunning();
    fetchMissing(
        () -> {
          Optional<Reading.Range> missing = scan.advance();
          return scan.hasFound() ? List.of() : missing.stream().toList();
        },
        scan::take,
        then);
  }

  /// Advances a scan by one interval. The result may be empty before the scan has ended, if the
  /// interval has only deleted keys.
  public void step(Scan scan, Consumer<CallbackResult<List<Entry>>> then) {
    requireRunning();
    KeyRange before = scan.left();
    fetchMissing(
        () -> scan.advance().filter(missing -> scan.left().equals(before)).stream().toList(),
        scan::take,
        then);
  }

  /// Reads the start of a range with at most one request, and keeps none of its rows.
  public void stretch(Reading.Range range, Consumer<CallbackResult<Stretch>> then) {
    requireRunning();
    var _ = buffer.scan(range.keys(), range.limit(), range.reverse()); // rejects invalid ones
    Invariant.check(
        (range.projection() != Projection.Plain.ROWS
                && range.projection() != Projection.Plain.HEADERS)
            || buffer.isReadOnly(),
        "a stretch of rows would miss the transaction's writes");
    var reader = new StretchReader(buffer, range);
    Consumer<Reading.Page> taker =
        page -> {
          shards.add(page.shard());
          reader.take(page);
        };
    fetchMissing(reader::missing, Optional.of(taker), reader::result, then);
  }

  /// Fetches the missing rows of several scans, in one round trip if limits allow.
  public void readAhead(List<Scan> scans, Consumer<CallbackResult<Boolean>> then) {
    requireRunning();
    fetchMissing(
        () -> scans.stream().flatMap(scan -> scan.advance().stream()).toList(), () -> true, then);
  }

  /// Sets a value.
  ///
  /// @throws InvalidRequest if key, value or the whole transaction are too large
  public void put(Key key, Value value) {
    requireRunning();
    buffer.put(key, value);
  }

  /// Sets a value with a lifetime.
  ///
  /// @throws InvalidRequest if the key, value, lifetime or transaction exceeds its limit
  public void put(Key key, Value value, Lifetime lifetime) {
    requireRunning();
    buffer.put(key, value, lifetime);
  }

  /// The lifetime of a key that was read or written.
  public Lifetime lifetime(Key key) {
    refuseLifetimesOfLearner();
    return buffer.lifetime(key);
  }

  /// Makes the commit validate what another attempt has read. The rows are not copied, so this
  /// attempt must do nothing else.
  public void adoptReads(Attempt other) {
    adoptReads(other.buffer.reads());
  }

  void adoptReads(List<ClientMessage.ShardRead> others) {
    requireRunning();
    for (ClientMessage.ShardRead read : others) {
      reads++;
      learn(TxnReadSet.withoutRows(read));
    }
  }

  /// Returns the keys that it has read from the cluster, or none unless they are few, and all that
  /// its commit would validate.
  public List<Key> fewKeysRead() {
    if (isOnLearner || buffer.coverage().size() > FEW_KEYS_MAX) {
      return List.of();
    }
    List<KeyRange> ranges = Loops.map(buffer.reads(), read -> read.observed().range());
    return ranges.size() == buffer.coverage().size()
            && !Loops.any(
                ranges, range -> !range.isPoint() || buffer.coverage().at(range.start()).isEmpty())
        ? Loops.map(ranges, KeyRange::start)
        : List.of();
  }

  /// Whether another attempt has found the same versions, wherever both have read.
  public boolean agreesWith(Attempt other) {
    return !Loops.any(other.buffer.coverage().pages(KeyRange.ALL), buffer.coverage()::differsFrom);
  }

  /// Makes the commit fail with an error.
  public void veto(RuntimeException why) {
    veto = Optional.of(why);
  }

  /// Rejects an operation if the isolation level does not validate reads at commit. Operations on
  /// locks and leases read a key to check that the lock or lease is still held. Without validation,
  /// a client could pause after that read, lose the lock or lease, and still commit (rule X10).
  void requireValidatedReads(String operation) {
    if (!run.isolation().validatesReads()) {
      throw new InvalidRequest(
          "%s cannot run at the level %s: use serializable or strict-serializable"
              .formatted(operation, run.isolation().label()));
    }
  }

  /// Deletes a key.
  ///
  /// @throws InvalidRequest if the key is invalid, or the transaction becomes too large
  public void delete(Key key) {
    requireRunning();
    buffer.delete(key);
  }

  /// Deletes the [#deletable] parts of a range without reading them.
  ///
  /// @throws InvalidRequest if the range is invalid or has only reserved keys, or the transaction
  ///   becomes too large
  public void deleteRange(KeyRange range) {
    requireRunning();
    List<KeyRange> parts = deletable(range);
    if (parts.isEmpty() && !range.isEmpty()) {
      requireWritable(range.start());
    }
    buffer.deleteRange(range, parts);
  }

  /// Returns the parts of a range that are not reserved for this session.
  public List<KeyRange> deletable(KeyRange range) {
    return run.memory().deletable(range);
  }

  /// Checks a key that the application has named. The other methods accept reserved keys, because
  /// leases and locks write theirs in the application's transactions.
  ///
  /// @throws InvalidRequest if the key is reserved
  public void requireWritable(Key key) {
    Optional<String> complaint = run.memory().complaintAboutWriting(key);
    if (complaint.isPresent()) {
      throw new InvalidRequest(complaint.get());
    }
  }

  /// Reads a counter, adds `delta`, and reports the sum. The sum includes the transaction's earlier
  /// writes (rule S2).
  public void add(Key key, long delta, Consumer<CallbackResult<Long>> then) {
    requireRunning();
    fetchMissing(
        () -> buffer.missing(key).stream().toList(),
        () -> {
          buffer.add(key, delta);
          return buffer.get(key).orElseThrow().value().asNumber().orElseThrow();
        },
        then);
  }

  /// Adds to a counter without reading it, and so without conflicting with other additions.
  ///
  /// @throws InvalidRequest if its value is known and is not a number, or the sum overflows
  public void addBlind(Key key, long delta) {
    requireRunning();
    buffer.add(key, delta);
  }

  /// Ends the attempt and requests its commit. After a retriable abort, the body runs again.
  public void commit() {
    end();
    veto.ifPresentOrElse(why -> run.onFail(this, why), () -> run.onCommit(this));
  }

  /// Like [#commit], with a timestamp of a lane (rule K20).
  public void commitIn(Lane own) {
    lane = Optional.of(own);
    commit();
  }

  /// Ends the attempt with an error, and writes nothing. If its reads fail validation, the body
  /// runs again, so that no error from an inconsistent state is reported (rule S3).
  public void fail(Throwable error) {
    end();
    run.onFail(this, error);
  }

  /// Ends the transaction and discards its writes.
  public void rollback() {
    end();
    run.onRollback(this);
  }

  void remint(TxnId other) {
    txn = other;
  }

  Optional<AbortReason> abortReason() {
    return doom;
  }

  Set<ShardId> shards() {
    return shards;
  }

  /// Whether the reads need no validation: there were none, or only one strict read, which cannot
  /// miss a commit (rule S5).
  boolean isStrong() {
    return reads == 0 || (reads == 1 && isStrong);
  }

  /// Whether this attempt has read from the cluster.
  boolean hasRead() {
    return reads > 0;
  }

  public void refuseLifetimesOfLearner() {
    if (hasReadFromLearner) {
      throw new InvalidRequest(
          "a learner does not know the lifetimes of keys: connect to the cluster");
    }
  }

  private void end() {
    requireRunning();
    isOver = true;
    List.copyOf(fetching).forEach(Fetch::abandon);
    resumeDeferredReads();
  }

  private void requireRunning() {
    operations++;
    if (isOver) {
      throw new InvalidRequest("the transaction has ended: begin another");
    }
  }

  private <T> void fetchMissing(
      Supplier<List<Reading.Range>> missing, Supplier<T> found, Consumer<CallbackResult<T>> then) {
    fetchMissing(missing, Optional.empty(), found, then);
  }

  /// Fetches missing ranges until none is left, and then passes the result to `then`.
  ///
  /// @param taker gets the pages, instead of the buffer
  private <T> void fetchMissing(
      Supplier<List<Reading.Range>> missing,
      Optional<Consumer<Reading.Page>> taker,
      Supplier<T> found,
      Consumer<CallbackResult<T>> then) {
    CallbackResult<T> answer;
    if (isOver) {
      then.accept(failed(new InvalidRequest(TOO_LATE)));
      return;
    }
    try {
      List<Reading.Range> ranges =
          taker.isPresent() ? missing.get() : missingAfterPrefetch(missing);
      boolean isUndated = mode == Reading.Mode.NOW && reads == 0 && !fetching.isEmpty();
      if (!ranges.isEmpty() && doom.isEmpty() && (isUndated || run.isClaiming())) {
        deferredReads.add(() -> fetchMissing(missing, taker, found, then));
        return;
      }
      if (!ranges.isEmpty() && doom.isEmpty() && current.isPresent()) {
        startAtCurrent(
            ranges,
            taker,
            () -> fetchMissing(missing, taker, found, then),
            why -> then.accept(failed(why)));
        return;
      }
      if (!ranges.isEmpty() && doom.isEmpty()) {
        start(
            ranges,
            taker,
            () -> fetchMissing(missing, taker, found, then),
            why -> then.accept(failed(why)));
        return;
      }
      answer = ranges.isEmpty() ? new CallbackResult.Ok<>(found.get()) : failed(whyUnusable());
    } catch (InvalidRequest wrong) {
      answer = failed(wrong);
    }
    then.accept(answer);
  }

  private void start(
      List<Reading.Range> ranges,
      Optional<Consumer<Reading.Page>> taker,
      Runnable whenDone,
      Consumer<RuntimeException> whenFailed) {
    var fetch = new Fetch(ranges, taker, whenDone, whenFailed);
    overflow.reads().ifPresent(staged -> fetch.ranges.replaceAll(staged::withRowsIfWritten));
    if (overflow.holdsReads() && ranges.getFirst().projection() != Projection.Plain.SIZES) {
      fetch.isHeld = true;
      overflow
          .reads()
          .orElseThrow()
          .hold(fetch.ranges, () -> afterClaim(() -> start(fetch, ranges), whenFailed), whenFailed);
    } else {
      start(fetch, ranges);
    }
  }

  private void start(Fetch fetch, List<Reading.Range> ranges) {
    statement.flatMap(StatementReads::redirection).ifPresent(fetch::redirect);
    if (statement.isPresent() && statement.get().wantsStrict(ranges)) {
      fetch.how = Reading.Mode.STRICT;
    }
    fetch.start(
        run.takeRetryClaim().or(() -> statement.flatMap(running -> running.claimFor(ranges))),
        Long.MAX_VALUE);
  }

  /// Reads ranges at the current snapshot. A snapshot read cannot carry a claim, so that goes ahead
  /// in a request of its own, whose answer tells whether the snapshot must advance.
  private void startAtCurrent(
      List<Reading.Range> ranges,
      Optional<Consumer<Reading.Page>> taker,
      Runnable whenDone,
      Consumer<RuntimeException> whenFailed) {
    CurrentSnapshot snapshot = current.orElseThrow();
    Runnable read =
        () ->
            snapshot.prepare(
                ranges.stream().limit(Limits.PAGE_ROWS_MAX).map(Reading.Range::keys).toList(),
                () ->
                    afterClaim(
                        () ->
                            new Fetch(ranges, taker, whenDone, whenFailed)
                                .start(Optional.empty(), Long.MAX_VALUE),
                        whenFailed),
                whenFailed);
    statement
        .flatMap(running -> running.claimFor(ranges))
        .ifPresentOrElse(claim -> locks().claimAhead(claim, read, whenFailed), read);
  }

  /// Moves matching prefetched pages into the buffer, and returns the ranges that are still
  /// missing.
  private List<Reading.Range> missingAfterPrefetch(Supplier<List<Reading.Range>> missing) {
    List<Reading.Range> ranges = missing.get();
    while (takePrefetched(ranges)) {
      ranges = missing.get();
    }
    return ranges;
  }

  private boolean takePrefetched(List<Reading.Range> ranges) {
    List<Reading.Page> pages = new ArrayList<>();
    for (Reading.Range range : ranges) {
      expected.at(range, run.nowMicros()).ifPresent(pages::add);
    }
    pages.forEach(this::learn);
    return !pages.isEmpty();
  }

  static final String TOO_LATE = "the transaction ended before this read completed";

  private void resumeDeferredReads() {
    List<Runnable> waiting = deferredReads;
    deferredReads = new ArrayList<>();
    waiting.forEach(Runnable::run);
  }

  /// Returns the mode of the next read. STRICT and NOW apply only to an attempt's first read. In
  /// mode STRICT, several reads need validation at commit anyway, so later ones are plain leader
  /// reads. In mode NOW, later reads use the timestamp that the first reply has set, or go to the
  /// leader if it set none.
  private Reading.Mode nextMode() {
    if (current.isPresent()) {
      return current.get().mode();
    }
    return switch (mode) {
      case NEAREST, LEADER -> mode;
      case STRICT -> reads > 0 ? Reading.Mode.LEADER : mode;
      case NOW -> {
        Reading.Mode later =
            at.isAfter(Timestamp.ZERO) ? Reading.Mode.NEAREST : Reading.Mode.LEADER;
        yield reads > 0 ? later : mode;
      }
    };
  }

  /// One read request for ranges that are not in the buffer.
  final class Fetch implements RetryingRequest.RequestCallbacks {
    /// The missing ranges, followed by those to prefetch.
    private final List<Reading.Range> ranges = new ArrayList<>();

    private final int missing;
    private final long askedMicros = run.nowMicros();

    /// The answer to a cancelled statement may be too old for the next one.
    private final Optional<StatementReads> askedBy = statement;

    private Reading.Mode how;

    /// The timestamp of a read at the leaders that does not follow the attempt's mode; zero for the
    /// latest versions.
    private Optional<Timestamp> redirection = Optional.empty();

    private Optional<Consumer<Reading.Page>> sink = Optional.empty();

    /// Gets the pages of a read that the commit validates, but whose rows are not kept.
    private final Optional<Consumer<Reading.Page>> taker;

    private Optional<ClaimingRequest> claiming = Optional.empty();
    private Optional<Turns.Wait> lastWait = Optional.empty();
    private Timestamp revealed = Timestamp.ZERO;
    private final Runnable whenDone;
    private final Consumer<RuntimeException> whenFailed;
    private Optional<RetryingRequest> exchange = Optional.empty();

    /// The number of retries because the replica lacked this session's recent writes.
    private int catchingUp;

    private final int emptiedBefore = overflow.emptied();

    /// Whether the attempt's stages hold the ranges.
    private boolean isHeld;

    Fetch(
        List<Reading.Range> missing,
        Optional<Consumer<Reading.Page>> taker,
        Runnable whenDone,
        Consumer<RuntimeException> whenFailed) {
      this.taker = taker;
      this.missing = Math.min(missing.size(), Limits.PAGE_ROWS_MAX);
      this.ranges.addAll(missing.subList(0, this.missing));
      this.ranges.addAll(expected.takeRangesBeside(missing));
      this.how = nextMode();
      this.whenDone = whenDone;
      this.whenFailed = whenFailed;
    }

    private void redirect(Timestamp asOf) {
      how = Reading.Mode.LEADER;
      redirection = Optional.of(asOf);
      if (!asOf.equals(at)) {
        ranges
            .subList(missing, ranges.size())
            .clear(); // Prefetched pages must match the attempt's timestamp.
      }
    }

    /// Lets the nearest replica answer, unless the coordinator keeps the claim.
    void allowNearest() {
      how = Reading.Mode.NEAREST;
    }

    /// @param untilMicros when to stop waiting for the claim's turns
    void start(Optional<Turns.Claim> claim, long untilMicros) {
      fetching.add(this);
      claiming = claim.map(keys -> new ClaimingRequest(run, keys, this));
      if (claiming.isPresent()) {
        claiming.get().send(untilMicros);
      } else {
        exchange = Optional.of(run.ask(this));
      }
    }

    /// Returns an upper bound of the timestamps of the versions and deletions in the answer.
    Timestamp revealed() {
      return revealed;
    }

    LockResult.End claimEnd() {
      return claiming.map(ClaimingRequest::end).orElse(LockResult.End.ANSWERED);
    }

    @Override
    public void onQueued(Turns.Wait wait) {
      lastWait = Optional.of(wait);
    }

    void abandon() {
      claiming.ifPresent(ClaimingRequest::close);
      exchange.ifPresent(RetryingRequest::close);
      fail(new InvalidRequest(TOO_LATE));
    }

    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      if (redirection.isPresent()) {
        return new ClientMessage.Read(
            number,
            ranges,
            how,
            timeoutMicros,
            redirection.get(),
            isOnLearner,
            how == Reading.Mode.STRICT ? Optional.empty() : Optional.of(run.turns().emptyClaim()));
      }
      Timestamp asOf = how == Reading.Mode.NOW ? run.seen() : at;
      return new ClientMessage.Read(number, ranges, how, timeoutMicros, asOf, isOnLearner);
    }

    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {
      if (!(reply instanceof ClientMessage.ReadDone done)) {
        doom(AbortReason.of(AbortReason.Kind.INVALID, "unexpected reply to a read: " + reply));
        return;
      }
      if (reads == 0 && run.isMisdated(done.clock())) {
        if (doom.isEmpty()) {
          run.onMisdated();
        }
        String why = "this client's clock was behind the cluster's: run the transaction again";
        doom(AbortReason.of(AbortReason.Kind.CLOCK_SKEW, why));
        return;
      }
      List<Reading.Page> pages = pages(done, 0, done.results().size());
      if (pages.isEmpty()) {
        exchange = Optional.of(run.askLater(this)); // the reply had no pages; retry after a delay
        return;
      }
      boolean isNewest = how == Reading.Mode.NEAREST && at.equals(Timestamp.ZERO);
      if (isNewest && catchingUp < RecentOwnWrites.READ_RETRIES_MAX && run.isBehind(pages)) {
        catchingUp++;
        exchange = Optional.of(run.askLater(this));
        return;
      }
      if (overflow.isStaged() && ranges.getFirst().projection() != Projection.Plain.SIZES) {
        overlay(endpoint, done, pages);
        return;
      }
      if (sink.isPresent() || current.isEmpty()) {
        use(endpoint, done, pages);
        return;
      }
      current
          .get()
          .check(
              pages,
              done,
              Loops.map(ranges, Reading.Range::keys),
              verdict -> {
                if (isOver) {
                  return; // The read has been abandoned.
                }
                switch (verdict) {
                  case USE -> use(endpoint, done, pages);
                  case READ_AGAIN -> finish();
                }
              },
              why -> {
                if (!isOver) {
                  fail(why);
                }
              });
    }

    private void overlay(int endpoint, ClientMessage.ReadDone done, List<Reading.Page> pages) {
      StagedReads staged = overflow.reads().orElseThrow();
      if (isHeld && doom.isEmpty() && Loops.any(pages, staged::precedesHold)) {
        if (++catchingUp < StagedReads.STALE_READS_MAX) {
          exchange = Optional.of(run.askLater(this));
        } else {
          doom(AbortReason.of(AbortReason.Kind.TOO_OLD, "no current leader answered a read"));
        }
        return;
      }
      staged.overlay(
          ranges,
          done.results(),
          results -> {
            if (!isOver) {
              use(endpoint, done.with(results), pages(done.with(results), 0, results.size()));
            }
          },
          why -> {
            if (!isOver) {
              fail(why);
            }
          });
    }

    private void use(int endpoint, ClientMessage.ReadDone done, List<Reading.Page> pages) {
      if (overflow.isStaged() && emptiedBefore != overflow.emptied()) {
        finish(); // The staged writes may have changed meanwhile, so it is read again.
        return;
      }
      if (sink.isEmpty() && !admit(pages)) {
        return;
      }
      at = how == Reading.Mode.NOW ? done.at() : at;
      reads++;
      revealed = done.revealed();
      isStrong &= done.strong();
      hasReadFromLearner |= run.isLearner(endpoint);
      snapshotEpochId = snapshotEpochId.or(() -> run.epochIdOf(endpoint, done));
      lastEpochId = done.epochId();
      run.onRead(endpoint, done);
      statement.ifPresent(running -> running.saw(done.revealed()));
      try {
        int known = buffer.coverage().size();
        pages(done, 0, missing).forEach(sink.or(() -> taker).orElse(Attempt.this::learn));
        if (done.strong()) {
          askedBy.ifPresent(asker -> asker.sawStrictly(buffer.coverage().since(known)));
        }
        pages(done, missing, done.results().size())
            .forEach(page -> expected.add(page, askedMicros, run.nowMicros()));
      } catch (InvalidRequest tooLarge) {
        fail(tooLarge);
        return;
      }
      finish();
    }

    private void finish() {
      fetching.remove(this);
      whenDone.run();
      resumeDeferredReads();
    }

    @Override
    public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {
      switch (refused.code()) {
        case INVALID_ARGUMENT -> {
          // Check whether the read was refused because its timestamp is in the coordinator's
          // future. Use the clock reading in the refusal, not the session's estimate of that clock.
          // After a slow request the estimate may still be ahead, and retriable clock skew would
          // then be reported as an invalid request (rule C16).
          boolean isFuture =
              refused.clock().isAfter(Timestamp.ZERO)
                  && redirection
                      .orElse(at)
                      .isAfter(refused.clock().plusMillis(Limits.AHEAD_MILLIS_MAX));
          if (run.canReadLater() && isFuture) {
            doom(AbortReason.of(AbortReason.Kind.CLOCK_SKEW, refused.message()));
          } else if (refused.reason() == ErrorReason.LIMIT_EXCEEDED) {
            // Each key has already passed its size check, so the exceeded limit must be that of the
            // whole read.
            fail(InvalidRequest.transactionTooLarge(refused.message()));
          } else {
            fail(new InvalidRequest(refused));
          }
        }
        case RESOURCE_EXHAUSTED -> doom(refused.asOverload());
        case UNAVAILABLE, DEADLINE_EXCEEDED, CLOCK_SKEW ->
            doom(AbortReason.of(AbortReason.Kind.DEADLINE, refused.message()));
        case TOO_OLD -> {
          if (run.canReadLater()) {
            doom(AbortReason.of(AbortReason.Kind.TOO_OLD, refused.message()));
          } else {
            fail(new InvalidRequest(refused));
          }
        }
      }
    }

    @Override
    public void onExpired(boolean inDoubt) {
      doom(
          lastWait
              .map(
                  wait ->
                      new AbortReason(
                          AbortReason.Kind.DEADLINE,
                          Optional.of(wait.key()),
                          wait.blockers().stream().findFirst(),
                          "timed out while waiting for its lock"))
              .orElse(
                  AbortReason.of(
                      AbortReason.Kind.DEADLINE, "no coordinator answered a read in time")));
    }

    /// Charges the pages to the budget. If it is exhausted, fails the read and leaves the attempt
    /// unchanged.
    private boolean admit(List<Reading.Page> pages) {
      long total = heldBytes;
      for (Reading.Page page : pages) {
        total += page.heapBytes();
      }
      try {
        run.budget().hold(total);
        heldBytes = taker.isPresent() ? heldBytes : total;
        return true;
      } catch (InvalidRequest exhausted) {
        fail(exhausted);
        return false;
      }
    }

    private void doom(AbortReason reason) {
      fail(abort(reason));
    }

    private void fail(RuntimeException why) {
      fetching.remove(this);
      whenFailed.accept(why);
      resumeDeferredReads();
    }
  }

  /// Returns the pages of the requested ranges from index `from` to `to`, exclusive.
  private static List<Reading.Page> pages(ClientMessage.ReadDone done, int from, int to) {
    List<Reading.Page> pages = new ArrayList<>();
    for (int i = from; i < Math.min(to, done.results().size()); i++) {
      pages.addAll(done.results().get(i).pages());
    }
    return pages;
  }

  /// Adds a page to the read set, and charges it to the budget.
  void keep(Reading.Page page) {
    run.budget().hold(heldBytes + page.heapBytes());
    heldBytes += page.heapBytes();
    learn(page);
  }

  private void learn(Reading.Page page) {
    shards.add(page.shard());
    lastShardEnd = page.rest().orElse(page.covered()).end();
    buffer.learn(page);
  }

  private static <T> CallbackResult<T> failed(RuntimeException why) {
    return new CallbackResult.Failed<>(why);
  }

  static <A, B> CallbackResult<B> map(CallbackResult<A> answer, Function<A, B> to) {
    return switch (answer) {
      case CallbackResult.Ok<A>(A value) -> new CallbackResult.Ok<>(to.apply(value));
      case CallbackResult.Failed<A>(RuntimeException why) -> new CallbackResult.Failed<>(why);
    };
  }
}
