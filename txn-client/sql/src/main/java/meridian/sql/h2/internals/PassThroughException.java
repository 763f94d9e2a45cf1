package meridian.sql.h2.internals;

import java.sql.SQLException;
import org.h2.message.DbException;

/// Carries an error past H2's own handlers, to the end of the statement.
public final class PassThroughException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public PassThroughException(DbException error) {
    this(DbException.toSQLException(error));
  }

  public PassThroughException(SQLException error) {
    super(error);
  }

  /// Returns the carried error if this wrapper is among the causes of `thrown`, and otherwise
  /// `thrown`.
  public static SQLException unwrap(SQLException thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof PassThroughException
          && cause.getCause() instanceof SQLException carried) {
        return carried;
      }
    }
    return thrown;
  }
}
