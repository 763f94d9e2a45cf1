package meridian.shell.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.h2.snapshot.SchemaPrinter;

/// Inserts many rows of text fields with one statement, which takes an array for each column. With
/// one statement per row, the statement overhead would dominate.
final class BulkInsert implements AutoCloseable {
  /// The maximum rows and characters in a batch, well below the limits of a transaction.
  static final int ROWS_MAX = 5_000;

  static final long CHARS_MAX = 2_000_000;

  private final List<FieldConverter> columns;
  private final PreparedStatement insert;

  BulkInsert(Connection connection, String table, List<ColumnDefinition> targets)
      throws SQLException {
    this.columns = targets.stream().map(FieldConverter::new).toList();
    var names = new StringJoiner(", ");
    var values = new StringJoiner(", ");
    var arrays = new StringJoiner(", ");
    for (int i = 0; i < targets.size(); i++) {
      FieldConverter.Kind kind = columns.get(i).kind();
      names.add(SchemaPrinter.name(targets.get(i).name()));
      values.add("c" + i + (kind == FieldConverter.Kind.JSON ? " FORMAT JSON" : ""));
      arrays.add(
          "c" + i + (kind == FieldConverter.Kind.BINARY ? " VARBINARY" : " VARCHAR") + " = ?");
    }
    // As with PostgreSQL's COPY, an identity column takes the values in the file instead of
    // generating its own.
    this.insert =
        connection.prepareStatement(
            "INSERT INTO main.%s(%s) OVERRIDING SYSTEM VALUE SELECT %s FROM TABLE(%s)"
                .formatted(SchemaPrinter.name(table), names, values, arrays));
  }

  /// @param rows one field per column; an empty field is NULL
  void execute(List<List<Optional<String>>> rows) throws SQLException {
    for (int column = 0; column < columns.size(); column++) {
      var array = new Object[rows.size()];
      for (int row = 0; row < array.length; row++) {
        Optional<String> field = rows.get(row).get(column);
        if (field.isPresent()) {
          array[row] = columns.get(column).convert(field.get()).orElse(null);
        }
      }
      insert.setObject(column + 1, array);
    }
    insert.executeUpdate();
  }

  /// Whether an error is independent of the rows' contents, such as a conflict or a lost
  /// connection.
  static boolean isUnrelatedToRows(SQLException error) {
    String state = String.valueOf(error.getSQLState());
    return state.startsWith("4000")
        || state.startsWith("08")
        || state.startsWith("28")
        || state.startsWith("42")
        || state.equals("72000")
        || state.equals("57014");
  }

  static long chars(List<Optional<String>> fields) {
    return fields.stream().mapToLong(field -> field.orElse("").length()).sum();
  }

  @Override
  public void close() throws SQLException {
    insert.close();
  }
}
