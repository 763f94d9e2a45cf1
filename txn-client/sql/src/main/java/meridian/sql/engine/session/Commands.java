package meridian.sql.engine.session;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.copy.CopyReader;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Executes each kind of [Request].
final class Commands {
  private final Environment environment;
  private final Settings settings;
  private final Transactions transactions;
  private final Supplier<Portal> portals;
  private final Cursors cursors = new Cursors();
  private final Map<String, Prepared> named = new HashMap<>();

  Commands(Environment environment, Transactions transactions, Supplier<Portal> portals) {
    this.environment = environment;
    this.settings = environment.settings;
    this.transactions = transactions;
    this.portals = portals;
  }

  /// Determines the types of a statement's parameters and of its result.
  void describe(Prepared statement) {
    List<Type<?>> declared = statement.parameterTypes();
    switch (statement.request) {
      case Request.Data _ -> {
        PreparedQuery plan = transactions.bind(statement::plan);
        statement.describe(plan.result(), plan.parameterTypes());
      }
      case Request.Show show ->
          statement.describe(Optional.of(SettingCommands.fields(show)), declared);
      case Request.Execute execute -> statement.describe(named(execute.name()).fields(), declared);
      case Request.Fetch fetch when !fetch.isMove() ->
          statement.describe(cursors.fields(fetch.cursor()), declared);
      default -> {}
    }
  }

  StatementResult execute(Prepared statement, List<@Nullable Object> parameters, Portal portal) {
    return switch (statement.request) {
      case Request.Empty _ -> StatementResult.of("");
      case Request.Data _ -> run(statement, _ -> parameters, portal);
      case Request.Utility(var utility) ->
          new Utilities(environment).run(utility, new Steps(transactions, environment.kv, portal));
      case Request.Do(String body) ->
          transactions.write(portal, true, false, running -> running.runBlock(body));
      case Request.Begin begin -> begin(begin);
      case Request.End end -> end(end, portal);
      case Request.Savepoint(String name) ->
          done(
              "SAVEPOINT",
              () -> transactions.requireBlock("SAVEPOINT").setSavepoint(name, cursors.savepoint()));
      case Request.RollbackTo(String name) ->
          done(
              "ROLLBACK",
              () -> transactions.requireBlock("ROLLBACK TO SAVEPOINT").rollbackTo(name));
      case Request.Release(String name) ->
          done("RELEASE", () -> transactions.requireBlock("RELEASE SAVEPOINT").release(name));
      case Request.SetTransaction(var modes, boolean isForSession) ->
          done("SET", () -> SettingCommands.setModes(modes, isForSession, settings));
      case Request.Assign assignment -> SettingCommands.assign(assignment, settings);
      case Request.ResetAll _ -> done("RESET", settings::resetAll);
      case Request.Show show -> SettingCommands.show(show, settings);
      case Request.Prepare prepare -> done("PREPARE", () -> prepare(prepare));
      case Request.Execute execute -> executeNamed(execute, portal);
      case Request.Deallocate(var name) ->
          name.isPresent()
              ? done("DEALLOCATE", () -> named.remove(name.get(), named(name.get())))
              : done("DEALLOCATE ALL", named::clear);
      case Request.Declare declare ->
          done("DECLARE CURSOR", () -> declare(declare, parameters, statement));
      case Request.Fetch fetch -> cursors.fetch(fetch, portal.memory());
      case Request.Close(var name) ->
          name.isPresent()
              ? done("CLOSE CURSOR", () -> cursors.close(name.get()))
              : done("CLOSE CURSOR ALL", cursors::closeAll);
      case Request.DiscardAll _ -> done("DISCARD ALL", this::discardAll);
      case Request.CopyIn copy -> copyIn(copy, portal);
      case Request.CopyOut copy -> copyOut(copy, portal);
    };
  }

  private static StatementResult done(String command, Runnable action) {
    action.run();
    return StatementResult.of(command);
  }

  private StatementResult run(
      Prepared statement, Function<Running, List<@Nullable Object>> parameters, Portal portal) {
    transactions.run(
        statement,
        running ->
            statement.plan(running).execute(parameters.apply(running), running, running.memory()),
        portal);
    return portal.result();
  }

  private StatementResult begin(Request.Begin begin) {
    if (transactions.block().isPresent()) {
      environment.notice(
          "WARNING",
          SqlState.ACTIVE_SQL_TRANSACTION.error("there is already a transaction in progress"));
    } else {
      transactions.begin();
    }
    SettingCommands.setModes(begin.modes(), false, settings);
    return StatementResult.of(begin.command());
  }

  private StatementResult end(Request.End end, Portal portal) {
    if (transactions.block().isEmpty() && !end.chains()) {
      environment.notice(
          "WARNING",
          SqlState.NO_ACTIVE_SQL_TRANSACTION.error("there is no transaction in progress"));
      return StatementResult.of(end.commits() ? "COMMIT" : "ROLLBACK");
    }
    boolean commits = !transactions.requireBlock("AND CHAIN").hasFailed && end.commits();
    var modes =
        new Request.Modes(
            Optional.of(settings.get(Setting.TRANSACTION_ISOLATION)),
            Optional.of(settings.get(Setting.TRANSACTION_READ_ONLY)));
    boolean hasCommitted = false;
    try {
      transactions.end(commits, portal);
      hasCommitted = commits;
    } finally {
      cursors.endTransaction(hasCommitted);
    }
    if (end.chains()) {
      var _ = begin(new Request.Begin("", modes));
    }
    return StatementResult.of(commits ? "COMMIT" : "ROLLBACK");
  }

