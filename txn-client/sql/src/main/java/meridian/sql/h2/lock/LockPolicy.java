package meridian.sql.h2.lock;

import java.sql.SQLException;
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
/// @param isLockFree whether the statement fails with [LocksNeeded] instead of locking a row
public record LockPolicy(
    boolean isReadCommitted,
    Duration timeout,
    boolean isRepeatable,
    boolean validatesSkippedRows,
    boolean isLockFree) {
  /// A serializable transaction of one statement that neither waits for a lock nor takes one.
  public static final LockPolicy LOCK_FREE = new LockPolicy(false, Duration.ZERO, true, true, true);

  /// A [#LOCK_FREE] statement has selected an existing row for a change.
  public static final class LocksNeeded extends SQLException {
    private static final long serialVersionUID = 1;
  }

  /// Whether the application relies even on the locks of writes, so that a wait for one does not
  /// end by itself.
  public boolean isFirm() {
    return isReadCommitted || !timeout.isZero();
  }

  /// Whether writes take locks. A repeatable statement needs none: its retry joins the queue.
  public boolean locksWrites() {
    return isFirm() || !isRepeatable;
  }

  /// Returns the terms for the locks of writes. Those of FOR UPDATE are always firm.
  public Turns.Terms terms() {
    return isFirm() ? Turns.Terms.FIRM : Turns.Terms.IMPLICIT;
  }
}
