package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.AbortReason.Kind;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;

/// Submits one program, with retries, until its outcome is final. Whether it runs on the servers or
/// as a client-side transaction is decided once, before the first attempt.
///
/// A new attempt starts only when the previous one is known to have aborted, or to have needed an
/// undeclared key and so had no effect. Otherwise both could commit (rule C7).
final class ProgramRetryLoop implements OperationHandle {
  private final Session session;
  private final CausalContext memory;
  private final TxnOptions options;
  private final Consumer<ProgramResult> done;
  private final long deadlineMicros;
  private final TreeSet<RegionId> regions = new TreeSet<>();
  private final TreeSet<ShardId> shards = new TreeSet<>();
  private ProgramCall call;
  private TxnId txn = new TxnId(Timestamp.ZERO, 0, 0, 0);
  private int attempts;
  private Optional<ClientMessage.Executed> executed = Optional.empty();

  /// The pending step, which an interrupt abandons.
  private OperationHandle step = this::cancel;

  private boolean isOver;

  /// @param memory the caller's session state
  ProgramRetryLoop(
      Session session,
      CausalContext memory,
      TxnOptions options,
      ProgramCall call,
      Consumer<ProgramResult> done) {
    this.session = session;
    this.memory = memory;
    this.options = options;
    this.call = call;
    this.done = done;
    this.deadlineMicros = nowMicros() + options.timeoutMicros();
  }

  void begin() {
    session.connect(
        deadlineMicros,
        () -> {
          if (isOver) {
            return;
          }
          if (!session.requests().endpoints().runPrograms(nowMicros())) {
            runLocally();
          } else if (call.mayStray()) {
            discoverKeys();
          } else {
            txn = session.mint();
            attempt();
          }
        },
        () ->
            finish(
                new TxnEnd.Aborted(
                    AbortReason.of(Kind.DEADLINE, "no coordinator could be reached in time"))));
  }

  @Override
  public void abandon() {
    step.abandon();
  }

  private void cancel() {
    finish(new TxnEnd.Aborted(AbortReason.of(Kind.CANCELLED, "interrupted before it was sent")));
  }

  /// Runs the program in the client, as a transaction whose commit validates its reads.
  private void runLocally() {
    var end = new ProgramEnd[1];
    transact(
        options,
        new ProgramBody(call, true, (ran, came) -> end[0] = came),
        result -> onLocalResult(result, Optional.ofNullable(end[0])));
  }

  /// Handles the result of a program that ran in the client. If the program had no effect, its
  /// commit only validates reads, so an unknown outcome can safely be reported as an abort.
  /// Otherwise the caller could query the outcome token, get the answer "committed", and rely on
  /// writes that never happened (rule Q14).
  private void onLocalResult(TxnResult result, Optional<ProgramEnd> end) {
    TxnResult told = result;
    if (result.end() instanceof TxnEnd.Unknown
        && end.flatMap(NoEffectDetector::reason).isPresent()) {
      String why =
          "the program gave up on reads that were not validated in time, and wrote nothing";
      TxnEnd aborted = new TxnEnd.Aborted(AbortReason.of(Kind.DEADLINE, why));
      told =
          new TxnResult(
              aborted, result.txn(), result.attempts(), result.shards(), result.regions());
    }
    done.accept(new ProgramResult(told, end, 0));
  }

  /// Discovers the program's keys by a dry run against the nearest replicas. A program must declare
  /// its keys in advance so that the servers can lock them; otherwise it could change unlocked keys
  /// (rule Q10).
  private void discoverKeys() {
    long leftMicros = deadlineMicros - nowMicros();
    if (leftMicros <= 0) {
      finish(new TxnEnd.Aborted(AbortReason.of(Kind.DEADLINE, "the program's keys kept changing")));
      return;
    }
    TxnOptions near = TxnOptions.within(leftMicros).reading(TxnOptions.Reads.NEAREST);
    transact(
        near,
        new ProgramBody(call, false, (ran, came) -> call = ran),
        result -> {
          if (result.end() instanceof TxnEnd.Committed) {
            txn = attempts == 0 ? session.mint() : txn.nextAttempt();
            attempt();
          } else {
            finish(result.end());
          }
        });
  }

