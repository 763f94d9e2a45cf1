package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;

/// An action that only concerns PostgreSQL's owners, storage or statistics. It has no effect, but
/// fails where PostgreSQL's would.
public sealed interface Tuning {
  /// OWNER TO, whose role is empty for the current user.
  record Owner(Optional<String> role) implements Tuning {}

  /// SET, with the names of [StorageParameters].
  record Parameters(List<String> names) implements Tuning {}

  /// CLUSTER ON.
  record Cluster(String index) implements Tuning {}

  /// SET LOGGED or SET UNLOGGED.
  record Logging(boolean isLogged) implements Tuning {}
}
