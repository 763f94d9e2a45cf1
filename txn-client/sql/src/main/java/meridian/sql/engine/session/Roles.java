package meridian.sql.engine.session;

import java.util.List;
import java.util.Set;
import meridian.client.MeridianException;
import meridian.model.AccessChange;
import meridian.model.ErrorReason;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.syntax.SqlError;

/// Checks the roles that statements name as owners.
final class Roles {
  /// The owners in the dumps of Meridian and of a default installation of PostgreSQL.
  private static final Set<String> BUILT_IN = Set.of("meridian", "pg_database_owner", "postgres");

  private Roles() {}

  /// Fails unless a user or a role exists. In a cluster without users every name can log in, and so
  /// exists.
  static void require(Environment environment, String name) {
    if (BUILT_IN.contains(name) || name.equals(environment.options.user())) {
      return;
    }
    if (name.equals("public")) {
      throw SystemObjects.Kind.ROLE.undefined(name);
    }
    try {
      var _ =
          environment.kv.changeAccess(name, List.of(AccessChange.none(SqlKeyLayout.databases())));
    } catch (MeridianException failed) {
      // That is the answer of a cluster without users. Release 0.5.0 adds no detail to it.
      if (failed.errorReason() == ErrorReason.INVALID_ARGUMENT) {
        return;
      }
      if (failed.errorReason() == ErrorReason.PERMISSION_DENIED) {
        throw SqlError.unsupported(
            "another owner than yourself, unless you are an administrator,",
            "leave it out, or dump with --no-owner");
      }
      throw failed.errorReason() == ErrorReason.NOT_FOUND
          ? SystemObjects.Kind.ROLE.undefined(name)
          : failed;
    }
  }
}
