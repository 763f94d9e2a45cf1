package meridian.server.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.model.Key;
import meridian.model.Span;
import meridian.runtime.Histogram;
import org.junit.jupiter.api.Test;

class CollectorsTest {
  @Test
  void aSketchFindsAHotKeyInBoundedMemoryAndForgetsIt() {
    KeySketch sketch = new KeySketch();
    Key hot = Key.utf8("hot");
    for (int i = 0; i < 20_000; i++) {
      sketch.add(i % 20 == 0 ? hot : Key.utf8("cold" + i));
    }
    assertTrue(sketch.counts().size() <= KeySketch.KEYS_MAX);
    sketch.halve();
    assertEquals(Set.of(hot), sketch.counts().keySet());
    assertEquals(480.0, sketch.counts().getOrDefault(hot, 0L), 20.0);
    IntStream.range(0, 9).forEach(_ -> sketch.halve());
    assertEquals(Map.of(), sketch.counts());
  }

  @Test
  void countsStayIntegersAndBucketsIncludeTheirBounds() {
    Histogram syncs = new Histogram();
    LongStream.of(1_000, 1_001, 60_000_000).forEach(syncs::record);
    try (Scrape scrape = new Scrape()) {
      scrape.add(MetricCatalog.DISK_FREE, 123_456_789_000L);
      scrape.add(MetricCatalog.ELECTIONS, 0);
      scrape.add(MetricCatalog.SYNC_DURATION, syncs);
      String text = scrape.finish();
      for (String end :
          List.of(
              "free_bytes 123456789000",
              "elections_total 0",
              "{le=\"0.001\"} 1",
              "{le=\"10.0\"} 2",
              "_count 3",
              "_sum 60.002001")) {
        assertTrue(text.contains(end + "\n"), text);
      }
    }
  }

  @Test
  void aBurstOfSlowRequestsIsCountedButNotKept() {
    SlowLog log = new SlowLog();
    for (int i = 0; i < 100; i++) {
      log.add(
          RequestOutcome.OK,
          List.of(),
          5_000,
          () -> List.of(new Span(0, "commit write", "n1", "oregon", 0, 2_000_000)));
    }
    assertEquals(100, log.count());
    assertEquals(5, log.recent(_ -> true, Object::toString).size());
  }
}
