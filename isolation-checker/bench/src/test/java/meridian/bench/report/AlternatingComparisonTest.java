package meridian.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.bench.Progress;
import meridian.bench.report.AlternatingComparison.Side;
import org.junit.jupiter.api.Test;

final class AlternatingComparisonTest {
  @Test
  void sidesAlternateAfterWarmUpAndRatiosArePairedByRound() throws Exception {
    // The order is a b (warm-up), a b, b a, a b.
    var values = List.of(99.0, 99.0, 2.0, 1.0, 8.0, 4.0, 12.0, 4.0).iterator();
    List<Map<String, Object>> logged = new ArrayList<>();
    try (Progress progress = Progress.inLines(new PrintWriter(Writer.nullWriter()))) {
      var results =
          new AlternatingComparison(
              Duration.ofSeconds(1), Duration.ofSeconds(1), 3, progress, logged::add);
      results.compare(
          "x", List.of(new Side("a", _ -> values.next()), new Side("b", _ -> values.next())));
      assertEquals(Map.of("x.a", 4.0, "x.b", 4.0, "x.ratioTo.b", 2.0), results.figures());
      assertEquals(
          "[{x.a=2.0}, {x.b=1.0}, {x.b=8.0}, {x.a=4.0}, {x.a=12.0}, {x.b=4.0}]", logged.toString());
    }
  }
}
