package meridian.sql.engine.exec;

import java.util.List;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Holds back the error of a row until the earlier rows of its batch have been passed on. As in
/// PostgreSQL, which takes one row at a time, the first row that fails anywhere then decides the
/// error of the statement.
public final class DeferredError {
  private final boolean isAllowed;
  private @Nullable SqlError error;

  /// @param isAllowed false if the failed computation may have had effects, and the error might
  ///   never be asked for
  public DeferredError(boolean isAllowed) {
    this.isAllowed = isAllowed;
  }

  /// Throws any error that the previous batch has left.
  public void check() {
    if (error != null) {
      throw error;
    }
  }

  /// Returns the rows before the one that has failed, or throws if they cannot go first.
  public <T> List<T> after(List<T> earlier, SqlError failed) {
    if (earlier.isEmpty() || !isAllowed) {
      throw failed;
    }
    error = failed;
    return earlier;
  }
}
