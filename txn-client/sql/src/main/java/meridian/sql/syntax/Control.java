package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import meridian.model.Access;

/// A utility statement without expressions.
public sealed interface Control extends Statement {
  /// DO, with the text of its block.
  record Do(String body) implements Control {}

  /// SET CONSTRAINTS, of all if it names none.
  record SetConstraints(List<List<String>> names, boolean defers) implements Control {}

  /// GRANT or REVOKE.
  ///
  /// @param access the access level that a GRANT gives, or the highest that remains after a REVOKE
  /// @param grantee a user or a role
  record Grant(boolean isRevoke, Access access, Target target, String grantee) implements Control {
    /// The objects that a GRANT or REVOKE applies to.
    public sealed interface Target {
      /// The named tables and sequences.
      ///
      /// @param areSequences whether the statement calls them sequences
      record Named(List<List<String>> names, boolean areSequences) implements Target {}

      /// All tables that currently exist.
      record AllTables(Optional<String> schema) implements Target {}

      /// A database's definitions, and its present and future tables.
      record WholeDatabase(String name) implements Target {}

      /// The same for the session's database.
      record CurrentDatabase() implements Target {}

      /// The same for all present and future databases, and the list of them.
      record AllDatabases() implements Target {}
    }

    /// Whether the grantee is PostgreSQL's name for all users. A role may have that name too.
    public boolean isForPublic() {
      return grantee.equalsIgnoreCase("public");
    }
  }

  /// GRANT or REVOKE of privileges on a schema or a database that are not needed, or never held.
  record VacuousGrant(boolean isRevoke) implements Control {}

  /// SHOW GRANTS FOR.
  record ShowGrants(String grantee) implements Control {}

  /// CHECK TABLE.
  record CheckTables(List<List<String>> tables) implements Control {}

  /// ANALYZE, of all tables if it names none.
  record Analyze(List<List<String>> tables) implements Control {}

  /// REINDEX INDEX or REINDEX TABLE.
  record Reindex(boolean isIndex, List<String> name) implements Control {}

  /// ALTER DATABASE or ALTER ROLE with SET or RESET.
  ///
  /// @param database empty for all
  /// @param role empty for all, and an empty text for the session's user
  record SetDefault(
      String command, Optional<String> database, Optional<String> role, SettingClause clause)
      implements Control {}

  /// A statement on a whole database.
  sealed interface OnDatabase extends Control {
    String name();
  }

  /// CREATE DATABASE, with messages about its options that have no effect.
  record CreateDatabase(String name, List<String> warnings, Optional<String> owner)
      implements OnDatabase {}

  /// ALTER DATABASE, which has an effect only with a new name.
  record AlterDatabase(String name, Optional<String> newName, Optional<String> owner)
      implements OnDatabase {}

  /// DROP DATABASE.
  record DropDatabase(String name, boolean ifExists) implements OnDatabase {}

  /// A statement that places data, in transactions of its own.
  sealed interface OnPlacement extends Control {}

  /// CREATE TABLESPACE.
  ///
  /// @param survive the value of the option: "none", "node" or "region"
  record CreateTablespace(String name, boolean ifNotExists, List<String> regions, String survive)
      implements OnPlacement {}

  /// DROP TABLESPACE.
  record DropTablespace(String name, boolean ifExists) implements OnPlacement {}

  /// ALTER TABLE ... SET TABLESPACE.
  record SetTablespace(List<String> table, String tablespace) implements OnPlacement {}

  /// ALTER TABLE ... SET (replicated).
  record SetReplicated(List<String> table, boolean isReplicated) implements OnPlacement {}
}
