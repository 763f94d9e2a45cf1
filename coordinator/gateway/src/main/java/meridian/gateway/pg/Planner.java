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
import java.util.function.Consumer;
import meridian.gateway.pg.catalog.CatalogQuery;
import meridian.gateway.pg.catalog.PgCatalog;
import meridian.gateway.pg.catalog.Types;
import meridian.gateway.pg.command.PgCommandParser;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.PgDialect;
import meridian.gateway.pg.dialect.SessionValues;
import meridian.gateway.pg.dialect.SqlTree;
import meridian.gateway.pg.dialect.TruncateOrder;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.Column;
import meridian.sql.SqlSession;
import meridian.sql.bind.SessionFacts;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.syntax.SqlError;
import org.h2.value.Value;

/// Translates statements, and passes them to the SQL engine to be described and run.
final class Planner implements AutoCloseable {
  private static final int CACHED_MAX = 64;
  private static final int CACHED_CHARS_MAX = 4_096;

  private final Connection jdbc;
  private final SqlSession sql;
  private final SessionValues session;
  private final PgCatalog catalog;
  private final StatementCanceller canceller;
  private final Consumer<String> warnings;

  /// The prepared statements by SQL text, least recently used first.
  private final LinkedHashMap<String, PreparedStatement> cache = new LinkedHashMap<>();

  Planner(
      Connection jdbc,
      SessionValues session,
      StatementCanceller canceller,
      Consumer<String> warnings)
      throws SQLException {
    this.jdbc = jdbc;
    this.sql = jdbc.unwrap(SqlSession.class);
    this.session = session;
    this.catalog = new PgCatalog(sql, session, TextCast.class);
    this.canceller = canceller;
    this.warnings = warnings;
    sql.usePostgresDefaults(TextCast.class);
    sql.setSessionFacts(session.facts());
  }

  /// Returns the type OIDs that can be inferred, by parameter number.
  ///
  /// @param given the OIDs that the client sent, of which some are unspecified
  Map<Integer, Integer> parameterTypes(List<Node> written, List<Integer> given)
      throws SQLException {
    List<Node> inlined = SequenceNames.inline(written, catalog);
    List<Node> nodes =
        SetvalOrSleepCall.of(inlined).map(SetvalOrSleepCall::arguments).orElse(inlined);
    var types = new HashMap<Integer, Integer>();
    if (isDescribable(nodes) || SqlTree.find(nodes, 0, "as") < nodes.size()) {
      List<Value> samples = used(nodes, SampleValues.of(given));
      located(
              nodes,
              () ->
                  catalog.isQueried(nodes)
                      ? catalog.prepare(nodes, samples).parameters()
                      : plan(nodes, samples).translation().expected())
          .forEach((number, type) -> types.put(number, Types.oid(type)));
    }
    return types;
  }

