package meridian.shell;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.client.Result;
import meridian.terminal.CsvFields;
import meridian.terminal.DisplayWidth;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/// Prints the results and errors of the key-value shell's commands.
///
/// @param costs receives transaction statistics
record Printer(
    Format format, PrintWriter out, PrintWriter err, PrintWriter costs, AnsiStyle style) {
  /// Wider cells of a table are truncated. Other formats never truncate.
  private static final int CELL_WIDTH_MAX = 60;

  private static final double NANOS_PER_MILLI = 1_000_000.0;

  /// Commands whose message line is their result.
  private static final List<String> MESSAGE_COMMANDS = List.of("token", "help");

  /// @param isTiming whether to include the transaction's statistics
  void print(Reply reply, boolean isTiming) {
    List<String> columns = reply.table().columns();
    if ((format == Format.CSV || format == Format.SPREADSHEET) && !columns.isEmpty()) {
      out.println(String.join(",", columns));
    }
    printBody(reply, reply.cost().filter(_ -> isTiming));
  }

  /// Shows further rows of the previous reply.
  void printMore(Reply reply) {
    printBody(reply, Optional.empty());
  }

  private void printBody(Reply reply, Optional<Result<?>> cost) {
    switch (format) {
      case TABLE -> printTable(reply, cost);
      case JSON -> printJson(reply, cost);
      case CSV -> printSeparated(reply.table(), ",", CsvFields::quotedIfNeeded);
      case SPREADSHEET -> printSeparated(reply.table(), ",", CsvFields::forSpreadsheet);
      case RAW -> printRaw(reply);
    }
    out.flush();
  }

  /// @param where the position in a script, followed by a space; may be empty
  void print(Failure failure, String where) {
    if (format == Format.JSON) {
      ObjectNode json = JsonNodeFactory.instance.objectNode();
      ObjectNode error =
          json.putObject("error")
              .put("kind", failure.kind())
              .put("message", where + failure.message());
      failure.key().ifPresent(key -> error.put("key", ByteFormatter.FOR_PROGRAMS.of(key)));
      failure.holder().ifPresent(holder -> error.put("holder", holder.toString()));
      failure.token().ifPresent(token -> error.put("token", token));
      out.println(json);
      out.flush();
    } else {
      err.println(
          (format == Format.TABLE ? style.red("error: ") : "error: ") + where + failure.message());
      err.flush();
    }
  }

  private void printSeparated(Table table, String separator, UnaryOperator<String> field) {
    RowPrinter.separated(out, RowPrinter.columns(table), separator, (_, cell) -> field.apply(cell))
        .print(table);
  }

  /// Prints bare results for `$(...)`: the values or, without such a column, all cells.
  private void printRaw(Reply reply) {
    Table table = reply.table();
    int column = table.columns().indexOf("value");
    if (column >= 0) {
      table.rows().forEach(row -> row.get(column).ifPresent(out::println));
    } else {
      printSeparated(table, "\t", cell -> cell);
    }
    table.line().filter(_ -> MESSAGE_COMMANDS.contains(reply.command())).ifPresent(out::println);
  }

  private void printTable(Reply reply, Optional<Result<?>> cost) {
    Table table = reply.table();
    if (table.line().isPresent()) {
      out.println(table.line().get());
    } else if (!table.columns().isEmpty()) {
      new TablePrinter(
              out, RowPrinter.columns(table), TablePrinter.Look.BARE, style::bold, Printer::cell)
          .print(table);
      int rows = table.rows().size();
      out.println(style.faint("(" + rows + (rows == 1 ? " row)" : " rows)")));
    }
    out.flush();
    cost.ifPresent(spent -> costs.println(style.faint(line(spent, reply.howRead()))));
    costs.flush();
  }

  private static String cell(Optional<String> content) {
    String text = content.orElse("").replace("\n", "\\n").replace("\t", "\\t");
    String shown = DisplayWidth.truncate(text, CELL_WIDTH_MAX);
    return shown.equals(text) ? text : shown + "...(" + text.codePointCount(0, text.length()) + ")";
  }

  private static String line(Result<?> cost, String read) {
    String when = cost.commitTimestamp().map(ts -> "committed at " + ts).orElse(read);
    String shards = cost.shards().stream().map(Object::toString).collect(Collectors.joining(","));
    String regions = cost.regions().stream().map(Object::toString).collect(Collectors.joining(","));
    return "%s; %d attempt%s; shards %s%s; %.1f ms"
        .formatted(
            when,
            cost.attempts(),
            cost.attempts() == 1 ? "" : "s",
            shards.isEmpty() ? "none" : shards,
            regions.isEmpty() ? "" : " via " + regions,
            cost.elapsed().toNanos() / NANOS_PER_MILLI);
  }

  private void printJson(Reply reply, Optional<Result<?>> cost) {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("command", reply.command());
    Table table = reply.table();
    if (table.columns().isEmpty()) {
      table.line().ifPresent(line -> json.put("message", line));
    } else {
      var rows = json.putArray("rows");
      var columns = RowPrinter.columns(table);
      table
          .rows()
          .forEach(row -> rows.addRawValue(new RawValue(JsonPrinter.object(columns, row, false))));
    }
    cost.ifPresent(spent -> describe(spent, json.putObject("transaction")));
    out.println(json);
  }

  private static void describe(Result<?> cost, ObjectNode json) {
    json.put("id", cost.txn().toString());
    cost.commitTimestamp().ifPresent(ts -> json.put("committed", ts.toString()));
    json.put("attempts", cost.attempts());
    cost.shards().stream().map(shard -> shard.number()).forEach(json.putArray("shards")::add);
    cost.regions().stream().map(Object::toString).forEach(json.putArray("regions")::add);
    json.put("millis", cost.elapsed().toNanos() / NANOS_PER_MILLI);
  }
}
