package meridian.shell.sql;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.exit.ExitCode;
import meridian.shell.RowPrinter;
import meridian.shell.ShellError;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.TableDefinition;

/// Matches the names in the header of a CSV file with the columns of a table.
///
/// @param columns the columns that the file fills
/// @param positions the index of each column's field in a record
/// @param ignored the names of the other fields
record CsvColumnMapping(
    List<ColumnDefinition> columns, List<Integer> positions, List<String> ignored) {
  /// @throws ShellError if a name may be a misspelling, or occurs twice
  static CsvColumnMapping of(List<String> names, Path file, TableDefinition table) {
    var columns = new ArrayList<ColumnDefinition>();
    var positions = new ArrayList<Integer>();
    var unknown = new ArrayList<String>();
    var ignored = new ArrayList<String>();
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      Optional<ColumnDefinition> column =
          table.visibleColumns().stream()
              .filter(one -> one.name().equals(name))
              .findFirst()
              .or(() -> table.columnNamed(name));
      if (column.isEmpty() || isGenerated(column.get())) {
        (column.isEmpty() ? unknown : ignored).add(RowPrinter.escapeControls(name));
      } else if (columns.contains(column.get())) {
        throw new ShellError(
            ExitCode.FAILED, "the header of %s names column %s twice".formatted(file, name));
      } else {
        columns.add(column.get());
        positions.add(i);
      }
    }
    boolean isComplete = columns.containsAll(writable(table.visibleColumns()));
    if (!unknown.isEmpty() && !isComplete) {
      throw new ShellError(
          ExitCode.FAILED,
          "the header of %s names a column '%s', and %s has %s%s"
              .formatted(
                  file,
                  unknown.getFirst(),
                  table.name(),
                  table.columns().stream()
                      .map(ColumnDefinition::name)
                      .collect(Collectors.joining(", ")),
                  columns.isEmpty()
                      ? "\nhint: the file needs a header; see --header-line and --separator"
                      : ""));
    }
    ignored.addAll(unknown);
    return new CsvColumnMapping(columns, positions, ignored);
  }

  /// Whether a line with these fields can be the header.
  static boolean fits(List<String> names, Path file, TableDefinition table) {
    try {
      return !of(names, file, table).columns().isEmpty();
    } catch (ShellError unfit) {
      return false;
    }
  }

  static boolean isGenerated(ColumnDefinition column) {
    return column.filling() instanceof Filling.Generated;
  }

  static List<ColumnDefinition> writable(List<ColumnDefinition> columns) {
    return columns.stream().filter(column -> !isGenerated(column)).toList();
  }

  /// Whether a record without values can be a valid row. If not, such records are treated as a
  /// spreadsheet's empty rows.
  boolean acceptsBlankRows() {
    return columns.size() == 1 || columns.stream().allMatch(ColumnDefinition::isNullable);
  }

  /// Returns the fields of a record that belong to the matched columns.
  List<Optional<String>> select(List<Optional<String>> fields) {
    return ignored.isEmpty() ? fields : positions.stream().map(fields::get).toList();
  }
}
