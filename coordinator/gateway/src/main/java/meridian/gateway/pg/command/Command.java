package meridian.gateway.pg.command;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.sql.copy.CopyOptions;
import meridian.sql.syntax.Node;

/// A parsed statement.
public sealed interface Command {
  /// A statement for the SQL engine.
  record Sql(EngineStatement statement) implements Command {
    public Sql(List<Node> nodes) throws SQLException {
      this(EngineStatement.of(nodes));
    }
  }

  record Empty() implements Command {}

  record Begin(String tag, List<Assignment> modes) implements Command {}

  record End(boolean commits, boolean chains) implements Command {}

  record Savepoint(String name) implements Command {}

  record Release(String name) implements Command {}

  record RollbackTo(String name) implements Command {}

  /// SET or RESET.
  record Assign(String tag, List<Assignment> assignments) implements Command {}

  /// SET TRANSACTION SNAPSHOT.
  record ImportSnapshot(String id) implements Command {}

  /// A SELECT that calls `set_config`.
  ///
  /// @param result the query with each call replaced by its value
  /// @param arguments the SELECT that has the calls, with two more columns for each: the name, and
  ///   whether it is local
  /// @param positions the column of each call, from 0
  /// @param isInWith whether that SELECT is the first WITH query of `result`, and has nothing but
  ///   calls
  record SetConfig(
      List<Node> result, List<Node> arguments, List<Integer> positions, boolean isInWith)
      implements Command {}

  /// LOCK TABLE in ACCESS SHARE mode.
  ///
  /// @param probes for each table, a query that fails unless the table exists
  record Lock(List<List<Node>> probes) implements Command {}

  record ResetAll() implements Command {}

  record Show(String name) implements Command {}

  record ShowAll() implements Command {}

  record DiscardAll() implements Command {}

  record Listen(String channel) implements Command {}

  /// UNLISTEN of the named channel, or of all if `channel` is empty.
  record Unlisten(Optional<String> channel) implements Command {}

  /// @param query the equivalent call of `pg_notify`
  record Notify(List<Node> query) implements Command {}

  /// A command that resets state which sessions here never have, such as DISCARD TEMP. Connection
  /// pools send these.
  record NoOp(String tag) implements Command {}

  record Prepare(String name, List<List<Node>> types, List<Node> statement) implements Command {}

  record Execute(String name, List<Node> arguments) implements Command {}

  /// DEALLOCATE of the named prepared statement, or of all if `name` is empty.
  record Deallocate(Optional<String> name) implements Command {}

  record Declare(String name, boolean isHeld, EngineStatement query) implements Command {}

  /// FETCH or MOVE.
  record Fetch(String name, long count, boolean returnsRows) implements Command {}

  /// CLOSE of the named cursor, or of all if `name` is empty.
  record Close(Optional<String> name) implements Command {}

  /// COPY into or out of a table.
  ///
  /// @param columns the columns to copy; empty for all stored columns
  record CopyTable(boolean isIn, List<String> table, List<String> columns, CopyOptions options)
      implements Command {}

  record CopyQuery(EngineStatement query, CopyOptions options) implements Command {}
}
