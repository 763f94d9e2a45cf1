package meridian.pg;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import meridian.pg.command.Command;
import meridian.pg.dialect.Node;
import meridian.pg.dialect.Tree;
import meridian.pg.wire.Column;
import meridian.pg.wire.PgType;
import meridian.sql.SqlSession;

/// Finds the types of parameters and result columns without running a statement.
final class Describer {
  private static final int UNKNOWN_OID = 705;
  private static final int PARAMETERS_MAX = 65_535;
  private static final Duration SCHEMA_AGE_MAX = Duration.ofSeconds(1);

  private final SqlSession sql;
  private final Planner planner;
  private final Namespace names;
  private final Deadline nextRefresh = new Deadline();

  Describer(SqlSession sql, Planner planner, Namespace names) {
    this.sql = sql;
    this.planner = planner;
    this.names = names;
    nextRefresh.start(SCHEMA_AGE_MAX);
  }

  /// Completes the types that the client has given. A type that cannot be inferred is text.
  List<Integer> parameterTypes(Command command, List<Integer> given) throws SQLException {
    List<Node> nodes =
        switch (command) {
          case Command.Sql(var statement) -> statement;
          case Command.Declare declare -> declare.query();
          case Command.SetConfig config ->
              Tree.sql("$1, $2", config.arguments(), Tree.tail(config.result(), 1));
          default -> List.of();
        };
    int count = Tree.parameterCount(nodes);
    if (count > PARAMETERS_MAX) {
      throw new SQLException(
          "a statement may have at most " + PARAMETERS_MAX + " parameters", "54000");
    }
    var types = new ArrayList<>(given);
    types.replaceAll(type -> type == UNKNOWN_OID ? PgType.UNSPECIFIED : type);
    types.addAll(Collections.nCopies(Math.max(0, count - given.size()), PgType.UNSPECIFIED));
    if (types.subList(0, count).contains(PgType.UNSPECIFIED)) {
      if (nextRefresh.hasPassed()) {
        refresh();
      }
      planner
          .parameterTypes(nodes, types)
          .forEach(
              (number, type) -> {
                if (types.get(number - 1) == PgType.UNSPECIFIED) {
                  types.set(number - 1, type);
                }
              });
    }
    types.replaceAll(type -> type == PgType.UNSPECIFIED ? PgType.TEXT.oid() : type);
    return types;
  }

  private void refresh() throws SQLException {
    sql.refresh();
    nextRefresh.start(SCHEMA_AGE_MAX);
  }

  /// The columns of a statement under the current schema. The client will rely on them.
  List<Column> describe(Prepared statement) throws SQLException {
    if (statement.command() instanceof Command.Sql) {
      refresh();
    }
    return remember(statement, columns(statement));
  }

  private List<Column> remember(Prepared statement, List<Column> columns) {
    statement.described(new Prepared.Description(columns, sql.knownCatalog().version()));
    return columns;
  }

  /// The columns by which a result is encoded. The engine's types depend on the parameters' values,
  /// but a client keeps the first description of a statement.
  ///
  /// @param isSent whether the client is about to be told
  List<Column> reconcile(Prepared statement, List<Column> actual, boolean isSent)
      throws SQLException {
    if (statement.description().isEmpty()
        || !(statement.command() instanceof Command.Sql
            || statement.command() instanceof Command.Execute)) {
      return isSent ? remember(statement, actual) : actual;
    }
    Prepared.Description known = statement.description().orElseThrow();
    boolean mayHaveChanged =
        known.schemaVersion() != sql.knownCatalog().version() && !actual.equals(known.columns());
    if (actual.size() != known.columns().size()
        || (mayHaveChanged && !columns(statement).equals(known.columns()))) {
      throw new SQLException(Reports.STALE_PLAN, "0A000");
    }
    return known.columns();
  }

  private List<Column> columns(Prepared statement) throws SQLException {
    return switch (statement.command()) {
      case Command.Sql(var nodes) -> planner.columns(nodes, statement.types());
      case Command.SetConfig config -> planner.columns(config.result(), statement.types());
      case Command.Execute execute -> columns(names.statement(execute.name()));
      case Command.Fetch fetch when fetch.returnsRows() -> names.portal(fetch.name()).columns();
      case Command.Show(String name) -> textColumns(Settings.label(name));
      case Command.ShowAll() -> textColumns("name", "setting");
      default -> List.of();
    };
  }

  static List<Column> textColumns(String... labels) {
    return Stream.of(labels).map(label -> new Column(label, PgType.TEXT.oid())).toList();
  }
}
