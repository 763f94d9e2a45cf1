package meridian.jdbc;

import java.lang.reflect.Method;
import java.sql.BatchUpdateException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.jdbc.H2Statement.Expected;
import meridian.jdbc.H2Statement.Request;
import meridian.jdbc.StatementExecution.Batched;
import meridian.jdbc.StatementExecution.Result;
import meridian.sql.SqlSession;
import meridian.sql.bind.Translation;
import meridian.sql.syntax.Script;
import meridian.sql.syntax.StatementText;
import org.h2.jdbc.JdbcConnection;
import org.h2.tools.SimpleResultSet;
import org.jspecify.annotations.Nullable;

/// A JDBC statement, prepared or not: its text, parameters, settings and results.
final class StatementHandler implements Proxies.Handler {
  /// H2's errors for an expression that it may accept once its parameters have values.
  private static final Set<String> NEEDS_TYPES =
      Set.of("22018", "42804", "42809", "42883", "90008", "90110", "HY004", "HYC00");

  private final SqlSession session;
  private final ConnectionHandler connection;
  private final Statement proxy;

  /// An H2 statement that is never executed; it only validates and holds this statement's settings.
  private final Statement settings;

  private final Cancellation cancellation;
  private final boolean isPrepared;

  private Script script = new Script("", List.of());
  private List<H2Statement> statements = List.of();
  private Parameters parameters = new Parameters(0);
  private Object keysWanted = Statement.NO_GENERATED_KEYS;
  private final List<Batched> batch = new ArrayList<>();

  /// The results of the last execution, starting with the current result.
  private final List<Result> results = new ArrayList<>();

  private Optional<ResultSet> keys = Optional.empty();
  private int timeoutSeconds;

  /// Whether rows are fetched on demand, because the user has set a fetch size.
  private boolean isToStream;

  StatementHandler(
      SqlSession session, ConnectionHandler connection, Statement settings, boolean isPrepared) {
    this.session = session;
    this.connection = connection;
    this.settings = settings;
    this.isPrepared = isPrepared;
    this.cancellation = new Cancellation(session);
    this.proxy =
        isPrepared ? Proxies.of(PreparedStatement.class, this) : Proxies.of(Statement.class, this);
  }

  Statement proxy() {
    return proxy;
  }

  /// Sets the text of a prepared statement, and reports its errors immediately.
  void prepare(Script text, Object generatedKeys) throws SQLException {
    setScript(text);
    keysWanted = generatedKeys;
    // Plan only single statements: a later statement or action may need objects that an earlier one
    // creates.
    if (statements.size() == 1 && statements.getFirst().actions().isEmpty()) {
      try {
        connection.cancellable(() -> statements.getFirst().plan(parameters));
      } catch (SQLException refused) {
        if (script.parameters() == 0 || !NEEDS_TYPES.contains(refused.getSQLState())) {
          throw refused;
        }
      }
    }
  }

  private void setScript(Script next) throws SQLException {
    closeStatements();
    script = next;
    statements =
        script.statements().stream().map(one -> new H2Statement(session, one, settings)).toList();
    parameters = new Parameters(script.parameters());
  }

  @Override
  public @Nullable Object invoke(Object self, Method method, Object[] given) throws SQLException {
    return switch (method.getName()) {
      case "close" -> {
        close();
        yield null;
      }
      case "cancel" -> {
        cancellation.cancel();
        yield null;
      }
      case "isClosed" -> isClosed();
      case "toString" -> script.sql();
      default -> {
        if (isClosed()) {
          throw new SQLException("the statement is closed", "90007", 90007);
        }
        yield whileOpen(method, given);
      }
    };
  }

  private boolean isClosed() throws SQLException {
    return connection.isClosed() || settings.isClosed();
  }

  private @Nullable Object whileOpen(Method method, Object[] given) throws SQLException {
    String name = method.getName();
    if (method.getDeclaringClass() == PreparedStatement.class && name.startsWith("set")) {
      parameters.set((JdbcConnection) session.h2(), name, given);
      return null;
    }
    return switch (name) {
      case "execute" -> execute(Expected.EITHER, given).rows().isPresent();
      case "executeQuery" -> {
        execute(Expected.ROWS, given);
        while (results.getFirst().rows().isEmpty()) {
          results.removeFirst();
        }
        yield rows();
      }
      case "executeUpdate" -> Math.toIntExact(Math.max(0, execute(Expected.COUNT, given).count()));
      case "executeLargeUpdate" -> Math.max(0, execute(Expected.COUNT, given).count());
      case "executeBatch" -> executeBatch().stream().mapToInt(Math::toIntExact).toArray();
      case "executeLargeBatch" -> executeBatch().stream().mapToLong(Long::longValue).toArray();
      case "getResultSet" -> rows();
      case "getUpdateCount" -> Math.toIntExact(count());
      case "getLargeUpdateCount" -> count();
      case "getMoreResults" ->
          advance(given.length == 0 || !given[0].equals(Statement.KEEP_CURRENT_RESULT));
      case "getGeneratedKeys" ->
          new ResultSetHandler(session, this)
              .of(keys.orElseGet(SimpleResultSet::new), false)
              .proxy();
      case "getMetaData" -> JdbcMetadata.ofResult(session, statements.getFirst().plan(parameters));
      case "getParameterMetaData" ->
          JdbcMetadata.ofParameters(
              session,
              statements.size() > 1
                  ? Translation.plain("")
                  : statements.getFirst().plan(parameters).translation(),
              parameters,
              script.parameters());
      case "getQueryTimeout" -> timeoutSeconds;
      case "getConnection" -> connection.proxy();
      default -> change(method, given);
    };
  }

