package meridian.jdbc;

import static org.postgresql.core.QueryExecutor.QUERY_BOTH_ROWS_AND_STATUS;
import static org.postgresql.core.QueryExecutor.QUERY_DESCRIBE_ONLY;
import static org.postgresql.core.QueryExecutor.QUERY_FORWARD_CURSOR;
import static org.postgresql.core.QueryExecutor.QUERY_NO_RESULTS;
import static org.postgresql.core.QueryExecutor.QUERY_ONESHOT;
import static org.postgresql.core.QueryExecutor.QUERY_SUPPRESS_BEGIN;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLWarning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import meridian.sql.syntax.Lexer;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.Field;
import org.postgresql.core.ParameterList;
import org.postgresql.core.Query;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.ResultCursor;
import org.postgresql.core.ResultHandler;
import org.postgresql.core.ResultHandlerBase;
import org.postgresql.core.ResultHandlerDelegate;
import org.postgresql.core.TransactionState;
import org.postgresql.core.Tuple;
import org.postgresql.util.PSQLException;

/// Stands between pgjdbc's statements and its protocol. It applies timeouts, streams results also
/// outside a transaction, keeps the rows of RETURNING, and makes a batch one transaction.
final class Executor implements Proxies.Handler {
  private static final Set<String> TRANSACTION_VERBS =
      Set.of("BEGIN", "START", "COMMIT", "END", "ROLLBACK", "ABORT");

  private final QueryExecutor protocol;
  private final EmbeddedBackend backend;

  /// How long a batch is repeated after conflicts, as the client repeats a single statement.
  private final Duration retryTime;

  /// Keeps other threads' statements out of a batch's transaction.
  private final ReentrantLock lock = new ReentrantLock();

  private volatile @Nullable Execution running;

  /// Limits every request, or is zero.
  volatile Duration networkTimeout = Duration.ZERO;

  private interface Request {
    void send() throws SQLException;
  }

  Executor(QueryExecutor protocol, EmbeddedBackend backend, Duration retryTime) {
    this.protocol = protocol;
    this.backend = backend;
    this.retryTime = retryTime;
  }

  @Override
  public @Nullable Object invoke(Method method, Object[] given) throws SQLException {
    if (!method.getName().equals("execute") && !method.getName().equals("fetch")) {
      return Proxies.delegate(method, protocol, given);
    }
    Execution execution = Execution.current();
    lock.lock();
    try {
      running = execution;
      switch (given[0]) {
        case Query[] batch ->
            batch(
                execution,
                batch,
                (ParameterList[]) given[1],
                (ResultHandler) given[2],
                (int) given[5]);
        case Query query ->
            execute(
                execution,
                query,
                (ParameterList) given[1],
                (ResultHandler) given[2],
                (int) given[3],
                (int) given[4],
                (int) given[5]);
        default ->
            fetch(execution, (ResultCursor) given[0], (ResultHandler) given[1], (int) given[2]);
      }
      return null;
    } finally {
      running = null;
      lock.unlock();
    }
  }

  /// Ends an execution now if it is running, and otherwise at its next fetch.
  @SuppressWarnings("ReferenceEquality")
  void cancel(Execution execution) {
    execution.cancel();
    if (running == execution) {
      backend.cancel();
    }
  }

  /// Frees the snapshots of closed results, which pgjdbc would keep until the next statement.
  void releaseCursors() throws SQLException {
    command("");
  }

  private void execute(
      Execution execution,
      Query query,
      @Nullable ParameterList values,
      ResultHandler handler,
      int rowsMax,
      int fetchRows,
      int flags)
      throws SQLException {
    boolean keepsReturned = keepsReturned(query, flags);
    boolean streams =
        execution.mayStream
            && query.getSubqueries() == null
            && (flags & (QUERY_NO_RESULTS | QUERY_BOTH_ROWS_AND_STATUS)) == 0;
    int own = keepsReturned ? withRows(flags) : flags;
    int adapted = streams ? own | QUERY_FORWARD_CURSOR : own & ~QUERY_FORWARD_CURSOR;
    var results = new Results(handler, execution, keepsReturned);
    timed(
        execution,
        () -> protocol.execute(query, values, results, rowsMax, fetchRows, adapted, false));
  }

  private void fetch(Execution execution, ResultCursor cursor, ResultHandler handler, int rows)
      throws SQLException {
    execution.beginFetch();
    var results = new Results(handler, execution, false);
    timed(execution, () -> protocol.fetch(cursor, results, rows, false));
  }

  /// Runs a batch. pgjdbc would commit it in parts, and report the counts of those before an error.
  private void batch(
      Execution execution,
      Query[] queries,
      @Nullable ParameterList[] values,
      ResultHandler handler,
      int flags)
      throws SQLException {
    boolean isOwnTransaction =
        (flags & QUERY_SUPPRESS_BEGIN) != 0
            && protocol.getTransactionState() == TransactionState.IDLE;
    // The statements of a prepared batch are one object, which is parsed and planned only once.
    int each = values[0] == null ? flags : flags & ~QUERY_ONESHOT;
    boolean keepsReturned = keepsReturned(queries[0], flags);
    int adapted = keepsReturned ? withRows(each) : each;
    long startNanos = System.nanoTime();
    var binds = new BatchBinds(queries, values);
    Recording recording;
    do {
      recording = new Recording();
      attempt(execution, queries, values, binds, recording, adapted, isOwnTransaction);
    } while (isOwnTransaction
        && recording.failure != null
        && "40001".equals(recording.failure.getSQLState())
        && System.nanoTime() - startNanos < retryTime.toNanos());

    var results = new Results(handler, execution, keepsReturned);
    recording.events.forEach(event -> event.accept(results));
    if (recording.failure != null) {
      handler.handleError(Errors.classified(recording.failure));
    }
    handler.handleCompletion();
  }

