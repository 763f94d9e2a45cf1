package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.AbortReason.Kind;
import meridian.model.Isolation;
import meridian.model.Loops;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;

/// One transaction: its attempts, one after the other, until one has an end that stands.
///
/// Another attempt starts only when it is known that the one before did not happen (rule C7); that
/// is what keeps a transaction from happening twice. It keeps its age, so that whoever is in the
/// way now will be younger some day (rule L5), and reads at the leaders, where what is read is new.
final class Run implements Underway {
  /// Before a refused id is tried again under another clock, in microseconds.
  private static final long SKEW_MICROS = 5_000;

  /// For how long a transaction is tried again after a shard first had no room for it. A leader
  /// that has some takes over within that time; if there is none, people have to make room.
  private static final long NO_ROOM_MICROS = 2_000_000;

  /// How much older than requested a snapshot may turn out to be, in milliseconds. Clocks differ,
  /// and the estimate lags by a message's delay, so a tighter limit would repeat healthy reads.
  private static final long MISDATED_MILLIS_MAX = 500;

  /// An attempt at a fixed timestamp cannot move on to a later one, so it claims its snapshot after
  /// this long even without a read. A refused read ends sooner.
  private static final long UNREAD_MICROS = 1_000_000;

  private final Session session;
  private final Memory memory;
  private final Requests requests;
  private final TxnOptions options;
  private final Body body;
  private final Consumer<TxnResult> done;
  private final long deadlineMicros;
  private final TreeSet<RegionId> regions = new TreeSet<>();
  private final TreeSet<ShardId> shards = new TreeSet<>();
  private TxnId txn = new TxnId(Timestamp.ZERO, 0, 0, 0);
  private int attempts;
  private TxnOptions.Reads reads;

  /// Attempts that ended because the estimate of the clock was behind. They met no conflict, so the
  /// next one reads as they did.
  private int misdated;

  private long attemptedMicros;
  private long roomDueMicros = Long.MAX_VALUE;

  /// What the next attempt reads at once, unless that is much: who reads key by key what is busy
  /// would be overtaken again (rule L6).
  private Expected expected = new Expected(List.of(), false);

  /// As of when the present attempt reads; zero if it reads no snapshot.
  private Timestamp kept = Timestamp.ZERO;

  /// Whether the present attempt has asked servers to keep its snapshot.
  private boolean hasClaim;

  private Timers.Timer claimTimer = Timers.Timer.NONE;

  /// How often a coordinator refused its id.
  private int skews;

  /// What is waited for: the body, a commit, or the time for another attempt.
  private Underway step = this::cancel;

  private boolean isOver;

  /// @param memory of whoever wants it
  Run(Session session, Memory memory, TxnOptions options, Body body, Consumer<TxnResult> done) {
    this.session = session;
    this.memory = memory;
    this.requests = session.requests();
    this.options = options;
    this.reads = options.reads();
    this.body = body;
    this.done = done;
    this.deadlineMicros = nowMicros() + options.timeoutMicros();
  }

  /// Starts the first attempt, as soon as there is a clock to take its age from.
  void begin() {
    session.connect(
        dueMicros(),
        () -> {
          txn = session.mint();
          attempt();
        },
        () -> finish(aborted(Kind.DEADLINE, "no coordinator could be reached in time")));
  }

  @Override
  public void letGo() {
    step.letGo();
  }

  private void cancel() {
    finish(interrupted());
  }

  private void cancel(Attempt attempt) {
    end(attempt, interrupted());
  }

  private static TxnEnd interrupted() {
    return aborted(Kind.CANCELLED, "interrupted before it was committed");
  }

  Exchange ask(Exchange.Asker asker) {
    long dueMicros = dueMicros();
    return requests.ask(asker, dueMicros, dueMicros);
  }

  Exchange askLater(Exchange.Asker asker) {
    return requests.askLater(asker, dueMicros());
  }

  /// Whether pages lack what the session has written, where the transaction would only fail over
  /// them at its commit. Who wants whatever the nearest replica has, gets that.
  boolean isBehind(List<Reading.Page> pages) {
    return reads == TxnOptions.Reads.VALIDATED
        && Loops.any(pages, page -> session.recent().isMissingFrom(page, session.now()));
  }

  boolean knowsExpiry(int endpoint) {
    return requests.endpoints().knowsExpiry(endpoint);
  }

  boolean isLearner(int endpoint) {
    return requests.endpoints().isLearner(endpoint);
  }

  boolean isOnLearner() {
    return session.isOnLearner();
  }

  boolean lacksExpiry() {
    return requests.endpoints().lackExpiry(nowMicros());
  }

  Isolation isolation() {
    return options.isolation();
  }

  /// What whoever wants it has seen.
  Timestamp seen() {
    return memory.seen();
  }

  void onRead(int endpoint, ClientMessage.ReadDone done) {
    requests.endpoints().region(endpoint).ifPresent(regions::add);
    memory.saw(Timestamp.max(done.at(), done.revealed()));
    claim();
  }

