package meridian.sql;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import meridian.client.PermanentException;
import meridian.client.StatementScope;
import meridian.client.Transaction;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.AlterTableSplitter;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.DdlBatching;
import meridian.sql.h2.Engine;
import meridian.sql.h2.PieceObstacles;
import meridian.sql.h2.TablePieces;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.StatementText;
import org.h2.value.ValueNull;

/// Implements `meridian.large_changes = pieces`. A change that proves large commits the open
/// transaction, runs in transactions of its own, and begins a new one.
public final class LargeChanges {
  private static final String TOO_LARGE = "54000";

  /// A statement that scans no more than this many steps' rows stays atomic.
  private static final int ATOMIC_STEPS = 4;

  private final Engine engine;
  private final UserTransaction transaction;
  private final LockSettings settings;
  private final StatementPlanner planner;

  LargeChanges(
      Engine engine, UserTransaction transaction, LockSettings settings, StatementPlanner planner) {
    this.planner = planner;
    this.engine = engine;
    this.transaction = transaction;
    this.settings = settings;
  }

  /// Runs a statement, and returns the result of each piece.
  ///
  /// @param execution runs it once through [SqlSession#execute]
  /// @param count gives the number of rows that an execution has changed
  public <T> List<T> run(
      ClassifiedStatement plan, SqlSession.Work<T> execution, ToLongFunction<T> count)
      throws SQLException {
    if (!settings.allowsPieces() || transaction.isReplaying() || !isOfDivisibleKind(plan)) {
      return List.of(whole(plan, execution));
    }
    Optional<T> small = atomically(execution);
    if (small.isPresent()) {
      return List.of(small.get());
    }
    if (changesSchema(plan)) {
      return transaction.suspended(() -> List.of(execution.run()));
    }
    // The attempt has brought the catalog up to date, so that no new trigger is overlooked.
    if (obstacle(plan).isPresent()) {
      return List.of(whole(plan, execution));
    }
    Instant start = engine.time().start().orElseGet(Instant::now);
    return transaction.suspended(
        () -> engine.time().sharing(start, () -> inPieces(execution, count)));
  }

  private <T> T whole(ClassifiedStatement plan, SqlSession.Work<T> execution) throws SQLException {
    try {
      return execution.run();
    } catch (SQLException failed) {
      throw isTooLarge(failed) && plan.kind() != ClassifiedStatement.Kind.QUERY
          ? withRemedy(plan, failed)
          : failed;
    }
  }

  /// Runs the actions of one ALTER TABLE. Once one has run in pieces, the failure of a later one
  /// leaves the statement unfinished.
  public <T> T runActions(SqlSession.Work<T> actions) throws SQLException {
    long before = transaction.suspensions();
    try {
      return actions.run();
    } catch (SQLException failed) {
      throw transaction.suspensions() == before || failed instanceof Unfinished
          ? failed
          : unfinished("its earlier steps have been committed", failed);
    }
  }

  /// Splits ADD COLUMN into statements that can each run in pieces. Returns none if there is
  /// nothing to split.
  public List<String> stepsOfNewColumn(StatementText sql) throws SQLException {
    return AlterTableSplitter.ofNewColumn(
        sql,
        () ->
            alteredTable(sql)
                // The UPDATE would fire them.
                .filter(
                    table ->
                        new RoutineCatalog(engine.catalog()).triggersOf(table.name()).isEmpty())
                .map(
                    table ->
                        table.columns().stream()
                            .filter(column -> column.onUpdate().isPresent())
                            .map(ColumnDefinition::name)
                            .toList()));
  }

  private Optional<TableDefinition> alteredTable(StatementText sql) throws SQLException {
    transaction.refreshCatalog();
    planner.loadFor(sql);
    return engine
        .plan(sql, number -> ValueNull.INSTANCE)
        .translation()
        .definition()
        .flatMap(bound -> engine.catalog().table(bound.subject()));
  }

  /// Whether fewer rows would fit, which does not help a single key or value.
  private static boolean isTooLarge(SQLException failed) {
    return TOO_LARGE.equals(failed.getSQLState())
        && !(SqlErrorTranslator.store(failed).orElse(null) instanceof PermanentException limit
            && !limit.isTransactionTooLarge());
  }

