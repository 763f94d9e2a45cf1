package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.bind.Variables;
import meridian.sql.engine.pieces.DividedChange;
import meridian.sql.engine.pieces.Obstacles;
import meridian.sql.engine.pieces.TooLarge;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import org.jspecify.annotations.Nullable;

/// Implements `meridian.large_changes = pieces`. A statement that proves large commits the open
/// transaction, runs in transactions of its own, and leaves a new one open.
record LargeChanges(Environment environment, Transactions transactions, Portal portal) {
  /// A statement that scans no more than this many steps' rows stays atomic.
  private static final int ATOMIC_STEPS = 4;

  private static final String REMEDY =
      "SET meridian.large_changes = pieces lets a statement commit in several transactions";

  private static final String UNKNOWN_OUTCOME = "08007";

  /// Runs a query or a change.
  ///
  /// @param whole runs it in one transaction
  StatementResult change(
      Prepared statement,
      Function<Running, List<@Nullable Object>> parameters,
      Supplier<StatementResult> whole) {
    if (!(((Request.Data) statement.request).parsed().statement() instanceof Statement.Change text
        && (text.action() instanceof Statement.Update
            || text.action() instanceof Statement.Delete))) {
      return whole.get();
    }
    Function<StorageContext, Binder.BoundCommand> binding =
        context ->
            new Binder(context.catalog(), context, statement.parameterTypes(), Variables.NONE)
                .command(text);
    if (allowsPieces()) {
      Optional<StatementResult> small = ifSmall(whole);
      if (small.isPresent()) {
        return small.get();
      }
      // The attempt may have ended before it has checked its definitions.
      var _ = transactions.currentPlan(statement::plan, portal);
      if (obstacle(binding).isEmpty()) {
        var change = new DividedChange(binding, transactions.planning(), environment.steps);
        return outsideBlock(() -> inPieces(change, parameters));
      }
    }
    return withHint(
        whole,
        () ->
            obstacle(binding)
                .map(
                    "It cannot run in pieces, because %s: change the rows with several statements"
                        ::formatted)
                .orElse(REMEDY));
  }

  /// Runs a utility statement. Outside a transaction, a schema change takes steps anyway.
  StatementResult utility(Statement statement, Supplier<StatementResult> run) {
    if (transactions.block().isEmpty()
        || !(statement instanceof SchemaStatement)
        || statement instanceof SchemaStatement.CreateFromQuery
        || statement instanceof SchemaStatement.Refresh) {
      return run.get();
    }
    return allowsPieces()
        ? ifSmall(run).orElseGet(() -> outsideBlock(run))
        : withHint(run, () -> REMEDY);
  }

  private boolean allowsPieces() {
    return environment.settings.allowsPieces(Setting.LARGE_CHANGES);
  }

  private Optional<String> obstacle(Function<StorageContext, Binder.BoundCommand> binding) {
    Planning context = transactions.planning();
    return Obstacles.find(binding.apply(context).command(), context.catalog().stored());
  }

  /// Returns empty if the statement is too large, and has had no effect.
  private Optional<StatementResult> ifSmall(Supplier<StatementResult> whole) {
    try {
      return Optional.of(
          portal.cost.limitingScans((long) ATOMIC_STEPS * environment.steps.rows(), whole));
    } catch (RuntimeException failed) {
      if (TooLarge.explains(failed)) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  /// Adds a hint to the error of work that is too large for its transaction.
  StatementResult withHint(Supplier<StatementResult> whole, Supplier<String> hint) {
    try {
      return whole.get();
    } catch (SqlError | MeridianException failed) {
      throw TooLarge.explains(failed)
          ? translated(failed).with(SqlError.Part.HINT, hint.get())
          : failed;
    }
  }

  private StatementResult outsideBlock(Supplier<StatementResult> work) {
    if (transactions.block().isEmpty()) {
      return work.get();
    }
    return transactions.suspended(
        portal,
        () -> {
          try {
            return work.get();
          } catch (SqlError | MeridianException failed) {
            throw unfinished("the earlier statements have been committed", failed);
          }
        });
  }

  private StatementResult inPieces(
      DividedChange change, Function<Running, List<@Nullable Object>> parameters) {
    long changed = 0;
    try {
      while (true) {
        environment.steps.advance("changing rows", changed);
        DividedChange.Done piece = nextPiece(change, parameters);
        changed += piece.result().count();
        if (!change.advance(piece)) {
          return StatementResult.of(piece.result().command(), changed);
        }
      }
    } catch (SqlError | MeridianException failed) {
      throw changed == 0
          ? failed
          : unfinished("the changes of " + changed + " rows have been committed", failed);
    }
  }

  /// An unknown outcome ends the statement, so that no piece is applied twice.
  private DividedChange.Done nextPiece(
      DividedChange change, Function<Running, List<@Nullable Object>> parameters) {
    while (true) {
      try {
        // A wait for an advisory lock must repeat only this piece.
        return environment.awaitingLocks(
            () ->
                transactions.write(
                    portal,
                    true,
                    false,
                    running -> change.run(parameters.apply(running), running)));
      } catch (SqlError | MeridianException failed) {
        boolean isConflict =
            translated(failed).state().equals(SqlState.SERIALIZATION_FAILURE.code());
        if (!(isConflict || TooLarge.explains(failed)) || !change.shrink()) {
          throw failed;
        }
      }
    }
  }

  private SqlError unfinished(String committed, RuntimeException failure) {
    return unfinished("the statement", committed, translated(failure));
  }

  /// Returns an error that no framework takes for a rollback, which it would answer with a retry.
  static SqlError unfinished(String subject, String committed, SqlError cause) {
    var error =
        new SqlError(
            cause.state().equals(UNKNOWN_OUTCOME)
                ? UNKNOWN_OUTCOME
                : SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.code(),
            subject + " is unfinished, and " + committed + ": " + cause.getMessage());
    cause.part(SqlError.Part.DETAIL).ifPresent(detail -> error.with(SqlError.Part.DETAIL, detail));
    error.initCause(cause);
    return error;
  }

  private SqlError translated(RuntimeException failure) {
    return failure instanceof MeridianException ofStore
        ? StoreErrors.translated(ofStore, environment.catalogs.cached())
        : (SqlError) failure;
  }
}
