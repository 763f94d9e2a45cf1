package meridian.bench.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import meridian.bench.Progress;
import meridian.bench.suite.SqlBench;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;
import meridian.terminal.CsvFields;
import meridian.terminal.OutputFormat;
import picocli.CommandLine.Command;
import tools.jackson.databind.ObjectMapper;

/// `meridian bench sql`: measures the overhead of SQL.
@Command(
    name = "sql",
    description = "Compares SQL with the key-value client, on clusters in this process.")
final class SqlBenchCommand extends SuiteCommand {
  @Override
  int run() throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    List<SqlBench.Row> rows;
    try (Progress progress = Progress.onStandardError(err)) {
      rows = new SqlBench(progress).run();
    } catch (SQLException | ShellError failure) {
      return fail(failure, ExitCode.UNAVAILABLE);
    }
    printRows(rows, format.value(), spec.commandLine().getOut());
    return ExitCode.OK;
  }

  static void printRows(List<SqlBench.Row> rows, OutputFormat format, PrintWriter out)
      throws IOException {
    switch (format) {
      case TABLE -> {
        out.println("| median, ms | SQL | client | ratio |");
        out.println("|---|---|---|---|");
        rows.forEach(row -> out.println("| " + String.join(" | ", cells(row)) + " |"));
      }
      case CSV -> {
        out.println("comparison,sqlMillis,clientMillis,ratio");
        rows.forEach(row -> out.println(CsvFields.line(cells(row))));
      }
      case JSON ->
          out.println(new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(rows));
    }
    out.flush();
  }

  private static List<String> cells(SqlBench.Row row) {
    return List.of(
        row.comparison(), number(row.sqlMillis()), number(row.clientMillis()), number(row.ratio()));
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }
}
