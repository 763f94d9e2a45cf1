package meridian.sql.engine.session;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import org.jspecify.annotations.Nullable;

/// Executes each kind of [Request].
final class Commands {
  private final Environment environment;
  private final Transactions transactions;
  private final Function<Portal.Binding, Portal> portals;
  private final Cursors cursors;
  private final PreparedStatements named;

  Commands(
      Environment environment,
      Transactions transactions,
      PreparedStatements named,
      Function<Portal.Binding, Portal> portals) {
    this.environment = environment;
    this.transactions = transactions;
    this.cursors = transactions.cursors;
    this.named = named;
    this.portals = portals;
    environment.block = transactions::block;
  }

  /// Determines the types of a statement's parameters and of its result.
  void describe(Prepared statement) {
    List<Type<?>> declared = statement.parameterTypes();
    switch (statement.request) {
      case Request.Data _ -> {
        PreparedQuery plan = transactions.bind(statement::plan);
        statement.describe(plan.result(), plan.parameterTypes());
      }
      case Request.Action action -> statement.describe(action.fields(), declared);
      case Request.Utility(var utility) -> statement.describe(Utilities.fields(utility), declared);
      case Request.Execute execute ->
          statement.describe(named.get(execute.name()).fields(), declared);
      case Request.Fetch fetch when !fetch.isMove() ->
          statement.describe(cursors.fields(fetch.cursor()), declared);
      case Request.Declare declare ->
          statement.describe(
              Optional.empty(),
              transactions.bind(new Prepared(declare.query(), declared)::plan).parameterTypes());
      default -> {}
    }
  }

  StatementResult execute(Prepared statement, Arguments parameters, Portal portal) {
    try {
      return environment.awaitingLocks(() -> dispatch(statement, parameters, portal));
    } catch (RuntimeException failed) {
      // If the statement has committed some steps, its own error says so.
      portal.hasCommitted = false;
      throw failed;
    }
  }

  private StatementResult dispatch(Prepared statement, Arguments parameters, Portal portal) {
    return switch (statement.request) {
      case Request.Empty _ -> StatementResult.of("");
      case Request.Data(var parsed) when parsed.statement() instanceof Statement.Explain how ->
          new Explain(environment, transactions, portal)
              .run(statement, how, () -> run(statement, parameters, portal));
      case Request.Data _ -> run(statement, parameters, portal);
      case Request.Utility(var utility) -> run(utility, portal);
      case Request.Do(String body) ->
          transactions.write(portal, true, false, running -> running.runBlock(body));
      case Request.Begin begin -> transactions.begin(begin);
      case Request.End end -> transactions.end(end, portal);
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
      case Request.Action action -> action.run(new Steps(transactions, environment, portal, false));
      case Request.Prepare prepare -> done("PREPARE", () -> prepare(prepare, statement));
      case Request.Execute execute -> executeNamed(execute, portal);
      case Request.Deallocate(var name) ->
          name.isPresent()
              ? done("DEALLOCATE", () -> named.deallocate(name.get()))
              : done("DEALLOCATE ALL", named::clear);
      case Request.Declare declare ->
          done("DECLARE CURSOR", () -> declare(declare, parameters, statement));
      case Request.Fetch fetch -> cursors.fetch(fetch, portal.memory());
      case Request.Close(var name) ->
          name.isPresent()
              ? done("CLOSE CURSOR", () -> cursors.close(name.get()))
              : done("CLOSE CURSOR ALL", cursors::closeAll);
      case Request.DiscardAll _ -> done("DISCARD ALL", this::discardAll);
      case Request.CopyIn copy -> Copy.in(copy, environment, transactions, portal);
      case Request.CopyOut copy -> Copy.out(copy, environment, transactions, portal);
    };
  }

  private static StatementResult done(String command, Runnable action) {
    action.run();
    return StatementResult.of(command);
  }

