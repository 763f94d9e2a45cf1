package meridian.sql.engine.table;

import java.time.Duration;
import meridian.txn.Turns;

/// How a statement locks rows, and which of its reads the commit validates.
///
/// @param isReadCommitted whether it reads its own snapshot, and the commit validates only the
///   reads that its writes depend on
/// @param lockTimeout the limit for a wait, after which the statement fails; zero for none
/// @param isWholeTransaction whether it is the only statement of a transaction that the client
///   repeats after a conflict
/// @param validatesSkippedRows whether SKIP LOCKED must be serializable too, at the cost of
///   conflicts
/// @param isLockFree whether the run must end instead of locking a row
public record Isolation(
    boolean isReadCommitted,
    Duration lockTimeout,
    boolean isWholeTransaction,
    boolean validatesSkippedRows,
    boolean isLockFree) {

  /// A serializable transaction of one statement, which neither waits for a lock nor takes one.
  public static final Isolation LOCK_FREE = new Isolation(false, Duration.ZERO, true, true, true);

  /// Whether the application relies even on the locks of writes, so that a wait for one does not
  /// end by itself.
  boolean isFirm() {
    return isReadCommitted || !lockTimeout.isZero();
  }

  /// Whether writes take locks. A whole transaction needs none: its retry joins the queue.
  boolean locksWrites() {
    return isFirm() || !isWholeTransaction;
  }

  /// The terms for the locks of writes. Those of FOR UPDATE are always firm.
  Turns.Terms writeTerms() {
    return (isFirm() ? Turns.Terms.FIRM : Turns.Terms.IMPLICIT).onlyIfNear(!isFirm());
  }
}
