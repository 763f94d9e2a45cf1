package meridian.gateway.pg;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.activity.ActivityView;
import meridian.gateway.pg.catalog.ActivityFunctions;
import meridian.gateway.pg.command.Assignment;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.command.PgCommandParser;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.BackendMessage;
import meridian.gateway.pg.wire.Format;
import meridian.gateway.pg.wire.TextStyle;
import meridian.sql.SqlSession;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.h2.internals.QueryCaches;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlTree;
import org.h2.util.TimeZoneProvider;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/// Runs the commands of one connection.
final class PgSession implements AutoCloseable {
  private final Runnable whenAccepted;
  private final SqlSession sql;
  private final SessionSettings settings;
  private final MessageChannel channel;
  private final StatementCanceller canceller;
  private final StatementRegistry names;
  private final TransactionBlock transaction;
  private final Planner planner;
  private final DeferredForeignKeys foreignKeys;
  private final StatementDescriber describer;
  private final Cursors cursors;
  private final CopyProtocol copy;
  private final PgPrograms programs;
  private final ScopedValue.Carrier functionContext;
  private final PlanCachePressure pressure = new PlanCachePressure();
  private final List<String> advancedPortals = new ArrayList<>();

  // The settings last applied to the SQL engine.
  private String zoneName = "";
  private String searchPath = "";
  private String home = "";
  private String defaultTablespace = "";
  private ZoneId zone = ZoneOffset.UTC;
  private TextStyle style = TextStyle.standard(zone);
  private String reads = Setting.MERIDIAN_READS.initial();

  PgSession(
      Connection jdbc,
      SessionSettings settings,
      MessageChannel channel,
      StatementCanceller canceller,
      MessageBudget retained,
      ActivityView activity,
      Runnable whenAccepted)
      throws SQLException {
    this.whenAccepted = whenAccepted;
    this.sql = jdbc.unwrap(SqlSession.class);
    this.settings = settings;
    this.channel = channel;
    this.canceller = canceller;
    sql.engine()
        .steps()
        .onProgress(
            _ -> {
              if (sql.locking().allowsPieces()) {
                canceller.restartTimeout();
              }
            });
    sql.locking().setRestartsAtCommit(true);
    sql.advisoryLocks().onLoss(channel::endInput); // an idle holder must learn of it too
    this.names = new StatementRegistry(retained);

    Consumer<String> warnings = warning -> channel.warn(warning, "01000");
    this.planner = new Planner(jdbc, settings, canceller, warnings, whenAccepted);
    this.foreignKeys = new DeferredForeignKeys(sql);
    this.transaction = new TransactionBlock(sql, settings, names, channel, foreignKeys);
    this.describer = new StatementDescriber(sql, planner, names);
    this.cursors = new Cursors(names, transaction, planner);
    this.programs = new PgPrograms(this, sql, settings, channel, canceller);
    sql.routines().connect(programs);
    this.copy = new CopyProtocol(sql, planner, transaction, settings, channel, canceller);
    var functions = new ActivityFunctions(activity, warnings, transaction::forbidReplay);
    this.functionContext =
        ScopedValue.where(TextCast.SETTINGS, settings).where(ActivityFunctions.CURRENT, functions);
  }

  StatementRegistry names() {
    return names;
  }

  TransactionBlock transaction() {
    return transaction;
  }

  StatementDescriber describer() {
    return describer;
  }

  ZoneId zone() {
    return zone;
  }

  /// Runs one statement or message, including the sending of its result. That can fail after the
  /// engine has finished, so effects that outlast a rollback are settled here.
  void cancellable(SqlSession.Action action) throws SQLException {
    applySettings();
    try (AdvisoryLocks.Scope locks = sql.advisoryLocks().scope()) {
      runWithTimeout(action);
      locks.keep();
    } catch (SQLException failure) {
      advancedPortals.forEach(names::closePortal);
      throw failure;
    } finally {
      advancedPortals.clear();
    }
  }

  /// Closes a portal if the current statement fails. Its next fetch would skip the unsent rows.
  void closeOnFailure(String portal) {
    advancedPortals.add(portal);
  }

