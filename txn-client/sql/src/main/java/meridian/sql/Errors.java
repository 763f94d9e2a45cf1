package meridian.sql;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Optional;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.model.AbortReason;

/// What the store's errors are called in SQL.
public final class Errors {
  private Errors() {}

  /// The same error for who speaks SQL.
  public static SQLException translated(MeridianException error) {
    return switch (error) {
      case RetriableException overtaken ->
          new SQLTransactionRollbackException(overtaken.getMessage(), "40001", overtaken);
      case UnknownOutcomeException unknown ->
          new SQLException(unknown.getMessage(), "40003", unknown);
      case PermanentException never -> new SQLException(never.getMessage(), state(never), never);
    };
  }

  /// H2 parses and evaluates by recursion.
  static SQLException tooDeep() {
    return new SQLException(
        "the statement is nested too deeply: use fewer parentheses, subqueries or operators in a row, or give Java more stack (-Xss)",
        "54001");
  }

  /// A statement wants to write where only reads are possible.
  static SQLException readOnly() {
    return new SQLException(
        "this transaction is READ ONLY: end it, and begin another to write", "25006");
  }

  private static String state(PermanentException error) {
    boolean isCancelled =
        error.reason().map(AbortReason::kind).equals(Optional.of(AbortReason.Kind.CANCELLED));
    return isCancelled ? "57014" : "54000";
  }

  /// The store's error that H2 has wrapped in one of its own, if that is what it is.
  static Optional<MeridianException> store(SQLException error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof MeridianException ours) {
        return Optional.of(ours);
      }
    }
    return Optional.empty();
  }
}
