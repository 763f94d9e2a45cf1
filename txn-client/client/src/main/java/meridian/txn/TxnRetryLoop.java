package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.model.AbortReason;
import meridian.model.AbortReason.Kind;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;

/// Runs the attempts of one transaction in sequence, until its outcome is final.
///
/// A new attempt starts only when the previous one is known to have aborted, so the transaction
/// cannot commit twice (rule C7). A retry keeps the transaction's age, so that it eventually wins
/// under wait-die (rule L5), and reads from the leaders, whose data is current.
final class TxnRetryLoop implements OperationHandle {
  /// The delay before a commit is resent with a new ID after a clock skew error, in microseconds.
  private static final long SKEW_MICROS = 5_000;

  /// How long to retry after a shard first reports that it is out of capacity. A replica with free
  /// space becomes leader within this time; if there is none, an operator must free space.
  private static final long OVERLOAD_RETRY_MICROS = 2_000_000;

  /// How much older than requested a snapshot may be before the attempt is repeated, in
  /// milliseconds. Some error is normal: coordinators' clocks differ, and the client's estimate of
  /// them lags by one message delay. A tighter limit would cause needless retries.
  private static final long MISDATED_MILLIS_MAX = 500;

  /// How long an attempt at a fixed timestamp waits for its first successful read before it asks
  /// servers to retain the snapshot anyway. Such an attempt could not switch to a later snapshot if
  /// its own were garbage-collected during the wait. If the snapshot is already gone, the read is
  /// refused and the attempt ends before this delay expires.
  private static final long UNREAD_MICROS = 1_000_000;

  private final Session session;
  private final CausalContext memory;
  private final RequestRegistry requests;
  private final TxnOptions options;
  private final TxnBody body;
  private final Consumer<TxnResult> done;
  private final long beganMicros;
  private long deadlineMicros;
  private final TreeSet<RegionId> regions = new TreeSet<>();
  private final TreeSet<ShardId> shards = new TreeSet<>();
  private TxnId txn = new TxnId(Timestamp.ZERO, 0, 0, 0);

  /// [LostCommitGuard#epochChanges] when the transaction began.
  private long epochChanges;

  private int attempts;
  private TxnOptions.Reads reads;

  /// The number of attempts that failed because a lagging clock estimate made their snapshot too
  /// old. They do not count as conflicts when the next attempt's read mode is chosen.
  private int misdated;

  private long attemptedMicros;
  private long overloadDeadlineMicros = Long.MAX_VALUE;

  /// When a large transaction stops retrying after others' locks (rule L71).
  private long lockedDeadlineMicros = Long.MAX_VALUE;

  /// The ranges that the previous attempt read, which the next attempt prefetches unless they are
  /// too large. Reading contended keys one by one gives other writers more time to change them, so
  /// the transaction could abort on every attempt (rule L6).
  private RetryPrefetch expected = new RetryPrefetch(List.of(), false);

  /// The snapshot timestamp of the current attempt; zero if it reads no snapshot.
  private Timestamp snapshotTs = Timestamp.ZERO;

  /// Whether the present attempt has asked servers to keep its snapshot.
  private boolean hasClaim;

  private Timers.Timer claimTimer = Timers.Timer.NONE;

  /// How often a coordinator rejected the transaction's ID because of clock skew.
  private int skews;

  /// The pending step, which an interrupt abandons: the body, a commit, or the backoff before a
  /// retry.
  private OperationHandle step = this::cancel;

  private boolean isOver;

  /// See [#beginAfter].
  private Optional<Function<RetryingRequest.RequestCallbacks, RetryingRequest>> firstRequest =
      Optional.empty();

  private Optional<HeldTurns> turns = Optional.empty();
  private boolean wasLarge;

  /// The keys that the current attempt claims with its first read.
  private List<Key> retryKeys = List.of();

  private int commitRetries;
  private boolean passesTurns;

  /// Whether an earlier attempt has shown that the transaction must hold its keys from the start.
  private boolean beginsWithStages;

  private Optional<LongAttempt> longAttempt = Optional.empty();

