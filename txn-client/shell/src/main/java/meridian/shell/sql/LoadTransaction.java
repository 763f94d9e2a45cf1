package meridian.shell.sql;

import java.sql.SQLException;
import java.util.concurrent.locks.LockSupport;
import meridian.client.UnknownOutcomeException;
import meridian.model.Outcome;
import meridian.sql.SqlSession;

/// Runs the statements of a load so that all of them take effect, or none.
final class LoadTransaction {
  private static final int ATTEMPTS_MAX = 10;
  private static final long PAUSE_NANOS = 50_000_000;
  private static final String SAVEPOINT = "meridian load";

  private LoadTransaction() {}

  /// Runs work within the open transaction, or else in its own, which is retried after a conflict.
  static <T> T run(SqlSession session, SqlSession.Work<T> work) throws SQLException {
    boolean allowedPieces = session.locking().allowsPieces();
    session.locking().allowPieces(false);
    try {
      return session.isInTransaction() ? withSavepoint(session, work) : retried(session, work);
    } finally {
      session.locking().allowPieces(allowedPieces);
      session.engine().setBulkLoad(false);
    }
  }

  private static <T> T withSavepoint(SqlSession session, SqlSession.Work<T> work)
      throws SQLException {
    session.savepoint(SAVEPOINT);
    session.engine().setBulkLoad(true);
    try {
      T result = work.run();
      session.releaseSavepoint(SAVEPOINT);
      return result;
    } catch (SQLException | RuntimeException failure) {
      try {
        session.rollbackTo(SAVEPOINT);
        session.releaseSavepoint(SAVEPOINT);
      } catch (SQLException ended) {
        failure.addSuppressed(ended); // the failure has aborted the whole transaction
      }
      throw failure;
    }
  }

  private static <T> T retried(SqlSession session, SqlSession.Work<T> work) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      // The client notices an interrupt only when it has to wait.
      if (Thread.currentThread().isInterrupted()) {
        throw new SQLException("cancelled", "57014");
      }
      // Retries leave bulk mode, so that they conflict with fewer transactions.
      session.engine().setBulkLoad(attempt == 1);
      try {
        session.begin();
        T result = work.run();
        commit(session);
        return result;
      } catch (SQLException | RuntimeException failure) {
        session.rollback();
        boolean isConflict =
            failure instanceof SQLException error && "40001".equals(error.getSQLState());
        if (!isConflict || attempt == ATTEMPTS_MAX) {
          throw failure;
        }
        LockSupport.parkNanos(attempt * PAUSE_NANOS); // let a lagging replica catch up
      }
    }
  }

  private static void commit(SqlSession session) throws SQLException {
    try {
      session.commit();
    } catch (SQLException error) {
      if (!(error.getCause() instanceof UnknownOutcomeException unknown)) {
        throw error;
      }
      switch (session.database().outcome(unknown.outcomeToken())) {
        case Outcome.Committed _ -> {}
        case Outcome.Aborted(var reason) -> throw new SQLException(reason.toString(), "40001");
        case Outcome.Unknown _ -> throw error;
      }
    }
  }
}
