package meridian.simulate.workload;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.jdbc.MeridianDriver;
import meridian.simulate.cluster.ApplicationThread;
import meridian.simulate.oracle.ClientHistory.End;
import meridian.simulate.oracle.ClientHistory.Op;
import meridian.sql.SqlSession;
import meridian.sql.coordination.SharedSequences;
import meridian.txn.Session;

/// A JDBC connection over a simulated client's session. The history records SQL results, not the
/// underlying key-value operations.
final class SqlClient {
  /// The rows per step of a schema change, few enough that changes to the workload's tables take
  /// several steps.
  private static final int STEP_ROWS = 3;

  private static final long SCRIPT_NANOS = 200_000_000;

  private final ApplicationThread thread;
  private long scripts;
  private Optional<Connection> connection = Optional.empty();

  /// The callback that receives the running script's outcome and operations.
  private Optional<BiConsumer<End, List<Op>>> waiter = Optional.empty();

  private final List<Op> ops = new ArrayList<>();

  SqlClient(Session session) {
    this.thread = new ApplicationThread(session);
  }

  /// Runs a script once.
  void begin(Workload.Sql script, BiConsumer<End, List<Op>> done) {
    scripts++;
    ops.clear();
    waiter = Optional.of(done);
    thread.start(() -> end(run(script)));
  }

  void proceed() {
    thread.proceed();
  }

  /// Handles a crash of the process by reporting an unknown outcome and closing the connection.
  void abandon() {
    end(End.UNKNOWN);
    thread.close();
    try {
      if (connection.isPresent()) {
        connection.get().close();
      }
    } catch (SQLException hadATransaction) {
      // Expected: the crashed process cannot roll back its open transaction.
    }
  }

  private void end(End how) {
    waiter.ifPresent(done -> done.accept(how, List.copyOf(ops)));
    waiter = Optional.empty();
  }

  private End run(Workload.Sql script) {
    try {
      if (connection.isEmpty()) {
        connection = Optional.of(MeridianDriver.connect(Meridian.over(thread, Options.defaults())));
        SqlSession sql = connection.get().unwrap(SqlSession.class);
        sql.engine().steps().setRows(STEP_ROWS);
        // Like a gateway. A clock that counts scripts makes blocks idle within a short run.
        sql.engine().sequences().share(new SharedSequences(() -> scripts * SCRIPT_NANOS));
      }
      script.run(this);
      return End.COMMITTED;
    } catch (SQLException error) {
      return switch (String.valueOf(error.getSQLState())) {
        case "40001", "40P01" -> End.ABORTED;
        case "08007", "40003" -> End.UNKNOWN;
        default -> throw new IllegalStateException("no fault explains " + error, error);
      };
    }
  }

  /// Reports each step of later schema changes.
  void onStep(Runnable listener) throws SQLException {
    connection
        .orElseThrow()
        .unwrap(SqlSession.class)
        .engine()
        .steps()
        .onProgress(_ -> listener.run());
  }

  // Records an operation of the running script in the history.

  void note(Op op) {
    ops.add(op);
  }

  /// Runs a statement, and returns the last column of its rows.
  List<String> execute(String sql) throws SQLException {
    List<String> column = new ArrayList<>();
    try (Statement statement = connection.orElseThrow().createStatement()) {
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          column.add(rows.getString(rows.getMetaData().getColumnCount()));
        }
      }
    }
    return column;
  }

  /// Runs scripts between BEGIN and COMMIT.
  void transact(List<Workload.Sql> steps) throws SQLException {
    execute("begin");
    execute("savepoint start");
    try {
      for (Workload.Sql step : steps) {
        step.run(this);
      }
    } catch (SQLException error) {
      // A stale read from a lagging replica may cause any error. Commit the reads to find out: if
      // they were stale, the commit fails with 40001; otherwise the original error is genuine.
      execute("rollback to start");
      execute("40001".equals(error.getSQLState()) ? "rollback" : "commit");
      throw error;
    }
    execute("commit");
  }
}