  /// @param memory the caller's session state
  TxnRetryLoop(
      Session session,
      CausalContext memory,
      TxnOptions options,
      TxnBody body,
      Consumer<TxnResult> done) {
    this.session = session;
    this.memory = memory;
    this.requests = session.requests();
    this.options = options;
    this.reads = options.reads();
    this.body = body;
    this.done = done;
    this.beganMicros = nowMicros();
    this.deadlineMicros = beganMicros + options.timeoutMicros();
  }

  /// Starts the first attempt once a coordinator's clock is known, which the transaction ID needs.
  void begin() {
    session.connect(
        dueMicros(),
        () -> {
          txn = options.id().orElseGet(session::mint);
          epochChanges = session.lostCommits().epochChanges();
          attempt();
        },
        () -> finish(aborted(Kind.DEADLINE, "no coordinator could be reached in time")));
  }

  /// Starts a transaction whose first request has already ended.
  ///
  /// @param ended reports that end to the request's callbacks, and returns the request
  void beginAfter(Function<RetryingRequest.RequestCallbacks, RetryingRequest> ended) {
    firstRequest = Optional.of(ended);
    begin();
  }

  @Override
  public void abandon() {
    step.abandon();
  }

  private void cancel() {
    finish(interrupted());
  }

  private void cancel(Attempt attempt) {
    end(attempt, interrupted());
  }

  static TxnEnd interrupted() {
    return aborted(Kind.CANCELLED, "interrupted before it was committed");
  }

  RetryingRequest ask(RetryingRequest.RequestCallbacks asker) {
    if (firstRequest.isPresent()) {
      var ended = firstRequest.get();
      firstRequest = Optional.empty();
      return ended.apply(asker);
    }
    long dueMicros = dueMicros();
    return requests.ask(asker, dueMicros, dueMicros);
  }

  /// Sends a request that may wait in a queue for as long as the transaction lasts.
  RetryingRequest askUntilDeadline(RetryingRequest.RequestCallbacks asker) {
    return requests.ask(asker, deadlineMicros, deadlineMicros);
  }

  HeldTurns turns() {
    if (turns.isEmpty()) {
      turns =
          Optional.of(
              new HeldTurns(
                  session, txn, deadlineMicros, options.operationMicros(), () -> wasLarge));
    }
    return turns.get();
  }

  /// Makes the transaction ignore all turns. Leaders allow that from the fifth attempt of a
  /// transaction that makes no claim (rule L11), so it skips the earlier attempt numbers.
  void passTurns(Attempt attempt) {
    passesTurns = true;
    while (!txn.hasTriedOften()) {
      txn = txn.nextAttempt();
    }
    attempt.remint(txn);
  }

  /// Validates reads in a separate transaction without writes, whose timestamp the caller's session
  /// then has seen.
  void validateAside(List<ClientMessage.ShardRead> read, int attemptsMax, Consumer<TxnEnd> then) {
    session.transact(
        memory,
        TxnOptions.within(Math.max(1, dueMicros() - nowMicros())).atMost(attemptsMax),
        check -> {
          try {
            check.adoptReads(read);
          } catch (InvalidRequest tooLarge) {
            check.abort(AbortReason.of(Kind.INVALID, String.valueOf(tooLarge.getMessage())));
          }
          check.commit();
        },
        result -> then.accept(result.end()));
  }

  void askCeiling(List<KeyRange> ranges, long waitMicros, Consumer<CallbackResult<Ceiling>> then) {
    // Leave time for the read itself.
    long untilMicros = nowMicros() + Math.min(waitMicros, (dueMicros() - nowMicros()) / 2);
    CeilingRequest.send(session, memory, ranges, untilMicros, then);
  }

  /// See [CeilingRequest#sendOrWait].
  void awaitCeiling(KeyRange range, Consumer<CallbackResult<Ceiling>> then) {
    CeilingRequest.sendOrWait(session, memory, range, dueMicros(), then);
  }

  /// Notes a timestamp that the attempt has chosen. Retaining the first also retains later ones.
  void onSnapshot(Timestamp at) {
    snapshotTs = hasClaim ? snapshotTs : at;
  }

