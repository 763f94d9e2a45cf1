package meridian.sql.engine.session;

import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.sql.engine.table.Rerun;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Surrounds each piece of a session's work. It applies the timeout, translates errors, aborts the
/// transaction after one, and sends the notices.
record Guard(Environment environment, Transactions transactions, StatementBatch batch) {

  /// Returns a request, unless the transaction has failed and the request cannot recover from that.
  Request admitted(Request request) {
    if (transactions.status() == Session.Status.FAILED
        && !(request instanceof Request.Recovery)
        && !(request instanceof Request.Empty)) {
      throw SqlState.IN_FAILED_SQL_TRANSACTION.error(
          "current transaction is aborted, commands ignored until end of transaction block");
    }
    return request;
  }

  /// Runs work that has its own `statement_timestamp()`.
  void statement(Runnable work) {
    environment.statementTime = environment.now();
    if (transactions.block().isEmpty() && environment.statistics.takeChange()) {
      environment.catalogs.discardPlans();
    }
    try {
      run(work);
    } finally {
      if (transactions.block().isEmpty()) {
        environment.endTransaction();
      }
    }
  }

  void run(Runnable work) {
    get(
        () -> {
          work.run();
          return true;
        });
  }

  /// Applies the timeout to some work, and fails the open transaction if the work fails.
  <T> T get(Supplier<T> work) {
    try {
      return environment.cancellation.during(environment.timeout(), work);
    } catch (RuntimeException failed) {
      RuntimeException reported = translated(failed);
      fail();
      throw reported;
    } finally {
      environment.sendNotices();
    }
  }

  void fail() {
    batch.clear();
    transactions.fail();
  }

  private RuntimeException translated(RuntimeException failure) {
    return switch (failure) {
      case MeridianException ofStore ->
          StoreErrors.translated(
              ofStore,
              transactions
                  .block()
                  .map(block -> block.state.catalog)
                  .orElse(environment.catalogs.cached()));
      case SqlError invalid -> NameSuggestions.with(invalid, environment.catalogs.cached());
      // A snapshot has the definitions of its own time, so its stamps cannot be outdated.
      case Rerun _ ->
          new SqlError("XX001", "a table's stamp differs from its definition: run CHECK TABLE");
      default -> failure;
    };
  }
}
