package meridian.harness.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import meridian.checker.Outcome;

/// Runs one transaction, and records it exactly once, even if the driver never returns.
final class JdbcTransactionAttempt {
  /// The maximum random pause between statements. Pauses let transactions interleave even if a
  /// statement takes microseconds.
  private static final int PAUSE_NANOS_MAX = 300_000;

  private final TransactionSchedule.Task task;
  private final SessionTarget route;
  private final String session;
  private final HistoryJournal journal;
  private final long invokedMicros;
  private final List<List<?>> operations = new ArrayList<>();
  private final List<SqlTranscript.Step> steps = new ArrayList<>();
  private String pendingSql = "BEGIN";
  private long sentMicros;
  private boolean isRecorded;

  enum End {
    COMMITTED,
    ROLLED_BACK,
    /// The connection must not be used again.
    BROKEN
  }

  JdbcTransactionAttempt(
      TransactionSchedule.Task task, SessionTarget route, String session, HistoryJournal journal) {
    this.task = task;
    this.route = route;
    this.session = session;
    this.journal = journal;
    this.invokedMicros = journal.nowMicros();
    this.sentMicros = invokedMicros;
  }

  End run(Connection connection, Schema schema) {
    boolean isCommitting = false;
    try {
      for (Operation operation : task.operations()) {
        execute(connection, operation, schema);
        LockSupport.parkNanos(ThreadLocalRandom.current().nextInt(PAUSE_NANOS_MAX));
      }
      sending("COMMIT");
      isCommitting = true;
      connection.commit();
      finish(Outcome.COMMITTED, "ok");
      return End.COMMITTED;
    } catch (SQLException | RuntimeException error) {
      String message =
          error instanceof Operation.Malformed malformed
              ? journal.countMalformed(task.name(), malformed)
              : journal.countError(error);
      boolean isUnknown = isCommitting && !SqlStates.isRollback(error);
      finish(isUnknown ? Outcome.UNKNOWN : Outcome.ABORTED, message);
      // Discard the connection after an outage: the driver may have reconnected silently, at its
      // default isolation level.
      return rollBack(connection) && !isUnknown && !SqlStates.isOutage(error)
          ? End.ROLLED_BACK
          : End.BROKEN;
    }
  }

  /// Records an unfinished transaction with an unknown outcome. The attempt sends no further
  /// statements afterward.
  void abandon() {
    finish(Outcome.UNKNOWN, "no answer");
  }

  private void execute(Connection connection, Operation operation, Schema schema)
      throws SQLException {
    String sql = operation.sql(schema);
    sending(sql);
    try (Statement statement = connection.createStatement()) {
      switch (operation) {
        case Operation.Write write -> {
          // Record the write before sending it: other transactions may see it even if the response
          // is lost.
          add(write.recorded());
          int count = statement.executeUpdate(sql);
          if (count > 1) {
            throw new Operation.Malformed(count + " rows have the same primary key");
          }
          if (count == 0) {
            throw new SQLException("the row to update is missing", "02000");
          }
          answered("1 row");
        }
        case Operation.Read read -> {
          List<Operation.Row> rows = query(statement, sql);
          add(read.recorded(rows));
          answered(
              rows.isEmpty()
                  ? SqlTranscript.Step.NO_ROWS
                  : rows.stream()
                      .map(
                          row ->
                              "("
                                  + row.key()
                                  + ", "
                                  + (row.value().isEmpty() ? "empty" : row.value())
                                  + ")")
                      .collect(Collectors.joining(" ")));
        }
      }
    }
  }

  private static List<Operation.Row> query(Statement statement, String sql) throws SQLException {
    var rows = new ArrayList<Operation.Row>();
    try (ResultSet result = statement.executeQuery(sql)) {
      // One row more than a range can hold is enough to show that the result is malformed.
      while (rows.size() <= Workload.GROUP_SIZE && result.next()) {
        int key = result.getInt(1);
        String value = result.getString(2);
        rows.add(new Operation.Row(key, value == null ? "" : value.strip()));
      }
    }
    return rows;
  }

  private static boolean rollBack(Connection connection) {
    try {
      connection.rollback();
      return true;
    } catch (SQLException | RuntimeException broken) {
      return false;
    }
  }

  private synchronized void sending(String sql) throws SQLException {
    if (isRecorded) {
      throw new SQLException("the transaction was abandoned", SqlStates.CONNECTION_FAILURE);
    }
    pendingSql = sql;
    sentMicros = journal.nowMicros();
  }

  private synchronized void add(List<?> operation) {
    operations.add(operation);
  }

  private synchronized void answered(String result) {
    steps.add(new SqlTranscript.Step(pendingSql, sentMicros, journal.nowMicros(), result));
  }

  private synchronized void finish(Outcome outcome, String result) {
    if (!isRecorded) {
      isRecorded = true;
      answered(result);
      journal.add(
          task,
          route,
          invokedMicros,
          operations,
          new SqlTranscript(task.name(), session, route.levelSql(), outcome, steps));
    }
  }
}