  /// Returns the terms of the attempt's snapshot, if it must be a current one.
  Optional<Moment.Current> current() {
    return reads == TxnOptions.Reads.SNAPSHOT && options.moment() instanceof Moment.Current current
        ? Optional.of(current)
        : Optional.empty();
  }

  Session session() {
    return session;
  }

  long deadlineMicros() {
    return deadlineMicros;
  }

  boolean hasLifetime() {
    return options.hasLifetime();
  }

  boolean beginsWithStages() {
    return beginsWithStages;
  }

  /// Called when an attempt outgrows its buffer. A timeout for each operation is then all that
  /// remains of the transaction's, unless its caller has set the two separately.
  void onLarge(Attempt attempt) {
    wasLarge = true;
    if (!options.hasLifetime()) {
      deadlineMicros = beganMicros + 1_000 * Limits.TXN_LIFETIME_MILLIS_MAX;
      turns.ifPresent(own -> own.extendTo(deadlineMicros));
    }
    watchIfLong(attempt);
  }

  /// Whether the first attempt has used half of the timeout.
  boolean isSlow() {
    return attempts == 1 && 2 * (nowMicros() - attemptedMicros) > options.timeoutMicros();
  }

  private void watchIfLong(Attempt attempt) {
    if (longAttempt.isEmpty() && deadlineMicros - beganMicros > 1_000 * Limits.TXN_MILLIS_MAX) {
      Timestamp began = earlier(settled(), nowMicros() - attemptedMicros);
      longAttempt = Optional.of(new LongAttempt(attempt, began, () -> releaseIdle(attempt)));
    }
  }

  private void releaseIdle(Attempt attempt) {
    turns.ifPresent(HeldTurns::close);
    attempt.overflow().close();
    releaseSnapshot();
  }

  private void releaseSnapshot() {
    requests.timers().cancel(claimTimer);
    if (hasClaim) {
      session.keeping().end(snapshotTs);
    }
    hasClaim = false;
    snapshotTs = Timestamp.ZERO;
  }

  void onParticipants(List<ShardId> participants, Optional<RegionId> answeredIn) {
    shards.addAll(participants);
    answeredIn.ifPresent(regions::add);
  }

  boolean isClaiming() {
    return turns.isPresent() && turns.get().isClaiming();
  }

  /// Returns the claim with which a retry joins the queues of its keys. Later calls return empty.
  Optional<Turns.Claim> takeRetryClaim() {
    List<Key> keys = retryKeys;
    retryKeys = List.of();
    return keys.isEmpty()
        ? Optional.empty()
        : turns().nextClaim(keys, turns().isFirm() ? Turns.Terms.FIRM : Turns.Terms.IMPLICIT);
  }

  Timestamp clock() {
    return session.now();
  }

  /// Returns a timestamp whose snapshot is usually closed already, and is still retained.
  Timestamp settled() {
    return earlier(clock(), Moment.SETTLED_MICROS);
  }

  RetryingRequest askLater(RetryingRequest.RequestCallbacks asker) {
    return requests.askLater(asker, dueMicros());
  }

  /// Whether the pages lack recent writes of this session, so that validation would fail. Always
  /// false unless the read mode is VALIDATED; NEAREST, for example, accepts stale data.
  boolean isBehind(List<Reading.Page> pages) {
    return reads == TxnOptions.Reads.VALIDATED
        && Loops.any(pages, page -> session.recent().isMissingFrom(page, session.now()));
  }

  Optional<Long> epochIdOf(int endpoint, ClientMessage.ReadDone done) {
    return session.lostSnapshots().epochIdOf(endpoint, done);
  }

  boolean isLearner(int endpoint) {
    return requests.endpoints().isLearner(endpoint);
  }

  boolean isOnLearner() {
    return session.isOnLearner();
  }

  Isolation isolation() {
    return options.isolation();
  }

  /// Returns the latest timestamp that the caller's session has observed.
  Timestamp seen() {
    return memory.seen();
  }