  private StatementResult run(Prepared statement, Arguments arguments, Portal portal) {
    return run(
        statement,
        running -> arguments.as(statement.plan(running).parameterTypes(), running),
        portal);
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

  private StatementResult run(Statement utility, Portal portal) {
    // At READ COMMITTED, the gaps that conceal a check would otherwise answer later reads, and any
    // change in them would fail the commit.
    var host =
        new Steps(transactions, environment, portal, utility instanceof Control.SetConstraints);
    StatementResult result = Utilities.run(utility, host);
    if (utility instanceof SchemaStatement.AlterTable alter) {
      environment.disabledKeys.observe(alter, host);
    }
    return result;
  }

  private void prepare(Request.Prepare written, Prepared outer) {
    List<Type<?>> types =
        transactions.bind(
            context -> {
              var binder = new Binder(context.catalog(), context, List.of());
              return written.types().stream()
                  .<Type<?>>map(type -> binder.type(type).type())
                  .toList();
            });
    var statement = new Prepared(written.statement(), types);
    Binder.BoundCommand bound =
        transactions.bind(
            context ->
                PreparedQuery.bind(
                    written.statement().parsed().statement(), types, context.catalog(), context));
    statement.describe(bound.command().result(), bound.parameterTypes());
    named.add(written.name(), statement, outer.bytes());
  }

  private StatementResult executeNamed(Request.Execute written, Portal portal) {
    Prepared statement = named.get(written.name());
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

  private void declare(Request.Declare written, Arguments parameters, Prepared outer) {
    var query = new Prepared(written.query(), outer.parameterTypes(), outer.source());
    PreparedQuery plan = transactions.bind(query::plan);
    if (plan.hasEffects()
        && (written.isHeld() || written.scrolls().orElse(false) || !plan.onlyLocks())) {
      throw SqlError.unsupported(
          "a cursor that changes something, or that locks rows and has WITH HOLD or SCROLL",
          "run its query with a LIMIT");
    }
    if (!written.isHeld() && transactions.block().isEmpty()) {
      transactions.requireBlock("DECLARE CURSOR");
    }
    cursors.requireUnused(written.name());
    Portal portal = portals.apply(new Portal.Binding(query, parameters, List.of()));
    portal.hasStarted = true;
    // Each run, and each replay of the transaction, has rows of its own.
    var lastRun = new AtomicReference<CursorRows>();
    boolean isInBlock = transactions.block().isPresent();
    try {
      transactions.run(
          query,
          running -> {
            var rows = new CursorRows(isInBlock, written.isHeld());
            lastRun.set(rows);
            PreparedQuery current = query.plan(running);
            return rows.compute(current, parameters.as(current.parameterTypes(), running), running);
          },
          portal);
    } catch (RuntimeException failed) {
      portal.close();
      throw failed;
    }
    CursorRows rows = Objects.requireNonNull(lastRun.get());
    portal.setResult(rows.deliver(portal.result()));
    portal.setResult(
        new StatementResult(
            "SELECT", query.fields(), new CursorPosition(portal, written.scrolls()), 0));
    cursors.declare(written.name(), portal, rows, written.isHeld(), isInBlock);
  }

  private void discardAll() {
    if (transactions.block().isPresent()) {
      throw SqlState.ACTIVE_SQL_TRANSACTION.error(
          "DISCARD ALL cannot run inside a transaction block");
    }
    cursors.closeAll();
    named.clear();
    environment.discard();
  }

  /// Runs each part of a utility statement in the open transaction, or else in one of its own.
  ///
  /// @param locksRows whether the parts are isolated like changes of rows
  private record Steps(
      Transactions transactions, Environment environment, Portal portal, boolean locksRows)
      implements Utilities.Host {
    @Override
    public boolean isInTransaction() {
      return transactions.block().isPresent();
    }

    @Override
    public <T> T run(Function<Running, T> work) {
      return transactions.write(portal, locksRows, false, work);
    }
  }
}
