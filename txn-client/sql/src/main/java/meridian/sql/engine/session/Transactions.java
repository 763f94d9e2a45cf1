package meridian.sql.engine.session;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.PermanentException;
import meridian.client.Snapshot;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.MissingDefinitions;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.table.Rerun;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Gives each statement its transaction: the open block, one of its own, or a snapshot.
///
/// A block is *explicit* from BEGIN on. Otherwise it is the implicit transaction of a script or a
/// pipeline, which ends with its last statement or its first error.
final class Transactions {
  /// A query without effects that reads or returns more, or takes longer, starts again on a
  /// snapshot, and streams its rows from there.
  private static final int SMALL_QUERY_KEYS_MAX = 10_000;

  private static final Duration SMALL_QUERY_TIME_MAX = Duration.ofSeconds(2);

  final Cursors cursors;

  private final Environment environment;
  private final Autocommit autocommit;
  private Optional<Block> block = Optional.empty();
  private boolean isExplicit;

  /// Whether a statement has run in the block.
  private boolean isUsed;

  /// An implicit block that has only changed settings, while its last statement runs without it.
  private Optional<Block> bypassed = Optional.empty();

  private final BlockHistory history;

  private Optional<TransactionState> idle = Optional.empty();

  Transactions(Environment environment) {
    this.environment = environment;
    this.autocommit = new Autocommit(environment);
    this.cursors = environment.cursors;
    this.history = new BlockHistory(environment.roundTrips.counter()::total);
  }

  Optional<Block> block() {
    return block;
  }

  Session.Status status() {
    if (!isExplicit) {
      return Session.Status.IDLE;
    }
    return block.orElseThrow().hasFailed ? Session.Status.FAILED : Session.Status.IN_TRANSACTION;
  }

  boolean isExplicit() {
    return isExplicit;
  }

  /// Whether an implicit transaction has anything to commit in the store.
  boolean hasImplicitWork() {
    return block.isPresent() && !isExplicit && isUsed;
  }

  Block requireBlock(String command) {
    return block
        .filter(_ -> isExplicit)
        .orElseThrow(
            () ->
                SqlState.NO_ACTIVE_SQL_TRANSACTION.error(
                    "%s can only be used in transaction blocks", command));
  }

  void beginImplicit() {
    if (block.isEmpty()) {
      block = Optional.of(new Block(environment, history));
      isUsed = false;
    }
  }

  /// Lets the last statement of an implicit transaction run on its own if it is the first to need
  /// the store. It then takes fewer round trips, and can stream.
  void bypassUnusedBlock() {
    if (block.isPresent() && !isExplicit && !isUsed) {
      bypassed = block;
      block = Optional.empty();
    }
  }

  void endImplicit(Portal portal) {
    if (!isExplicit) {
      end(true, portal);
    }
  }

  /// Aborts the transaction after an error.
  void fail() {
    block.ifPresent(Block::fail);
    if (!isExplicit) {
      rollback();
    }
  }

  StatementResult begin(Request.Begin begin) {
    if (isExplicit) {
      environment.notice(
          "WARNING",
          SqlState.ACTIVE_SQL_TRANSACTION.error("there is already a transaction in progress"));
    }
    beginImplicit();
    isExplicit = true;
    SettingCommands.setModes(begin.modes(), false, environment.settings);
    return StatementResult.of(begin.command());
  }

  StatementResult end(Request.End end, Portal portal) {
    if (end.chains()) {
      requireBlock("AND CHAIN");
    } else if (!isExplicit) {
      environment.notice(
          "WARNING",
          SqlState.NO_ACTIVE_SQL_TRANSACTION.error("there is no transaction in progress"));
    }
    boolean commits = end.commits() && block.filter(open -> open.hasFailed).isEmpty();
    var modes =
        new Request.Modes(
            Optional.of(environment.settings.get(Setting.TRANSACTION_ISOLATION)),
            Optional.of(environment.settings.get(Setting.TRANSACTION_READ_ONLY)),
            Optional.of(environment.settings.get(Setting.TRANSACTION_DEFERRABLE)));
    end(commits, portal);
    if (end.chains()) {
      var _ = begin(new Request.Begin("", modes));
    }
    return StatementResult.of(commits ? "COMMIT" : "ROLLBACK");
  }

