package meridian.harness.soak;

import java.io.PrintWriter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import meridian.checker.format.Json;
import meridian.terminal.CsvFields;
import meridian.terminal.FormatConverter;

/// The results of a soak run.
///
/// @param isStopped whether the user stopped the run early
record Report(
    double seconds,
    boolean isStopped,
    List<SoakCheckResult> rows,
    List<Event> events,
    List<Commits> commits,
    List<ResourceSampler> watches) {
  /// The table truncates remarks to this length. The JSON output has the full text.
  private static final int REMARK_MAX = 160;

  /// An entry in the run's event log.
  record Event(double second, String what) {}

  /// The cumulative number of commits at a point in the run.
  record Commits(double second, long count) {}

  /// The output format.
  enum Format {
    TABLE,
    JSON,
    CSV,
    SVG;

    static final class Converter extends FormatConverter<Format> {
      Converter() {
        super(Format.class);
      }
    }
  }

  Report {
    rows = List.copyOf(rows);
    events = List.copyOf(events);
    commits = List.copyOf(commits);
    watches = List.copyOf(watches);
  }

  SoakCheckResult.CheckStatus standing() {
    return rows.stream()
        .map(SoakCheckResult::standing)
        .max(Comparator.naturalOrder())
        .orElse(SoakCheckResult.CheckStatus.UNKNOWN);
  }

  String text(Format format) {
    return switch (format) {
      case TABLE -> table();
      case JSON -> json();
      case CSV -> csv();
      case SVG -> Chart.svg(this);
    };
  }

  void print(Format format, PrintWriter out) {
    out.print(text(format));
    out.flush();
  }

  private String table() {
    StringBuilder text = new StringBuilder();
    for (Event event : events) {
      text.append("%5.0f s  %s%n".formatted(event.second, event.what));
    }
    text.append(
        "%n%-8s %-26s %10s %10s  %-8s%n".formatted("", "", "measured", "allowed", "result"));
    for (SoakCheckResult row : rows) {
      text.append(
          "%-8s %-26s %10s %10s  %-8s %s%n"
              .formatted(
                  row.where(),
                  row.what(),
                  formatValue(row, row.measured()),
                  formatValue(row, row.allowed()),
                  row.standing().word,
                  shortened(row.remark())));
    }
    long all = commitCount();
    return text.append(
            String.format(
                Locale.ROOT,
                "%n%s after %.0f s, %.0f commits per second: %s%n",
                isStopped ? "stopped" : "ended",
                seconds,
                all / Math.max(1, seconds),
                standing().word))
        .toString();
  }

  private static String formatValue(SoakCheckResult row, OptionalDouble number) {
    return number.isPresent() ? row.unit().format(number.getAsDouble()) : "";
  }

  private static String shortened(String remark) {
    return remark.length() > REMARK_MAX ? remark.substring(0, REMARK_MAX) + " ..." : remark;
  }

  private long commitCount() {
    return commits.isEmpty() ? 0 : commits.getLast().count;
  }

  private String json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seconds", seconds);
    json.put("stopped", isStopped);
    json.put("commits", commitCount());
    json.put("standing", standing().name().toLowerCase(Locale.ROOT));
    json.put("rows", rows.stream().map(SoakCheckResult::asJson).toList());
    json.put(
        "events",
        events.stream().map(event -> Map.of("second", event.second, "what", event.what)).toList());
    return Json.text(json) + "\n";
  }

  private String csv() {
    StringBuilder text = new StringBuilder("where,what,unit,measured,allowed,standing\n");
    for (SoakCheckResult row : rows) {
      text.append(
              CsvFields.line(
                  List.of(
                      row.where(),
                      row.what(),
                      row.unit().label(),
                      plain(row.measured()),
                      plain(row.allowed()),
                      row.standing().name().toLowerCase(Locale.ROOT))))
          .append('\n');
    }
    return text.toString();
  }

  private static String plain(OptionalDouble number) {
    return number.isPresent() ? String.valueOf(number.getAsDouble()) : "";
  }
}
