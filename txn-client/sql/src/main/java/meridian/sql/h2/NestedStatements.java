package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.SearchPath;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.PassThroughException;
import meridian.sql.routine.Host;
import meridian.sql.routine.Report;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.StatementText;
import meridian.sql.types.Type;
import org.h2.api.ErrorCode;
import org.h2.command.Prepared;
import org.h2.command.query.Query;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.mode.DefaultNullOrdering;
import org.h2.result.ResultInterface;
import org.h2.value.Value;

/// Runs the statements of functions and triggers within the current run of the statement that calls
/// them. They share its reads, writes and locks, so a rerun undoes them too. They have PostgreSQL's
/// syntax and types, whichever client has sent that statement.
final class NestedStatements implements Host {
  private static final H2Field<Object> CACHE_ID =
      H2Field.of(SessionLocal.class, "statementModificationDataId");
  private static final int CACHED_MAX = 256;

  /// How many rounds of loops may pass on unconfirmed reads, which might keep a loop from ending.
  private static final int UNCONFIRMED_ROUNDS_MAX = 2_000;

  private final Engine engine;
  private final Routines routines;

  /// The statements that are not running, least recently used first. H2 cannot enter one twice.
  private final SequencedMap<Key, Compiled> idle = new LinkedHashMap<>();

  private int depth;
  private int rounds;

  private record Key(String sql, List<String> schemas, Optional<SessionFacts> facts) {}

  private record Compiled(ClassifiedStatement plan, Prepared h2) {}

  NestedStatements(Engine engine, Routines routines) {
    this.engine = engine;
    this.routines = routines;
  }

  boolean isRunning() {
    return depth > 0;
  }

  /// Starts a call. One for each of many rows is no endless loop, and must not use up the
  /// speculative runs.
  Host begin() {
    rounds = isRunning() ? rounds : 0;
    return this;
  }

  @Override
  public Rows run(String sql, List<Value> parameters) throws SQLException {
    SessionLocal session = engine.session();
    Optional<SessionFacts> facts =
        routines.gateway().isPresent() && sql.toLowerCase(Locale.ROOT).contains("current_setting")
            ? Optional.of(routines.gateway().get().facts())
            : engine.environment().session();
    Object cacheId = CACHE_ID.get(session);
    DefaultNullOrdering ordering = engine.database().getDefaultNullOrdering();
    Runnable resume = engine.suspend(routines.stack().isVolatile());
    engine.database().setDefaultNullOrdering(DefaultNullOrdering.HIGH);
    Optional<RunFootprint> ofVolatile =
        engine.rowLocks().map(RowLocks::footprint).filter(_ -> routines.stack().isVolatile());
    ofVolatile.ifPresent(footprint -> footprint.volatileDepth++);
    depth++;
    try {
      return run(new Key(sql, engine.searchPath().schemas(), facts), parameters);
    } catch (DbException | PassThroughException | SQLException failed) {
      throw PassThroughException.unwrap(DbException.toSQLException(failed));
    } finally {
      depth--;
      ofVolatile.ifPresent(footprint -> footprint.volatileDepth--);
      engine.database().setDefaultNullOrdering(ordering);
      CACHE_ID.set(session, cacheId);
      resume.run();
    }
  }

  private Rows run(Key key, List<Value> parameters) throws SQLException {
    IntFunction<Value> values = number -> parameters.get(number - 1);
    Compiled statement = idle.remove(key);
    if (statement == null
        || !statement.h2.getSession().equals(engine.session())
        || !engine.isCurrent(statement.plan)
        || !statement.plan.fits(values)) {
      Optional<Routines.Gateway> gateway = routines.gateway();
      Optional<Rows> ofCatalogs =
          gateway.isPresent() ? gateway.get().queryCatalogs(key.sql, parameters) : Optional.empty();
      if (ofCatalogs.isPresent()) {
        engine.noteCatalogRead();
        return ofCatalogs.get();
      }
      statement = compile(key, values);
    }
    try {
      return execute(statement, values);
    } finally {
      idle.putLast(key, statement);
      if (idle.size() > CACHED_MAX) {
        idle.pollFirstEntry();
      }
    }
  }

