package meridian.gateway.pg.dialect;

import java.util.Map;
import meridian.sql.bind.SessionFacts;

/// What functions such as `current_user` and `current_setting` return for a connection.
public interface SessionValues {
  String user();

  String database();

  int processId();

  /// The run-time parameters by name.
  Map<String, String> settings();

  default SessionFacts facts() {
    return new SessionFacts(user(), database(), processId(), settings());
  }
}