  private void attempt(
      Execution execution,
      Query[] queries,
      @Nullable ParameterList[] values,
      BatchBinds binds,
      Recording recording,
      int flags,
      boolean isOwnTransaction)
      throws SQLException {

    try {
      for (Query query : new LinkedHashSet<>(List.of(queries))) {
        checkFitsBatch(query);
      }
      if (isOwnTransaction) {
        command("BEGIN");
      }
      for (int i = 0; i < queries.length; i++) {
        Query query = queries[i];
        ParameterList one = values[i];
        int current = i;
        backend.expectBatch(() -> binds.after(current));
        timed(execution, () -> protocol.execute(query, one, recording, 0, 0, flags, false));
      }
      if (isOwnTransaction) {
        timed(execution, () -> command("COMMIT"));
      }
    } catch (SQLException error) {
      recording.failure = error;
      if (isOwnTransaction
          && !protocol.isClosed()
          && protocol.getTransactionState() != TransactionState.IDLE) {
        command("ROLLBACK");
      }
    } finally {
      backend.endBatch();
    }
  }

  private static void checkFitsBatch(Query query) throws SQLException {
    if (query.getSubqueries() != null) {
      throw new SQLFeatureNotSupportedException("a batch takes one statement at a time", "0A000");
    }
    if (TRANSACTION_VERBS.contains(
        Lexer.verbatim(query.getNativeSql()).next().value().toUpperCase(Locale.ROOT))) {
      throw new SQLFeatureNotSupportedException(
          "a batch is one transaction: run " + query.getNativeSql() + " outside it", "0A000");
    }
  }

  /// Whether a change has RETURNING, although its caller expects only a count.
  private static boolean keepsReturned(Query query, int flags) {
    return (flags & (QUERY_NO_RESULTS | QUERY_DESCRIBE_ONLY)) == QUERY_NO_RESULTS
        && query.getSqlCommand() != null
        && query.getSqlCommand().isReturningKeywordPresent();
  }

  private static int withRows(int flags) {
    return (flags & ~QUERY_NO_RESULTS) | QUERY_BOTH_ROWS_AND_STATUS;
  }

  private void command(String sql) throws SQLException {
    protocol.execute(
        protocol.createSimpleQuery(sql),
        null,
        new Recording(),
        0,
        0,
        QUERY_SUPPRESS_BEGIN | QUERY_NO_RESULTS | QUERY_ONESHOT,
        false);
  }

  /// Sends a request with the time that its execution and the network timeout leave it.
  private void timed(Execution execution, Request request) throws SQLException {
    Duration left = execution.timeLeft();
    Duration network = networkTimeout;
    Duration limit =
        left.isZero() || (!network.isZero() && network.compareTo(left) < 0) ? network : left;
    boolean wasIdle = protocol.getTransactionState() == TransactionState.IDLE;
    long startNanos = System.nanoTime();
    backend.setTimeLimit(limit);
    try {
      request.send();
    } catch (PSQLException error) {
      if (error.getServerErrorMessage() != null && error.getCause() == null) {
        backend.lastError().ifPresent(error::initCause);
      }
      // The store's deadline may come first, with an error that asks for a retry. In a transaction
      // that error is kept, because the whole transaction has to be repeated.
      boolean mayBeTimeout =
          "57014".equals(error.getSQLState())
              || ("40001".equals(error.getSQLState())
                  && wasIdle
                  && protocol.getTransactionState() == TransactionState.IDLE);
      if (mayBeTimeout && !limit.isZero() && System.nanoTime() - startNanos >= limit.toNanos()) {
        SQLException timeout = Execution.timedOut(limit);
        timeout.initCause(error);
        throw timeout;
      }
      throw error;
    } finally {
      backend.setTimeLimit(Duration.ZERO);
      execution.spend(Duration.ofNanos(System.nanoTime() - startNanos));
    }
  }

  /// Tells an execution about its results, on their way to pgjdbc's handler.
  private static final class Results extends ResultHandlerDelegate {
    private final Execution execution;
    private final boolean keepsReturned;

    Results(ResultHandler handler, Execution execution, boolean keepsReturned) {
      super(handler);
      this.execution = execution;
      this.keepsReturned = keepsReturned;
    }

    @Override
    public void handleResultRows(
        Query query, Field[] fields, List<Tuple> rows, @Nullable ResultCursor cursor) {
      execution.hasCursor = cursor != null;
      if (keepsReturned) {
        execution.addReturned(query, fields, rows);
      } else {
        super.handleResultRows(query, fields, rows, cursor);
      }
    }
  }

  /// The results of one attempt at a batch.
  private static final class Recording extends ResultHandlerBase {
    final List<Consumer<ResultHandler>> events = new ArrayList<>();
    @Nullable SQLException failure;

    @Override
    public void handleResultRows(
        Query query, Field[] fields, List<Tuple> rows, @Nullable ResultCursor cursor) {
      events.add(handler -> handler.handleResultRows(query, fields, rows, cursor));
    }

    @Override
    public void handleCommandStatus(String status, long count, long oid) {
      events.add(handler -> handler.handleCommandStatus(status, count, oid));
    }

    @Override
    public void handleWarning(SQLWarning warning) {
      events.add(handler -> handler.handleWarning(warning));
    }
  }
}
