package meridian.sql;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransactionRollbackException;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.RefusalDetail;
import meridian.sql.catalog.Catalog;
import meridian.sql.h2.correct.LoopBreaker;
import meridian.sql.routine.Report;
import org.h2.jdbc.JdbcException;

/// Translates errors of the store and of H2 into SQL exceptions with the appropriate SQLSTATE.
public final class SqlErrorTranslator {
  private SqlErrorTranslator() {}

  /// Returns the SQL exception for a store error.
  public static SQLException translated(MeridianException error) {
    return translated(error, Catalog.EMPTY);
  }

  /// @param catalog used to name a table instead of its keys
  static SQLException translated(MeridianException error, Catalog catalog) {
    String state = state(error);
    String message = message(error, catalog);
    return switch (state) {
      case "40001" -> new SQLTransactionRollbackException(message, state, error);
      case "08007" -> new SQLNonTransientConnectionException(message, state, error);
      case "28000" -> new SQLInvalidAuthorizationSpecException(message, state, error);
      default -> new SQLException(message, state, error);
    };
  }

  /// The error for a failed attempt to connect.
  public static SQLException notConnected(RuntimeException error) {
    return error instanceof MeridianException refused
            && refused.errorReason() == ErrorReason.UNAUTHENTICATED
        ? translated(refused)
        : new SQLException(error.getMessage(), "08001", error);
  }

  /// The error for a failed GRANT, REVOKE or SHOW GRANTS.
  static SQLException ofGrant(MeridianException error) {
    return error.errorReason() == ErrorReason.INVALID_ARGUMENT
            || error.errorReason() == ErrorReason.NOT_FOUND
        ? new SQLException(error.getMessage(), "0LP01", error)
        : translated(error);
  }

  private static String state(MeridianException error) {
    if (error.reason().filter(why -> why.kind() == AbortReason.Kind.CANCELLED).isPresent()) {
      return "57014";
    }
    return switch (error.errorReason()) {
      case INVALID_ARGUMENT -> "22023";
      case UNAUTHENTICATED -> "28000";
      case PERMISSION_DENIED -> "42501";
      case NOT_FOUND -> "42704";
      case LIMIT_EXCEEDED -> "54000";
      case SNAPSHOT_TOO_OLD -> error instanceof RetriableException ? "40001" : "72000";
      case CONFLICT, RESOURCE_EXHAUSTED -> "40001";
      case UNAVAILABLE ->
          error instanceof PermanentException && error.reason().isEmpty() ? "XX001" : "40001";
      // Avoid SQLSTATE class 40: frameworks retry such transactions, and this one may have
      // committed.
      case OUTCOME_UNKNOWN -> "08007";
    };
  }

  private static String message(MeridianException error, Catalog catalog) {
    return switch (error.detail()) {
      case RefusalDetail.MissingRight(var user, var isWrite, var key) ->
          Privileges.refusal(user, isWrite ? "write" : "read", key, catalog);
      case RefusalDetail.MissingMemberRight(var member, var key) ->
          Privileges.memberRefusal(member, key, catalog);
      case RefusalDetail.Plain _ -> String.valueOf(error.getMessage());
    };
  }

  /// Returns the error for a statement that had no effect because an internal step got no response.
  static SQLException unanswered(String why) {
    return Thread.currentThread().isInterrupted()
        ? new SQLException("the statement was cancelled", "57014")
        : new SQLTransactionRollbackException(why, "40001");
  }

  /// Makes an error of H2 quote the user's statement rather than its translation.
  public static SQLException about(String sql, SQLException error) {
    if (error instanceof JdbcException h2 && h2.getSQL() != null) {
      h2.setSQL(sql);
    }
    return error;
  }

  /// Returns the error for a stack overflow. H2 parses and evaluates recursively.
  static SQLException tooDeep() {
    return new SQLException(
        "the statement is nested too deeply: use fewer parentheses, subqueries or operators in a"
            + " row, or increase the stack size (-Xss)",
        "54001");
  }

  static SQLException outOfMemory(Throwable cause) {
    return new SQLException(
        "the result does not fit into memory: select less data, or increase the heap (-Xmx)",
        "53200",
        cause);
  }

  /// Replaces H2's internal errors for unsupported statements with descriptive ones. Returns other
  /// errors unchanged.
  static SQLException explained(SQLException error) {

    if (isInternal(error, "ValueNull") && isInternal(error, "WindowFunction")) {
      return new SQLFeatureNotSupportedException(
          "NULL as the offset or count of a window function is not supported: use COALESCE",
          "0A000",
          error);
    }
    if (error.getCause() instanceof NullPointerException && isInternal(error, "WindowFrame")) {
      return new SQLFeatureNotSupportedException(
          "EXCLUDE GROUP or TIES without ORDER BY is not supported: add ORDER BY to the window",
          "0A000",
          error);
    }
    if (error.getCause() instanceof ArithmeticException cause
        && String.valueOf(cause.getMessage()).matches("Division (by zero|undefined)")) {
      return new SQLException(
          "division by zero", "22012", error); // H2 does not check it for an interval
    }
    return error.getCause() instanceof ArithmeticException cause
            && String.valueOf(cause.getMessage()).startsWith("Non-terminating")
        ? new SQLFeatureNotSupportedException(
            "an inexact quotient of an interval is not supported: divide extract(epoch from value),"
                + " or cast a difference of dates to INTEGER",
            "0A000",
            error)
        : error;
  }

  /// Whether an internal error of H2 arose within one of its classes.
  private static boolean isInternal(SQLException error, String simpleName) {
    return "HY000".equals(error.getSQLState())
        && error.getCause() != null
        && Arrays.stream(error.getCause().getStackTrace())
            .anyMatch(frame -> frame.getClassName().endsWith("." + simpleName));
  }

  /// Returns whether an error may depend on the rows that were read. The excluded SQLSTATE classes
  /// concern the connection, the statement's text, the transaction's state, limits and
  /// cancellation.
  static boolean mayDependOnRows(SQLException error) {
    return error instanceof Report.Raised
        || Stream.of("08", "0A", "25", "28", "40", "42", "53", "54", "55", "57")
            .noneMatch(String.valueOf(error.getSQLState())::startsWith);
  }

  /// Whether an error of a statement that has been cancelled is the effect of that cancellation.
  public static boolean mayComeFromCancellation(SQLException error) {
    return "57014".equals(error.getSQLState()) || LoopBreaker.STATE.equals(error.getSQLState());
  }

  /// Returns the error for a write in a read-only transaction.
  static SQLException readOnly() {
    return new SQLException(
        "this transaction is READ ONLY: end it, and begin another to write", "25006");
  }

  /// Returns the store error that H2 has wrapped in this exception, if any.
  static Optional<MeridianException> store(SQLException error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof MeridianException ours) {
        return Optional.of(ours);
      }
    }
    return Optional.empty();
  }
}