  void onCommit(Attempt attempt) {
    settle(attempt, attempt.buffer().writes(), Optional.empty());
  }

  void onFail(Attempt attempt, Throwable error) {
    settle(attempt, List.of(), Optional.of(error));
  }

  ReadBudget budget() {
    return memory.budget();
  }

  void onRollback(Attempt attempt) {
    if (isOver) {
      return; // A second end would release another reader's claim on the snapshot (rule G5).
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
          // Whoever was too late once reads the present, which the leader closes for him.
          case SNAPSHOT ->
              isFirst() || !canReadLater() ? Reading.Mode.NEAREST : Reading.Mode.LEADER;
        };
    Timestamp at = reads == TxnOptions.Reads.SNAPSHOT ? moment() : Timestamp.ZERO;
    attempts++;
    attemptedMicros = nowMicros();
    kept = at;
    hasClaim = false;
    // A snapshot may lie far behind the horizon. Its claim would stop all collection, so it waits
    // until a read has shown that the snapshot exists (rule G5).
    if (!canReadLater()) {
      claimTimer = requests.timers().after(UNREAD_MICROS, this::claim);
    }
    var attempt = new Attempt(this, txn, mode, at, expected);
    step = () -> cancel(attempt);
    body.run(attempt);
  }

  /// Whether the caller has chosen a timestamp or an age. Otherwise a learner chooses.
  private boolean namesItsSnapshot() {
    return options.reads() == TxnOptions.Reads.SNAPSHOT
        && !(options.moment() instanceof Moment.Recent recent
            && recent.isAfterSession()
            && recent.agoMicros() <= Moment.SETTLED_MICROS);
  }

  private void claim() {
    if (!hasClaim && !isOver && kept.isAfter(Timestamp.ZERO)) {
      hasClaim = true;
      session.keeping().begin(kept);
    }
  }

  /// Whether another attempt may read as of later.
  boolean canReadLater() {
    return options.moment() instanceof Moment.Recent;
  }

  /// Whether a coordinator's clock proves that the snapshot was older than requested when this
  /// attempt began (rule C17).
  boolean isMisdated(Timestamp clock) {
    if (reads != TxnOptions.Reads.SNAPSHOT || !(options.moment() instanceof Moment.Recent recent)) {
      return false;
    }
    // Only a maximum staleness is worth an error where no further attempt is allowed.
    boolean isMaximum =
        !recent.isAfterSession() && options.isolation() != Isolation.PARALLEL_SNAPSHOT;
    if (attempts >= options.attemptsMax() && !isMaximum) {
      return false;
    }
    long ageMillis = clock.millis() - (nowMicros() - attemptedMicros) / 1_000 - kept.millis();
    return ageMillis > recent.agoMicros() / 1_000 + MISDATED_MILLIS_MAX;
  }

  void onMisdated() {
    misdated++;
  }

  private boolean isFirst() {
    return attempts == misdated;
  }

  private Timestamp moment() {
    return switch (options.moment()) {
      case Moment.Exactly(Timestamp at) -> at;
      case Moment.Recent(long agoMicros, boolean isAfterSession) -> {
        Timestamp now = session.clock().at(nowMicros());
        Timestamp then = isFirst() ? earlier(now, agoMicros) : now;
        yield isAfterSession ? Timestamp.max(then, memory.seen()) : then;
      }
    };
  }

  /// Never zero, which asks each shard for its newest versions instead of a snapshot (rule S8).
  private static Timestamp earlier(Timestamp now, long agoMicros) {
    Timestamp then = now.minusMillis(agoMicros / 1_000);
    return Timestamp.max(then, Timestamp.ZERO.next());
  }

  /// Has it decided whether all that the attempt read holds, and its writes happen.
  private void settle(Attempt attempt, List<Write> writes, Optional<Throwable> error) {
    if (isOver) {
      return;
    }
    boolean readsAreTrue =
        switch (reads) {
          case VALIDATED -> !attempt.hasRead();
          case STRICT -> attempt.isStrong();
          case NOW -> attempt.isStrong() || attempt.snapshot().isAfter(Timestamp.ZERO);
          case NEAREST, SNAPSHOT -> true;
        };
    if (attempt.whyDoomed().isPresent()) {
      end(attempt, new TxnEnd.Aborted(attempt.whyDoomed().get()));
    } else if (writes.isEmpty() && (readsAreTrue || !options.isolation().validatesReads())) {
      end(
          attempt,
          error.<TxnEnd>map(TxnEnd.Failed::new).orElse(new TxnEnd.Committed(Optional.empty())));
    } else if (!Write.deletedRanges(writes).isEmpty()
        && requests.endpoints().lackExpiry(nowMicros())) {
      // Both came with the same release.
      end(
          attempt,
          aborted(
              Kind.INVALID, "the coordinator runs a release without range deletion: upgrade it"));
    } else if (nowMicros() >= deadlineMicros) {
      end(attempt, aborted(Kind.DEADLINE, "timed out before the commit" + skewNote()));
    } else {
      long dueMicros = dueMicros();
      var settlement =
          new Settlement(
              requests,
              txn,
              new Settlement.Content.Changes(terms(attempt), writes),
              // A snapshot that was never read may lie in the future (rule C17).
              attempt.hasRead() ? Timestamp.max(memory.seen(), attempt.snapshot()) : memory.seen(),
              dueMicros,
              dueMicros + session.config().graceMicros(),
              new Outcomes(attempt, writes, error));
      step = settlement::letGo;
      settlement.commit();
    }
  }