  void onRead(int endpoint, ClientMessage.ReadDone done) {
    requests.endpoints().region(endpoint).ifPresent(regions::add);
    memory.saw(Timestamp.max(done.at(), done.revealed()));
    done.crossing().ifPresent(trips -> memory.count(RoundTrips.Request.READ, trips, nowMicros()));
    claim();
  }

  void onCommit(Attempt attempt) {
    if (commitsStages(attempt, Optional.empty())) {
      return;
    }
    List<Write> writes = attempt.buffer().writes();
    Optional<Complaint> unportable =
        attempt.buffer().approximateSizeBytes() > Limits.PORTABLE_VALUE_BYTES_MAX
            ? Complaint.aboutUnportableValue(writes, false)
            : Optional.empty();
    if (unportable.isEmpty()) {
      commitOrEnd(attempt, writes, Optional.empty());
      return;
    }
    // A coordinator of release 0.5.0 would end the stream, and leave the outcome unknown.
    session.askIsUpgraded(
        dueMicros() - nowMicros(),
        answer -> {
          if (answer instanceof CallbackResult.Ok<Boolean>(var isUpgraded) && !isUpgraded) {
            Complaint why = unportable.get();
            onFail(attempt, new InvalidRequest(why.reason(), why.message()));
          } else {
            commitOrEnd(attempt, writes, Optional.empty());
          }
        });
  }

  void onFail(Attempt attempt, Throwable error) {
    if (!commitsStages(attempt, Optional.of(error))) {
      commitOrEnd(attempt, List.of(), Optional.of(error));
    }
  }

  /// Ends an attempt that has stages or needs them, and returns whether it is such an attempt.
  private boolean commitsStages(Attempt attempt, Optional<Throwable> error) {
    if (isOver) {
      return true;
    }
    Overflow overflow = attempt.overflow();
    if (attempt.abortReason().isEmpty()) {
      overflow.prepareCommit(error.isEmpty() && !attempt.buffer().isReadOnly());
    }
    if (!overflow.isStaged()) {
      return false;
    }
    if (overflow.failure().isPresent()) {
      end(attempt, overflow.failure().get().end());
    } else if (attempt.abortReason().isPresent()) {
      end(attempt, new TxnEnd.Aborted(attempt.abortReason().get()));
    } else if (error.isPresent() && !options.isolation().validatesReads()) {
      end(attempt, new TxnEnd.Failed(error.get()));
    } else {
      var commit = new StagedCommit(attempt, error, end -> end(attempt, end));
      step = commit;
      commit.start();
    }
    return true;
  }

  CausalContext memory() {
    return memory;
  }

  ReadBudget budget() {
    return memory.budget();
  }

  void onRollback(Attempt attempt) {
    if (isOver) {
      return; // The attempt has ended, and has released its snapshot (rule G5).
    }
    end(attempt, aborted(Kind.CANCELLED, "rolled back"));
  }

  private void attempt() {
    if (isOver) {
      return;
    }
    shards.clear();
    reads = isOnLearner() && !namesItsSnapshot() ? TxnOptions.Reads.NOW : options.reads();
    Reading.Mode mode =
        switch (reads) {
          case VALIDATED -> attempts == 0 ? Reading.Mode.NEAREST : Reading.Mode.LEADER;
          case STRICT -> Reading.Mode.STRICT;
          case NOW -> Reading.Mode.NOW;
          case NEAREST -> Reading.Mode.NEAREST;
          // A retry that may choose a new snapshot reads at the current time. It asks the leader,
          // which can close that timestamp on demand, that is, rule out new commits at or below it.
          case SNAPSHOT ->
              isFirst() || !canReadLater() ? Reading.Mode.NEAREST : Reading.Mode.LEADER;
        };
    Timestamp at = reads == TxnOptions.Reads.SNAPSHOT ? chooseSnapshot() : Timestamp.ZERO;
    attempts++;
    attemptedMicros = nowMicros();
    snapshotTs = at;
    hasClaim = false;
    // The requested snapshot may be far older than the garbage collection horizon, and asking
    // servers to retain it would then stop all garbage collection. So retention is normally
    // requested only after a read has shown that the snapshot exists (rule G5). This timer is the
    // exception for a slow first read; see UNREAD_MICROS.
    if (!canReadLater()) {
      claimTimer = requests.timers().after(UNREAD_MICROS, this::claim);
    }
    var attempt = new Attempt(this, txn, mode, at, expected);
    step = () -> cancel(attempt);
    watchIfLong(attempt);
    body.run(attempt);
  }

