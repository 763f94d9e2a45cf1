package meridian.sql.engine.define;

import java.util.OptionalLong;
import meridian.model.Key;
import meridian.sql.engine.Definer;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.table.Backfill;
import meridian.sql.syntax.Statement;

/// Runs schema changes in a session.
public final class SchemaRunner {
  private SchemaRunner() {}

  /// @param statement a [SchemaStatement] or a [Statement.Expiry]
  public static StatementResult run(Statement statement, Definer definer) {
    Done done =
        definer.step(
            step -> {
              SchemaChange change = change(statement, step);
              return new Done(change, new RowWorker(step).apply(change));
            });
    return done.result();
  }

  /// A change that has been made, and the number of rows that its query gave.
  private record Done(SchemaChange change, OptionalLong filled) {
    /// PostgreSQL reports a new table with rows as the query that filled it.
    StatementResult result() {
      return filled.isPresent() && change.command().startsWith("CREATE")
          ? StatementResult.of("SELECT", filled.getAsLong())
          : StatementResult.of(change.command());
    }
  }

  static SchemaChange change(Statement statement, Definer.Step step) {
    return SchemaChange.of(
        statement,
        catalog(step).bound(),
        step,
        (table, rows) -> exceeds(step, table.number(), rows));
  }

  static SessionCatalog catalog(Definer.Step step) {
    return (SessionCatalog) step.catalog();
  }

  static boolean exceeds(Definer.Step step, long table, int rows) {
    return catalog(step).stored().table(table).isPresent()
        && new Backfill(step.catalog().table(table), step).page(Key.EMPTY, rows + 1).size() > rows;
  }
}
