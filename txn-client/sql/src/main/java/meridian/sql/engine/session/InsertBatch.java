package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Runs the INSERT statements of a driver's batch together, so that they share their round trips.
///
/// While the driver says that [more statements follow][#expectMore], an INSERT that can only store
/// one row or fail is queued, and answered at once. The queue runs before any other statement of
/// the transaction, and its error aborts the transaction like that of a deferred constraint.
public final class InsertBatch {
  private static final int ROWS_MAX = 5_000;
  private static final int BYTES_MAX = 8 << 20;

  private final Environment environment;
  private final Transactions transactions;
  private final List<Arguments> queue = new ArrayList<>();
  private long bytes;
  private boolean expectsMore;
  private int withdrawn;

  /// The batch's previous statement. Its first run has checked its definitions.
  private @Nullable Prepared previous;

  InsertBatch(Environment environment, Transactions transactions) {
    this.environment = environment;
    this.transactions = transactions;
  }

  /// Says whether another statement of the batch will follow the next one.
  public void expectMore(boolean more) {
    expectsMore = more;
    withdrawn = 0;
  }

  /// Returns how many of the last answers the latest error has made untrue. They begin with that of
  /// the statement that has failed.
  public int withdrawn() {
    return withdrawn;
  }

  /// @param alone runs the portal's statement by itself
  StatementResult execute(Portal portal, Supplier<StatementResult> alone) {
    Prepared statement = portal.binding().statement();
    if (!queue.isEmpty() && undoesQueue(statement.request)) {
      queue.clear();
    }
    if (!statement.equals(previous) || !canQueue(statement)) {
      flush(portal, 0);
      previous = expectsMore ? statement : null;
      return alone.get();
    }
    bytes = (queue.isEmpty() ? 0 : bytes) + portal.binding().arguments().bytes();
    queue.add(portal.binding().arguments());
    if (!expectsMore || queue.size() == ROWS_MAX || bytes >= BYTES_MAX) {
      flush(portal, 1);
    }
    previous = expectsMore ? statement : null;
    return StatementResult.of("INSERT", 1);
  }

  private boolean undoesQueue(Request request) {
    return transactions.block().orElseThrow().hasFailed
        || request instanceof Request.RollbackTo
        || (request instanceof Request.End end && !end.commits());
  }

  private boolean canQueue(Prepared statement) {
    return transactions.isExplicit()
        && statement.request instanceof Request.Data
        && !environment.settings.allowsPieces(Setting.LARGE_CHANGES)
        && transactions.bind(statement::plan).insertsOneRow();
  }

  /// @param unanswered how many statements at the end of the queue have no answer yet
  private void flush(Portal portal, int unanswered) {
    Prepared statement = previous;
    if (queue.isEmpty() || statement == null) {
      return;
    }
    List<Arguments> all = List.copyOf(queue);
    queue.clear();
    portal.copiedBytes += bytes;
    try {
      var _ =
          environment.awaitingLocks(
              () ->
                  transactions.write(
                      portal, true, false, running -> insert(statement, all, running)));
    } catch (SqlError failed) {
      withdrawn = all.size() - unanswered - (int) failed.row().orElse(1) + 1;
      throw failed;
    }
  }

  private static StatementResult insert(Prepared statement, List<Arguments> all, Running running) {
    PreparedQuery plan = statement.plan(running);
    if (!plan.insertsOneRow()) {
      throw SqlState.SERIALIZATION_FAILURE.error(
          "another session has just changed the table: try again");
    }
    return plan.insertEach(
        all.stream().map(one -> one.as(plan.parameterTypes(), running)).toList(),
        running,
        running.memory());
  }
}
