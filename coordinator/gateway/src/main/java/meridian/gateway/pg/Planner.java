package meridian.gateway.pg;

import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.gateway.pg.catalog.CatalogQuery;
import meridian.gateway.pg.catalog.PgCatalog;
import meridian.gateway.pg.catalog.Types;
import meridian.gateway.pg.command.EngineStatement;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.dialect.TruncateOrder;
import meridian.gateway.pg.dialect.UnsupportedFeatures;
import meridian.gateway.pg.wire.Column;
import meridian.sql.ScriptPreparer;
import meridian.sql.SqlSession;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.CopyProgress;
import meridian.sql.routine.Program;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Script;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlTree;
import meridian.sql.types.Type;
import org.h2.value.Value;

/// Translates statements, and passes them to the SQL engine to be described and run.
final class Planner implements AutoCloseable {
  private static final int CACHED_MAX = 64;
  private static final int CACHED_CHARS_MAX = 4_096;

  private final ScriptPreparer driver;
  private final SqlSession sql;
  private final SessionSettings session;
  private final PgCatalog catalog;
  private final StatementCanceller canceller;
  private final Consumer<String> warnings;
  private final Runnable whenAccepted;

  /// The prepared statements by SQL text, least recently used first.
  private final LinkedHashMap<String, PreparedStatement> cache = new LinkedHashMap<>();

  /// @param whenAccepted called when a statement begins to run, and so has only valid names
  Planner(
      Connection jdbc,
      SessionSettings session,
      StatementCanceller canceller,
      Consumer<String> warnings,
      Runnable whenAccepted)
      throws SQLException {
    this.driver = jdbc.unwrap(ScriptPreparer.class);
    this.sql = jdbc.unwrap(SqlSession.class);
    this.session = session;
    this.catalog = new PgCatalog(sql, session::facts, TextCast.class);
    this.canceller = canceller;
    this.warnings = warnings;
    this.whenAccepted = whenAccepted;
    sql.onExecution(whenAccepted);
    sql.engine().usePostgresDefaults(TextCast.class);
    sql.engine().setSessionFacts(session.facts());
  }

  /// Returns the type OIDs that can be inferred, by parameter number.
  ///
  /// @param given the OIDs that the client sent, of which some are unspecified
  Map<Integer, Integer> parameterTypes(EngineStatement written, List<Integer> given)
      throws SQLException {
    EngineStatement inlined = inlined(written);
    Optional<SetvalOrSleepCall> call = call(inlined);
    EngineStatement statement =
        call.isPresent() ? EngineStatement.of(call.get().arguments()) : inlined;
    var types = new HashMap<Integer, Integer>();
    if (statement.isDescribable() || hasQuery(statement)) {
      List<Value> samples = used(statement, SampleValues.of(given));
      (queriesCatalog(statement)
              ? prepareCatalogQuery(statement, samples).parameters()
              : plan(statement, samples).translation().expected())
          .forEach((number, type) -> types.put(number, Types.oid(type)));
    }
    return types;
  }

  private EngineStatement inlined(EngineStatement statement) throws SQLException {
    if (statement.isPlain()) {
      return statement;
    }
    List<Node> nodes = statement.nodes();
    List<Node> inlined = SequenceNames.inline(nodes, catalog);
    return inlined.equals(nodes) ? statement : EngineStatement.of(inlined);
  }

  private static Optional<SetvalOrSleepCall> call(EngineStatement statement) throws SQLException {
    return statement.isPlain() ? Optional.empty() : SetvalOrSleepCall.of(statement.nodes());
  }

  private boolean queriesCatalog(EngineStatement statement) throws SQLException {
    return !statement.isPlain() && catalog.isQueried(statement.nodes());
  }

  /// Whether a definition has a query, as CREATE TABLE AS does.
  private static boolean hasQuery(EngineStatement definition) throws SQLException {
    return definition.nodes().stream().anyMatch(node -> node.is("as"));
  }

