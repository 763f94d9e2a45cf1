package meridian.jdbc;

import java.lang.reflect.Method;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import javax.sql.rowset.serial.SerialBlob;
import javax.sql.rowset.serial.SerialClob;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PGobject;

/// Wraps a result set of pgjdbc, and reads the values that [Parameters] can write.
final class ResultSetHandler implements Proxies.Handler {
  final ResultSet rows;
  final ResultSet proxy = Proxies.outer(ResultSet.class, this);
  private final StatementHandler statement;
  private final Execution execution;

  /// The error that has ended a streamed result. Every later call of `next` throws it.
  private @Nullable SQLException failure;

  ResultSetHandler(ResultSet rows, StatementHandler statement, Execution execution) {
    this.rows = rows;
    this.statement = statement;
    this.execution = execution;
  }

  @Override
  public @Nullable Object invoke(Method method, Object[] given) throws SQLException {
    return switch (method.getName()) {
      case "next" -> (execution.hasCursor || failure != null) ? fetchNext() : rows.next();
      case "isLast" -> execution.call(rows::isLast); // may fetch
      case "getStatement" -> statement.proxy;
      case "close" -> {
        rows.close();
        statement.release(execution);
        yield null;
      }
      case "getBlob" -> value(column(given[0]), Blob.class);
      case "getClob" -> value(column(given[0]), Clob.class);
      case "getNString" -> rows.getString(column(given[0]));
      case "getNCharacterStream" -> rows.getCharacterStream(column(given[0]));
      case "getObject" ->
          given.length > 1 && given[1] instanceof Class<?> type
              ? value(column(given[0]), type)
              : plain(Proxies.delegate(method, rows, given), given[0]);
      default -> Proxies.delegate(method, rows, given);
    };
  }

  private boolean fetchNext() throws SQLException {
    if (failure != null) {
      throw failure;
    }
    try {
      return execution.call(rows::next);
    } catch (SQLException error) {
      failure = error;
      throw error;
    }
  }

  private int column(Object labelOrNumber) throws SQLException {
    return labelOrNumber instanceof String label ? rows.findColumn(label) : (int) labelOrNumber;
  }

  /// Replaces an object of pgjdbc's, whose class the application cannot name, by its text.
  private @Nullable Object plain(@Nullable Object value, Object column) throws SQLException {
    return value instanceof PGobject ? rows.getString(column(column)) : value;
  }

  private @Nullable Object value(int column, Class<?> type) throws SQLException {
    if (type == String.class) {
      return rows.getString(column);
    }
    if (type == Object.class) {
      return plain(rows.getObject(column), column);
    }
    if (type == Blob.class) {
      byte[] bytes = rows.getBytes(column);
      return bytes == null ? null : new SerialBlob(bytes);
    }
    if (type == Clob.class) {
      String text = rows.getString(column);
      return text == null ? null : new SerialClob(text.toCharArray());
    }
    if (type == Instant.class || type == ZonedDateTime.class) {
      OffsetDateTime time = rows.getObject(column, OffsetDateTime.class);
      return time == null
          ? null
          : type == Instant.class ? time.toInstant() : time.toZonedDateTime();
    }
    return rows.getObject(column, type);
  }
}
