package meridian.sql;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransactionRollbackException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;

/// What the store's errors are called in SQL.
public final class Errors {
  /// Servers refuse for want of a right with the code of every wrong request. Only the text tells.
  private static final Pattern NO_RIGHT =
      Pattern.compile("user (\\S+) may not (\\w+) (?:\\[?0x((?:\\p{XDigit}{2})+))?");

  private Errors() {}

  /// The same error for who speaks SQL.
  public static SQLException translated(MeridianException error) {
    return translated(error, Catalog.EMPTY);
  }

  /// @param catalog to name a table in the place of its keys
  static SQLException translated(MeridianException error, Catalog catalog) {
    Matcher refused = NO_RIGHT.matcher(String.valueOf(error.getMessage()));
    if (error instanceof PermanentException && refused.find()) {
      String why =
          refused.group(3) == null
              ? error.getMessage()
              : Privileges.refusal(
                  refused.group(1),
                  refused.group(2),
                  Key.wrap(HexFormat.of().parseHex(refused.group(3))),
                  catalog);
      return new SQLException(why, "42501", error);
    }
    return switch (error) {
      case RetriableException overtaken ->
          new SQLTransactionRollbackException(overtaken.getMessage(), "40001", overtaken);
      case UnknownOutcomeException unknown ->
          // Not class 40: frameworks repeat such transactions, and this one may have committed.
          new SQLNonTransientConnectionException(unknown.getMessage(), "08007", unknown);
      case PermanentException never -> new SQLException(never.getMessage(), state(never), never);
    };
  }

  /// The error of a statement that has changed nothing, since a step of its own got no answer.
  static SQLException unanswered(String why) {
    return Thread.currentThread().isInterrupted()
        ? new SQLException("the statement was cancelled", "57014")
        : new SQLTransactionRollbackException(why, "40001");
  }

  /// H2 parses and evaluates by recursion.
  static SQLException tooDeep() {
    return new SQLException(
        "the statement is nested too deeply: use fewer parentheses, subqueries or operators in a"
            + " row, or give Java more stack (-Xss)",
        "54001");
  }

  static SQLException outOfMemory(Throwable cause) {
    return new SQLException(
        "the result does not fit into memory: ask for less, or give Java more (-Xmx)",
        "53200",
        cause);
  }

  /// The same error, unless it is an internal one of H2 for a statement that it cannot execute.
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
