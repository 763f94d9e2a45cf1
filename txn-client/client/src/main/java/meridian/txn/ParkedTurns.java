package meridian.txn;

import java.util.List;
import meridian.model.Key;
import meridian.model.TxnId;

/// Turns that belong to no running transaction, so that any connection can continue or release
/// them. Nothing renews them in the background.
///
/// @param holder an id that never commits, since two connections could otherwise commit different
///   writes under it
/// @param step the number of the last claim
public record ParkedTurns(TxnId holder, int step, List<Key> keys) {
  /// The step of the release, which is above that of every claim.
  public static final int LAST_STEP = 1 << 30;

  public ParkedTurns {
    keys = List.copyOf(keys);
  }

  /// Lets an attempt that has made no claim add to these turns. It must not commit.
  public void resumeIn(Attempt attempt) {
    attempt.run().turns().resume(this);
  }

  /// Renews an attempt's turns, and keeps its end from releasing them.
  public static ParkedTurns takeFrom(Attempt attempt) {
    return attempt.run().turns().park();
  }

  /// Lets an attempt commit although these turns have another id (rule L16).
  public void admit(Attempt attempt) {
    if (!keys.isEmpty()) {
      attempt.run().passTurns(attempt);
    }
  }

  public void renew(Session session) {
    in(session).park();
  }

  public void release(Session session) {
    new ParkedTurns(holder, LAST_STEP, keys).in(session).close();
  }

  private HeldTurns in(Session session) {
    var turns = new HeldTurns(session, holder, 0, 0, () -> false);
    turns.resume(this);
    return turns;
  }
}
