package meridian.sql.h2;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import meridian.sql.bind.Translation;
import meridian.sql.h2.correct.FilteredAggregates;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.H2Internals;
import meridian.sql.h2.operator.JoinMemoryBudget;
import meridian.sql.h2.operator.OperatorHost;
import meridian.sql.h2.operator.OperatorRows;
import meridian.sql.h2.operator.OperatorTable;
import org.h2.command.CommandContainer;
import org.h2.command.Prepared;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcPreparedStatement;
import org.h2.message.DbException;
import org.h2.value.Value;

/// Runs bound queries in an H2 database that has its own tables, such as a gateway's system
/// catalogs.
public final class PlainDatabase {
  private static final H2Field<Object> COMMAND = H2Field.of(JdbcPreparedStatement.class, "command");

  private PlainDatabase() {}

  /// Adds the types and functions that lowered SQL uses.
  ///
  /// @param textCast see [Engine#usePostgresDefaults]
  public static void initialize(SessionLocal owner, Class<?> textCast) {
    owner.getDatabase().setMode(H2Internals.mode());
    FunctionAliases.create(owner);
    owner.lock();
    try {
      FunctionAliases.replaceTextCast(owner, textCast);
      owner.commit(true);
    } finally {
      owner.unlock();
    }
  }

  /// Prepares a query with its parameters, on a connection that runs only this query, once.
  public static PreparedStatement prepare(
      JdbcConnection connection, Translation query, List<Value> parameters) throws SQLException {
    var session = (SessionLocal) connection.getSession();
    try {
      OperatorTable.install(
          session, new SingleExecution(parameters), query.operators(), session::addLocalTempTable);
    } catch (DbException refused) {
      throw refused.getSQLException();
    }
    PreparedStatement statement = connection.prepareStatement(query.text().sql());
    if (COMMAND.get(statement) instanceof CommandContainer command) {
      FilteredAggregates.correctAll(PlanCorrector.PREPARED.get(command));
    }
    for (int i = 0; i < query.text().parameters().size(); i++) {
      statement.setObject(i + 1, parameters.get(query.text().parameters().get(i) - 1));
    }
    return statement;
  }

  /// Its rows need no release, because they are collected with the connection.
  private record SingleExecution(List<Value> parameters) implements OperatorHost {
    @Override
    public long executionId() {
      return 0;
    }

    @Override
    public Value parameter(int number) {
      return parameters.get(number - 1);
    }

    @Override
    public void correct(Prepared statement) {
      FilteredAggregates.correctAll(statement);
    }

    @Override
    public void retain(long bytes) {
      if (bytes > JoinMemoryBudget.BYTES_MAX) {
        throw OperatorRows.outOfMemory();
      }
    }

    @Override
    public void afterRun(Runnable release) {}
  }
}
