package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import meridian.simulate.cluster.ApplicationThread;
import meridian.simulate.oracle.ClientHistory.End;
import meridian.simulate.oracle.ClientHistory.Op;
import meridian.sql.engine.session.Session.Status;
import meridian.sql.syntax.SqlError;
import meridian.txn.Session;

/// A SQL session over a simulated client's session. The history records SQL results, not the
/// underlying key-value operations.
final class SqlClient {
  /// The rows per step of a schema change, few enough that changes to the workload's tables take
  /// several steps.
  private static final int STEP_ROWS = 3;

  private static final long SCRIPT_MICROS = 200_000;

  private final ApplicationThread thread;
  private long scripts;
  private Optional<SimulatedSql> sql = Optional.empty();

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

  /// Handles a crash of the process by reporting an unknown outcome.
  void abandon() {
    end(End.UNKNOWN);
    thread.close();
  }

  private void end(End how) {
    waiter.ifPresent(done -> done.accept(how, List.copyOf(ops)));
    waiter = Optional.empty();
  }

  private End run(Workload.Sql script) {
    try {
      if (sql.isEmpty()) {
        // A clock that counts scripts makes the blocks of sequences idle within a short run.
        sql = Optional.of(new SimulatedSql(thread, () -> scripts * SCRIPT_MICROS));
        sql.get().session().steps().setRows(STEP_ROWS);
      }
      script.run(this);
      return End.COMMITTED;
    } catch (SqlError error) {
      return switch (error.state()) {
        case "40001", "40P01" -> End.ABORTED;
        case "08007" -> End.UNKNOWN;
        default ->
            throw new IllegalStateException(
                "no fault explains " + error.state() + ", " + error, error);
      };
    }
  }

  /// Reports each step of later schema changes.
  void onStep(Runnable listener) {
    sql.orElseThrow().session().steps().onProgress(_ -> listener.run());
  }

  // Records an operation of the running script in the history.

  void note(Op op) {
    ops.add(op);
  }

  /// Runs a statement, and returns the last column of its rows.
  List<String> execute(String text) {
    return sql.orElseThrow().execute(text).stream().map(List::getLast).toList();
  }

  /// Runs a statement that may fail with some SQLSTATEs, which then do not end the transaction.
  void attempt(String text, Set<String> refusals) {
    boolean isInTransaction = sql.orElseThrow().session().status() != Status.IDLE;
    if (isInTransaction) {
      execute("savepoint attempt");
    }
    try {
      execute(text);
    } catch (SqlError error) {
      if (!refusals.contains(error.state())) {
        throw error;
      }
      if (isInTransaction) {
        execute("rollback to attempt");
      }
    }
  }

  /// Runs scripts between BEGIN and COMMIT.
  void transact(List<Workload.Sql> steps) {
    execute("begin");
    execute("savepoint start");
    try {
      for (Workload.Sql step : steps) {
        step.run(this);
      }
    } catch (SqlError error) {
      // A stale read from a lagging replica may cause any error. Commit the reads to find out: if
      // they were stale, the commit fails with 40001; otherwise the original error is genuine.
      execute("rollback to start");
      execute("40001".equals(error.state()) ? "rollback" : "commit");
      throw error;
    }
    execute("commit");
  }
}
