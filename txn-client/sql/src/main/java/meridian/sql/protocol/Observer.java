package meridian.sql.protocol;

import java.util.Optional;
import meridian.sql.engine.session.Session;
import meridian.sql.syntax.SqlError;

/// Watches what a [Backend] does. It is called on the backend's thread.
public interface Observer {
  Observer NONE = new Observer() {};

  enum Phase {
    /// Parsing, binding or describing a statement.
    PREPARE,
    EXECUTE,
    /// Continuing a suspended statement.
    FETCH
  }

  /// @param sql a statement, or a whole script
  default void begin(Phase phase, String sql) {}

  /// Says that the names in a statement or a script have been resolved. Until then, any of them may
  /// be a wrongly quoted value.
  default void accept(String sql) {}

  /// Adds rows that a statement has returned or changed.
  default void count(long rows) {}

  /// Ends what [#begin] has begun.
  default void end(Optional<SqlError> failure) {}

  /// Says that a request has been answered.
  default void ready(Session session) {}
}
