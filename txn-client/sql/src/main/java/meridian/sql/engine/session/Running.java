package meridian.sql.engine.session;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.Definer;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.bind.Variables;
import meridian.sql.engine.change.Series;
import meridian.sql.engine.define.TemporaryDefinitions;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.routine.Routine;
import meridian.sql.engine.table.Draws;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.types.Sequences;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.upgrade.FormatGate;
import meridian.sql.engine.upgrade.UpgradeReport;
import meridian.sql.syntax.SettingClause;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The context of one run of a statement, or of a statement nested in it.
sealed class Running extends Planning implements Definer.Step, Series.Host permits Rehearsal {
  private final Storage storage;
  private final Optional<Transaction> writer;
  private final Portal portal;

  /// Present if the run is that of DECLARE.
  Optional<CursorRows> cursor = Optional.empty();

  Running(
      Environment environment,
      TransactionState state,
      Storage storage,
      Optional<Transaction> writer,
      Portal portal) {
    super(environment, state);
    this.storage = storage;
    this.writer = writer;
    this.portal = portal;
  }

  Running(Running caller, Storage command) {
    this(caller.environment, caller.state, command, caller.writer, caller.portal);
  }

  @Override
  public Storage storage() {
    return storage;
  }

  @Override
  public Memory memory() {
    return portal.memory();
  }

  @Override
  public Instant statementTime() {
    return portal.time;
  }

  @Override
  public void checkCanceled() {
    super.checkCanceled();
    portal.cost.checkBudget();
  }

  @Override
  public RandomGenerator random() {
    return foreseen(Draws.RANDOM, super.random());
  }

  @Override
  public RandomGenerator secureRandom() {
    return foreseen(Draws.SECURE_RANDOM, super.secureRandom());
  }

  private RandomGenerator foreseen(long source, RandomGenerator generator) {
    Draws draws = storage.draws();
    return draws.concerns(source)
        ? () -> draws.take(source, () -> Draws.Draw.of(generator.nextLong()))
        : generator;
  }

  @Override
  public Sequences sequences() {
    return new SequenceValues(
        environment.kv, environment.sequences, environment.drawn, state, storage);
  }

  @Override
  public StatementResult run(
      PreparedQuery statement,
      List<@Nullable Object> parameters,
      boolean isVolatile,
      Memory memory) {
    if (!isVolatile && statement.changesRows()) {
      throw SqlError.unsupported(
          "a change in a function that is not volatile", "declare it VOLATILE");
    }
    Supplier<StatementResult> run =
        () -> statement.execute(parameters, isVolatile ? nested() : this, memory);
    return storage
        .locks()
        .filter(_ -> portal.handlers > 0 && statement.changesRows())
        .map(locks -> locks.lockingAtOnce(run))
        .orElseGet(run);
  }

  @Override
  public StatementResult execute(
      String sql, List<Type<?>> types, List<@Nullable Object> parameters) {
    return switch (RequestParser.parse(sql)) {
      case Request.Data(var parsed) when parsed.asOf().isEmpty() ->
          run(
              PreparedQuery.of(parsed.statement(), types, Variables.NONE, catalog(), this),
              parameters,
              true,
              memory());
      case Request.Utility(var statement) -> Utilities.run(statement, new Inline(this));
      case Request.Action action -> action.run(new Inline(this));
      case Request.Do(String body) -> runBlock(body);
      case Request.Empty _ -> StatementResult.of("");
      default ->
          throw SqlError.unsupported("this statement in a function", "run it from the client");
    };
  }

  StatementResult runBlock(String body) {
    state.catalog.require(Extent.WHOLE);
    storage.useCatalog(state.catalog.database());
    Routine.run(body, this);
    return StatementResult.of("DO");
  }

  Running nested() {
    return with(storage.nested());
  }

  @Override
  public Running with(Storage command) {
    return new Running(this, command);
  }

  @Override
  public void rehearse(long stepsMax, Consumer<Series.Host> work) {
    Runnable undo = savepoint();
    Runnable dropNotices = environment.rerunPoint();
    try {
      work.accept(new Rehearsal(this, storage.forRehearsal(), new AtomicLong(stepsMax)));
    } finally {
      undo.run();
      dropNotices.run();
    }
  }

  @Override
  public void observeLock(Supplier<List<Key>> rows) {
    cursor.ifPresent(own -> own.addLocked(rows.get()));
  }

  @Override
  public void observeChange(Supplier<Key> row) {
    environment.cursors.observeChange(row);
  }

  @Override
  public boolean isInUse(long table) {
    return portal.binding().statement().uses(table)
        || portal.nested.stream().anyMatch(statement -> statement.uses(table))
        || environment.cursors.reads(table, state.catalog);
  }

  @Override
  public <T> T whileOpen(PreparedQuery statement, Supplier<T> work) {
    portal.nested.add(statement);
    try {
      return work.get();
    } finally {
      portal.nested.removeLast();
    }
  }

  @Override
  public boolean isInBlock() {
    return environment.block.get().isPresent();
  }

  boolean isIn(Portal other) {
    return portal.equals(other);
  }