  private void runWithTimeout(SqlSession.Action action) throws SQLException {
    functionContext.call(
        () -> {
          try {
            canceller.run(sql, settings.duration(Setting.STATEMENT_TIMEOUT), action);
          } catch (SqlError invalid) { // the gateway also resolves names outside the binder
            throw new SQLException(invalid.getMessage(), invalid.state(), invalid);
          }
          return true;
        });
  }

  void trimCaches() {
    if (pressure.isHigh(channel.traffic())) {
      planner.clearCache();
      QueryCaches.clear(sql.h2());
    }
  }

  /// Reports an error, and aborts the transaction.
  void fail(SQLException failure) throws SQLException {
    SQLException reported =
        transaction.hasAutocommitted()
            ? new SQLException(
                "the statement has committed, but its result cannot be sent: "
                    + failure.getMessage(),
                "08007")
            : failure;
    channel.send(ErrorResponses.of(BackendMessage.Severity.ERROR, reported, sql.knownCatalog()));
    channel.flush();
    transaction.fail();
  }

  PgPreparedStatement prepare(List<Node> nodes, List<Integer> types) throws SQLException {
    Command command = PgCommandParser.parse(nodes);
    transaction.checkAllowed(command);
    var statement = new PgPreparedStatement(command, types, WrittenStatement.text(nodes));
    describer.inferTypes(statement, types);
    return statement;
  }

  /// @param isLast whether an implicit transaction ends after this command
  Result run(Command command, List<Value> values, boolean isLast) throws SQLException {
    return run(command, new ParameterBinding.Fixed(values), isLast);
  }

  Result run(Command command, ParameterBinding binding, boolean isLast) throws SQLException {
    List<Value> values = binding.values();
    transaction.checkAllowed(command);
    if (command instanceof Command.CopyTable
        || command instanceof Command.End
        || command instanceof Command.Lock) {
      whenAccepted.run(); // these may wait, and have no values
    }
    return switch (command) {
      case Command.Sql(var statement) when statement.startsWith("DO") -> {
        whenAccepted.run();
        yield programs.block(statement);
      }
      case Command.Sql(var statement) -> {
        Result result = transaction.run(planner.job(statement, binding), isLast);
        if (statement.startsWith("ALTER")) {
          foreignKeys.observe(statement.nodes());
        }
        yield result;
      }
      case Command.Empty() -> Result.of("");
      case Command.NoOp(String tag) -> Result.of(tag);
      case Command.Begin(String tag, var modes) -> done(tag, () -> transaction.begin(modes));
      case Command.End end -> transaction.end(end);
      case Command.Savepoint(String name) -> done("SAVEPOINT", () -> transaction.savepoint(name));
      case Command.Release(String name) -> done("RELEASE", () -> transaction.release(name));
      case Command.RollbackTo(String name) -> done("ROLLBACK", () -> transaction.rollbackTo(name));
      case Command.Assign(String tag, var assignments) -> {
        if (isLast
            && !transaction.isExplicit()
            && assignments.stream().anyMatch(Assignment::isLocal)) {
          channel.warn(
              "SET LOCAL and SET TRANSACTION can only be used in transaction blocks", "25P01");
        }
        yield done(tag, () -> assign(assignments));
      }
      case Command.ImportSnapshot(String id) -> done("SET", () -> transaction.importSnapshot(id));
      case Command.SetConfig config -> setConfig(config, values, isLast);
      case Command.Lock lock -> done("LOCK TABLE", () -> lock(lock));
      case Command.ResetAll() -> done("RESET", settings::resetAll);
      case Command.Show(String name) ->
          new Result(
              "SHOW",
              false,
              StatementDescriber.textColumns(SessionSettings.label(name)),
              List.of(texts(settings.show(name))));
      case Command.ShowAll() -> showAll();
      case Command.DiscardAll() -> done("DISCARD ALL", this::discardAll);
      case Command.Listen(String name) -> done("LISTEN", () -> transaction.listener().listen(name));
      case Command.Unlisten(var name) ->
          done("UNLISTEN", () -> transaction.listener().unlisten(name));
      case Command.Notify(var query) -> done("NOTIFY", () -> evaluate(query, List.of(), isLast));
      case Command.Prepare prepare -> done("PREPARE", () -> define(prepare));
      case Command.Execute execute -> execute(execute, isLast);
      case Command.Deallocate(var name) ->
          name.isPresent()
              ? deallocate(name.get())
              : done("DEALLOCATE ALL", names::closeStatements);
      case Command.Declare declare -> cursors.declare(declare, values, isLast);
      case Command.Fetch fetch -> {
        Result rows = cursors.fetch(fetch);
        closeOnFailure(fetch.name());
        yield rows;
      }
      case Command.Close(var name) -> cursors.close(name);
      case Command.CopyTable table -> copy.table(table, zone, isLast);
      case Command.CopyQuery(var query, var options) -> copy.out(query, options, zone, isLast);
    };
  }

