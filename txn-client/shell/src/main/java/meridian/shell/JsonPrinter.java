package meridian.shell;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import tools.jackson.databind.node.StringNode;

/// Prints rows as one JSON array of objects.
public final class JsonPrinter implements RowPrinter {
  /// Numbers that JSON has no way to write.
  private static final Set<String> NO_NUMBERS = Set.of("NaN", "Infinity", "-Infinity");

  private final PrintWriter out;
  private final List<Column> columns;
  private String separator = "";

  public JsonPrinter(PrintWriter out, List<Column> columns) {
    this.out = out;
    this.columns = columns;
    out.print("[");
  }

  @Override
  public void row(List<Optional<String>> cells) {
    out.print(separator + object(columns, cells, true));
    separator = ",\n ";
  }

  @Override
  public void end() {
    out.println("]");
  }

  /// Returns a row as a JSON object.
  ///
  /// @param hasNulls whether an empty cell is `null`, instead of being omitted
  public static String object(
      List<Column> columns, List<Optional<String>> cells, boolean hasNulls) {
    var fields = new StringJoiner(",", "{", "}");
    for (int i = 0; i < cells.size(); i++) {
      Column column = columns.get(i);
      if (hasNulls || cells.get(i).isPresent()) {
        fields.add(
            text(column.name()) + ":" + cells.get(i).map(c -> value(column, c)).orElse("null"));
      }
    }
    return fields.toString();
  }

  private static String value(Column column, String cell) {
    return switch (column.kind()) {
      case NUMBER -> NO_NUMBERS.contains(cell) ? text(cell) : cell;
      case TRUTH -> cell.toLowerCase(Locale.ROOT);
      case JSON -> cell;
      case TEXT, BYTES -> text(cell);
    };
  }

  private static String text(String text) {
    return StringNode.valueOf(text).toString();
  }
}
