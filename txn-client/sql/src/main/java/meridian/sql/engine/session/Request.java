package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import meridian.sql.copy.CopyOptions;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.TypeName;

/// A statement as a session sees it.
sealed interface Request {
  /// A text without a statement.
  record Empty() implements Request {}

  /// A query or a change.
  record Data(StatementParser.Parsed parsed) implements Request {}

  /// A schema change, or another statement of the shared parser.
  record Utility(Statement statement) implements Request {}

  /// The modes that BEGIN or SET TRANSACTION names, as values of their settings.
  record Modes(
      Optional<String> isolation, Optional<String> readOnly, Optional<String> deferrable) {}

  /// A statement that runs itself, also in a routine. A new one needs only a case in
  /// [RequestParser].
  non-sealed interface Action extends Request {
    /// Returns the columns of its result, unless it returns no rows.
    default Optional<List<Field>> fields() {
      return Optional.empty();
    }

    StatementResult run(Utilities.Host host);
  }

  /// The statements that a failed transaction accepts.
  sealed interface Recovery extends Request {}

  record Begin(String command, Modes modes) implements Request {}

  /// COMMIT or ROLLBACK.
  record End(boolean commits, boolean chains) implements Recovery {}

  record Savepoint(String name) implements Request {}

  record RollbackTo(String name) implements Recovery {}

  record Release(String name) implements Request {}

  record Prepare(String name, List<TypeName> types, Data statement) implements Request {}

  record Execute(String name, List<Expr> arguments) implements Request {}

  /// It has no name for ALL.
  record Deallocate(Optional<String> name) implements Request {}

  /// @param scrolls empty if it has neither SCROLL nor NO SCROLL
  record Declare(String name, Optional<Boolean> scrolls, boolean isHeld, Data query)
      implements Request {}

  /// FETCH or MOVE.
  ///
  /// @param count negative to go backward, or for ABSOLUTE to count from the end
  record Fetch(String cursor, Way way, long count, boolean isMove) implements Request {
    /// Whether it returns each row on its way, or only the one at which it arrives.
    enum Way {
      EACH,
      RELATIVE,
      ABSOLUTE
    }
  }

  /// It has no name for ALL.
  record Close(Optional<String> cursor) implements Request {}

  record DiscardAll() implements Request {}

  record Do(String body) implements Request {}

  record CopyIn(From.Table table, List<Expr.Name> columns, CopyOptions options)
      implements Request {}

  /// @param table absent if the query is the user's
  record CopyOut(
      Data query, Optional<List<String>> table, boolean listsColumns, CopyOptions options)
      implements Request {}
}