  private static Result done(String tag, SqlSession.Action action) throws SQLException {
    action.run();
    return Result.of(tag);
  }

  private void assign(List<Assignment> assignments) throws SQLException {
    SessionSettings.State before = settings.state();
    try {
      transaction.set(assignments);
      applySettings();
    } catch (SQLException invalid) {
      settings.restore(before);
      throw invalid;
    }
  }

  /// Passes changed settings on to the engine.
  void applySettings() throws SQLException {
    transaction.applyLockSettings();
    channel.setEncoding(settings.encoding());
    if (!searchPath.equals(settings.get(Setting.SEARCH_PATH))) {
      transaction.forbidReplay(); // a replay would resolve names differently
      searchPath = settings.get(Setting.SEARCH_PATH);
      sql.engine().setSearchPath(settings.searchPath());
    }
    if (!zoneName.equals(settings.get(Setting.TIMEZONE))) {
      transaction.forbidReplay(); // a replay would use the new zone
      ZoneId wanted = TimeZones.parse(settings.get(Setting.TIMEZONE));
      sql.engine()
          .setTimeZone(
              wanted.getRules().isFixedOffset()
                  ? TimeZoneProvider.ofId(wanted.getId())
                  : new SessionZone(wanted));
      zone = wanted;
      zoneName = settings.get(Setting.TIMEZONE);
    }
    if (!style.equals(settings.textStyle(zone))) {
      style = settings.textStyle(zone);
      transaction.forbidReplay(); // a replay would format casts differently
      sql.engine().invalidatePlans();
    }
    if (!home.equals(settings.get(Setting.MERIDIAN_HOME))) {
      transaction.forbidReplay(); // a replay would use the new home
      sql.setHome(settings.get(Setting.MERIDIAN_HOME));
      home = settings.get(Setting.MERIDIAN_HOME);
    }
    if (!defaultTablespace.equals(settings.get(Setting.DEFAULT_TABLESPACE))) {
      sql.setDefaultTablespace(settings.get(Setting.DEFAULT_TABLESPACE));
      defaultTablespace = settings.get(Setting.DEFAULT_TABLESPACE);
    }
    if (!reads.equals(settings.get(Setting.MERIDIAN_READS))) {
      sql.setReads(settings.get(Setting.MERIDIAN_READS));
      reads = settings.get(Setting.MERIDIAN_READS);
    }
  }

  private Result setConfig(Command.SetConfig config, List<Value> values, boolean isLast)
      throws SQLException {
    Result evaluated = run(new Command.Sql(config.arguments()), values, isLast);
    int width = evaluated.columns().size() - 2 * config.positions().size();
    var rows = new ArrayList<List<Value>>();
    for (List<Value> row : evaluated.buffer()) {
      rows.add(row.subList(0, width));
      Iterator<Value> hidden = row.listIterator(width);
      for (int position : config.positions()) {
        assign(
            List.of(
                new Assignment(
                    String.valueOf(hidden.next().getString()),
                    Optional.ofNullable(row.get(position).getString()),
                    hidden.next().isTrue())));
      }
    }
    if (!config.isInWith()) {
      return new Result("SELECT", true, evaluated.columns().subList(0, width), rows);
    }
    var constants = new ArrayList<List<Node>>();
    for (Value value : rows.getFirst()) {
      Node text = value.getString() == null ? Node.word("null") : Node.string(value.getString());
      constants.add(
          SqlTree.sql(
              "$1::text as $2",
              List.of(text),
              List.of(Node.quoted(evaluated.columns().get(constants.size()).name()))));
    }
    List<Node> whole = config.result();
    return run(
        new Command.Sql(
            SqlTree.sql(
                "$1 (select $2) $3",
                whole.subList(0, 3),
                SqlTree.join(constants),
                SqlTree.tail(whole, 4))),
        values,
        isLast);
  }

