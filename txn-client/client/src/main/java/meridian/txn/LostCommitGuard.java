package meridian.txn;

import java.util.function.LongUnaryOperator;
import meridian.model.Outcome;

/// Keeps a session from taking a commit that a rebuild has lost for an abort (rule N42). It
/// compares sequence numbers, since the lost servers' clocks may have been ahead of the survivors'.
final class LostCommitGuard {
  private final LongUnaryOperator incarnations;
  private long epochId;
  private long epochChanges;

  /// The last transaction that began before the session heard of that epoch.
  private long doubtedThrough;

  LostCommitGuard(LongUnaryOperator incarnations) {
    this.incarnations = incarnations;
  }

  /// How often the session has heard of another epoch than the last. Comparing epochs would miss a
  /// detour through servers that a recovery has left out.
  long epochChanges() {
    return epochChanges;
  }

  /// @param sequence the number of the session's latest transaction
  void observe(ClientMessage.Reply reply, long sequence) {
    long reported =
        switch (reply) {
          case ClientMessage.Welcome welcome -> welcome.epoch().id();
          case ClientMessage.Ended ended -> ended.epochId();
          default -> 0;
        };
    if (reported != 0 && reported != epochId) {
      epochId = reported;
      epochChanges++;
      doubtedThrough = sequence;
    }
  }

  /// Checks the observed reply to an outcome query or a resent commit. Returns an unknown outcome
  /// instead of an abort if an earlier copy may have committed in another epoch.
  ClientMessage.Reply checked(ClientMessage.Reply reply) {
    return reply instanceof ClientMessage.Ended ended
            && ended.outcome() instanceof Outcome.Aborted
            && ended.epochId() != 0
            && ended.txn().incarnation() == incarnations.applyAsLong(ended.txn().sequence())
            && ended.txn().sequence() <= doubtedThrough
        ? ended.asUnknown()
        : reply;
  }
}
