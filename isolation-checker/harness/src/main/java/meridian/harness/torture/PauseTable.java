package meridian.harness.torture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The longest pause of each kind that each network fault has caused. Thread-safe.
final class PauseTable {
  private record Row(String fault, String measure, Duration limit) {}

  private final Map<Row, List<Duration>> rows = new LinkedHashMap<>();

  synchronized void add(String fault, String measure, Duration limit, Duration pause) {
    rows.computeIfAbsent(new Row(fault, measure, limit), _ -> new ArrayList<>()).add(pause);
  }

  synchronized List<String> lines() {
    String format = "%-14s %-26s %8s %8s %7s";
    List<String> lines =
        new ArrayList<>(List.of(format.formatted("fault", "pause", "longest", "limit", "trials")));
    rows.forEach(
        (row, pauses) ->
            lines.add(
                format.formatted(
                    row.fault,
                    row.measure,
                    text(longest(pauses)),
                    text(row.limit),
                    pauses.size())));
    return lines;
  }

  /// Describes the rows that exceed their limits.
  synchronized List<String> excesses() {
    return rows.entrySet().stream()
        .filter(row -> longest(row.getValue()).compareTo(row.getKey().limit) > 0)
        .map(
            row ->
                "%s: %s exceeds %s"
                    .formatted(row.getKey().fault, row.getKey().measure, text(row.getKey().limit)))
        .toList();
  }

  private static Duration longest(List<Duration> pauses) {
    return pauses.stream().max(Duration::compareTo).orElseThrow();
  }

  private static String text(Duration time) {
    return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1_000.0);
  }
}