  /// Whether the caller specified the snapshot's timestamp or age. If not, a session that is
  /// connected to a learner lets the learner choose the snapshot.
  private boolean namesItsSnapshot() {
    return options.reads() == TxnOptions.Reads.SNAPSHOT
        && !(options.moment() instanceof Moment.Current)
        && !(options.moment() instanceof Moment.Recent recent
            && recent.isAfterSession()
            && recent.agoMicros() <= Moment.SETTLED_MICROS);
  }

  private void claim() {
    if (!hasClaim && !isOver && snapshotTs.isAfter(Timestamp.ZERO)) {
      hasClaim = true;
      session.keeping().begin(snapshotTs);
    }
  }

  /// Whether a retry may use a later snapshot timestamp.
  boolean canReadLater() {
    return !(options.moment() instanceof Moment.Exactly);
  }

  /// Whether a coordinator's clock proves that the snapshot was older than requested when this
  /// attempt began. Such a read could exceed its maximum staleness (rule C17).
  boolean isMisdated(Timestamp clock) {
    if (reads != TxnOptions.Reads.SNAPSHOT || !(options.moment() instanceof Moment.Recent recent)) {
      return false;
    }
    // If no retry is left, accept the older snapshot, unless the caller specified a maximum
    // staleness.
    boolean isMaximum =
        !recent.isAfterSession() && options.isolation() != Isolation.PARALLEL_SNAPSHOT;
    if (attempts >= options.attemptsMax() && !isMaximum) {
      return false;
    }
    long ageMillis = clock.millis() - (nowMicros() - attemptedMicros) / 1_000 - snapshotTs.millis();
    return ageMillis > recent.agoMicros() / 1_000 + MISDATED_MILLIS_MAX;
  }

  void onMisdated() {
    misdated++;
  }

  private boolean isFirst() {
    return attempts == misdated;
  }

  private Timestamp chooseSnapshot() {
    return switch (options.moment()) {
      case Moment.Exactly(Timestamp at) -> at;
      case Moment.Current _ -> Timestamp.ZERO; // The first read chooses it.
      case Moment.Recent(long agoMicros, boolean isAfterSession) -> {
        Timestamp now = session.clock().at(nowMicros());
        Timestamp then = isFirst() ? earlier(now, agoMicros) : now;
        yield isAfterSession ? Timestamp.max(then, memory.seen()) : then;
      }
    };
  }

  /// Returns the time `agoMicros` before `now`, but never zero. Zero selects each shard's latest
  /// versions, which could show half of a transaction (rule S8).
  private static Timestamp earlier(Timestamp now, long agoMicros) {
    Timestamp then = now.minusMillis(agoMicros / 1_000);
    return Timestamp.max(then, Timestamp.ZERO.next());
  }