  private static boolean changesSchema(ClassifiedStatement plan) {
    return (plan.kind() == ClassifiedStatement.Kind.DEFINITION
            && !plan.createsTable()
            && !plan.hasAction(SchemaAction.Materialize.class))
        || SchemaChanges.isTruncate(plan);
  }

  /// Outside a transaction, a schema change runs in steps anyway.
  private boolean isOfDivisibleKind(ClassifiedStatement plan) throws SQLException {
    return changesSchema(plan)
        ? transaction.isOpen() || !transaction.isAutoCommit()
        : PieceObstacles.isUpdateOrDelete(plan);
  }

  /// Returns the reason why an UPDATE or DELETE cannot be divided, if there is one.
  private Optional<String> obstacle(ClassifiedStatement plan) throws SQLException {
    planner.load(Extent.WHOLE); // a function may use any table
    return PieceObstacles.find(
        engine, engine.isCurrent(plan) ? plan : engine.plan(plan.text(), _ -> ValueNull.INSTANCE));
  }

  private SQLException withRemedy(ClassifiedStatement plan, SQLException tooLarge)
      throws SQLException {
    Optional<String> obstacle =
        PieceObstacles.isUpdateOrDelete(plan) ? obstacle(plan) : Optional.empty();
    if (obstacle.isPresent()) {
      return withHint(
          tooLarge,
          "it cannot run in pieces, because "
              + obstacle.get()
              + ": change the rows with several statements");
    }
    boolean helps =
        !settings.allowsPieces()
            && (isOfDivisibleKind(plan) || !stepsOfNewColumn(plan.text()).isEmpty());
    return helps
        ? withHint(
            tooLarge,
            "SET meridian.large_changes = pieces lets a statement commit in several transactions")
        : tooLarge;
  }

  private static SQLException withHint(SQLException tooLarge, String hint) {
    return new SQLException(tooLarge.getMessage() + "; " + hint, TOO_LARGE, tooLarge);
  }

  /// Returns empty if the statement is too large, and has had no effect.
  private <T> Optional<T> atomically(SqlSession.Work<T> execution) throws SQLException {
    Optional<StatementScope> reads = transaction.forStatement().map(Transaction::beginStatement);
    try {
      return Optional.of(
          engine
              .existingRows()
              .limited(
                  (long) ATOMIC_STEPS * engine.steps().rows(),
                  ATOMIC_STEPS * DdlBatching.BYTES,
                  execution::run));
    } catch (SQLException failed) {
      if (!isTooLarge(failed)) {
        throw failed;
      }
      // The abandoned scan would make the transaction conflict with every writer.
      reads.ifPresent(
          scope -> scope.restart(range -> SqlKeyLayout.tableOf(range.start()).isPresent()));
      return Optional.empty();
    }
  }

  private <T> List<T> inPieces(SqlSession.Work<T> execution, ToLongFunction<T> count)
      throws SQLException {
    var results = new ArrayList<T>();
    long changed = 0;
    try (var pieces = new TablePieces(engine)) {
      do {
        engine.steps().advance("changing rows", changed);
        results.add(nextPiece(pieces, execution));
        changed += count.applyAsLong(results.getLast());
      } while (pieces.advance());
      return results;
    } catch (SQLException failed) {
      throw changed == 0
          ? failed
          : unfinished("the changes of " + changed + " rows have been committed", failed);
    }
  }

  /// An unknown outcome ends the statement, so that no piece is applied twice.
  private static <T> T nextPiece(TablePieces pieces, SqlSession.Work<T> execution)
      throws SQLException {
    while (true) {
      try {
        return execution.run();
      } catch (SQLException failed) {
        if (!(isTooLarge(failed) || "40001".equals(failed.getSQLState())) || !pieces.shrink()) {
          throw failed;
        }
      }
    }
  }

  /// Returns an error that no framework takes for a rollback, which it would answer with a retry.
  static SQLException unfinished(String committed, SQLException cause) {
    return new Unfinished(committed, cause);
  }

  /// The failure of a statement of which a part has been committed.
  private static final class Unfinished extends SQLException {
    private static final long serialVersionUID = 1;

    Unfinished(String committed, SQLException cause) {
      super(
          "the statement is unfinished, and " + committed + ": " + cause.getMessage(),
          "08007".equals(cause.getSQLState()) ? "08007" : "55000",
          cause);
    }
  }
}