  private void prepare(Request.Prepare written) {
    List<Type<?>> types =
        transactions.bind(
            context -> {
              var binder = new Binder(context.catalog(), context, List.of());
              return written.types().stream()
                  .<Type<?>>map(type -> binder.type(type).type())
                  .toList();
            });
    var statement = new Prepared(written.statement(), types);
    describe(statement);
    if (named.putIfAbsent(written.name(), statement) != null) {
      throw SqlState.DUPLICATE_PREPARED_STATEMENT.error(
          "prepared statement \"%s\" already exists", written.name());
    }
  }

  private StatementResult executeNamed(Request.Execute written, Portal portal) {
    Prepared statement = named(written.name());
    List<Type<?>> types = statement.parameterTypes();
    if (!types.isEmpty() && written.arguments().size() != types.size()) {
      throw SqlState.SYNTAX_ERROR.error(
          "wrong number of parameters for prepared statement \"%s\"", written.name());
    }
    return run(statement, running -> arguments(written.arguments(), types, running), portal);
  }

  private static List<@Nullable Object> arguments(
      List<Expr> written, List<Type<?>> types, Running running) {
    var binder = new Binder(running.catalog(), running, List.of());
    var slots = new Slots();
    Evaluator[] values =
        new ScalarCompiler(slots, ScalarCompiler.Subqueries.NONE, List.of())
            .compile(
                IntStream.range(0, types.size())
                    .mapToObj(
                        i ->
                            binder.expression(
                                written.get(i),
                                List.of(),
                                new Field("parameter $" + (i + 1), types.get(i))))
                    .toList());
    return Arrays.asList(
        Evaluator.all(values, Frame.NO_ROW, slots.newFrame(running, List.of(), running.memory())));
  }

  private Prepared named(String name) {
    Prepared statement = named.get(name);
    if (statement == null) {
      throw SqlState.INVALID_SQL_STATEMENT_NAME.error(
          "prepared statement \"%s\" does not exist", name);
    }
    return statement;
  }

  private void declare(Request.Declare written, List<@Nullable Object> parameters, Prepared outer) {
    var query = new Prepared(written.query(), outer.parameterTypes());
    if (transactions.bind(query::plan).hasEffects()) {
      throw SqlError.unsupported(
          "a cursor that changes or locks something", "run its query with a LIMIT");
    }
    if (!written.isHeld()) {
      transactions.requireBlock("DECLARE CURSOR");
    }
    cursors.requireUnused(written.name());
    Portal portal = portals.get();
    try {
      var _ = run(query, _ -> parameters, portal);
    } catch (RuntimeException failed) {
      portal.close();
      throw failed;
    }
    cursors.add(written.name(), portal, written.isHeld(), transactions.block().isPresent());
  }

  private void discardAll() {
    if (transactions.block().isPresent()) {
      throw SqlState.ACTIVE_SQL_TRANSACTION.error(
          "DISCARD ALL cannot run inside a transaction block");
    }
    cursors.closeAll();
    named.clear();
    settings.resetAll();
    environment.drawn.clear();
  }

  private StatementResult copyIn(Request.CopyIn written, Portal portal) {
    var copy = new Copy(written.options());
    Function<Planning, PreparedQuery> planner =
        context ->
            PreparedQuery.copy(written.table(), written.columns(), context.catalog(), context);
    // The data cannot be read again, so the number of its columns must be current.
    transactions.block().ifPresentOrElse(Block::refreshCatalog, environment.catalogs::refresh);
    int columns = transactions.bind(planner).inputColumns().size();
    try (Memory memory = environment.options.memory().get()) {
      CopyReader.Source source =
          environment.options.copy().receive(written.options().format(), columns);
      RowBuffer received = copy.receive(columns, source, memory, transactions.planning());
      return transactions.write(
          portal,
          true,
          false,
          running -> {
            PreparedQuery plan = planner.apply(running);
            return plan.load(
                copy.parsed(received.reader(), plan.inputColumns(), running),
                running,
                running.memory());
          });
    }
  }

  private StatementResult copyOut(Request.CopyOut written, Portal portal) {
    var copy = new Copy(written.options());
    var query = new Prepared(written.query(), List.of());
    var omitted = new HashSet<String>();
    transactions.run(
        query,
        running -> {
          PreparedQuery plan = query.plan(running);
          if (plan.result().isEmpty()) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("COPY query must have a RETURNING clause");
          }
          omitted.clear();
          written
              .table()
              .ifPresent(name -> omitted.addAll(generatedColumns(name, running.catalog())));
          return plan.execute(List.of(), running, running.memory());
        },
        portal);
    List<Field> fields = portal.result().fields().orElseThrow();
    List<Integer> positions =
        IntStream.range(0, fields.size())
            .filter(i -> !omitted.contains(fields.get(i).name()))
            .boxed()
            .toList();
    Consumer<byte[]> out =
        environment.options.copy().send(written.options().format(), positions.size());
    return StatementResult.of(
        "COPY", copy.send(portal.result(), positions, out, transactions.planning()));
  }

  private static List<String> generatedColumns(List<String> name, Schemas catalog) {
    if (!(catalog.table(name).orElse(null) instanceof KeyValueTable table)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "cannot copy from \"%s\": use COPY (SELECT ...) TO", name.getLast());
    }
    return table.description().columns().stream()
        .filter(column -> column.stored().filling() instanceof ColumnDefinition.Filling.Generated)
        .map(column -> column.field().name())
        .toList();
  }

  /// Runs each part of a utility statement in the open transaction, or else in one of its own.
  private record Steps(Transactions transactions, Database database, Portal portal)
      implements Utilities.Host {
    @Override
    public boolean isInTransaction() {
      return transactions.block().isPresent();
    }

    @Override
    public <T> T run(Function<Running, T> work) {
      return transactions.write(portal, false, false, work);
    }
  }
}
