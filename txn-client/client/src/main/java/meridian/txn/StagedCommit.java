package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.Isolation;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Write;

/// Commits an attempt that has stages. It stages the rest of the buffer, and then commits the
/// receipts under a fresh id. An abort leaves the stages open (rule L46), so only that small commit
/// is repeated, and only once the previous one is known to have aborted (rule C7).
final class StagedCommit implements OperationHandle, CommitTracker.Listener {
  private static final int RETRIES_MAX = 20;

  private final Attempt attempt;
  private final TxnRetryLoop run;
  private final Session session;
  private final Stages stages;
  private final Optional<Throwable> error;
  private final Consumer<TxnEnd> done;
  private Optional<CommitTracker> tracker = Optional.empty();
  private int retries;
  private boolean isOver;

  /// @param error what the body has thrown. The commit then only validates the reads (rule S3)
  StagedCommit(Attempt attempt, Optional<Throwable> error, Consumer<TxnEnd> done) {
    this.attempt = attempt;
    this.run = attempt.run();
    this.session = run.session();
    this.stages = attempt.overflow().stages();
    this.error = error;
    this.done = done;
  }

  void start() {
    attempt.overflow().stageRest(error.isEmpty(), this::commit, _ -> fail());
  }

  @Override
  public void abandon() {
    tracker.ifPresentOrElse(CommitTracker::abandon, () -> finish(TxnRetryLoop.interrupted()));
  }

  private void commit() {
    List<Write> receipts = stages.receipts();
    if (receipts.isEmpty()) {
      finish(committed(Optional.empty()));
      return;
    }
    attempt.remint(session.mint());
    Isolation level = run.isolation();
    Timestamp snapshot = level.isSnapshot() ? attempt.snapshot() : Timestamp.ZERO;
    var terms = attempt.conditions(level, snapshot, List.of(), stages.epochId());
    long dueMicros = run.dueMicros();
    tracker =
        Optional.of(
            new CommitTracker(
                session.requests(),
                attempt.txn(),
                new CommitTracker.Content.Changes(terms, receipts),
                run.seen(),
                dueMicros,
                dueMicros + session.config().graceMicros(),
                this));
    tracker.get().commit();
  }

  @Override
  public void onOutcome(Outcome outcome, List<ShardId> participants, Optional<RegionId> region) {
    tracker = Optional.empty();
    run.onParticipants(participants, region);
    switch (outcome) {
      case Outcome.Committed(Timestamp ts) -> {
        run.memory().saw(ts);
        stages.close(true);
        finish(committed(Optional.of(ts)));
      }
      case Outcome.Aborted(AbortReason reason) -> retry(reason);
      case Outcome.Unknown(Outcome.Token token) -> finish(new TxnEnd.Unknown(token));
    }
  }

  @Override
  public void onRejected(TxnEnd.Aborted aborted) {
    finish(aborted);
  }

  @Override
  public void onSkew() {
    tracker = Optional.empty();
    retry(AbortReason.of(AbortReason.Kind.CLOCK_SKEW, "coordinators rejected the commit's ID"));
  }

  private void retry(AbortReason reason) {
    if (!reason.kind().isRetriable() || retries == RETRIES_MAX) {
      finish(new TxnEnd.Aborted(reason));
      return;
    }
    SessionConfig config = session.config();
    long waitMicros =
        SessionConfig.doubled(config.retryMicros(), retries++, config.retryMicrosMax());
    List.copyOf(stages.all()).forEach(Stage::renew); // The cause may be that a stage is gone.
    var _ =
        session
            .requests()
            .timers()
            .after(
                session.requests().jittered(waitMicros),
                () -> stages.whenStored(this::commit, _ -> fail()));
  }

  private TxnEnd committed(Optional<Timestamp> ts) {
    return error.<TxnEnd>map(TxnEnd.Failed::new).orElse(new TxnEnd.Committed(ts));
  }

  private void fail() {
    finish(
        stages.failure().<TxnEnd>map(StageCalls.Failure::end).orElseGet(TxnRetryLoop::interrupted));
  }

  private void finish(TxnEnd end) {
    if (!isOver) {
      isOver = true;
      done.accept(end);
    }
  }
}
