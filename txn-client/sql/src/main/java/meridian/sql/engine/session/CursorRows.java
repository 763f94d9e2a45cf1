package meridian.sql.engine.session;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.model.Key;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The rows of a cursor. DECLARE may compute them all at once, whereas PostgreSQL computes and
/// locks each when it is fetched. An error therefore waits for the FETCH that reaches it.
///
/// PostgreSQL skips a row of FOR UPDATE that its own transaction has changed before the FETCH. Such
/// a FETCH is refused, because a LIMIT or a join would then need other rows.
final class CursorRows {
  /// What a locked row takes beside its key.
  private static final int LOCK_BYTES = 120;

  /// The first and the last row of the result to which a locked row contributes.
  private record Span(long first, long last) {}

  private final boolean isInBlock;
  private final boolean isHeld;
  private final Map<Key, Span> locked = new HashMap<>();
  private boolean isDeclared;
  private boolean locksLast;
  private long lockedRows;
  private long computedRows;
  private long fetchedRows;

  /// The first row of the result that a change may concern.
  private long firstChanged = Long.MAX_VALUE;

  private @Nullable SqlError error;

  CursorRows(boolean isInBlock, boolean isHeld) {
    this.isInBlock = isInBlock;
    this.isHeld = isHeld;
  }

  /// Starts the query. Its rows end before the first error.
  StatementResult compute(PreparedQuery query, List<@Nullable Object> parameters, Running running) {
    locksLast = query.locksLast();
    running.cursor = Optional.of(this);
    Batches rows =
        unlessFailing(
            () -> query.run(parameters, running, running.memory()), _ -> List.of(), running);
    Batches counted =
        max -> {
          List<@Nullable Object[]> batch =
              error == null ? unlessFailing(() -> rows.next(max), List.of(), running) : List.of();
          computedRows += batch.size();
          return batch;
        };
    return new StatementResult("SELECT", query.result(), counted, 0);
  }

  private <T> T unlessFailing(Supplier<T> work, T otherwise, Running running) {
    try {
      return work.get();
    } catch (SqlError failed) {
      // These classes concern the transaction or the server, rather than a row.
      if (!(isInBlock || isDeclared) || failed.state().matches("(08|0A|25|28|40|5.|XX)...")) {
        throw failed;
      }
      if (isHeld) {
        throw SqlError.unsupported(
            "WITH HOLD for a query that fails (" + failed.getMessage() + ")", "correct the query");
      }
      error = failed;
      running.state.attempt.ifPresent(attempt -> attempt.addFailure(failed.state()));
      return otherwise;
    }
  }

  /// Notes the rows that FOR UPDATE has locked for one row of its input.
  void addLocked(List<Key> rows) {
    var span = new Span(lockedRows, lockedRows);
    rows.forEach(row -> locked.merge(row, span, (old, _) -> new Span(old.first(), span.last())));
    lockedRows++;
  }

  long bytes() {
    return locked.keySet().stream().mapToLong(key -> LOCK_BYTES + key.unsafeBytes().length).sum();
  }

  void observeChange(Supplier<Key> row) {
    Span span = locked.isEmpty() ? null : locked.get(row.get());
    if (span == null) {
      return;
    }
    if (!locksLast || lockedRows != computedRows) {
      firstChanged = 0;
    } else if (span.last() >= fetchedRows) {
      firstChanged = Math.min(firstChanged, span.first());
    }
  }

  /// Returns the result from which FETCH reads.
  StatementResult deliver(StatementResult computed) {
    isDeclared = true;
    Batches rows =
        max -> {
          List<@Nullable Object[]> batch = computed.rows().next(max);
          if (batch.isEmpty() && error != null) {
            throw error;
          }
          fetchedRows += batch.size();
          if (!batch.isEmpty() && fetchedRows > firstChanged) {
            throw SqlError.unsupported(
                "fetching a row with FOR UPDATE that this transaction has changed since DECLARE",
                "change a row after it has been fetched, or declare the cursor again");
          }
          return batch;
        };
    return new StatementResult(computed.command(), computed.fields(), rows, 0);
  }
}
