package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.command.EngineStatement;
import meridian.gateway.pg.wire.Column;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.SqlSession;
import meridian.sql.syntax.SqlTree;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueNull;

/// Finds the types of parameters and result columns without running a statement.
record StatementDescriber(SqlSession sql, Planner planner, StatementRegistry names) {
  private static final int UNKNOWN_OID = 705;

  /// Completes the types that the client has given. A type that cannot be inferred is text.
  void inferTypes(PgPreparedStatement statement, List<Integer> given) throws SQLException {
    Command command = statement.command();
    Optional<EngineStatement> query =
        switch (command) {
          case Command.Sql(var own) -> Optional.of(own);
          case Command.Declare declare -> Optional.of(declare.query());
          case Command.SetConfig config ->
              Optional.of(
                  EngineStatement.of(
                      SqlTree.sql(
                          "with \"$arguments\" as ($1), \"$result\" as ($2) select from \"$arguments\", \"$result\"",
                          config.arguments(),
                          config.result())));
          default -> Optional.empty();
        };
    int count = query.map(one -> one.text().parameters()).orElse(0);
    var types = new ArrayList<>(given);
    types.replaceAll(type -> type == UNKNOWN_OID ? PgType.UNSPECIFIED : type);
    types.addAll(Collections.nCopies(Math.max(0, count - given.size()), PgType.UNSPECIFIED));
    boolean isIncomplete = types.subList(0, count).contains(PgType.UNSPECIFIED);
    // Types are inferred from the cached schema. Queries and DML detect an outdated schema when
    // they execute (see [ParameterBinding]). For other statements that read tables, refresh it now.
    boolean isCheckedLater = command instanceof Command.Sql(var own) && own.isData();
    if (isIncomplete) {
      if (!isCheckedLater
          && SqlTree.any(query.orElseThrow().nodes(), (level, i) -> level.get(i).is("from"))) {
        sql.refreshKnown();
      }
      planner
          .parameterTypes(query.orElseThrow(), types)
          .forEach(
              (number, type) -> {
                if (types.get(number - 1) == PgType.UNSPECIFIED) {
                  types.set(number - 1, type);
                }
              });
    }
    types.replaceAll(type -> type == PgType.UNSPECIFIED ? PgType.TEXT.oid() : type);
    statement.inferred(
        types, new PgPreparedStatement.Inference(given, sql.knownCatalog().version()));
    if (!isIncomplete || !isCheckedLater) {
      statement.fixTypes();
    }
  }

  /// Reads the current schema, and updates the types that were inferred from another one.
  private void refresh(PgPreparedStatement statement) throws SQLException {
    if (statement.command() instanceof Command.Sql(var own) && own.isData()) {
      sql.refreshFor(own.text());
    } else {
      sql.refreshKnown();
    }
    Optional<PgPreparedStatement.Inference> origin = statement.inference();
    if (origin.isPresent() && origin.get().schemaVersion() != sql.knownCatalog().version()) {
      inferTypes(statement, origin.get().given());
    }
  }

  ParameterBinding bind(
      PgPreparedStatement statement, BindParameters arguments, StatementCanceller canceller)
      throws SQLException {
    Optional<PgPreparedStatement.Inference> origin = statement.inference();
    if (origin.isEmpty()) {
      return new ParameterBinding.Fixed(arguments.decode(statement.types(), canceller));
    }
    SqlSession.Work<List<Value>> decodeAgain =
        () -> {
          refresh(statement);
          return arguments.decode(statement.types(), canceller);
        };
    try {
      List<Value> values = arguments.decode(statement.types(), canceller);
      return new ParameterBinding.Inferred(
          values,
          Result.bytes(values) + arguments.bytes(),
          origin.get().schemaVersion(),
          decodeAgain);
    } catch (SQLException invalidForCachedType) {
      return new ParameterBinding.Fixed(decodeAgain.run());
    }
  }

  /// The columns of a statement under the current schema. The client will rely on them.
  List<Column> describe(PgPreparedStatement statement) throws SQLException {
    if (statement.command() instanceof Command.Sql) {
      refresh(statement);
    }
    return remember(statement, columns(statement));
  }

  private List<Column> remember(PgPreparedStatement statement, List<Column> columns) {
    statement.described(new PgPreparedStatement.Description(columns, sql.knownCatalog().version()));
    return columns;
  }

  /// Returns the columns with which to encode a result. The engine's types depend on the
  /// parameters' values, but a client keeps the first description of a statement.
  ///
  /// @param isSent whether the description is about to be sent to the client
  List<Column> reconcile(Portal portal, List<Column> actual, boolean isSent) throws SQLException {
    PgPreparedStatement statement = portal.statement();
    if (!isPinned(statement)) {
      boolean lacksTypes =
          !actual.isEmpty()
              && statement.command() instanceof Command.Sql
              && portal.binding().values().stream().anyMatch(StatementDescriber::isUntyped);
      List<Column> columns = lacksTypes ? typed(statement, actual) : actual;
      return isSent ? remember(statement, columns) : columns;
    }
    revalidate(statement); // the execution may have found a newer schema
    List<Column> known = statement.description().orElseThrow().columns();
    if (actual.size() != known.size()) {
      throw new ErrorResponses.StalePlan();
    }
    return known;
  }

  private static boolean isUntyped(Value value) {
    return value instanceof ValueNull
        || (value instanceof ValueArray array
            && array.getComponentType().getValueType() == Value.NULL);
  }

  /// Returns the columns that the statement would have with non-NULL parameters.
  private List<Column> typed(PgPreparedStatement statement, List<Column> actual) {
    try {
      List<Column> columns = columns(statement);
      return columns.size() == actual.size() ? columns : actual;
    } catch (SQLException onlyValidForNull) {
      return actual;
    }
  }

  /// Fails if a schema change has altered the columns that the client expects.
  void revalidate(PgPreparedStatement statement) throws SQLException {
    if (!isPinned(statement)) {
      return;
    }
    PgPreparedStatement.Description known = statement.description().orElseThrow();
    if (!known.columns().isEmpty() && known.schemaVersion() != sql.knownCatalog().version()) {
      if (!types(columns(statement)).equals(types(known.columns()))) {
        throw new ErrorResponses.StalePlan();
      }
      remember(statement, known.columns());
    }
  }

  private static boolean isPinned(PgPreparedStatement statement) throws SQLException {
    return statement.description().isPresent()
        && (statement.command() instanceof Command.Sql
            || statement.command() instanceof Command.Execute);
  }

  /// Strips the type modifiers, which may depend on the values of parameters.
  private static List<Column> types(List<Column> columns) {
    return columns.stream().map(column -> new Column(column.name(), column.type())).toList();
  }

  private List<Column> columns(PgPreparedStatement statement) throws SQLException {
    return switch (statement.command()) {
      case Command.Sql(var own) -> planner.columns(own, statement.types());
      case Command.SetConfig config -> planner.columns(config.result(), statement.types());
      case Command.Execute execute -> columns(names.statement(execute.name()));
      case Command.Fetch fetch when fetch.returnsRows() -> names.portal(fetch.name()).columns();
      case Command.Show(String name) -> textColumns(SessionSettings.label(name));
      case Command.ShowAll() -> textColumns("name", "setting");
      default -> List.of();
    };
  }

  static List<Column> textColumns(String... labels) {
    return Stream.of(labels).map(label -> new Column(label, PgType.TEXT.oid())).toList();
  }
}
