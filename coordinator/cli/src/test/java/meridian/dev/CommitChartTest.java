package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommitChartTest {
  @Test
  void gapsIncludeTheEdgesOfTheWindow() {
    var chart = new CommitChart();
    List.of(10, 250, 900, 5_000).forEach(chart::add);
    assertEquals("#..#", chart.draw(200, 1_000));
    assertEquals(650, chart.longestGapMillis(200, 1_000));
    assertEquals(1_100, chart.longestGapMillis(200, 2_000));
    assertEquals(1_000, chart.longestGapMillis(6_000, 7_000));
  }
}