  /// Sends the commit that validates the attempt's reads and applies its writes, or ends the
  /// attempt locally if no commit is needed or possible.
  private void commitOrEnd(Attempt attempt, List<Write> writes, Optional<Throwable> error) {
    if (isOver) {
      return;
    }
    boolean readsAreTrue =
        switch (reads) {
          case VALIDATED -> !attempt.buffer().hasReads();
          case STRICT -> attempt.isStrong() || !attempt.buffer().hasReads();
          case NOW -> attempt.isStrong() || attempt.snapshot().isAfter(Timestamp.ZERO);
          case SNAPSHOT ->
              current().filter(Moment.Current::isStrict).isEmpty() || !attempt.buffer().hasReads();
          case NEAREST -> true;
        };
    if (attempt.abortReason().isPresent()) {
      end(attempt, new TxnEnd.Aborted(attempt.abortReason().get()));
    } else if (writes.isEmpty() && (readsAreTrue || !options.isolation().validatesReads())) {
      end(
          attempt,
          error.<TxnEnd>map(TxnEnd.Failed::new).orElse(new TxnEnd.Committed(Optional.empty())));
    } else if (nowMicros() >= deadlineMicros) {
      end(attempt, aborted(Kind.DEADLINE, "timed out before the commit" + skewNote()));
    } else if (longAttempt.isPresent()
        && options.id().isEmpty() // another copy may have committed under a given ID (rule C41)
        && txn.begin().isBefore(clock().minusMillis(Limits.TXN_MILLIS_MAX))) {
      // Shards might forget an old ID while its commit is in doubt (rule L2).
      commitWithFreshId(attempt, writes, error);
    } else {
      LockMarks.Commit commit = attempt.withMarks(attempt.buffer().reads(), writes);
      long dueMicros = dueMicros();
      var settlement =
          new CommitTracker(
              requests,
              txn,
              new CommitTracker.Content.Changes(
                  terms(attempt, commit.reads()), error.isEmpty() ? commit.writes() : writes),
              // Require a commit timestamp above the snapshot only if a read has succeeded. A
              // snapshot timestamp that no read has confirmed may be in the future, and
              // coordinators would refuse the commit until that time (rule C17).
              attempt.hasRead() ? Timestamp.max(memory.seen(), attempt.snapshot()) : memory.seen(),
              dueMicros,
              dueMicros + session.config().graceMicros(),
              new AttemptOutcomeHandler(attempt, writes, error));
      step = settlement::abandon;
      settlement.commit();
    }
  }

  /// Returns the conditions that the commit must validate to provide the requested isolation level
  /// (rule S4). An attempt without reads is consistent with any snapshot.
  private CommitTracker.CommitConditions terms(
      Attempt attempt, List<ClientMessage.ShardRead> read) {
    if (options.isolation().validatesReads()) {
      return attempt.conditions(options.isolation(), Timestamp.ZERO, read, Optional.empty());
    }
    boolean isSnapshot = options.isolation().isSnapshot() && attempt.hasRead();
    return isSnapshot
        ? attempt.conditions(
            options.isolation(), attempt.snapshot(), List.of(), attempt.snapshotEpochId())
        : attempt.conditions(Isolation.READ_COMMITTED, Timestamp.ZERO, List.of(), Optional.empty());
  }

  /// Handles the outcome of one attempt's commit.
  private final class AttemptOutcomeHandler implements CommitTracker.Listener {
    private final Attempt attempt;
    private final List<Write> writes;
    private final Optional<Throwable> error;

    AttemptOutcomeHandler(Attempt attempt, List<Write> writes, Optional<Throwable> error) {
      this.attempt = attempt;
      this.writes = writes;
      this.error = error;
    }

    @Override
    public void onCrossing(Crossing crossing) {
      memory.count(RoundTrips.Request.COMMIT, crossing, nowMicros());
    }

    @Override
    public void onOutcome(
        Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn) {
      onParticipants(participants, answeredIn);
      if (outcome instanceof Outcome.Aborted(AbortReason reason)
          && (retriesCommit(reason) || retriesWithFewerMarks(new TxnEnd.Aborted(reason)))) {
        return;
      }
      if (outcome instanceof Outcome.Committed) {
        turns.ifPresent(
            own -> own.forget(own.held().stream().filter(attempt.buffer()::touches).toList()));
      }
      end(
          attempt,
          switch (outcome) {
            case Outcome.Committed(var ts) -> {
              memory.saw(ts);
              session.recent().add(writes, ts);
              yield error
                  .<TxnEnd>map(TxnEnd.Failed::new)
                  .orElse(new TxnEnd.Committed(Optional.of(ts)));
            }
            case Outcome.Aborted _ when mayHideLostCommit() ->
                new TxnEnd.Unknown(new Outcome.Token(txn, participants, writes.getFirst().key()));
            case Outcome.Aborted(var reason) -> new TxnEnd.Aborted(reason);
            case Outcome.Unknown(var token) -> new TxnEnd.Unknown(token);
          });
    }

