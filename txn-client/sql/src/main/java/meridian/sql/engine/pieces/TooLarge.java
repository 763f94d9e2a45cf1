package meridian.sql.engine.pieces;

import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.sql.engine.table.Rerun;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Recognizes the failures that a statement would not have with fewer rows.
public final class TooLarge {
  private TooLarge() {}

  /// Whether a statement has exceeded the size or the time of a transaction. A single key or value
  /// that is too large does not count.
  public static boolean explains(RuntimeException failure) {
    return switch (failure) {
      case Rerun ended -> ended.reason() == Rerun.Cause.TOO_LARGE;
      case PermanentException limit -> limit.isTransactionTooLarge();
      case SqlError late ->
          late.state().equals(SqlState.PROGRAM_LIMIT_EXCEEDED.code())
              && late.getCause() instanceof RetriableException;
      default -> false;
    };
  }
}