  private void transact(TxnOptions how, TxnBody body, Consumer<TxnResult> whenDone) {
    TxnRetryLoop run = new TxnRetryLoop(session, memory, how, body, whenDone);
    step = run;
    run.begin();
  }

  private void attempt() {
    if (isOver) {
      return;
    }
    // Servers write only the keys of the footprint, which includes computed keys by now.
    Optional<String> reserved =
        call.footprint().writes().stream()
            .flatMap(key -> memory.complaintAboutWriting(key).stream())
            .findFirst();
    if (reserved.isPresent()) {
      finish(new TxnEnd.Failed(new InvalidRequest(reserved.get())));
      return;
    }
    attempts++;
    executed = Optional.empty();
    var settlement =
        new CommitTracker(
            session.requests(),
            txn,
            new CommitTracker.Content.Run(call),
            memory.seen(),
            deadlineMicros,
            deadlineMicros + session.config().graceMicros(),
            new ProgramOutcomeHandler());
    step = settlement::abandon;
    settlement.commit();
  }

  private final class ProgramOutcomeHandler implements CommitTracker.Listener {
    @Override
    public void onExecuted(ClientMessage.Executed how) {
      executed = Optional.of(how);
    }

    @Override
    public void onCrossing(Crossing crossing) {
      memory.count(RoundTrips.Request.PROGRAM, crossing, nowMicros());
    }

    @Override
    public void onOutcome(
        Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn) {
      shards.addAll(participants);
      answeredIn.ifPresent(regions::add);
      switch (outcome) {
        case Outcome.Committed(Timestamp ts) -> {
          memory.saw(ts);
          if (executed.isPresent() && executed.get().end() instanceof ProgramEnd.Strayed) {
            discoverKeys();
          } else {
            finish(new TxnEnd.Committed(Optional.of(ts)));
          }
        }
        case Outcome.Aborted(AbortReason reason) -> onAborted(reason);
        case Outcome.Unknown(Outcome.Token token) -> finish(new TxnEnd.Unknown(token));
      }
    }

    @Override
    public void onRejected(TxnEnd.Aborted aborted) {
      finish(aborted);
    }

    @Override
    public void onSkew() {
      step = ProgramRetryLoop.this::cancel;
      txn = session.mintAgain(txn);
      session
          .requests()
          .timers()
          .after(session.config().retryMicros(), ProgramRetryLoop.this::attempt);
    }
  }

  private void onAborted(AbortReason reason) {
    long waitMicros =
        session
            .requests()
            .jittered(
                SessionConfig.doubled(
                    session.config().retryMicros(),
                    attempts - 1,
                    session.config().retryMicrosMax()));
    // PROGRAM_OVER means that the whole batch was refused because another program in it had already
    // finished. One program must not fail because of another, so retry even if the attempt limit
    // has been reached (rule Q7).
    boolean isOfAnother = reason.kind() == AbortReason.Kind.PROGRAM_OVER;
    boolean isOver =
        !reason.kind().isRetriable()
            || reason.isQuotaSpent()
            || (attempts >= options.attemptsMax() && !isOfAnother)
            || nowMicros() + waitMicros >= deadlineMicros;
    if (isOver) {
      finish(new TxnEnd.Aborted(reason));
    } else {
      txn = txn.nextAttempt();
      step = this::cancel;
      session.requests().timers().after(waitMicros, this::attempt);
    }
  }

  private void finish(TxnEnd end) {
    if (isOver) {
      return; // the caller has already abandoned the wait
    }
    isOver = true;
    TxnResult result = new TxnResult(end, txn, attempts, List.copyOf(shards), List.copyOf(regions));
    done.accept(
        new ProgramResult(
            result,
            executed.map(ClientMessage.Executed::end),
            executed.map(ClientMessage.Executed::batch).orElse(0),
            executed
                .map(ClientMessage.Executed::sequencer)
                .filter(node -> !node.equals(NodeId.NONE)),
            executed.filter(how -> how.isIntermediate(shards.size())).isPresent()));
  }

  private long nowMicros() {
    return session.requests().timers().nowMicros();
  }
}
