package meridian.jdbc;

import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTransactionRollbackException;
import meridian.client.MeridianException;
import meridian.sql.syntax.SqlError;
import org.postgresql.util.PSQLException;

/// Gives errors the classes that JDBC defines for their SQLSTATEs. pgjdbc has one class for all,
/// which an application cannot even name once it is relocated.
final class Errors {
  private Errors() {}

  static SQLException classified(SQLException error) {
    if (!(error instanceof PSQLException) || error.getSQLState() == null) {
      return error;
    }
    Throwable cause =
        error.getCause() instanceof SqlError ofEngine
                && ofEngine.getCause() instanceof MeridianException ofStore
            ? ofStore
            : error;
    SQLException classified = of(error.getSQLState(), String.valueOf(error.getMessage()), cause);
    if (error.getNextException() != null) {
      classified.setNextException(error.getNextException());
    }
    return classified;
  }

  static SQLException of(SqlError error) {
    return of(
        error.state(),
        String.valueOf(error.getMessage()),
        error.getCause() == null ? error : error.getCause());
  }

  private static SQLException of(String state, String message, Throwable cause) {
    return switch (state.length() < 2 ? "" : state.substring(0, 2)) {
      case "08" -> new SQLNonTransientConnectionException(message, state, cause);
      case "0A" -> new SQLFeatureNotSupportedException(message, state, cause);
      case "22" -> new SQLDataException(message, state, cause);
      case "23" -> new SQLIntegrityConstraintViolationException(message, state, cause);
      case "28" -> new SQLInvalidAuthorizationSpecException(message, state, cause);
      case "40" -> new SQLTransactionRollbackException(message, state, cause);
      case "42" -> new SQLSyntaxErrorException(message, state, cause);
      default -> new SQLException(message, state, cause);
    };
  }
}
