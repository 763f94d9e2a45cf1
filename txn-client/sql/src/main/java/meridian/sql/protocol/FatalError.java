package meridian.sql.protocol;

import java.util.Map;
import meridian.sql.syntax.SqlError;

/// An error that ends the connection.
public final class FatalError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String state;

  public FatalError(String message, String state) {
    super(message);
    this.state = state;
  }

  public FatalError(SqlError cause) {
    super(cause.getMessage(), cause);
    this.state = cause.state();
  }

  public BackendMessage report() {
    return new BackendMessage.Report(
        BackendMessage.Severity.FATAL, state, String.valueOf(getMessage()), Map.of());
  }
}
