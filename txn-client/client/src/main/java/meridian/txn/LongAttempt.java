package meridian.txn;

import meridian.model.AbortReason;
import meridian.model.Limits;
import meridian.model.Timestamp;

/// Looks after an attempt that may last longer than servers keep history by themselves. It asks
/// them to retain what the validation of its reads needs (rule G5), and ends it if its application
/// has gone away (rule L67).
final class LongAttempt {
  private static final long CHECK_MICROS = 5_000_000;

  private final Attempt attempt;
  private final Session session;
  private final Timers timers;
  private final Timestamp began;
  private final Runnable whenIdle;
  private Timers.Timer check;
  private boolean isRetaining;

  /// The attempt's number of operations, and since when that has not changed.
  private long operations = -1;

  private long quietSinceMicros;

  /// @param began a timestamp before all its reads
  /// @param whenIdle releases what the aborted attempt holds
  LongAttempt(Attempt attempt, Timestamp began, Runnable whenIdle) {
    this.attempt = attempt;
    this.session = attempt.run().session();
    this.timers = session.requests().timers();
    this.began = began;
    this.whenIdle = whenIdle;
    this.check = timers.after(CHECK_MICROS, this::check);
  }

  void end() {
    timers.cancel(check);
    if (isRetaining) {
      isRetaining = false;
      session.keeping().end(began);
    }
  }

  private void check() {
    if (operations != attempt.operations() || attempt.isBusy()) {
      operations = attempt.operations();
      quietSinceMicros = timers.nowMicros();
    }
    if (timers.nowMicros() - quietSinceMicros >= 1_000 * Limits.TXN_IDLE_MILLIS_MAX) {
      String why =
          "the transaction was idle for more than %d seconds: commit before a pause"
              .formatted(Limits.TXN_IDLE_MILLIS_MAX / 1_000);
      var _ = attempt.abort(AbortReason.of(AbortReason.Kind.DEADLINE, why));
      end();
      whenIdle.run();
    } else if (timers.nowMicros() >= attempt.run().deadlineMicros()) {
      end();
    } else {
      if (!isRetaining && attempt.hasRead()) {
        isRetaining = true;
        session.keeping().begin(began);
      }
      check = timers.after(CHECK_MICROS, this::check);
    }
  }
}
