package meridian.jdbc;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.Field;
import org.postgresql.core.Query;
import org.postgresql.core.Tuple;

/// One execution of a statement, from its `execute` call to its last row. It carries to the
/// [Executor] what pgjdbc does not pass on.
final class Execution {
  private static final ScopedValue<Execution> CURRENT = ScopedValue.newInstance();

  /// The rows of RETURNING, if the caller has asked only for a count.
  record Returned(Query query, Field[] fields, List<Tuple> rows) {}

  /// Whether rows may be fetched on demand.
  final boolean mayStream;

  /// Zero for none.
  private final Duration timeout;

  /// Whether each fetch has the whole timeout, instead of what the earlier ones have left.
  private final boolean isTimedPerFetch;

  private Duration spent = Duration.ZERO;
  private volatile boolean isCancelled;
  private Optional<Returned> returned = Optional.empty();

  /// Whether the backend still holds rows of the result.
  boolean hasCursor;

  Execution(boolean mayStream, Duration timeout, boolean isTimedPerFetch) {
    this.mayStream = mayStream;
    this.timeout = timeout;
    this.isTimedPerFetch = isTimedPerFetch;
  }

  /// Returns the execution on whose behalf this thread calls pgjdbc. A statement that pgjdbc runs
  /// for itself, such as COMMIT, gets a new one.
  static Execution current() {
    return CURRENT.isBound() ? CURRENT.get() : new Execution(false, Duration.ZERO, false);
  }

  <T extends @Nullable Object> T call(ScopedValue.CallableOp<T, SQLException> pgjdbc)
      throws SQLException {
    return ScopedValue.where(CURRENT, this).call(pgjdbc);
  }

  void cancel() {
    isCancelled = true;
  }

  void beginFetch() {
    spent = isTimedPerFetch ? Duration.ZERO : spent;
  }

  void spend(Duration time) {
    spent = spent.plus(time);
  }

  /// Returns the time that the next request may take, or zero if it has no limit.
  ///
  /// @throws SQLException if the execution has been cancelled, or its time is up
  Duration timeLeft() throws SQLException {
    if (isCancelled) {
      throw new SQLException("canceling statement due to user request", "57014");
    }
    if (!timeout.isZero() && spent.compareTo(timeout) >= 0) {
      throw timedOut(timeout);
    }
    return timeout.isZero() ? timeout : timeout.minus(spent);
  }

  static SQLTimeoutException timedOut(Duration limit) {
    return new SQLTimeoutException(
        "canceling statement due to its timeout of " + limit.toMillis() + " ms", "57014");
  }

  void addReturned(Query query, Field[] fields, List<Tuple> rows) {
    Returned all = returned.orElseGet(() -> new Returned(query, fields, new ArrayList<>()));
    // The statements of a batch may return different columns, which no one result can hold.
    if (all.fields().length == fields.length) {
      all.rows().addAll(rows);
    }
    returned = Optional.of(all);
  }

  Optional<Returned> returned() {
    return returned;
  }
}
