package meridian.sql.h2.lock;

import java.time.Duration;
import meridian.txn.Turns;

/// How a statement locks rows.
///
/// @param isReadCommitted whether it reads its own snapshot, and the commit validates only the
///   reads that its writes depend on
/// @param timeout the limit for a wait, after which the statement fails; zero for none
/// @param isRepeatable whether it is a whole transaction, which the client repeats after a conflict
/// @param validatesSkippedRows whether SKIP LOCKED must be serializable too, at the cost of
///   conflicts
/// @param isOptimistic whether a READ COMMITTED statement runs as a serializable one. Its writes
///   take no locks, but its retry, and FOR UPDATE in a function or trigger, wait as that level
///   promises
public record LockPolicy(
    boolean isReadCommitted,
    Duration timeout,
    boolean isRepeatable,
    boolean validatesSkippedRows,
    boolean isOptimistic) {
  public LockPolicy optimistic() {
    return new LockPolicy(false, timeout, isRepeatable, validatesSkippedRows, true);
  }

  /// Whether the application has asked for locks, so that a wait does not end by itself.
  public boolean isFirm() {
    return isReadCommitted || isOptimistic || !timeout.isZero();
  }

  /// Whether writes take locks. A repeatable statement needs none: its retry joins the queue.
  public boolean locksWrites() {
    return !isOptimistic && (isFirm() || !isRepeatable);
  }

  public Turns.Terms terms() {
    return isFirm() ? Turns.Terms.FIRM : Turns.Terms.IMPLICIT;
  }
}
