package meridian.sql.engine.types;

import java.util.List;
import java.util.Map;
import meridian.sql.syntax.SqlError;

/// The sessions and statements of the cluster's gateways, as far as one user may see them. A row
/// has the text forms of its values, by the names of their columns.
public interface Peers {
  /// Those of a session that no gateway serves.
  Peers NONE =
      new Peers() {
        @Override
        public List<Map<String, String>> sessions() {
          throw refusal("pg_stat_activity");
        }

        @Override
        public List<Map<String, String>> statements() {
          throw refusal("pg_stat_statements");
        }

        @Override
        public boolean signal(int pid, boolean terminates) {
          throw refusal("signaling a session");
        }
      };

  /// Returns the rows of `pg_stat_activity`.
  List<Map<String, String>> sessions();

  /// Returns the rows of `pg_stat_statements`.
  List<Map<String, String>> statements();

  /// Cancels the statement of a session, or ends the session, and returns whether it was found.
  boolean signal(int pid, boolean terminates);

  private static SqlError refusal(String feature) {
    return SqlError.unsupported(
        feature + " without a gateway", "connect with a PostgreSQL client, or use meridian admin");
  }
}
