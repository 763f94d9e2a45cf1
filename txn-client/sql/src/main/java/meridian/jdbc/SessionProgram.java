package meridian.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import meridian.jdbc.H2Statement.Expected;
import meridian.jdbc.H2Statement.Request;
import meridian.sql.SqlSession;
import meridian.sql.catalog.SearchPath;
import meridian.sql.routine.Host;
import meridian.sql.routine.Report;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Script;
import meridian.sql.syntax.StatementText;
import org.h2.value.Value;

/// Runs DO, or a function that may change the schema, as statements of the session. They are
/// atomic: they form a transaction of their own, or lie behind a savepoint of the open one.
final class SessionProgram implements Host {
  private static final int CACHED_MAX = 64;

  private final SqlSession session;
  private final StatementExecution execution;
  private final Statement settings;
  private final SequencedMap<String, H2Statement> prepared = new LinkedHashMap<>();

  /// @param settings the statement whose settings apply to the program's
  SessionProgram(StatementExecution outer, Statement settings) {
    this.session = outer.session();
    this.settings = settings;
    this.execution =
        new StatementExecution(
            session,
            outer.handler(),
            new Request(Expected.EITHER, Statement.NO_GENERATED_KEYS),
            outer.timeout(),
            false);
  }

  <T> T atomically(SqlSession.Work<T> program) throws SQLException {
    boolean isImplicit = !session.isInTransaction();
    long maxRows = settings.getLargeMaxRows();
    session.refresh(); // a declaration may name any table
    if (isImplicit) {
      session.begin();
    }
    Savepoint start = savepoint();
    settings.setLargeMaxRows(0);
    boolean hasSucceeded = false;
    try {
      T result = program.run();
      hasSucceeded = true;
      return result;
    } finally {
      settings.setLargeMaxRows(maxRows);
      if (!isImplicit) {
        start.end(hasSucceeded);
      } else if (hasSucceeded) {
        session.commit();
      } else {
        session.rollback();
      }
    }
  }

  @Override
  public Rows run(String sql, List<Value> parameters) throws SQLException {
    H2Statement statement = prepared.get(sql);
    if (statement == null) {
      StatementText text = StatementText.of(sql, Profile.GATEWAY);
      if (Script.of(text).controlsTransactions()
          || (text.verb().equals("SET")
              && text.parsed().statement() instanceof Control.SetAutoCommit)) {
        throw new SQLException("a program cannot end its transaction", "0A000");
      }
      statement = new H2Statement(session, text, settings);
    }
    prepared.putLast(sql, statement);
    if (prepared.size() > CACHED_MAX) {
      prepared.pollFirstEntry().getValue().close();
    }
    StatementExecution.Result result = execution.one(statement, Parameters.of(parameters), false);
    if (result.rows().isEmpty()) {
      return Rows.counted(result.count());
    }
    try (ResultSet rows = result.rows().get().proxy()) {
      var all = new ArrayList<List<Value>>();
      while (rows.next()) {
        var row = new Value[rows.getMetaData().getColumnCount()];
        for (int i = 0; i < row.length; i++) {
          row[i] = rows.getObject(i + 1, Value.class);
        }
        all.add(List.of(row));
      }
      return Rows.of(session.resultColumns().orElse(List.of()), all);
    }
  }

  @Override
  public Savepoint savepoint() throws SQLException {
    String name = session.routines().stack().savepointName();
    session.savepoint(name);
    return keepsChanges -> {
      if (!keepsChanges) {
        session.rollbackTo(name);
      }
      session.releaseSavepoint(name);
    };
  }

  @Override
  public boolean survives(SQLException error) {
    return session.timeLeft().isPresent();
  }

  @Override
  public Report describe(SQLException error) {
    return Report.of(error);
  }

  /// The driver has no notices.
  @Override
  public void notice(Report notice) {}

  @Override
  public void checkCancelled() throws SQLException {
    session.routines().checkCancelled();
  }

  @Override
  public SearchPath searchPath() {
    return session.searchPath();
  }
}
