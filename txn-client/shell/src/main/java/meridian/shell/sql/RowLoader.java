package meridian.shell.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import meridian.sql.SqlSession;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.TableDefinition;

/// Collects the rows of a dump for one table, and inserts thousands of them per transaction.
final class RowLoader {
  private final Connection connection;
  private final TableDefinition table;
  private final List<ColumnDefinition> columns;
  private final List<Unit> pending = new ArrayList<>();
  private int rows;
  private long chars;
  private long loaded;

  /// The rows of one INSERT or one line of COPY, which succeed or fail together.
  private record Unit(String where, List<List<Optional<String>>> rows) {}

  RowLoader(Connection connection, TableDefinition table, List<ColumnDefinition> columns) {
    this.connection = connection;
    this.table = table;
    this.columns = columns;
  }

  TableDefinition table() {
    return table;
  }

  List<ColumnDefinition> columns() {
    return columns;
  }

  /// @param more rows with a field for each column
  /// @return whether a batch is full
  boolean add(String where, List<List<Optional<String>>> more) {
    pending.add(new Unit(where, more));
    rows += more.size();
    chars += more.stream().mapToLong(BulkInsert::chars).sum();
    return rows >= BulkInsert.ROWS_MAX || chars > BulkInsert.CHARS_MAX;
  }

  /// @param failures receives the error and the place of a failed INSERT or COPY line, and returns
  ///   whether to continue
  void flush(BiPredicate<SQLException, String> failures) throws SQLException {
    if (pending.isEmpty()) {
      return;
    }
    SqlSession session = connection.unwrap(SqlSession.class);
    session.engine().setBulkLoad(true);
    try (var insert = new BulkInsert(connection, table.name(), columns)) {
      insert(insert, pending, failures);
      session.engine().steps().advance("loading " + table.name(), loaded);
    } finally {
      session.engine().setBulkLoad(false);
      pending.clear();
      rows = 0;
      chars = 0;
    }
  }

  /// Inserts a batch. If it fails, bisects it until the failing unit is isolated.
  ///
  /// @return whether to continue
  private boolean insert(
      BulkInsert insert, List<Unit> units, BiPredicate<SQLException, String> failures) {
    List<List<Optional<String>>> all =
        units.stream().flatMap(unit -> unit.rows().stream()).toList();
    try {
      insert.execute(all);
      loaded += all.size();
      return true;
    } catch (SQLException error) {
      if (units.size() == 1) {
        return failures.test(error, units.getFirst().where());
      }
      if (BulkInsert.isUnrelatedToRows(error)) {
        String where = units.getFirst().where() + "the " + all.size() + " rows from here: ";
        return failures.test(error, where);
      }
      int half = units.size() / 2;
      return insert(insert, units.subList(0, half), failures)
          && insert(insert, units.subList(half, units.size()), failures);
    }
  }
}
