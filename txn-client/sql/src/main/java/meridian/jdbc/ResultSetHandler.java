package meridian.jdbc;

import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Optional;
import meridian.sql.SqlSession;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcResultSet;
import org.h2.result.ResultInterface;
import org.h2.result.SimpleResult;
import org.h2.value.Value;
import org.h2.value.ValueDecfloat;
import org.jspecify.annotations.Nullable;

/// Implements a JDBC result set. H2's own result set would expose H2's connection, which accepts
/// changes but never stores them.
///
/// Streamed rows are read from one snapshot while the engine runs nothing else. Before another
/// statement runs, the remaining rows are fetched into memory. If there are too many, the result
/// fails rather than continue in the other statement's snapshot.
final class ResultSetHandler implements Proxies.Handler, SqlSession.Cursor {
  private static final int DETACHED_ROWS_MAX = 10_000;
  private static final int DETACHED_BYTES_MAX = 16 << 20;

  /// The exponent from which a number stays in scientific notation, since plain notation would be
  /// no easier to read.
  private static final int PLAIN_ZEROS_MAX = 40;

  private final SqlSession session;
  private final StatementHandler statement;
  private final ResultSet proxy = Proxies.of(ResultSet.class, this);
  private Optional<ResultSet> h2 = Optional.empty();
  private boolean isStreaming;

  /// The error that ended the stream. Every later call of `next` throws it.
  private Optional<SQLException> failure = Optional.empty();

  /// How many rows came before those in memory.
  private int rowsBefore;

  ResultSetHandler(SqlSession session, StatementHandler statement) {
    this.session = session;
    this.statement = statement;
  }

  ResultSetHandler of(ResultSet rows, boolean isStreamed) {
    h2 = Optional.of(rows);
    isStreaming = isStreamed;
    return this;
  }

  ResultSet proxy() {
    return proxy;
  }

  @Override
  public @Nullable Object invoke(Object self, Method method, Object[] given) throws SQLException {
    ResultSet rows = h2.orElseThrow();
    return switch (method.getName()) {
      case "next" -> next(rows);
      case "close" -> {
        close();
        statement.resultWasClosed();
        yield null;
      }
      case "getRow" -> rows.getRow() == 0 ? 0 : rows.getRow() + rowsBefore;
      case "getStatement" -> statement.proxy();
      case "getString", "getObject", "getBigDecimal", "getDate", "getTime", "getTimestamp" -> {
        if (given[given.length - 1] == Value.class && rows instanceof JdbcResultSet result) {
          yield stored(result, given[0]);
        }
        Object value = plain(Proxies.delegate(method, rows, given), rows, given[0]);
        yield JavaUtilDateConverter.inCallersZone(
            (JdbcConnection) session.h2(), value, rows, given);
      }
      case "getByte", "getShort", "getInt", "getLong" ->
          truncated(Proxies.delegate(method, rows, given), rows, given[0]);
      case "absolute", "relative", "last", "afterLast", "first" -> {
        if (isStreaming || rowsBefore > 0 || failure.isPresent()) {
          throw new SQLException("a streamed result can only be read with next()", "24000");
        }
        yield Proxies.delegate(method, rows, given);
      }
      default -> Proxies.delegate(method, rows, given);
    };
  }

  private boolean next(ResultSet rows) throws SQLException {
    if (failure.isPresent()) {
      throw failure.get();
    }
    if (!isStreaming) {
      return rows.next();
    }
    try {
      boolean hasRow = statement.resumed(() -> advance(rows));
      if (!hasRow) {
        endStream();
      }
      return hasRow;
    } catch (SQLException failed) {
      failure = Optional.of(failed);
      endStream();
      throw failed;
    }
  }

  private boolean advance(ResultSet rows) throws SQLException {
    try {
      return rows.next();
    } catch (SQLException failed) {
      throw session.translated(failed);
    }
  }

  /// Converts a number to plain notation. For a NUMERIC without a precision, H2 stores 100 as 1E+2.
  private static @Nullable Object plain(@Nullable Object value, ResultSet rows, Object column)
      throws SQLException {
    if (value instanceof BigDecimal number) {
      return number.scale() < 0 && number.scale() > -PLAIN_ZEROS_MAX ? number.setScale(0) : number;
    }
    if (value instanceof String text && text.indexOf('E') > 0 && rows instanceof JdbcResultSet h2) {
      if (stored(h2, column) instanceof ValueDecfloat number
          && Math.abs(number.getBigDecimal().scale()) < PLAIN_ZEROS_MAX) {
        return number.getBigDecimal().toPlainString();
      }
    }
    return value;
  }

  /// Truncates a fractional value that is read as an integer, as PostgreSQL's driver does. H2 would
  /// round it.
  private static @Nullable Object truncated(@Nullable Object rounded, ResultSet rows, Object column)
      throws SQLException {
    if (!(rows instanceof JdbcResultSet h2)) {
      return rounded;
    }
    Value value = stored(h2, column);
    return switch (value.getValueType()) {
      case Value.NUMERIC, Value.DECFLOAT -> like(rounded, value.getBigDecimal().longValue());
      case Value.REAL, Value.DOUBLE -> like(rounded, (long) value.getDouble());
      default -> rounded;
    };
  }

  private static Object like(@Nullable Object integer, long value) {
    return switch (integer) {
      case Byte unused -> (byte) value;
      case Short unused -> (short) value;
      case Integer unused -> (int) value;
      case null, default -> value;
    };
  }

  static Value stored(JdbcResultSet rows, Object column) throws SQLException {
    return rows.getInternal(
        column instanceof String label ? rows.findColumn(label) : (Integer) column);
  }

  @Override
  public void detach() {
    if (!isStreaming) {
      return;
    }
    isStreaming = false;
    var rows = (JdbcResultSet) h2.orElseThrow();
    try {
      if (!rows.isClosed() && rows.getResult().isLazy()) {
        h2 = Optional.of(inMemory(rows));
        rows.close();
      }
    } catch (SQLException failed) {
      failure = Optional.of(failed);
    }
  }

  /// Copies the current row and the remaining rows into memory.
  private ResultSet inMemory(JdbcResultSet rows) throws SQLException {
    ResultInterface source = rows.getResult();
    var copy = new SimpleResult();
    for (int i = 0; i < source.getVisibleColumnCount(); i++) {
      copy.addColumn(source.getAlias(i), source.getColumnName(i), source.getColumnType(i));
    }
    int current = rows.getRow();
    long bytes = 0;
    for (boolean has = current > 0 || advance(rows); has; has = advance(rows)) {
      if (copy.getRowCount() > DETACHED_ROWS_MAX || bytes > DETACHED_BYTES_MAX) {
        failure =
            Optional.of(
                new SQLException(
                    "the connection ran another statement while more than %d rows or %d MiB of this streamed result were unread: use a second connection"
                        .formatted(DETACHED_ROWS_MAX, DETACHED_BYTES_MAX >> 20),
                    "24000"));
        break;
      }
      var values = Arrays.copyOf(source.currentRow(), source.getVisibleColumnCount());
      copy.addRow(values);
      for (var value : values) {
        bytes += value.getMemory();
      }
    }
    var detached =
        new JdbcResultSet((JdbcConnection) session.h2(), null, null, copy, 0, false, false, false);
    if (current > 0) {
      detached.next();
      rowsBefore = current - 1;
    }
    return detached;
  }

  private void endStream() {
    isStreaming = false;
    session.endStream(this);
  }

  void close() throws SQLException {
    endStream();
    if (h2.isPresent()) {
      h2.get().close();
    }
  }
}
