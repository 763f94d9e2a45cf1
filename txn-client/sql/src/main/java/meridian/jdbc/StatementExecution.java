package meridian.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.jdbc.H2Statement.Expected;
import meridian.jdbc.H2Statement.Outcome;
import meridian.jdbc.H2Statement.Request;
import meridian.sql.SqlSession;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.StatementStats;
import org.h2.jdbc.JdbcConnection;

/// One call of an `execute` method: it runs statements through the session.
///
/// @param isToStream whether rows are to be fetched on demand
record StatementExecution(
    SqlSession session,
    StatementHandler handler,
    Request request,
    Duration timeout,
    boolean isToStream) {
  /// The SQLSTATE for exceeding a limit of the store.
  private static final String TOO_LARGE = "54000";

  private static final int PAGES_MANY = 50;

  private static final String BEFORE_ACTIONS = "meridian: before the actions";

  /// The result of one statement.
  ///
  /// @param count the update count, or -1 if there are rows
  record Result(Optional<ResultSetHandler> rows, long count, Optional<ResultSet> keys) {}

  /// The update counts and generated keys of a batch.
  record Counts(List<Long> counts, Optional<ResultSet> keys) {}

  /// A statement of a batch with its parameters.
  record Batched(H2Statement statement, Parameters values) {}

  /// Runs several statements as one transaction, unless the user controls transactions.
  List<Result> all(List<H2Statement> statements, Parameters values, boolean controlsTransactions)
      throws SQLException {
    var each =
        new StatementExecution(
            session, handler, new Request(Expected.EITHER, request.keys()), timeout, false);
    boolean isImplicit = !controlsTransactions && !session.isInTransaction();
    var results = new ArrayList<Result>();
    if (isImplicit) {
      session.begin();
    }
    try {
      for (H2Statement statement : statements) {
        results.add(each.one(statement, values, false));
      }
      if (request.expected() == Expected.ROWS && results.stream().allMatch(r -> r.rows.isEmpty())) {
        throw noRows();
      }
      if (isImplicit) {
        session.commit();
      }
      return results;
    } finally {
      if (isImplicit) {
        session.rollback();
      }
    }
  }

  Result one(H2Statement statement, Parameters values, boolean mayStream) throws SQLException {
    if (!statement.actions().isEmpty()) {
      return atomically(statement.actions(), values);
    }
    ClassifiedStatement plan = statement.plan(values);
    if (plan.control().isPresent()) {
      return result(control(statement, plan));
    }
    if (plan.explains() && plan.translation().text().parameters().isEmpty()) {
      return result(explain(statement, plan));
    }
    SqlSession.Work<Outcome> work = () -> statement.execute(values, request);
    boolean canStream = mayStream && session.canStream(plan);
    if (!canStream || !(isToStream || session.holdsSnapshot()) || plan.mayLockRows()) {
      try {
        if (!request.keys().equals(Statement.NO_GENERATED_KEYS)
            && plan.kind() == ClassifiedStatement.Kind.CHANGE) {
          return result(session.execute(plan, timeout, work));
        }
        List<Outcome> pieces =
            session
                .largeChanges()
                .run(plan, () -> session.execute(plan, timeout, work), Outcome::count);
        return result(
            pieces.size() == 1
                ? pieces.getFirst()
                : new Outcome(
                    Optional.empty(),
                    pieces.stream().mapToLong(Outcome::count).sum(),
                    Optional.empty()));
      } catch (SQLException error) {
        if (!canStream || !isTooLarge(error) || plan.mayLockRows()) {
          throw error;
        }
      }
    }
    var rows = new ResultSetHandler(session, handler);
    Outcome outcome = session.stream(rows, plan, work);
    return new Result(Optional.of(rows.of(outcome.rows().orElseThrow(), true)), -1, outcome.keys());
  }

  /// Runs the actions of one statement. If one fails, an open transaction keeps none of them.
  private Result atomically(List<H2Statement> actions, Parameters values) throws SQLException {
    boolean isNested = session.isInTransaction();
    if (isNested) {
      session.savepoint(BEFORE_ACTIONS);
    }
    try {
      // A later action may count rows.
      return session.largeChanges().runActions(() -> all(actions, values, false)).getFirst();

    } catch (SQLException | RuntimeException failed) {
      if (isNested && session.timeLeft().isPresent()) {
        session.rollbackTo(BEFORE_ACTIONS);
      }
      throw failed;
    } finally {
      if (isNested && session.timeLeft().isPresent()) {
        session.releaseSavepoint(BEFORE_ACTIONS);
      }
      for (H2Statement action : actions) {
        action.close();
      }
    }
  }

  /// Runs a batch as one statement: none of it happens if a part fails.
  Counts batch(List<Batched> batch) throws SQLException {
    for (Batched one : batch) {
      if (one.statement().plan(one.values()).kind() != ClassifiedStatement.Kind.CHANGE) {
        throw new SQLException("a batch can only change rows: " + one.statement().sql(), "0A000");
      }
    }
    return session.execute(
        batch.getFirst().statement().plan(batch.getFirst().values()),
        timeout,
        () -> {
          var keys = new BatchGeneratedKeys();
          var counts = new ArrayList<Long>();
          for (Batched one : batch) {
            Outcome outcome = one.statement().execute(one.values(), request);
            counts.add(outcome.count());
            if (outcome.keys().isPresent()) {
              keys.add((JdbcConnection) session.h2(), outcome.keys().get());
            }
          }
          session.routines().fireQueued();
          return new Counts(counts, keys.all());
        });
  }

  private Result result(Outcome outcome) {
    return new Result(
        outcome.rows().map(rows -> new ResultSetHandler(session, handler).of(rows, false)),
        outcome.count(),
        outcome.keys());
  }

  /// Returns whether a query exceeded a limit, or timed out after reading many pages.
  private boolean isTooLarge(SQLException error) {
    StatementStats cost = session.cost();
    return TOO_LARGE.equals(error.getSQLState())
        || ("40001".equals(error.getSQLState()) && cost.rounds() > PAGES_MANY * cost.runs());
  }

  /// Returns H2's plan, followed by a description of how the statement accesses the store.
  private Outcome explain(H2Statement statement, ClassifiedStatement plan) throws SQLException {
    String text =
        session.execute(
            plan,
            timeout,
            () -> {
              var query = new Request(Expected.ROWS, request.keys());
              try (ResultSet rows =
                  statement.execute(new Parameters(0), query).rows().orElseThrow()) {
                return rows.next() ? rows.getString(1) : "";
              }
            });
    text += "\n-- " + session.explained(plan);
    return statement.show("SELECT '" + text.replace("'", "''") + "' AS PLAN");
  }

  private Outcome control(H2Statement statement, ClassifiedStatement plan) throws SQLException {
    Optional<String> query = session.control(plan);
    if (query.isEmpty() && request.expected() == Expected.ROWS) {
      throw noRows();
    }
    return query.isEmpty() ? Outcome.NOTHING : statement.show(query.get());
  }

  private static SQLException noRows() {
    return new SQLException("this statement has no rows to return", "02000");
  }
}
