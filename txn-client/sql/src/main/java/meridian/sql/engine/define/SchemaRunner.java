package meridian.sql.engine.define;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.model.ErrorReason;
import meridian.model.Limits;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.engine.Definer;
import meridian.sql.engine.Execution;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// Runs a schema change in a session: in one transaction if its tables are small or a transaction
/// is open, and otherwise in stages.
public final class SchemaRunner {
  /// @param rest what remains to be done after the first transaction
  private record Begun(StatementResult result, Runnable rest) {}

  /// The classes of SQLSTATEs that the values in a table can cause.
  private static final Set<String> ERRORS_OF_ROWS = Set.of("22", "23", "P0");

  private final Statement statement;
  private final Definer definer;
  private int rowsMax;
  private boolean mayRenumber = true;

  private SchemaRunner(Statement statement, Definer definer) {
    this.statement = statement;
    this.definer = definer;
    this.rowsMax = definer.steps().rows();
  }

  /// @param statement a [SchemaStatement], [Statement.Expiry], [Control.Reindex] or
  ///   [Control.OnPlacement]
  public static StatementResult run(Statement statement, Definer definer) {
    if (statement instanceof Control.OnPlacement placement) {
      return new PlacementStatements(definer).run(placement);
    }
    var runner = new SchemaRunner(statement, definer);
    try {
      Begun begun = runner.begin();
      begun.rest().run();
      return begun.result();
    } catch (SqlError failed) {
      if (statement instanceof SchemaStatement.CreateIndex index
          && index.isConcurrent()
          && !definer.isInTransaction()
          && ERRORS_OF_ROWS.contains(failed.state().substring(0, 2))) {
        runner.abandonIndex(failed);
      }
      throw failed;
    }
  }

  /// As in PostgreSQL, an index that its rows have made fail stays as an invalid one.
  private void abandonIndex(SqlError cause) {
    try {
      var _ =
          definer.step(
              step ->
                  OnlineChange.addIndex(
                      step,
                      change(step),
                      index -> index.unfilled().with(IndexDeclaration.Status.ABANDONED)));
    } catch (SqlError | MeridianException failed) {
      cause.addSuppressed(failed); // The user needs the first error more than the invalid index.
    }
  }

  static BoundCatalog bound(Execution execution) {
    return ((SessionCatalog) execution.catalog()).bound();
  }

  private Begun begin() {
    try {
      Optional<Begun> cleared =
          statement instanceof SchemaStatement.Truncate
              ? definer.withKnownDefinitions(this::clear)
              : Optional.empty();
      return cleared.orElseGet(() -> definer.step(this::begin));
    } catch (PermanentException refused) {
      if (definer.isInTransaction() || !mayRenumber) {
        throw refused;
      }
      if (refused.isTransactionTooLarge()) {
        if (rowsMax == 0) {
          throw tooLarge();
        }
        rowsMax = 0; // Even few rows can be too many, if they have many indexes and copies.
      } else if (refused.errorReason() == ErrorReason.PERMISSION_DENIED
          && statement instanceof SchemaStatement.Truncate) {
        mayRenumber = false; // A user who may not change definitions can still delete the rows.
      } else {
        throw refused;
      }
      return begin();
    }
  }

  private static SqlError tooLarge() {
    return SqlState.PROGRAM_LIMIT_EXCEEDED.error(
        "this statement processes all rows in one transaction, and they exceed its limit of %d keys or 10 MiB: add a nullable column or an empty table, fill it in batches, and add its constraints afterwards",
        Limits.TXN_KEYS_MAX);
  }

  /// Runs TRUNCATE if it only deletes rows.
  private Optional<Begun> clear(Definer.Step step) {
    var _ = step.transaction();
    SchemaChange change = change(step);
    return Optional.of(change)
        .filter(_ -> change.after().equals(step.catalog().stored()))
        .map(_ -> begin(step, change));
  }

  private Begun begin(Definer.Step step) {
    return begin(step, change(step));
  }

  private Begun begin(Definer.Step step, SchemaChange change) {
    change
        .notices()
        .forEach(
            notice ->
                step.notice(notice.state().equals(Draft.WARNING) ? "WARNING" : "NOTICE", notice));
    StatementResult result = StatementResult.of(change.command());
    if (!definer.isInTransaction()) {
      var online = new OnlineChange(definer, this::change);
      if (change.work().size() == 1
          && change.work().getFirst() instanceof RowWork.Finish(long table, int index)) {
        return new Begun(result, () -> online.finish(new Part.Index(table, index)));
      }
      if (needsStages(change, step)) {
        return new Begun(
            result,
            statement instanceof SchemaStatement.CreateIndex && change.work().size() == 1
                ? online::createIndex
                : online::run);
      }
      if (rowsMax == 0 && !(statement instanceof SchemaStatement.Truncate)) {
        throw tooLarge();
      }
    }
    OptionalLong filled = new RowWorker(step).apply(change);
    // PostgreSQL reports a new table with rows as the query that has filled it.
    boolean isQuery = filled.isPresent() && statement instanceof SchemaStatement.CreateFromQuery;
    return new Begun(isQuery ? StatementResult.of("SELECT", filled.getAsLong()) : result, () -> {});
  }

  /// A table with guards may have shrunk since the statement was interrupted.
  private boolean needsStages(SchemaChange change, Definer.Step step) {
    return change.inPlace().isPresent()
        && change.work().stream()
            .flatMapToLong(work -> work.scanned().stream())
            .distinct()
            .mapToObj(step.catalog().stored()::table)
            .flatMap(Optional::stream)
            .anyMatch(
                table -> Guards.names(table).findAny().isPresent() || sizes(step).isLarge(table));
  }

  private SchemaChange change(Definer.Step step) {
    return SchemaChange.of(statement, bound(step), step, sizes(step));
  }

  private TableSizes sizes(Definer.Step step) {
    return new TableSizes(definer, step, rowsMax, mayRenumber);
  }
}