  private void end(boolean commits, Portal portal) {
    if (!commits) {
      rollback();
      return;
    }
    boolean hasCommitted = false;
    try {
      Optional<Block> ending = leave();
      if (ending.isPresent()) {
        history.setFailed(true);
        ending.get().commit(portal);
        history.setFailed(false);
      }
      hasCommitted = true;
    } finally {
      cursors.endTransaction(hasCommitted);
    }
  }

  void rollback() {
    try {
      leave()
          .ifPresent(
              ending -> {
                history.setFailed(history.isRetry() || ending.hasFailed);
                ending.rollback();
              });
    } finally {
      cursors.endTransaction(false);
    }
  }

  private Optional<Block> leave() {
    Optional<Block> ending = block.or(() -> bypassed);
    block = Optional.empty();
    bypassed = Optional.empty();
    isExplicit = false;
    return ending;
  }

  Planning planning() {
    return new Planning(
        environment,
        block
            .map(open -> open.state)
            .orElseGet(
                () ->
                    new TransactionState(
                        environment.statementTime,
                        environment.catalogs.confirmed(),
                        environment.temporary)));
  }

  /// Binds something, and tries again if it has failed under definitions that were not current.
  <T> T bind(Function<Planning, T> binding) {
    try {
      return bindLoading(binding);
    } catch (SqlError invalid) {
      if (StoreErrors.mayDependOnCatalog(invalid)
          && block.map(Block::refreshCatalog).orElseGet(environment.catalogs::refresh)) {
        return bindLoading(binding);
      }
      if (invalid.state().equals(SqlState.UNDEFINED_TABLE.code())) {
        var _ = bindLoading(Catalogs::requireWhole); // The hint may suggest any table.
      }
      throw invalid;
    }
  }

  /// Returns the state for binding outside a block. Each execution binds several times, and reads
  /// only its time and definitions, so it is reused while those definitions stay the same.
  @SuppressWarnings("ReferenceEquality") // Each change replaces these objects.
  private TransactionState idleState() {
    if (idle.isEmpty()
        || idle.get().catalog != environment.catalogs.confirmed()
        || idle.get().temporary.definitions() != environment.temporary.definitions()) {
      idle = Optional.of(planning().state);
    }
    idle.get().time = environment.statementTime;
    return idle.get();
  }

  private <T> T bindLoading(Function<Planning, T> binding) {
    var context = new Planning(environment, block.isPresent() ? block.get().state : idleState());
    for (int extensions = 0; ; extensions++) {
      try {
        return binding.apply(context);
      } catch (MissingDefinitions missing) {
        environment.catalogs.extend(
            context.state, () -> block.orElseThrow().atStore(), missing, extensions);
      }
    }
  }

  /// Plans a statement, and checks that the definitions that it uses are current. That reads only
  /// the tablespaces of its tables.
  PreparedQuery currentPlan(Function<Planning, PreparedQuery> planner, Portal portal) {
    PreparedQuery known = bind(planner);
    if (block.filter(Block::holdsSnapshot).isPresent()) {
      return known;
    }
    Function<Running, Boolean> check =
        running -> {
          planner.apply(running).useDefinitions(running);
          return true;
        };
    // A block that has not begun at the store stays so, and SET TRANSACTION can still follow.
    if (block.filter(Block::isAtStore).isPresent()) {
      block.get().run(portal, true, true, check);
    } else {
      autocommit.read(portal, true, check);
      block.ifPresent(open -> open.state.catalog = environment.catalogs.confirmed());
    }
    return bind(planner);
  }

