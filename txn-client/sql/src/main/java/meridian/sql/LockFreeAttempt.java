package meridian.sql;

import java.sql.SQLException;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.coordination.IdleSequenceDraws;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.Engine;
import meridian.sql.h2.LastSequenceValues;
import meridian.sql.h2.lock.LockPolicy;
import meridian.sql.syntax.Statement;

/// Tries an autocommitted query or insert as a serializable transaction of one attempt (rule L21).
///
/// It reads the nearest replicas, so only its commit crosses regions. A leader refuses that commit
/// if a new key is locked (rule L11). After any failure nothing remains of the attempt, and the
/// statement runs as usual.
final class LockFreeAttempt {
  private final Engine engine;
  private Optional<IdleSequenceDraws> draws = Optional.empty();

  interface Execution<T> {
    T in(Database once) throws SQLException;
  }

  LockFreeAttempt(Engine engine) {
    this.engine = engine;
  }

  /// Whether the attempt would probably save a round trip. Safety does not depend on the answer.
  static boolean suits(ClassifiedStatement plan, Engine engine, boolean isReadCommitted)
      throws SQLException {
    if (plan.mayLockRows()) {
      return false;
    }
    // EXPLAIN ANALYZE must report the round trips that the statement takes by itself.
    Statement written = plan.text().parsed().statement();
    Statement statement =
        written instanceof Statement.Explain explain ? explain.statement() : written;
    if (!(statement instanceof Statement.Change change)) {
      // A repetition would call its functions again, and leave gaps in its sequences.
      return plan.kind() == ClassifiedStatement.Kind.QUERY
          && isReadCommitted
          && !plan.isOneRequest()
          && !plan.readsCatalog();
    }
    return (isReadCommitted || engine.sequences().isShared())
        && change.action() instanceof Statement.Insert
        && plan.translation().write().flatMap(write -> write.conflict()).isEmpty()
        && plan.text().tokens().stream().noneMatch(token -> token.is("SELECT"))
        && !plan.h2Sql().contains(RoutineCatalog.CALL)
        && new RoutineCatalog(engine.catalog())
            .triggersOf(engine.searchPath().relation(change.target().name()))
            .isEmpty();
  }

  /// Runs the statement within the attempt's transaction.
  <T> T within(Transaction tx, SqlSession.Work<T> statement) throws SQLException {
    draws = Optional.of(new IdleSequenceDraws(tx));
    engine.sequences().setIdleDraws(draws);
    try {
      T result = statement.run();
      draws.orElseThrow().write();
      return result;
    } finally {
      engine.sequences().setIdleDraws(Optional.empty());
    }
  }

  /// Returns empty if the statement must run as usual.
  <T> Optional<T> run(Database kv, Execution<T> execution) throws SQLException {
    try {
      T result = execution.in(kv.with(kv.options().withAttemptsMax(1)));
      draws = Optional.empty();
      return Optional.of(result);
    } catch (LockPolicy.LocksNeeded needed) {
      return Optional.empty();
    } catch (SQLException failed) {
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
      draws.ifPresent(lost -> LastSequenceValues.forget(engine, lost.sequences()));
    }
  }

  /// A failed statement must use up its sequence values, or a duplicate key would recur for ever.
  private boolean isOfUnreservedValues(SQLException failed) {
    return draws.filter(some -> !some.sequences().isEmpty()).isPresent()
        && SqlErrorTranslator.mayDependOnRows(failed);
  }
}
