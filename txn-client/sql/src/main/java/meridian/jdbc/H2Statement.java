package meridian.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;
import meridian.sql.dialect.AlterTableSplitter;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.lower.H2Text;
import meridian.sql.syntax.StatementText;
import org.h2.jdbc.JdbcResultSet;
import org.jspecify.annotations.Nullable;

/// Executes one user statement in H2. The SQL text for H2 depends on the schema and on the
/// parameter types, so the statement is prepared again whenever that text changes.
final class H2Statement implements AutoCloseable {
  private final SqlSession session;
  private final StatementText source;

  /// The statement whose settings apply, such as the maximum number of rows.
  private final Statement settings;

  private @Nullable List<H2Statement> actions;

  private Optional<ClassifiedStatement> plan = Optional.empty();
  private Optional<ClassifiedStatement> adaptedPlan = Optional.empty();
  private Optional<Prepared> prepared = Optional.empty();

  /// The kind of result that the calling JDBC method can return.
  enum Expected {
    ROWS,
    COUNT,
    EITHER
  }

  /// The results that the caller requests from an execution.
  ///
  /// @param keys the generated keys to return, as in JDBC: a flag, column positions or column names
  record Request(Expected expected, Object keys) {}

  /// The result of one execution in H2.
  ///
  /// @param count the update count, or -1 if there are rows
  record Outcome(Optional<ResultSet> rows, long count, Optional<ResultSet> keys) {
    static final Outcome NOTHING = new Outcome(Optional.empty(), 0, Optional.empty());

    static Outcome of(ResultSet rows) {
      return new Outcome(Optional.of(rows), -1, Optional.empty());
    }
  }

  private record Prepared(Connection owner, String sql, Object keys, PreparedStatement h2) {}

  H2Statement(SqlSession session, StatementText source, Statement settings) {
    this.session = session;
    this.source = source;
    this.settings = settings;
  }

  /// The parts of an ALTER TABLE with several actions; none for any other statement.
  List<H2Statement> actions() throws SQLException {
    if (actions == null) {
      actions = statements(AlterTableSplitter.of(source));
    }
    // Constraints can be added online only to a column that exists.
    return actions.isEmpty() && session.locking().allowsPieces()
        ? statements(session.largeChanges().stepsOfNewColumn(source))
        : actions;
  }

  private List<H2Statement> statements(List<String> texts) throws SQLException {
    var all = new ArrayList<H2Statement>();
    for (String text : texts) {
      all.add(new H2Statement(session, StatementText.of(text, session.profile()), settings));
    }
    return all;
  }

  Statement settings() {
    return settings;
  }

  String sql() {
    return source.sql();
  }

  ClassifiedStatement plan(Parameters values) throws SQLException {
    if (plan.isEmpty() || !session.isCurrent(plan.get())) {
      plan = Optional.of(session.plan(source, values::get));
    }
    return plan.get();
  }

  /// Executes the statement once in H2. Must be called from work that the session is running.
  Outcome execute(Parameters given, Request request) throws SQLException {
    try {
      return run(given, request);
    } catch (SQLException failed) {
      throw SqlErrorTranslator.about(sql(), failed);
    }
  }

  private Outcome run(Parameters given, Request request) throws SQLException {
    // The plan for the given values tells which timestamps are instants. Converting those may need
    // another.
    ClassifiedStatement current = session.willExecute(plan.orElseThrow(), given::get);
    plan = Optional.of(current);
    Parameters values = given.adaptedTo(current.translation().expected());
    if (!values.hasValuesOf(given)) {
      current = session.willExecute(adaptedPlan.orElse(current), values::get);
      adaptedPlan = Optional.of(current);
    }
    if (current.kind() != ClassifiedStatement.Kind.QUERY
        && current.kind() != ClassifiedStatement.Kind.CHANGE) {
      close(); // H2 mutates a parsed DDL statement as it runs it
    }
    H2Text text = current.translation().text();
    PreparedStatement h2 = prepare(text.sql(), request.keys());
    List<Integer> numbers = text.parameters();
    for (int i = 0; i < numbers.size(); i++) {
      h2.setObject(i + 1, values.get(numbers.get(i)));
    }
    if (request.expected() == Expected.COUNT && current.translation().returning().isPresent()) {
      h2.setLargeMaxRows(0);
      var returned = (JdbcResultSet) h2.executeQuery();
      session.engine().didExecute();
      return new Outcome(
          Optional.empty(), returned.getResult().getRowCount(), Optional.of(returned));
    }
    h2.setLargeMaxRows(settings.getLargeMaxRows());
    switch (request.expected()) {
      case ROWS -> h2.executeQuery();
      case COUNT -> h2.executeLargeUpdate();
      case EITHER -> h2.execute();
    }
    session.engine().didExecute();
    ResultSet rows = h2.getResultSet();
    if (rows != null) {
      return Outcome.of(rows);
    }
    boolean wantsKeys = !request.keys().equals(Statement.NO_GENERATED_KEYS);
    return new Outcome(
        Optional.empty(),
        current.createsTable()
            ? session.engine().rowsAdded()
            : h2.getLargeUpdateCount() - session.routines().rowsSkipped(),
        wantsKeys ? Optional.of(h2.getGeneratedKeys()) : Optional.empty());
  }

  /// Runs a query that reads no table.
  Outcome show(String query) throws SQLException {
    return Outcome.of(prepare(query, Statement.NO_GENERATED_KEYS).executeQuery());
  }

  private PreparedStatement prepare(String text, Object keys) throws SQLException {
    Connection h2 = session.h2();
    if (prepared.isEmpty()
        || !prepared.get().owner().equals(h2)
        || !prepared.get().sql().equals(text)
        || !Objects.deepEquals(prepared.get().keys(), keys)) {
      close();
      PreparedStatement fresh =
          switch (keys) {
            case int[] positions -> h2.prepareStatement(text, positions);
            case String[] names -> h2.prepareStatement(text, names);
            case Integer flag when flag == Statement.RETURN_GENERATED_KEYS ->
                h2.prepareStatement(text, flag);
            default ->
                h2.prepareStatement(text, settings.getResultSetType(), ResultSet.CONCUR_READ_ONLY);
          };
      prepared = Optional.of(new Prepared(h2, text, keys, fresh));
    }
    return prepared.get().h2();
  }

  @Override
  public void close() throws SQLException {
    if (prepared.isPresent()) {
      prepared.get().h2().close();
      prepared = Optional.empty();
    }
  }
}