  /// Runs a query or a change.
  void run(Prepared statement, Function<Running, StatementResult> work, Portal portal) {
    Optional<String> asOf = statement.asOf();
    if (asOf.isPresent()) {
      if (isExplicit || hasImplicitWork()) {
        throw SqlState.ACTIVE_SQL_TRANSACTION.error(
            "AS OF SYSTEM TIME is not allowed within a transaction: COMMIT or ROLLBACK first");
      }
      stream(ReadLevel.asOf(asOf.get(), environment.kv.now(), planning()), work, portal);
      return;
    }
    isUsed = true;
    if (block.filter(Block::holdsSnapshot).isPresent()) {
      stream(block.get().snapshot(), work, portal);
      return;
    }
    PreparedQuery plan = bind(statement::plan);
    Function<Running, StatementResult> whole =
        running -> whole(work.apply(running), running, portal);
    if (block.isEmpty() && plan.isPlainInsert()) {
      portal.setResult(autocommit.withoutLocks(portal, false, whole));
      portal.hasCommitted = true;
      return;
    }
    if (block.isPresent() && plan.showsOnlyExistence()) {
      portal.setResult(block.get().change(portal, whole));
      return;
    }
    if (plan.hasEffects() || !block.map(Block::canUseSnapshot).orElse(true)) {
      portal.setResult(write(portal, true, !plan.hasEffects(), whole));
      return;
    }
    if (plan.expectedKeys(SMALL_QUERY_KEYS_MAX) > SMALL_QUERY_KEYS_MAX) {
      streamPresent(work, portal);
      return;
    }
    portal.cost.setBudget(SMALL_QUERY_KEYS_MAX, SMALL_QUERY_TIME_MAX, environment.options.clock());
    try {
      portal.setResult(
          block.isPresent()
              ? block.get().run(portal, true, true, whole)
              : autocommit.read(portal, plan.isOneRequest(), whole));
    } catch (Rerun | PermanentException failed) {
      if (!isTooLarge(failed)) {
        throw failed;
      }
      portal.cost.removeBudget();
      streamPresent(work, portal);
    }
  }

  private static boolean isTooLarge(RuntimeException failure) {
    return failure instanceof Rerun ended
        ? ended.reason() == Rerun.Cause.TOO_LARGE
        : failure instanceof PermanentException limit && limit.isTransactionTooLarge();
  }

  private void streamPresent(Function<Running, StatementResult> work, Portal portal) {
    KeyRange keys = SqlKeyLayout.keysOf(environment.options.database());
    stream(
        block.map(Block::snapshot).orElseGet(() -> environment.store().afterAllCommits(keys)),
        work,
        portal);
  }

  /// Runs work that may write.
  <T> T write(Portal portal, boolean locksRows, boolean isQuery, Function<Running, T> work) {
    isUsed = true;
    if (block.isPresent()) {
      return block.get().run(portal, locksRows, isQuery, work);
    }
    T result = autocommit.write(portal, locksRows, isQuery, work);
    portal.hasCommitted |= !isQuery;
    return result;
  }

  /// A run in a transaction may have to start again, so the client sees no row before its end.
  private static StatementResult whole(StatementResult result, Running running, Portal portal) {
    var rows = new RowBuffer(running.memory().open());
    List<Field> fields = result.fields().orElse(List.of());
    result
        .rows()
        .forEach(
            row -> {
              rows.add(row);
              portal.cost.checkResult(rows.size());
              running.state.attempt.ifPresent(attempt -> attempt.addRow(row, fields, running));
            });
    return new StatementResult(result.command(), result.fields(), rows.reader(), result.count());
  }

  /// Starts a query on a snapshot, with all definitions of that time: it cannot start again to load
  /// more.
  private void stream(Timestamp at, Function<Running, StatementResult> work, Portal portal) {
    portal.release();
    Snapshot snapshot = environment.kv.snapshotAt(at);
    portal.keep(snapshot);
    TransactionState present = planning().state;
    Catalog catalog =
        environment.kv.<Catalog>reading(
            snapshot.reads(), tx -> environment.catalogs.whole(tx, present.catalog));
    environment.catalogs.confirm(catalog);
    var state = new TransactionState(present.time, catalog, present.temporary);
    Storage storage =
        Storage.of(
            environment.kv, snapshot, state.temporary.rows, environment.home(catalog), portal.cost);
    var running = new Running(environment, state, storage, Optional.empty(), portal);
    StatementResult result = environment.cancellation.interruptibly(() -> work.apply(running));
    portal.setResult(
        new StatementResult(
            result.command(),
            result.fields(),
            max -> environment.cancellation.interruptibly(() -> result.rows().next(max)),
            result.count()));
  }
}