  @Override
  public <T> T subtransaction(Supplier<T> work) {
    Runnable undo = savepoint();
    portal.handlers++;
    try {
      return work.get();
    } catch (SqlError failed) {
      undo.run();
      throw failed;
    } finally {
      portal.handlers--;
    }
  }

  /// Returns an action that undoes the later effects of the run.
  Runnable savepoint() {
    List<Runnable> undos = List.of(storage.savepoint(), state.savepoint(), environment.savepoint());
    return () -> undos.forEach(Runnable::run);
  }

  @Override
  public void withSettings(List<SettingClause> assignments, Runnable work) {
    Runnable restore = environment.settings.override(assignments);
    try {
      work.run();
    } finally {
      restore.run();
    }
  }

  @Override
  public void notice(String severity, SqlError message) {
    environment.notice(severity, message);
  }

  @Override
  public Transaction transaction() {
    return writer.orElseThrow(
        () ->
            SqlState.READ_ONLY_SQL_TRANSACTION.error(
                "cannot change the schema in a read-only transaction"));
  }

  /// Runs a step of a schema change on the transaction's current catalog.
  <T> T step(Function<Definer.Step, T> work) {
    Transaction tx = transaction();
    tx.requirePresent(); // The step may read a sequence that an earlier statement has advanced.
    state.catalog = environment.catalogs.current(tx, state.catalog);
    if (state.catalog.version() == 0
        && CatalogFence.raiseIfEmpty(environment.kv, tx, state.catalog.database())) {
      state.catalog = environment.catalogs.read(tx);
    }
    Map<Long, Definition> temporary = state.temporary.definitions();
    T result = work.apply(nested());
    state.temporary.sweep(temporary);
    return result;
  }

  @Override
  public void define(Catalog changed) {
    Catalog before = catalog().stored();
    TemporaryDefinitions.check(before, changed);
    // A new object can have the number of one that the session's catalog has left out.
    Map<Long, Definition> earlier = state.temporary.definitions();
    state.temporary.define(before);
    state.temporary.sweep(earlier);
    state.temporary.define(changed);
    for (Definition one : Temporary.in(changed).values()) {
      if (one instanceof Definition.Sequence && !before.definitions().containsKey(one.number())) {
        state.restart(one.number(), 0);
        environment.drawn.remove(one.number());
      }
    }
    changed.all(TableDefinition.class).stream()
        .map(TableDefinition::number)
        .filter(number -> !before.definitions().containsKey(number))
        .forEach(state.freshTables::add);
    if (changed.version() != before.version()) {
      store(Temporary.without(changed));
    }
    state.deferred.requireIntact(catalog());
  }

  @Override
  public void truncated(long table) {
    state.freshTables.add(table);
  }

  @Override
  public void renumbered(long from, long to) {
    environment.disabledKeys.follow(from, to);
  }

  private void store(Catalog changed) {
    Catalog before = state.catalog;
    state.catalog = FormatGate.store(environment.kv, transaction(), before, changed);
    if (!before.former().isEmpty() && state.catalog.former().isEmpty()) {
      UpgradeReport.of(before).forEach(finding -> notice("NOTICE", finding.notice()));
    }
    GrantTransfers.record(transaction(), before, changed);
    state.hasDefined = true;
    state.newLabels = state.newLabels.after(before, changed);
    changed.all(Definition.Dropped.class).stream()
        .filter(one -> !one.equals(before.definitions().get(one.number())))
        .forEach(one -> state.drops.add(one.number()));
    before.all(Definition.Sequence.class).stream()
        .filter(one -> !changed.definitions().containsKey(one.number()))
        .forEach(one -> state.drops.add(one.number()));
    storage.forgetStamps();
    // After a rollback, another sequence can get the same number, and so the same counter.
    changed.all(Definition.Sequence.class).stream()
        .map(Definition.Sequence::number)
        .filter(
            number ->
                !before.definitions().containsKey(number) && !state.counters.containsKey(number))
        .forEach(number -> state.restart(number, 0));
  }

  @Override
  public void restart(Definition.Sequence sequence, long taken) {
    state.restart(sequence.number(), taken);
  }

  /// The transaction reads the stored counter, and so conflicts with any later reservation.
  @Override
  public long taken(Definition.Sequence sequence) {
    Long own =
        state.counters.getOrDefault(
            sequence.number(), state.temporary.counters.get(sequence.number()));
    return own != null
        ? own
        : transaction()
            .get(SqlKeyLayout.counter(sequence.number()))
            .map(value -> value.asNumber().orElse(0))
            .orElse(0L);
  }

  /// Runs the utility statement of a routine as a part of the calling statement.
  private record Inline(Running caller) implements Utilities.Host {
    @Override
    public Environment environment() {
      return caller.environment;
    }

    @Override
    public Portal portal() {
      return caller.portal;
    }

    @Override
    public boolean isInTransaction() {
      return true;
    }

    @Override
    public boolean isNested() {
      return true;
    }

    @Override
    public <T> T run(Function<Running, T> work) {
      return caller.subtransaction(() -> work.apply(caller));
    }
  }
}
