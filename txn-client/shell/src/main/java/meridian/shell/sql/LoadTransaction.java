package meridian.shell.sql;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import meridian.client.UnknownOutcomeException;
import meridian.model.Outcome;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Runs the statements of a load in a transaction of their own, which is retried after a conflict.
record LoadTransaction(ShellSession sql) {
  private static final int ATTEMPTS_MAX = 10;
  private static final long PAUSE_NANOS = 50_000_000;

  <T> T run(Supplier<T> work) {
    for (int attempt = 1; ; attempt++) {
      // The client notices an interrupt only when it has to wait.
      if (Thread.currentThread().isInterrupted()) {
        throw SqlState.QUERY_CANCELED.error("cancelled");
      }
      try {
        // The progress of an import relies on the validation of all reads.
        sql.run("BEGIN ISOLATION LEVEL SERIALIZABLE");
        T result = work.get();
        commit();
        return result;
      } catch (RuntimeException failure) {
        if (sql.isInTransaction()) {
          sql.run("ROLLBACK");
        }
        boolean isConflict = failure instanceof SqlError error && error.state().equals("40001");
        if (!isConflict || attempt == ATTEMPTS_MAX) {
          throw failure;
        }
        LockSupport.parkNanos(attempt * PAUSE_NANOS); // let a lagging replica catch up
      }
    }
  }

  private void commit() {
    if (sql.session().status() == Session.Status.FAILED) {
      // COMMIT would roll back, and report no error.
      throw SqlState.SERIALIZATION_FAILURE.error("the transaction of the load has been aborted");
    }
    try {
      sql.run("COMMIT");
    } catch (SqlError error) {
      if (!(error.getCause() instanceof UnknownOutcomeException unknown)) {
        throw error;
      }
      switch (sql.store().outcome(unknown.outcomeToken())) {
        case Outcome.Committed _ -> {}
        case Outcome.Aborted(var reason) ->
            throw SqlState.SERIALIZATION_FAILURE.error("%s", reason);
        case Outcome.Unknown _ -> throw error;
      }
    }
  }
}
