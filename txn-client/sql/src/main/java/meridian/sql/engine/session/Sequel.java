package meridian.sql.engine.session;

import java.util.stream.Stream;

/// The executions of the same statement that a client has already decided to send next.
public interface Sequel {
  Sequel NONE = Stream::empty;

  /// Returns their arguments, in order. Nothing else may run in the session between them.
  Stream<Arguments> arguments();

  /// Whether the application has declared them a batch, which locks its rows in the order of their
  /// keys. Otherwise it may rely on the order of its statements to avoid deadlocks.
  default boolean isBatch() {
    return false;
  }
}
