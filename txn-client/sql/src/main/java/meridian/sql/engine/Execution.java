package meridian.sql.engine;

import java.util.List;
import java.util.function.Supplier;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Sequences;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SettingClause;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The [Context] of a running statement, through which a routine runs further statements.
public interface Execution extends StorageContext, Sequences.Owner {
  /// Starts a nested statement, which has been prepared for the present [#catalog].
  ///
  /// @param isVolatile whether it sees all changes so far, and may make its own. Otherwise it sees
  ///   what the calling statement sees.
  /// @param memory a part of [#memory], which the caller closes when it has read enough
  StatementResult run(
      PreparedQuery statement,
      List<@Nullable Object> parameters,
      boolean isVolatile,
      Memory memory);

  /// The memory of the outermost statement.
  Memory memory();

  /// Starts a nested statement of any kind, as a volatile function does.
  StatementResult execute(String sql, List<Type<?>> types, List<@Nullable Object> parameters);

  /// Whether an open cursor of the session, or a statement that has not ended, uses a table.
  boolean isInUse(long table);

  /// Runs some work, during which a nested statement has not ended.
  <T> T whileOpen(PreparedQuery statement, Supplier<T> work);

  /// Whether other statements of the client share the transaction.
  boolean isInBlock();

  /// Runs some work, and undoes its changes if it throws.
  <T> T subtransaction(Supplier<T> work);

  /// Runs some work with other values of settings.
  void withSettings(List<SettingClause> assignments, Runnable work);

  /// Sends a message with a severity such as `NOTICE` to the client.
  void notice(String severity, SqlError message);

  static Execution of(Context context) {
    if (context instanceof Execution execution) {
      return execution;
    }
    throw SqlError.unsupported("calling a routine here", "call it in a statement");
  }
}