  /// What the commit has to hold to (rule S4). What has read nothing fits any snapshot.
  private Settlement.Terms terms(Attempt attempt) {
    if (options.isolation().validatesReads()) {
      return new Settlement.Terms(options.isolation(), Timestamp.ZERO, attempt.buffer().reads());
    }
    boolean isSnapshot = options.isolation().isSnapshot() && attempt.hasRead();
    return isSnapshot
        ? new Settlement.Terms(options.isolation(), attempt.snapshot(), List.of())
        : new Settlement.Terms(Isolation.READ_COMMITTED, Timestamp.ZERO, List.of());
  }

  /// What becomes of one attempt.
  private final class Outcomes implements Settlement.Listener {
    private final Attempt attempt;
    private final List<Write> writes;
    private final Optional<Throwable> error;

    Outcomes(Attempt attempt, List<Write> writes, Optional<Throwable> error) {
      this.attempt = attempt;
      this.writes = writes;
      this.error = error;
    }

    @Override
    public void onOutcome(
        Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn) {
      shards.addAll(participants);
      answeredIn.ifPresent(regions::add);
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
            case Outcome.Aborted(var reason) -> new TxnEnd.Aborted(reason);
            case Outcome.Unknown(var token) -> new TxnEnd.Unknown(token);
          });
    }

    @Override
    public void onRejected(TxnEnd.Aborted aborted) {
      end(attempt, aborted);
    }

    @Override
    public void onSkew() {
      skews++;
      txn = session.mintAgain(txn);
      attempt.remint(txn);
      step = () -> cancel(attempt);
      // Not at once: two coordinators whose clocks disagree could go on refusing each other's ids.
      requests.timers().after(SKEW_MICROS, () -> settle(attempt, writes, error));
    }
  }

  private void end(Attempt attempt, TxnEnd end) {
    step = this::cancel;
    requests.timers().cancel(claimTimer);
    if (hasClaim) {
      session.keeping().end(kept);
    }
    shards.addAll(attempt.shards());
    body.ended(attempt, end);
    if (end instanceof TxnEnd.Aborted(AbortReason reason, var unused)
        && reason.kind().isRetriable()) {
      long waitMicros = requests.jittered(backOffMicros(reason));
      if (attempts < options.attemptsMax() && nowMicros() + waitMicros < retryUntil(reason)) {
        expected = new Expected(attempt.buffer().toReadAgain(), staysTrue());
        txn = txn.nextAttempt();
        requests.timers().after(waitMicros, this::attempt);
        return;
      }
    }
    finish(end);
  }

  /// Whether what the next attempt reads is good for as long as it lasts: it is of one moment, or
  /// leaders keep it.
  private boolean staysTrue() {
    return txn.hasTriedOften()
        || switch (reads) {
          case STRICT, NOW, SNAPSHOT -> true;
          case VALIDATED, NEAREST -> false;
        };
  }

  private long retryUntil(AbortReason reason) {
    if (reason.kind() != Kind.OVERLOADED) {
      return deadlineMicros;
    }
    roomDueMicros = Math.min(roomDueMicros, nowMicros() + NO_ROOM_MICROS);
    return Math.min(deadlineMicros, roomDueMicros);
  }

  /// Half of it is certain and half is chance, so that two who met do not meet again. It begins
  /// small again once leaders keep keys for the next attempt, since others wait for those (rule
  /// L6).
  private long backOffMicros(AbortReason reason) {
    SessionConfig config = session.config();
    boolean isKept = txn.hasTriedOften() && reason.kind().isOvertaken();
    int times = isKept ? attempts - TxnId.OFTEN : attempts - 1;
    return SessionConfig.doubled(config.retryMicros(), times, config.retryMicrosMax());
  }

  private void finish(TxnEnd end) {
    if (isOver) {
      return; // somebody was let go meanwhile
    }
    isOver = true;
    done.accept(new TxnResult(end, txn, attempts, List.copyOf(shards), List.copyOf(regions)));
  }

  private String skewNote() {
    return skews == 0
        ? ""
        : "; coordinators rejected the transaction ID "
            + skews
            + " times: their clocks disagree, compare them";
  }

  /// When something that is asked now is too late.
  private long dueMicros() {
    return Math.min(deadlineMicros, nowMicros() + options.operationMicros());
  }

  long nowMicros() {
    return requests.timers().nowMicros();
  }

  private static TxnEnd aborted(Kind kind, String detail) {
    return new TxnEnd.Aborted(AbortReason.of(kind, detail));
  }
}