    /// Rule N42 for a given ID. [LostCommitGuard] recognizes only those that the session has made.
    private boolean mayHideLostCommit() {
      return options.id().isPresent() && session.lostCommits().epochChanges() != epochChanges;
    }

    /// Commits again if the lock marks may have exceeded the user's rights, or a limit that only
    /// the cluster knows.
    private boolean retriesWithFewerMarks(TxnEnd.Aborted aborted) {
      boolean hasFewer =
          aborted.errorReason() == ErrorReason.PERMISSION_DENIED
              ? attempt.marks().omitDenied()
              : aborted.reason().kind() == Kind.INVALID && attempt.marks().coarsen();
      if (hasFewer) {
        commitAgain();
      }
      return hasFewer;
    }

    private void commitAgain() {
      txn = txn.nextAttempt();
      attempt.remint(txn);
      commitOrEnd(attempt, writes, error);
    }

    /// Starts a [CommitRetry] if one may help.
    private boolean retriesCommit(AbortReason reason) {
      if (!attempt.hasLocks()
          || commitRetries == CommitRetry.RETRIES_MAX
          || !CommitRetry.mayHelp(attempt, reason, turns())) {
        return false;
      }
      SessionConfig config = session.config();
      long waitMicros =
          requests.jittered(
              SessionConfig.doubled(
                  config.retryMicros(), commitRetries++, config.retryMicrosMax()));
      step = () -> cancel(attempt);
      requests.timers().after(waitMicros, () -> repeatCommit(reason));
      return true;
    }

    private void repeatCommit(AbortReason reason) {
      if (isOver) {
        return;
      }
      CommitRetry.refreshReads(
          attempt,
          reason,
          turns(),
          isSame -> {
            if (isSame) {
              commitAgain();
            } else if (!isOver) {
              end(attempt, new TxnEnd.Aborted(reason));
            }
          });
    }

    @Override
    public void onRejected(TxnEnd.Aborted aborted) {
      if (!retriesWithFewerMarks(aborted)) {
        end(attempt, aborted);
      }
    }

    @Override
    public void onSkew() {
      if (options.id().isPresent()) {
        end(attempt, aborted(Kind.CLOCK_SKEW, "the coordinator refused the transaction's ID"));
        return;
      }
      skews++;
      commitWithFreshId(attempt, writes, error);
    }
  }

  private void commitWithFreshId(Attempt attempt, List<Write> writes, Optional<Throwable> error) {
    txn = session.mintAgain(txn);
    turns.ifPresent(own -> own.transferTo(txn));
    attempt.remint(txn);
    step = () -> cancel(attempt);
    // Delay the resend: two coordinators whose clocks disagree could keep refusing each other's
    // IDs.
    requests.timers().after(SKEW_MICROS, () -> commitOrEnd(attempt, writes, error));
  }

  private void end(Attempt attempt, TxnEnd end) {
    step = this::cancel;
    releaseSnapshot();
    longAttempt.ifPresent(LongAttempt::end);
    longAttempt = Optional.empty();
    shards.addAll(attempt.shards());
    body.ended(attempt, end);
    if (end instanceof TxnEnd.Aborted(AbortReason reason, _, _)
        && reason.kind().isRetriable()
        && !reason.isQuotaSpent()) {
      if (isConflictOnKey(reason)) {
        session.conflicts().add(reason.key().get(), nowMicros());
      }
      boolean hasClaimed = turns.isPresent() && attempts > 1;
      beginsWithStages |=
          attempt.overflow().isStaged()
              || (attempt.overflow().isLarge() && isConflictOnKey(reason));
      retryKeys = beginsWithStages ? List.of() : keysToClaim(attempt, reason);
      turns.ifPresent(own -> own.release(own.held()));
      // The queue replaces the backoff, unless a claim has already failed to help.
      long waitMicros =
          retryKeys.isEmpty() || hasClaimed ? requests.jittered(backOffMicros(reason)) : 0;
      if (attempts < options.attemptsMax()
          && nowMicros() + waitMicros < retryUntil(attempt, reason)) {
        expected = new RetryPrefetch(attempt.buffer().toReadAgain(), prefetchStaysValid());
        txn = txn.nextAttempt();
        requests.timers().after(waitMicros, this::attempt);
        attempt.overflow().close();
        return;
      }
    }
    txn = attempt.txn(); // Stages commit under a fresh ID.
    finish(end);
    attempt.overflow().close(); // A cancelled body may still wait, and must find the run over.
  }

