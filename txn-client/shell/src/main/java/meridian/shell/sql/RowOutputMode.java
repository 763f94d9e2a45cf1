package meridian.shell.sql;

import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import meridian.exit.ExitCode;
import meridian.shell.JsonPrinter;
import meridian.shell.RowPrinter;
import meridian.shell.RowPrinter.Column;
import meridian.shell.ShellError;
import meridian.shell.TablePrinter;
import meridian.terminal.CsvFields;
import meridian.terminal.DisplayWidth;

/// How rows are printed.
enum RowOutputMode {
  /// An aligned, human-readable table.
  TABLE,
  /// CSV (RFC 4180) with a header line.
  CSV,
  /// CSV whose texts a spreadsheet does not run as formulas.
  SPREADSHEET,
  /// One array of objects.
  JSON,
  /// One JSON object per line.
  JSONL,
  /// One column per line.
  LINE,
  /// A Markdown table.
  MARKDOWN;

  static RowOutputMode of(String name) {
    return Arrays.stream(values())
        .filter(mode -> mode.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                new ShellError(
                    ExitCode.USAGE, "there is no format '" + name + "': use one of " + names()));
  }

  /// Returns a printer of one result. It may print the header at once.
  RowPrinter printer(PrintWriter out, List<Column> columns, boolean isForPeople) {
    return switch (this) {
      case TABLE ->
          new TablePrinter(
              out, columns, TablePrinter.Look.RULED, line -> line, RowOutputMode::shown);
      case MARKDOWN ->
          new TablePrinter(
              out, columns, TablePrinter.Look.MARKDOWN, line -> line, RowOutputMode::shown);
      case CSV, SPREADSHEET -> {
        out.println(
            columns.stream()
                .map(column -> field(column.name(), false, isForPeople))
                .collect(Collectors.joining(",")));
        yield RowPrinter.separated(
            out, columns, ",", (column, cell) -> field(cell, column.isNumber(), isForPeople));
      }
      case JSON -> new JsonPrinter(out, columns);
      case JSONL -> cells -> out.println(JsonPrinter.object(columns, cells, true));
      case LINE -> lines(out, columns);
    };
  }

  private static String shown(Optional<String> cell) {
    return RowPrinter.escapeControls(cell.orElse("NULL"));
  }

  /// Formats a CSV field. An empty string is quoted, to distinguish it from NULL.
  private String field(String text, boolean isNumber, boolean isForPeople) {
    String shown = isForPeople ? RowPrinter.escapeControls(text) : text;
    if (this == SPREADSHEET && !isNumber) {
      return CsvFields.forSpreadsheet(shown);
    }
    return shown.startsWith(" ") || shown.endsWith(" ")
        ? CsvFields.quoted(shown)
        : CsvFields.quotedIfNeeded(shown);
  }

  private static RowPrinter lines(PrintWriter out, List<Column> columns) {
    List<String> names =
        columns.stream().map(Column::name).map(RowPrinter::escapeControls).toList();
    int width = names.stream().mapToInt(DisplayWidth::of).max().orElse(0);
    var hasRows = new AtomicBoolean();
    return cells -> {
      if (hasRows.getAndSet(true)) {
        out.println();
      }
      for (int i = 0; i < cells.size(); i++) {
        out.println(DisplayWidth.alignRight(names.get(i), width) + " = " + shown(cells.get(i)));
      }
    };
  }

  static String names() {
    return Arrays.stream(values()).map(RowOutputMode::toString).collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