  private Compiled compile(Key key, IntFunction<Value> values) throws SQLException {
    SessionLocal session = engine.session();
    StatementText text = StatementText.of(key.sql, Profile.GATEWAY);
    if (!new Fragment(key.sql).isData() && !text.verb().equals("TRUNCATE")) {
      throw new SQLException(
          text.verb() + " is not supported within another statement: use DO", "0A000");
    }
    engine.useEnvironment(
        new H2Environment(session, Profile.GATEWAY, key.facts, engine::searchPath));
    // The plan of a view must not be shared with a statement that may be reading it.
    session.clearViewIndexCache();
    try {
      ClassifiedStatement plan = engine.plan(text, values);
      if (plan.asOf().isPresent()) {
        throw new SQLException("AS OF SYSTEM TIME is not allowed within a function", "25001");
      }
      return new Compiled(plan, session.prepare(plan.h2Sql()));
    } finally {
      session.clearViewIndexCache();
    }
  }

  private Rows execute(Compiled statement, IntFunction<Value> values) throws SQLException {
    ClassifiedStatement plan = statement.plan;
    boolean isVolatile = routines.stack().isVolatile();
    if (plan.translation().write().isPresent() && (!isVolatile || engine.isDefining())) {
      throw new SQLException(
          "a function cannot change rows "
              + (isVolatile ? "during a schema change" : "unless it is VOLATILE"),
          "0A000");
    }
    engine.willExecute(plan, values);
    // H2 reuses the results of subqueries only if they are older than its statement.
    CACHE_ID.set(engine.session(), engine.executionId());
    engine.time().apply();
    List<Integer> numbers = plan.translation().text().parameters();
    statement
        .h2
        .getParameters()
        .forEach(one -> one.setValue(values.apply(numbers.get(one.getIndex()))));
    engine.corrections().apply(statement.h2);
    engine.operators().runSteps();
    Rows result;
    if (statement.h2 instanceof Query query) {
      query.setNeverLazy(true);
      var rows = new ArrayList<List<Value>>();
      List<Type.Member> columns = plan.translation().columns().orElseThrow();
      for (ResultInterface all = query.query(0); all.next(); ) {
        rows.add(Arrays.asList(all.currentRow()).subList(0, columns.size()));
      }
      result = Rows.of(columns, rows);
    } else {
      result = Rows.counted(statement.h2.update() - routines.rowsSkipped());
    }
    engine.didExecute();
    return result;
  }

  private Optional<SpeculativeRun> speculativeRun() {
    return engine.run().filter(SpeculativeRun.class::isInstance).map(SpeculativeRun.class::cast);
  }

  @Override
  public Savepoint savepoint() {
    Optional<Transaction> writer = speculativeRun().flatMap(SpeculativeRun::optionalWriter);
    Optional<Transaction.Mark> mark = writer.map(Transaction::mark);
    int holds = engine.advisoryLocks().transactionHolds();
    Runnable forgetViolations = engine.deferred().savepoint();
    return keepsChanges -> {
      if (!keepsChanges) {
        mark.ifPresent(to -> writer.orElseThrow().undoTo(to));
        forgetViolations.run();
        engine.advisoryLocks().keepTransactionHolds(holds);
      }
    };
  }

  /// The runner of the statement must see the errors of the store, and those that ask for a rerun.
  @Override
  public boolean survives(SQLException error) {
    if (String.valueOf(error.getSQLState()).matches("(42|90)...")) {
      engine.noteCatalogRead(); // a missing object may exist by now
    }
    return error.getErrorCode() != ErrorCode.SEQUENCE_EXHAUSTED
        && !(error instanceof EffectFunctions.LockBusy)
        && Stream.<Throwable>iterate(error, Objects::nonNull, Throwable::getCause)
            .noneMatch(cause -> cause instanceof MeridianException || cause instanceof Error);
  }

  @Override
  public Report describe(SQLException error) {
    return routines.gateway().map(one -> one.describe(error)).orElseGet(() -> Report.of(error));
  }

  @Override
  public void notice(Report notice) {
    routines.notice(notice);
  }

  @Override
  public void checkCancelled() throws SQLException {
    rounds = (rounds + 1) % UNCONFIRMED_ROUNDS_MAX;
    try {
      engine.session().checkCanceled();
      speculativeRun().filter(any -> rounds == 0).ifPresent(SpeculativeRun::requireConfirmed);
    } catch (DbException cancelledOrWrongGuess) {
      throw cancelledOrWrongGuess.getSQLException();
    }
  }

  @Override
  public SearchPath searchPath() {
    return engine.searchPath();
  }
}