  /// Whether the next attempt may use its prefetched pages until it ends. It may if all its reads
  /// are from one point in time, or if the transaction has failed so often that leaders reserve its
  /// keys against younger writers.
  private boolean prefetchStaysValid() {
    return txn.hasTriedOften()
        || switch (reads) {
          case STRICT, NOW, SNAPSHOT -> true;
          case VALIDATED, NEAREST -> false;
        };
  }

  /// Returns the keys that the next attempt claims: those that this attempt has read for update, or
  /// has read and written. Returns none if they did not cause the abort, since a turn would not
  /// help.
  private List<Key> keysToClaim(Attempt attempt, AbortReason reason) {
    if (passesTurns
        || !isConflictOnKey(reason)
        || reads != TxnOptions.Reads.VALIDATED
        || !requests.endpoints().knowTurns()) {
      return List.of();
    }
    List<Key> keys = new ArrayList<>(attempt.buffer().readAndWritten());
    keys.addAll(attempt.locks().forUpdate());
    return keys.contains(reason.key().get()) || turns.isPresent() ? keys : List.of();
  }

  private static boolean isConflictOnKey(AbortReason reason) {
    return (reason.kind() == Kind.READ_CONFLICT || reason.kind() == Kind.LOCK_CONFLICT)
        && reason.key().isPresent();
  }

  private long retryUntil(Attempt attempt, AbortReason reason) {
    if (reason.kind() == Kind.LOCK_CONFLICT && wasLarge && !attempt.overflow().mayAwaitLocks()) {
      lockedDeadlineMicros = Math.min(lockedDeadlineMicros, dueMicros());
      return lockedDeadlineMicros;
    }
    if (reason.kind() != Kind.OVERLOADED) {
      return deadlineMicros;
    }
    overloadDeadlineMicros = Math.min(overloadDeadlineMicros, nowMicros() + OVERLOAD_RETRY_MICROS);
    return Math.min(deadlineMicros, overloadDeadlineMicros);
  }

  /// Returns the backoff before a retry. The caller adds jitter, so that conflicting transactions
  /// do not collide again.
  ///
  /// After repeated conflicts, leaders reserve the transaction's keys so that it cannot starve
  /// (rule L6). The backoff then restarts from its minimum, because other transactions wait for
  /// those keys.
  private long backOffMicros(AbortReason reason) {
    SessionConfig config = session.config();
    boolean isKept = txn.hasTriedOften() && reason.kind().isOvertaken();
    int times = isKept && !passesTurns ? attempts - TxnId.OFTEN : attempts - 1;
    return SessionConfig.doubled(config.retryMicros(), times, config.retryMicrosMax());
  }

  private void finish(TxnEnd end) {
    if (isOver) {
      return; // the caller has already abandoned the wait
    }
    isOver = true;
    turns.ifPresent(HeldTurns::close);
    done.accept(new TxnResult(end, txn, attempts, List.copyOf(shards), List.copyOf(regions)));
  }

  private String skewNote() {
    return skews == 0
        ? ""
        : "; coordinators rejected the transaction ID "
            + skews
            + " times: their clocks disagree, compare them";
  }

  /// Returns the deadline of an operation that starts now.
  long dueMicros() {
    return Math.min(deadlineMicros, nowMicros() + options.operationMicros());
  }

  long nowMicros() {
    return requests.timers().nowMicros();
  }

  private static TxnEnd aborted(Kind kind, String detail) {
    return new TxnEnd.Aborted(AbortReason.of(kind, detail));
  }
}