  private void lock(Command.Lock lock) throws SQLException {
    transaction.requireExplicit("LOCK TABLE");
    transaction.prepareExport();
    // Nothing makes a schema change wait, but a held snapshot keeps the tables as they are.
    if (!sql.holdsSnapshot()) {
      throw SqlStates.unsupported(
          "LOCK TABLE outside a READ ONLY transaction with a snapshot",
          "use pg_advisory_xact_lock or SELECT FOR UPDATE");
    }
    for (List<Node> probe : lock.probes()) {
      run(new Command.Sql(probe), List.of(), false).close();
    }
  }

  private List<Value> evaluate(List<Node> query, List<Value> values, boolean isLast)
      throws SQLException {
    try (Result result = run(new Command.Sql(query), values, isLast)) {
      return result
          .next()
          .orElseThrow(() -> new SQLException("expected a list of expressions", "42601"));
    }
  }

  private Result showAll() {
    List<List<Value>> rows =
        new TreeMap<>(settings.settings())
            .entrySet().stream().map(one -> texts(one.getKey(), one.getValue())).toList();
    return new Result("SHOW", false, StatementDescriber.textColumns("name", "setting"), rows);
  }

  private static List<Value> texts(String... texts) {
    return Stream.of(texts).map(ValueVarchar::get).toList();
  }

  private void discardAll() throws SQLException {
    if (transaction.isExplicit()) {
      throw new SQLException("DISCARD ALL cannot run inside a transaction block", "25001");
    }
    sql.advisoryLocks().unlockAll();
    foreignKeys.restore(Set.of());
    transaction.listener().unlisten(Optional.empty());
    names.closePortals();
    names.closeStatements();
    settings.resetAll();
  }

  private void define(Command.Prepare prepare) throws SQLException {
    var types = new ArrayList<Integer>();
    var domains = new ArrayList<DomainParameter>();
    if (!prepare.types().isEmpty()) {
      sql.refreshKnown(); // another session may have created a domain
    }
    for (List<Node> type : prepare.types()) {
      Optional<DomainParameter> domain = DomainParameter.of(types.size(), type, sql);
      domain.ifPresent(domains::add);
      List<Node> base = domain.map(DomainParameter::base).orElse(type);
      types.add(planner.columns(SqlTree.sql("select null::$1", base), List.of()).getFirst().type());
    }
    PgPreparedStatement statement = prepare(prepare.statement(), types);
    describer.describe(statement); // report invalid statements at PREPARE
    statement.fixTypes();
    statement.setDomains(domains);
    names.add(prepare.name(), statement);
  }

  private Result execute(Command.Execute execute, boolean isLast) throws SQLException {
    PgPreparedStatement statement = names.statement(execute.name());
    if (!(statement.command() instanceof Command.Sql(var prepared))) {
      throw SqlStates.unsupported("EXECUTE of a utility statement", "run it directly");
    }
    List<Node> arguments = ExecuteArguments.converted(execute, statement.types());
    List<Value> given =
        arguments.isEmpty()
            ? List.of()
            : evaluate(SqlTree.sql("select $1", arguments), List.of(), isLast);
    var values = new ArrayList<Value>();
    for (int type : statement.types()) {
      values.add(
          Format.TEXT.decode(Format.TEXT.encode(given.get(values.size()), type, zone), type, zone));
    }
    for (DomainParameter domain : statement.domains()) {
      Value value = values.get(domain.index());
      Value converted = evaluate(domain.cast(), List.of(value), isLast).getFirst();
      DomainParameter.refuseTruncation(value, converted);
      values.set(domain.index(), converted);
    }
    Result result = run(statement.command(), values, isLast);
    // A NULL has no type from which the engine could derive those of the columns.
    return result.hasRows() && values.contains(ValueNull.INSTANCE)
        ? result.described(planner.columns(prepared, statement.types()))
        : result;
  }

  private Result deallocate(String name) throws SQLException {
    names.statement(name); // throws if the statement does not exist
    names.closeStatement(name);
    return Result.of("DEALLOCATE");
  }

  @Override
  public void close() throws SQLException {
    transaction.listener().close();
    names.close();
    planner.close();
  }
}
