package meridian.sql.syntax;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import meridian.model.Access;

/// A statement without expressions, which the session executes instead of H2.
public sealed interface Control extends Statement {
  /// BEGIN or START TRANSACTION.
  ///
  /// @param isStronger whether it asks for a level above READ COMMITTED
  record Begin(boolean isReadOnly, boolean isStronger) implements Control {}

  /// COMMIT or END.
  record Commit() implements Control {}

  /// ROLLBACK or ABORT.
  record Rollback() implements Control {}

  /// SAVEPOINT.
  record Savepoint(String name) implements Control {}

  /// ROLLBACK TO SAVEPOINT.
  record RollbackTo(String name) implements Control {}

  /// RELEASE SAVEPOINT.
  record Release(String name) implements Control {}

  /// DO, with the text of its block.
  record Do(String body) implements Control {}

  /// SET AUTOCOMMIT.
  record SetAutoCommit(boolean isOn) implements Control {}

  /// SET READS, with the text that follows.
  record SetReads(String level) implements Control {}

  /// SET CONSTRAINTS, of all if it names none.
  record SetConstraints(List<List<String>> names, boolean defers) implements Control {}

  /// SHOW READS.
  record ShowReads() implements Control {}

  /// SET of `lock_timeout`, `meridian.read_committed` or `meridian.large_changes`, in lower case.
  record SetLocking(String name, String value) implements Control {}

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

  /// A statement on a whole database.
  sealed interface OnDatabase extends Control {
    String name();
  }

  /// CREATE DATABASE, with messages about its options that have no effect.
  record CreateDatabase(String name, List<String> warnings) implements OnDatabase {}

  /// ALTER DATABASE, which has an effect only with a new name.
  record AlterDatabase(String name, Optional<String> newName) implements OnDatabase {}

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

  /// SET of `meridian.home` or `default_tablespace`, in lower case; the value may be empty.
  record SetPlacement(String name, String value) implements Control {}

  /// RESTART WITH, of a sequence or of a table's identity column.
  ///
  /// @param column empty if the name is that of the sequence
  record Restart(List<String> name, Optional<String> column, BigInteger next) implements Control {}
}