  /// Adds the position in the client's text to an error of the parser or the binder.
  private static <T> T located(EngineStatement statement, SqlSession.Work<T> work)
      throws SQLException {
    try {
      return work.run();
    } catch (SQLException failure) {
      for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
        if (cause instanceof SqlError error
            && error.offset().isPresent()
            && statement.isDescribable()) {
          statement
              .position(error.offset().getAsInt())
              .ifPresent(at -> failure.addSuppressed(new ErrorResponses.Position(at)));
        }
      }
      throw failure;
    }
  }

  /// Reports a syntax error without running the statement. Other errors, such as an unsupported
  /// feature, wait for their turn.
  static void checkSyntax(EngineStatement statement) throws SQLException {
    try {
      UnsupportedFeatures.checkCommand(statement.nodes());
      if (!statement.startsWith("TRUNCATE")) { // the gateway translates it
        located(statement, statement.text()::parsed);
      }
    } catch (SQLException failure) {
      if (SqlStates.isSyntaxError(failure)) {
        throw failure;
      }
    }
  }

  private ClassifiedStatement plan(EngineStatement statement, List<Value> values)
      throws SQLException {
    List<Value> used = used(statement, values);
    UnsupportedFeatures.checkCommand(statement.nodes());
    return canceller.interruptibly(
        () -> located(statement, () -> sql.plan(statement.text(), number -> used.get(number - 1))));
  }

  private CatalogQuery prepareCatalogQuery(EngineStatement statement, List<Value> values)
      throws SQLException {
    return canceller.interruptibly(
        () -> located(statement, () -> catalog.prepare(statement.nodes(), values)));
  }

  /// The columns of a statement's result; none if it returns no rows.
  List<Column> columns(List<Node> nodes, List<Integer> types) throws SQLException {
    return columns(EngineStatement.of(nodes), types);
  }

  List<Column> columns(EngineStatement written, List<Integer> types) throws SQLException {
    EngineStatement statement = inlined(written);
    Optional<SetvalOrSleepCall> call = call(statement);
    if (call.isPresent()) {
      return call.get().columns();
    }
    List<Value> samples = SampleValues.of(types);
    if (statement.startsWith("SHOW") || statement.startsWith("CHECK")) {
      try (Result report = job(statement, new ParameterBinding.Fixed(samples)).work().run()) {
        return report.columns();
      }
    }
    if (!statement.isDescribable()) {
      return List.of();
    }
    if (queriesCatalog(statement)) {
      return prepareCatalogQuery(statement, used(statement, samples)).columns();
    }
    ClassifiedStatement plan = plan(statement, samples);
    try (PreparedStatement h2 =
        canceller.interruptibly(() -> sql.h2().prepareStatement(plan.h2Sql()))) {
      ResultSetMetaData result = h2.getMetaData();
      return result == null ? List.of() : Types.columns(plan.translation().columns(), result);
    }
  }

  private static List<Value> used(EngineStatement statement, List<Value> values)
      throws SQLException {
    int count = statement.text().parameters();
    if (count > values.size()) {
      throw new SQLException("there is no parameter $" + count, "42P02");
    }
    return values.subList(0, count);
  }

  ExecutableStatement job(EngineStatement written, ParameterBinding binding) throws SQLException {
    EngineStatement statement = inlined(written);
    Optional<SetvalOrSleepCall> call = call(statement);
    if (call.isPresent()) {
      return call.get()
          .job(job(EngineStatement.of(call.get().arguments()), binding), sql, canceller);
    }
    List<Value> values = used(statement, binding.values());
    long bytes = statement.bytes() + binding.bytes();
    if (queriesCatalog(statement)) {
      return new ExecutableStatement(
          () -> queryCatalog(statement, values), ExecutableStatement.Effect.READS, bytes);
    }
    int count = values.size();
    // A replay must see the settings as they are now.
    Optional<SessionFacts> facts =
        statement.readsSettings() ? Optional.of(session.facts()) : Optional.empty();
    TruncateOrder.Steps truncation =
        statement.startsWith("TRUNCATE")
            ? TruncateOrder.translate(statement.text(), sql.searchPath().in(sql.catalog()))
            : new TruncateOrder.Steps("", Set.of());
    Optional<Script> script =
        truncation.tables().isEmpty()
            ? script(statement)
            : Optional.of(Script.of(truncation.sql(), Profile.GATEWAY));
    ParameterBinding.Execution execution =
        decoded -> {
          facts.ifPresent(sql.engine()::setSessionFacts);
          return located(
              statement,
              () -> execute(statement, prepare(script.orElseThrow()), decoded.subList(0, count)));
        };
    SqlSession.Work<Result> work =
        () -> script.isEmpty() ? Result.of(statement.tag()) : binding.run(sql, execution);
    // Tables that are emptied in one transaction may reference each other in a cycle.
    Set<Long> emptied = sql.locking().allowsPieces() ? Set.of() : truncation.tables();
    return new ExecutableStatement(
        emptied.isEmpty() ? work : () -> sql.withoutForeignKeys(emptied, work),
        !statement.isData()
            ? ExecutableStatement.Effect.OTHER
            : statement.onlyReads() && !mayCallWriter(statement)
                ? ExecutableStatement.Effect.READS
                : ExecutableStatement.Effect.CHANGES_ROWS,
        bytes);
  }

  private boolean mayCallWriter(EngineStatement statement) {
    var routines = new RoutineCatalog(sql.knownCatalog());
    return routines.isAnyNamedIn(
        statement.text().sql(), one -> Program.mayWrite(one, routines.catalog()));
  }

  /// Returns what the engine runs for a statement; empty if that has no effect.
  private Optional<Script> script(EngineStatement statement) throws SQLException {
    if (!statement.isData()) {
      UnsupportedFeatures.checkCommand(statement.nodes());
    }
    return statement.startsWith("VACUUM")
            && !(statement.text().parsed().statement() instanceof Control)
        ? Optional.empty()
        : Optional.of(Script.of(statement.text()));
  }

  private Result execute(EngineStatement statement, PreparedStatement prepared, List<Value> values)
      throws SQLException {
    bind(prepared, values);
    canceller.watch(prepared);
    String tag = statement.tag();
    boolean hasRows;
    try {
      hasRows = prepared.execute();
    } finally {
      sql.engine().takeWarnings().forEach(warnings);
    }
    if (hasRows) {
      ResultSet rows = prepared.getResultSet();
      Optional<List<Type.Member>> types =
          statement.isDescribable() ? sql.resultColumns() : Optional.empty();
      return new Result(tag, statement.isData(), Types.columns(types, rows.getMetaData()), rows)
          .typed(types);
    }
    if (statement.isData()) {
      return Result.of(tag + " " + prepared.getLargeUpdateCount());
    }
    List<Node> nodes = statement.nodes();
    if ((tag.equals("CREATE TABLE") || tag.equals("CREATE MATERIALIZED VIEW"))
        && hasQuery(statement)) {
      return Result.of(
          SqlTree.has(nodes, nodes.size() - 2, "no", "data")
              ? tag.replace("TABLE", "TABLE AS")
              : "SELECT " + prepared.getLargeUpdateCount());
    }
    return Result.of(tag);
  }

  private Result queryCatalog(EngineStatement statement, List<Value> values) throws SQLException {
    CatalogQuery query = prepareCatalogQuery(statement, values);
    whenAccepted.run();
    canceller.watch(query.statement());
    return canceller.interruptibly(() -> resultOf(query));
  }

  static Result resultOf(CatalogQuery query) throws SQLException {
    return new Result("SELECT", true, query.columns(), query.execute()).typed(query.types());
  }

  /// Runs a statement in the engine's dialect for each list of parameters, atomically. The result's
  /// tag is the number of changed rows.
  Result batch(String text, List<List<Value>> rows, CopyProgress copy) throws SQLException {
    try {
      PreparedStatement statement = prepare(Script.of(text, Profile.GATEWAY));
      statement.clearBatch(); // a cancellation may have left one
      for (List<Value> row : rows) {
        bind(statement, row);
        statement.addBatch();
      }
      canceller.watch(statement);
      sql.engine().setCopy(Optional.of(copy));
      return Result.of(Integer.toString(IntStream.of(statement.executeBatch()).sum()));
    } catch (BatchUpdateException failure) {
      throw failure.getNextException();
    } finally {
      sql.engine().setCopy(Optional.empty());
    }
  }

  private static void bind(PreparedStatement statement, List<Value> values) throws SQLException {
    for (int i = 0; i < values.size(); i++) {
      statement.setObject(i + 1, values.get(i));
    }
  }

  /// Returns a cached or new JDBC statement. Uncached ones need no closing, since they hold only
  /// memory.
  private PreparedStatement prepare(Script script) throws SQLException {
    String text = script.sql();
    PreparedStatement statement = cache.get(text);
    if (statement == null || statement.isClosed()) {
      statement = canceller.interruptibly(() -> driver.prepare(script));
    }
    if (text.length() <= CACHED_CHARS_MAX) {
      cache.putLast(text, statement);
    }
    if (cache.size() > CACHED_MAX) {
      cache.pollFirstEntry();
    }
    return statement;
  }

  void clearCache() {
    cache.clear();
  }

  @Override
  public void close() throws SQLException {
    for (PreparedStatement statement : cache.values()) {
      statement.close();
    }
  }
}