  private @Nullable Object change(Method method, Object[] given) throws SQLException {
    switch (method.getName()) {
      case "addBatch" -> addBatch(given);
      case "clearBatch" -> batch.clear();
      case "clearParameters" -> parameters.clear();
      case "setQueryTimeout" -> {
        if ((Integer) given[0] < 0) {
          throw new SQLException("a timeout cannot be negative", "22023");
        }
        timeoutSeconds = (Integer) given[0];
      }
      case "setFetchSize" -> {
        settings.setFetchSize((Integer) given[0]);
        isToStream = (Integer) given[0] > 0;
      }
      default -> {
        return Proxies.delegate(method, settings, given);
      }
    }
    return null;
  }

  // --- running ---

  private Result execute(Expected expected, Object[] given) throws SQLException {
    closeResults();
    if (given.length > 0) {
      String text = text(given);
      if (statements.isEmpty() || !text.equals(script.sql())) {
        setScript(Script.of(text, session.profile()));
      }
      keysWanted = given.length > 1 && given[1] != null ? given[1] : Statement.NO_GENERATED_KEYS;
    }
    parameters.checkComplete();
    StatementExecution execution = execution(expected);
    results.addAll(
        cancellable(
            () ->
                statements.size() == 1
                    ? List.of(execution.one(statements.getFirst(), parameters, true))
                    : execution.all(statements, parameters, script.controlsTransactions())));
    keys = results.getFirst().keys();
    return results.getFirst();
  }

  private String text(Object[] given) throws SQLException {
    if (isPrepared || given[0] == null) {
      throw new SQLException(
          isPrepared ? "a prepared statement takes no other SQL text" : "the SQL text is null",
          "42809");
    }
    return (String) given[0];
  }

  private void addBatch(Object[] given) throws SQLException {
    if (given.length > 0) {
      StatementText added = StatementText.of(text(given), session.profile());
      var none = new Parameters(added.parameters());
      none.checkComplete();
      batch.add(new Batched(new H2Statement(session, added, settings), none));
    } else if (statements.size() > 1) {
      throw new SQLException("a batch takes one statement at a time", "0A000");
    } else {
      parameters.checkComplete();
      batch.add(new Batched(statements.getFirst(), parameters.copy()));
    }
  }

  private List<Long> executeBatch() throws SQLException {
    closeResults();
    List<Batched> all = List.copyOf(batch);
    batch.clear();
    if (all.isEmpty()) {
      return List.of();
    }
    try {
      StatementExecution.Counts done = cancellable(() -> execution(Expected.COUNT).batch(all));
      keys = done.keys();
      return done.counts();
    } catch (SQLException failed) {
      var error =
          new BatchUpdateException(
              failed.getMessage(),
              failed.getSQLState(),
              failed.getErrorCode(),
              new long[0],
              failed);
      error.setNextException(failed);
      throw error;
    }
  }

  private StatementExecution execution(Expected expected) {
    return new StatementExecution(
        session,
        this,
        new Request(expected, keysWanted),
        Duration.ofSeconds(timeoutSeconds),
        isToStream);
  }

  private <T> T cancellable(SqlSession.Work<T> work) throws SQLException {
    return cancellation.run(connection.limit(Duration.ofSeconds(timeoutSeconds)), work);
  }

  /// Continues reading a streamed result. Unless the user requested streaming, the query's timeout
  /// covers all of its rows.
  <T> T resumed(SqlSession.Work<T> work) throws SQLException {
    Duration timeout = Duration.ofSeconds(timeoutSeconds);
    Duration limit = connection.limit(timeout);
    return cancellation.resume(limit, !isToStream && limit.equals(timeout), work);
  }

  // --- results ---

  private @Nullable ResultSet rows() {
    return results.stream()
        .findFirst()
        .flatMap(Result::rows)
        .map(ResultSetHandler::proxy)
        .orElse(null);
  }

  private long count() {
    return results.isEmpty() ? -1 : results.getFirst().count();
  }

  /// @return whether the next result has rows
  private boolean advance(boolean closes) throws SQLException {
    if (!results.isEmpty()) {
      Optional<ResultSetHandler> rows = results.removeFirst().rows();
      if (closes && rows.isPresent()) {
        rows.get().close();
      }
    }
    return rows() != null;
  }

  void resultWasClosed() throws SQLException {
    if (!isClosed() && settings.isCloseOnCompletion() && results.size() <= 1) {
      close();
    }
  }

  private void closeResults() throws SQLException {
    keys = Optional.empty();
    while (!results.isEmpty()) {
      advance(true);
    }
  }

  private void closeStatements() throws SQLException {
    for (H2Statement statement : statements) {
      statement.close();
    }
  }

  private void close() throws SQLException {
    closeResults();
    closeStatements();
    settings.close();
  }
}
