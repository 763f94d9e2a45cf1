package meridian.sql.engine.session;

import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.sql.coordination.IdleSequenceDraws;
import meridian.sql.engine.table.Rerun;
import meridian.sql.syntax.SqlError;

/// Tries an autocommitted query or insert as a serializable transaction of one attempt (rule L21).
///
/// It reads the nearest replicas, so only its commit crosses regions. A leader refuses that commit
/// if a new key is locked (rule L11). After any failure nothing remains of the attempt, and the
/// statement runs as usual.
final class LockFreeAttempt {
  /// No sequence has this number, so `lastval` fails while it is the most recent one.
  private static final long NO_SEQUENCE = -1;

  private final Environment environment;

  /// The sequences whose values are reserved only if the attempt commits.
  private Set<Long> unreserved = Set.of();

  LockFreeAttempt(Environment environment) {
    this.environment = environment;
  }

  /// Prepares the attempt's transaction.
  void begin(Transaction tx, TransactionState state) {
    var draws = new IdleSequenceDraws(tx);
    state.idleDraws = Optional.of(draws);
    unreserved = draws.sequences();
  }

  /// Returns empty if the statement must run as usual.
  ///
  /// @param execution runs the statement as a transaction of a connection
  <T> Optional<T> run(Function<Database, T> execution) {
    Database store = environment.store();
    try {
      T result = execution.apply(store.with(store.options().withAttemptsMax(1)));
      unreserved = Set.of();
      return Optional.of(result);
    } catch (Rerun ended) {
      if (ended.reason() == Rerun.Cause.LOCKS_NEEDED) {
        return Optional.empty();
      }
      throw ended;
    } catch (SqlError failed) {
      if (isOfUnreservedValues(failed)) {
        return Optional.empty();
      }
      throw failed;
    } catch (RetriableException failed) {
      if (failed.reason().filter(reason -> reason.kind().isRetriable()).isPresent()) {
        return Optional.empty();
      }
      throw failed;
    } finally {
      // Without the commit, another session may get the same values.
      if (environment.drawn.keySet().removeAll(unreserved)) {
        environment.drawn.putLast(NO_SEQUENCE, 0L);
      }
    }
  }

  /// A failed statement must use up its sequence values, or a duplicate key would recur forever.
  private boolean isOfUnreservedValues(SqlError failed) {
    return !unreserved.isEmpty() && StoreErrors.mayDependOnRows(failed);
  }
}
