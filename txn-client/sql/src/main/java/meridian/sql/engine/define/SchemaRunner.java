package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.model.Key;
import meridian.sql.engine.Definer;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.table.Backfill;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// Runs schema changes in a session.
public final class SchemaRunner {
  private SchemaRunner() {}

  /// @param statement a [SchemaStatement] or a [Statement.Expiry]
  public static StatementResult run(Statement statement, Definer definer) {
    Begun begun = definer.step(step -> begin(statement, step, !definer.isInTransaction()));
    if (begun.result.isPresent()) {
      return begun.result.get();
    }
    try {
      new OnlineChange(statement, definer).run();
    } catch (SqlError failed) {
      throw RowWorker.explained(failed, begun.change);
    }
    return StatementResult.of(begun.change.command());
  }

  /// @param result empty if nothing has been done, because the change takes several steps
  private record Begun(SchemaChange change, Optional<StatementResult> result) {}

  private static Begun begin(Statement statement, Definer.Step step, boolean mayTakeSteps) {
    SchemaChange change = change(statement, step);
    change.notices().forEach(notice -> step.notice("NOTICE", notice));
    if (mayTakeSteps && OnlineChange.suits(change, step)) {
      return new Begun(change, Optional.empty());
    }
    OptionalLong filled = new RowWorker(step).apply(change);
    // PostgreSQL reports a new table with rows as the query that has filled it.
    boolean isQuery = filled.isPresent() && statement instanceof SchemaStatement.CreateFromQuery;
    return new Begun(
        change,
        Optional.of(
            isQuery
                ? StatementResult.of("SELECT", filled.getAsLong())
                : StatementResult.of(change.command())));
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

  static boolean exceeds(Definer.Step step, long table, int limit) {
    if (step.catalog().stored().table(table).isEmpty()) {
      return false;
    }
    var rows = new Backfill(step.catalog().table(table), step);
    Key from = Key.EMPTY;
    for (int count = 0; count <= limit; ) {
      List<StoredRow> page = rows.page(from, Math.min(Batches.SIZE, limit + 1 - count));
      if (page.isEmpty()) {
        return false;
      }
      count += page.size();
      from = rows.key(page.getLast()).next();
    }
    return true;
  }
}
