package meridian.shell;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BiFunction;

/// Prints the rows of one result in one output format, as they arrive. Both shells use these.
public interface RowPrinter {
  /// The column types that are printed differently.
  enum Kind {
    TEXT,
    NUMBER,
    TRUTH,
    BYTES,
    JSON
  }

  /// The name and type of a result column.
  record Column(String name, Kind kind) {
    public boolean isNumber() {
      return kind == Kind.NUMBER;
    }
  }

  /// @param cells the row's values; an empty cell has none
  void row(List<Optional<String>> cells);

  default void end() {}

  default void print(Table table) {
    table.rows().forEach(this::row);
    end();
  }

  static List<Column> columns(Table table) {
    return table.columns().stream().map(name -> new Column(name, Kind.TEXT)).toList();
  }

  /// Returns a printer of one line per row, in which an empty cell is an empty field.
  static RowPrinter separated(
      PrintWriter out,
      List<Column> columns,
      String separator,
      BiFunction<Column, String, String> field) {
    return cells -> {
      var line = new StringJoiner(separator);
      for (int i = 0; i < cells.size(); i++) {
        Column column = columns.get(i);
        line.add(cells.get(i).map(cell -> field.apply(column, cell)).orElse(""));
      }
      out.println(line);
    };
  }

  /// Escapes control characters, so that a terminal displays them instead of interpreting them.
  static String escapeControls(String text) {
    if (text.chars().noneMatch(Character::isISOControl)) {
      return text;
    }
    var shown = new StringBuilder();
    text.chars()
        .forEach(
            c -> {
              switch (c) {
                case '\n' -> shown.append("\\n");
                case '\r' -> shown.append("\\r");
                case '\t' -> shown.append("\\t");
                default -> {
                  if (Character.isISOControl(c)) {
                    shown.append("\\x%02x".formatted(c));
                  } else {
                    shown.append((char) c);
                  }
                }
              }
            });
    return shown.toString();
  }
}
