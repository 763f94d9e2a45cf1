package meridian.admin;

import java.util.List;
import java.util.Optional;

/// Requests about SQL, as JSON bodies.
///
/// Nothing connects to a gateway. Each gateway keeps a [Poll] open at one server, which replies
/// with a [Question] when it has one; the next poll carries the answer.

public sealed interface SqlRequest extends Request {
  /// @param statements whether to include the statistics of finished statements
  /// @param local whether to ask only the gateways that poll this node
  record Show(boolean statements, boolean local) implements SqlRequest {}

  /// Cancels a session's statement. The answer lists that session, if the caller may see it.
  ///
  /// @param terminate whether to close the session too
  record Cancel(int pid, boolean terminate, boolean local) implements SqlRequest {}

  /// The cancel request of a PostgreSQL client, for a session of another gateway.
  ///
  /// @param key the session's process ID and secret, which replace a login
  record CancelKey(long key, boolean local) implements SqlRequest {}

  /// @param local whether to measure only the shards that this node leads
  record Tables(boolean local) implements SqlRequest {}

  /// Asks for each text with its SQL keys in the form `orders(id=1)`.
  record KeyNames(List<String> texts) implements SqlRequest {}

  /// @param id identifies the gateway's process
  /// @param answered the number of the question that `answer` belongs to
  record Poll(String id, String name, long answered, Optional<SqlActivity> answer)
      implements SqlRequest {}

  /// The reply to a [Poll].
  record Next(long number, Optional<Question> question) {
    public static final Next NOTHING = new Next(0, Optional.empty());
  }

  /// @param user the only user whose sessions and statements it concerns; empty for all
  /// @param cancelKey asks only to cancel the statement of the session with this key
  record Question(
      Optional<String> user,
      boolean statements,
      Optional<Cancel> cancel,
      Optional<Long> cancelKey) {
    public Question(Optional<String> user, boolean statements, Optional<Cancel> cancel) {
      this(user, statements, cancel, Optional.empty());
    }

    public static Question ofCancelKey(long key) {
      return new Question(Optional.empty(), false, Optional.empty(), Optional.of(key));
    }
  }
}