  /// Adds the position in the client's text to an error of the parser or the binder.
  private static <T> T located(List<Node> nodes, SqlSession.Work<T> work) throws SQLException {
    try {
      return work.run();
    } catch (SQLException failure) {
      for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
        if (cause instanceof SqlError error
            && nodes instanceof WrittenStatement written
            && isDescribable(nodes)) {
          error
              .offset()
              .ifPresent(
                  offset ->
                      failure.addSuppressed(new ErrorResponses.Position(written.position(offset))));
        }
      }
      throw failure;
    }
  }

  private ClassifiedStatement plan(List<Node> nodes, List<Value> values) throws SQLException {
    List<Value> used = used(nodes, values);
    return sql.plan(PgDialect.translate(nodes).getFirst(), number -> used.get(number - 1));
  }

  /// The columns of a statement's result; none if it returns no rows.
  List<Column> columns(List<Node> written, List<Integer> types) throws SQLException {
    List<Node> nodes = SequenceNames.inline(written, catalog);
    Optional<SetvalOrSleepCall> call = SetvalOrSleepCall.of(nodes);
    if (call.isPresent()) {
      return call.get().columns();
    }
    List<Value> samples = SampleValues.of(types);
    if (nodes.getFirst().is("show") || nodes.getFirst().is("check")) {
      try (Result report = job(nodes, samples).work().run()) {
        return report.columns();
      }
    }
    if (!isDescribable(nodes)) {
      return List.of();
    }
    if (catalog.isQueried(nodes)) {
      return located(nodes, () -> catalog.prepare(nodes, used(nodes, samples))).columns();
    }
    ClassifiedStatement plan = located(nodes, () -> plan(nodes, samples));
    try (PreparedStatement h2 = sql.h2().prepareStatement(plan.h2Sql())) {
      ResultSetMetaData result = h2.getMetaData();
      return result == null ? List.of() : Types.columns(plan.translation().columns(), result);
    }
  }

  private static boolean isDescribable(List<Node> nodes) {
    return PgCommandParser.isDataStatement(nodes) || nodes.getFirst().is("explain");
  }

  private static List<Value> used(List<Node> nodes, List<Value> values) throws SQLException {
    int count = SqlTree.parameterCount(nodes);
    if (count > values.size()) {
      throw new SQLException("there is no parameter $" + count, "42P02");
    }
    return values.subList(0, count);
  }

  ExecutableStatement job(List<Node> nodes, List<Value> values) throws SQLException {
    return job(nodes, new ParameterBinding.Fixed(values));
  }

  ExecutableStatement job(List<Node> written, ParameterBinding binding) throws SQLException {
    List<Node> nodes = SequenceNames.inline(written, catalog);
    Optional<SetvalOrSleepCall> call = SetvalOrSleepCall.of(nodes);
    if (call.isPresent()) {
      return call.get().job(job(call.get().arguments(), binding), sql, canceller);
    }
    List<Value> values = used(nodes, binding.values());
    long bytes = PgPreparedStatement.bytes(nodes) + binding.bytes();
    if (catalog.isQueried(nodes)) {
      return new ExecutableStatement(
          () -> queryCatalog(nodes, values), ExecutableStatement.Effect.READS, bytes);
    }
    int count = values.size();
    // A replay must see the settings as they are now.
    Optional<SessionFacts> facts =
        SqlTree.any(nodes, (level, i) -> level.get(i).isName("current_setting"))
            ? Optional.of(session.facts())
            : Optional.empty();
    List<String> statements =
        nodes.getFirst().is("truncate")
            ? TruncateOrder.translate(nodes, sql.searchPath().in(sql.catalog()))
            : PgDialect.translate(nodes);

    String text = String.join("; ", statements);
    ParameterBinding.Execution execution =
        decoded -> {
          facts.ifPresent(sql::setSessionFacts);
          return located(nodes, () -> execute(nodes, prepare(text), decoded.subList(0, count)));
        };
    return new ExecutableStatement(
        () -> text.isEmpty() ? Result.of(PgCommandParser.tag(nodes)) : binding.run(sql, execution),
        effect(nodes),
        text.length() + bytes);
  }

  private static ExecutableStatement.Effect effect(List<Node> nodes) {
    if (!PgCommandParser.isDataStatement(nodes)) {
      return ExecutableStatement.Effect.OTHER;
    }
    boolean hasChange =
        SqlTree.any(
            nodes,
            (level, i) ->
                (i == 0 && level.getFirst().isAny(PgCommandParser.CHANGES))
                    || level.get(i).isName("pg_notify"));
    return PgCommandParser.tag(nodes).equals("SELECT") && !hasChange
        ? ExecutableStatement.Effect.READS
        : ExecutableStatement.Effect.CHANGES_ROWS;
  }

  private Result execute(List<Node> nodes, PreparedStatement statement, List<Value> values)
      throws SQLException {
    bind(statement, values);
    canceller.watch(statement);
    String tag = PgCommandParser.tag(nodes);
    boolean countsRows = PgCommandParser.isDataStatement(nodes);
    boolean hasRows;
    try {
      hasRows = statement.execute();
    } finally {
      sql.takeWarnings().forEach(warnings);
    }
    if (hasRows) {
      ResultSet rows = statement.getResultSet();
      return new Result(
          tag,
          countsRows,
          Types.columns(
              isDescribable(nodes) ? sql.resultColumns() : Optional.empty(), rows.getMetaData()),
          rows);
    }
    if (nodes.getFirst().is("alter")
        && SqlTree.find(nodes, 0, "restart", "with") < nodes.size()
        && sql.isInTransaction()
        && !sql.locking().restartsAtCommit()) {
      warnings.accept(
          "the sequence has restarted, and ROLLBACK will not undo that; with meridian.conventions = postgres it would");
    }
    if ((tag.equals("CREATE TABLE") || tag.equals("CREATE MATERIALIZED VIEW"))
        && SqlTree.find(nodes, 0, "as") < nodes.size()) {
      return Result.of(
          SqlTree.has(nodes, nodes.size() - 2, "no", "data")
              ? tag.replace("TABLE", "TABLE AS")
              : "SELECT " + statement.getLargeUpdateCount());
    }
    return Result.of(countsRows ? tag + " " + statement.getLargeUpdateCount() : tag);
  }

  private Result queryCatalog(List<Node> nodes, List<Value> values) throws SQLException {
    CatalogQuery query = located(nodes, () -> catalog.prepare(nodes, values));
    canceller.watch(query.statement());
    return new Result("SELECT", true, query.columns(), query.execute());
  }

  /// Runs a statement in the engine's dialect for each row, atomically.
  Result batch(String text, List<List<Value>> rows) throws SQLException {
    try (PreparedStatement statement = jdbc.prepareStatement(text)) {
      for (List<Value> row : rows) {
        bind(statement, row);
        statement.addBatch();
      }
      canceller.watch(statement);
      statement.executeBatch();
      return Result.of("");
    } catch (BatchUpdateException failure) {
      throw failure.getNextException();
    }
  }

  private static void bind(PreparedStatement statement, List<Value> values) throws SQLException {
    for (int i = 0; i < values.size(); i++) {
      statement.setObject(i + 1, values.get(i));
    }
  }

  /// Returns a cached or new JDBC statement. Uncached ones need no closing, since they hold only
  /// memory.
  private PreparedStatement prepare(String text) throws SQLException {
    PreparedStatement statement = cache.get(text);
    if (statement == null || statement.isClosed()) {
      statement = jdbc.prepareStatement(text);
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
