package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.List;
import meridian.sql.SqlSession;
import org.h2.value.Value;

/// The values of a statement's parameters.
sealed interface ParameterBinding {
  interface Execution {
    Result run(List<Value> values) throws SQLException;
  }

  List<Value> values();

  long bytes();

  Result run(SqlSession sql, Execution execution) throws SQLException;

  /// Values whose types the client specified or received in a description.
  record Fixed(List<Value> values) implements ParameterBinding {
    @Override
    public long bytes() {
      return Result.bytes(values);
    }

    @Override
    public Result run(SqlSession sql, Execution execution) throws SQLException {
      return execution.run(values);
    }
  }

  /// Values whose types were inferred from a cached schema, which may be outdated. Checking the
  /// schema in advance would cost a round trip. Instead, if the execution finds that the schema has
  /// changed, the values are decoded again and the statement is retried.
  record Inferred(
      List<Value> values, long bytes, long schemaVersion, SqlSession.Work<List<Value>> decodeAgain)
      implements ParameterBinding {
    @Override
    public Result run(SqlSession sql, Execution execution) throws SQLException {
      try {
        return sql.requiringSchema(schemaVersion, () -> execution.run(values));
      } catch (SQLException failure) {
        if (!SqlSession.OTHER_SCHEMA.equals(failure.getSQLState())) {
          throw failure;
        }
        return execution.run(decodeAgain.run());
      }
    }
  }
}
