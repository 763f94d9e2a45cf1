package meridian.sql.bind;

import java.util.Map;

/// What functions such as `current_user` and `current_setting` return for a gateway's connection.
public record SessionFacts(
    String user, String database, int processId, Map<String, String> settings) {
  public SessionFacts {
    settings = Map.copyOf(settings);
  }
}
