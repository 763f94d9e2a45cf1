package meridian.bench.report;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import meridian.terminal.CsvFields;
import meridian.terminal.OutputFormat;
import meridian.terminal.TableLayout;
import tools.jackson.databind.ObjectMapper;

/// Prints a benchmark's named results.
public final class BenchResultPrinter {
  private BenchResultPrinter() {}

  /// Prints each run as a table column, a JSON object or a CSV line.
  public static void print(List<Map<String, Double>> runs, OutputFormat format, PrintWriter out)
      throws IOException {
    List<String> names = runs.stream().flatMap(run -> run.keySet().stream()).distinct().toList();
    switch (format) {
      case JSON ->
          out.println(new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(runs));
      case CSV -> {
        out.println(CsvFields.line(names));
        runs.forEach(
            run ->
                out.println(CsvFields.line(names.stream().map(name -> cell(run, name)).toList())));
      }
      case TABLE -> {
        var widths = new ArrayList<>(List.of(30));
        runs.forEach(run -> widths.add(12));
        var layout = new TableLayout(widths, "", column -> column > 0);
        for (String name : names) {
          var row = new ArrayList<>(List.of(name));
          runs.forEach(run -> row.add(cell(run, name)));
          out.println(layout.paddedLine(row));
        }
      }
    }
    out.flush();
  }

  private static String cell(Map<String, Double> run, String name) {
    return run.containsKey(name) ? String.format(Locale.ROOT, "%.2f", run.get(name)) : "";
  }
}
