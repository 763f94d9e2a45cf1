package meridian.sql.engine.session;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.Snapshot;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.table.Rerun;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Gives each statement its transaction: the open block, one of its own, or a snapshot.
final class Transactions {
  /// A query without effects that reads or returns more, or takes longer, starts again on a
  /// snapshot, and streams its rows from there.
  private static final int SMALL_QUERY_KEYS_MAX = 10_000;

  private static final Duration SMALL_QUERY_TIME_MAX = Duration.ofSeconds(2);

  private final Environment environment;
  private final Autocommit autocommit;
  private Optional<Block> block = Optional.empty();
  private boolean hasCommitFailed;

  Transactions(Environment environment) {
    this.environment = environment;
    this.autocommit = new Autocommit(environment);
  }

  Optional<Block> block() {
    return block;
  }

  Block requireBlock(String command) {
    return block.orElseThrow(
        () ->
            SqlState.NO_ACTIVE_SQL_TRANSACTION.error(
                "%s can only be used in transaction blocks", command));
  }

  void begin() {
    block = Optional.of(new Block(environment, hasCommitFailed));
  }

  void end(boolean commits, Portal portal) {
    Block ending = block.orElseThrow();
    block = Optional.empty();
    if (commits) {
      hasCommitFailed = true;
      ending.commit(portal);
      hasCommitFailed = false;
    } else {
      hasCommitFailed |= ending.hasFailed;
      ending.rollback();
    }
  }

  Planning planning() {
    return new Planning(
        environment,
        block
            .map(open -> open.state)
            .orElseGet(
                () ->
                    new TransactionState(
                        environment.statementTime, environment.catalogs.confirmed())));
  }

  /// Binds something, and tries again if it has failed under definitions that were not current.
  <T> T bind(Function<Planning, T> binding) {
    try {
      return binding.apply(planning());
    } catch (SqlError invalid) {
      if (StoreErrors.mayDependOnCatalog(invalid)
          && block.map(Block::refreshCatalog).orElseGet(environment.catalogs::refresh)) {
        return binding.apply(planning());
      }
      throw invalid;
    }
  }

  /// Runs a query or a change.
  void run(Prepared statement, Function<Running, StatementResult> work, Portal portal) {
    Optional<String> asOf = statement.asOf();
    if (asOf.isPresent()) {
      if (block.isPresent()) {
        throw SqlState.ACTIVE_SQL_TRANSACTION.error(
            "AS OF SYSTEM TIME is not allowed within a transaction: COMMIT or ROLLBACK first");
      }
      stream(ReadLevel.asOf(asOf.get(), environment.kv.now(), planning()), work, portal);
      return;
    }
    if (block.filter(Block::holdsSnapshot).isPresent()) {
      stream(block.get().snapshot(), work, portal);
      return;
    }
    PreparedQuery plan = bind(statement::plan);
    Function<Running, StatementResult> whole =
        running -> whole(work.apply(running), running, portal);
    if (plan.hasEffects() || !block.map(Block::canUseSnapshot).orElse(true)) {
      portal.setResult(write(portal, true, !plan.hasEffects(), whole));
      return;
    }
    portal.cost.setBudget(SMALL_QUERY_KEYS_MAX, SMALL_QUERY_TIME_MAX);
    try {
      portal.setResult(
          block.isPresent()
              ? block.get().run(portal, true, true, whole)
              : autocommit.read(portal, plan.isOneRequest(), whole));
    } catch (Rerun tooLarge) {
      portal.cost.removeBudget();
      KeyRange keys = SqlKeyLayout.keysOf(environment.options.database());
      stream(
          block.map(Block::snapshot).orElseGet(() -> environment.store().afterAllCommits(keys)),
          work,
          portal);
    }
  }

  /// Runs work that may write.
  <T> T write(Portal portal, boolean locksRows, boolean isQuery, Function<Running, T> work) {
    return block.isPresent()
        ? block.get().run(portal, locksRows, isQuery, work)
        : autocommit.write(portal, locksRows, isQuery, work);
  }

  /// A run in a transaction may have to start again, so the client sees no row before its end.
  private static StatementResult whole(StatementResult result, Running running, Portal portal) {
    var rows = new RowBuffer(running.memory().open());
    result
        .rows()
        .forEach(
            row -> {
              rows.add(row);
              portal.cost.checkResult(rows.size());
            });
    return new StatementResult(result.command(), result.fields(), rows.reader(), result.count());
  }

  /// Starts a query on a snapshot, with the definitions of that time.
  private void stream(Timestamp at, Function<Running, StatementResult> work, Portal portal) {
    portal.release();
    Snapshot snapshot = environment.kv.snapshotAt(at);
    portal.keep(snapshot);
    TransactionState present = planning().state;
    Catalog catalog =
        environment.kv.<Catalog>reading(
            snapshot.reads(), tx -> environment.catalogs.current(tx, present.catalog));
    environment.catalogs.confirm(catalog);
    Storage storage = Storage.of(environment.kv, snapshot, environment.home(catalog), portal.cost);
    var running =
        new Running(
            environment,
            new TransactionState(present.time, catalog),
            storage,
            Optional.empty(),
            portal);
    StatementResult result = environment.cancellation.interruptibly(() -> work.apply(running));
    portal.setResult(
        new StatementResult(
            result.command(),
            result.fields(),
            max -> environment.cancellation.interruptibly(() -> result.rows().next(max)),
            result.count()));
  }
}
