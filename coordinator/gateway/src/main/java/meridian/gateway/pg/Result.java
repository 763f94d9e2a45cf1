package meridian.gateway.pg;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import meridian.gateway.pg.wire.Column;
import meridian.sql.types.Type;
import org.h2.jdbc.JdbcResultSet;
import org.h2.value.Value;

/// The answer to a statement. Its rows can be read once.
final class Result implements AutoCloseable {
  private final String tag;
  private final boolean countsRows;
  private List<Column> columns;
  private final Deque<List<Value>> buffered = new ArrayDeque<>();
  private Optional<ResultSet> unread = Optional.empty();
  private boolean hasAdvanced;
  private Optional<List<Type.Member>> types = Optional.empty();

  /// @param countsRows whether the tag ends with the number of rows sent
  Result(String tag, boolean countsRows, List<Column> columns, List<List<Value>> rows) {
    this.tag = tag;
    this.countsRows = countsRows;
    this.columns = columns;
    buffered.addAll(rows);
  }

  Result(String tag, boolean countsRows, List<Column> columns, ResultSet rows) {
    this(tag, countsRows, columns, List.of());
    unread = Optional.of(rows);
  }

  static Result of(String tag) {
    return new Result(tag, false, List.of(), List.of());
  }

  String tag(long rowsSent) {
    return countsRows ? tag + " " + rowsSent : tag;
  }

  /// Whether there is a result set. `SELECT FROM t` has one without columns.
  boolean hasRows() {
    return countsRows || !columns.isEmpty();
  }

  /// Returns the result's columns; none for a statement without a result set.
  List<Column> columns() {
    return columns;
  }

  Result described(List<Column> others) {
    columns = others;
    return this;
  }

  /// Adds the binder's types, which tell more than the OIDs of the columns.
  Result typed(Optional<List<Type.Member>> bound) {
    types = bound;
    return this;
  }

  Optional<List<Type.Member>> types() {
    return types;
  }

  boolean hasAdvanced() {
    return hasAdvanced;
  }

  Optional<List<Value>> next() throws SQLException {
    hasAdvanced = true;
    return buffered.isEmpty() ? read() : Optional.of(buffered.removeFirst());
  }

  /// Reads the remaining rows into memory, which frees the JDBC statement for other executions.
  Iterable<List<Value>> buffer() throws SQLException {
    for (var row = read(); row.isPresent(); row = read()) {
      buffered.add(row.get());
    }
    return buffered;
  }

  /// Buffers the remaining rows, and estimates their size.
  long bufferedBytes() throws SQLException {
    long bytes = 0;
    for (List<Value> row : buffer()) {
      bytes += bytes(row);
    }
    return bytes;
  }

  static long bytes(List<Value> row) {
    long bytes = 32;
    for (Value value : row) {
      bytes += 4 + value.getMemory();
    }
    return bytes;
  }

  private Optional<List<Value>> read() throws SQLException {
    if (unread.isEmpty() || !unread.get().next()) {
      close();
      return Optional.empty();
    }
    ResultSet rows = unread.get();
    var row = new Value[columns.size()];
    for (int i = 0; i < row.length; i++) {
      row[i] =
          rows instanceof JdbcResultSet h2
              ? h2.getInternal(i + 1)
              : rows.getObject(i + 1, Value.class);
    }
    return Optional.of(List.of(row));
  }

  @Override
  public void close() throws SQLException {
    if (unread.isPresent()) {
      unread.get().close();
      unread = Optional.empty();
    }
  }
}
