package meridian.terminal;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/// The option `--format`.
public final class FormatOption {
  @Option(
      names = "--format",
      paramLabel = "table|json|csv",
      converter = OutputFormat.Converter.class,
      description = "The output format (default: table).")
  private OutputFormat format = OutputFormat.TABLE;

  /// For a command that parses the option itself.
  public static FormatOption of(OutputFormat format) {
    var option = new FormatOption();
    option.format = format;
    return option;
  }

  public OutputFormat value() {
    return format;
  }

  public boolean isJson() {
    return format == OutputFormat.JSON;
  }

  public boolean isCsv() {
    return format == OutputFormat.CSV;
  }

  /// Prints either the JSON text or the rows to the command's output.
  public void print(String json, List<List<String>> table, CommandSpec spec) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON -> out.println(json);
      case CSV ->
          table.forEach(
              row ->
                  out.println(
                      row.stream()
                          .map(CsvFields::forSpreadsheet)
                          .collect(Collectors.joining(","))));
      case TABLE -> TableLayout.print(table, out);
    }
    out.flush();
  }
}
