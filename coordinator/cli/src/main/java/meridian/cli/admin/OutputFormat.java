package meridian.cli.admin;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import meridian.table.TableLayout;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// The option `--format`.
public final class OutputFormat {
  @Option(names = "--format", paramLabel = "table|json|csv", description = "Default: table.")
  private String format = "table";

  public void validate(CommandSpec spec) {
    if (!List.of("table", "json", "csv").contains(format)) {
      throw new ParameterException(spec.commandLine(), "--format expects table, json or csv");
    }
  }

  public boolean isJson() {
    return format.equals("json");
  }

  public boolean isCsv() {
    return format.equals("csv");
  }

  public void print(String json, List<List<String>> table, CommandSpec spec) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case "json" -> out.println(json);
      case "csv" ->
          table.forEach(
              row ->
                  out.println(
                      row.stream().map(OutputFormat::cell).collect(Collectors.joining(","))));
      default -> TableLayout.print(table, out);
    }
    out.flush();
  }

  /// Quotes a cell, and prevents a spreadsheet from reading it as a formula.
  private static String cell(String text) {
    return '"' + (text.matches("(?s)[-=+@].*") ? "'" : "") + text.replace("\"", "\"\"") + '"';
  }
}
