package meridian.coordinate.read;

import meridian.model.AbortReason;
import meridian.model.Outcome;
import meridian.model.TxnId;
import meridian.txn.ClientMessage;
import meridian.txn.Turns;

/// Hides the ids of other clients' transactions. An id is the credential with which a client
/// releases a transaction's turns or aborts it (rule L19).
///
/// An alias lacks most random bits of the incarnation. It keeps the transaction's age, by which
/// waiters resolve deadlocks, and is its own alias, since they pass it on.
public final class HolderAlias {
  private static final long SHOWN_BITS = -1L << 48;

  private HolderAlias() {}

  /// Returns an id as the client of transaction `own` may see it.
  public static TxnId of(TxnId other, TxnId own) {
    long shown = other.incarnation() & SHOWN_BITS;
    return new TxnId(
        other.begin(),
        shown == (own.incarnation() & SHOWN_BITS) ? own.incarnation() : shown,
        other.sequence(),
        other.attempt());
  }

  static Turns.Wait in(Turns.Wait wait, TxnId own) {
    return new Turns.Wait(wait.key(), wait.blockers().stream().map(one -> of(one, own)).toList());
  }

  public static ClientMessage.Ended in(ClientMessage.Ended m) {
    if (!(m.outcome() instanceof Outcome.Aborted(AbortReason why)) || why.holder().isEmpty()) {
      return m;
    }
    var shown =
        new AbortReason(
            why.kind(),
            why.key(),
            why.holder().map(one -> of(one, m.txn())),
            why.detail(),
            why.isQuotaSpent());
    return new ClientMessage.Ended(
        m.id(),
        m.txn(),
        new Outcome.Aborted(shown),
        m.participants(),
        m.clock(),
        m.executed(),
        m.epochId());
  }
}
