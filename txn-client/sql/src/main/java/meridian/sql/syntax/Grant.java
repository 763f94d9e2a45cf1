package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import meridian.model.Access;

/// The content of a GRANT or REVOKE statement.
///
/// @param access the access level that a GRANT gives, or the highest that remains after a REVOKE
/// @param grantee a user or a role
public record Grant(boolean isRevoke, Access access, Target target, String grantee) {
  /// The objects that a GRANT or REVOKE applies to.
  public sealed interface Target {
    /// The named tables and sequences.
    record Named(List<List<String>> names) implements Target {}

    /// All tables that currently exist.
    record AllTables(Optional<String> schema) implements Target {}

    /// The whole schema, including its definitions and tables that are created later.
    record Schema() implements Target {}
  }

  /// Whether the grantee is PostgreSQL's name for all users. A role may have that name too.
  public boolean isForPublic() {
    return grantee.equalsIgnoreCase("public");
  }
}
