package meridian.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.model.NodeId;
import org.junit.jupiter.api.Test;

class ClusterEventLogTest {
  @Test
  void keepsEventsOfTheSameMillisecondInOrder() {
    try (var directory = Meridian.connect(InMemoryTransport.ofTwoRegions(), Options.defaults())) {
      var log = new ClusterEventLog(new NodeId(1), () -> directory);
      Instant at = Instant.parse("2026-01-01T00:00:00Z");
      log.append(at, List.of("first"));
      log.append(at, List.of("second"));
      assertEquals(
          List.of("second", "first"),
          log.last(5).stream().map(ClusterEventLog.Event::what).toList());
    }
  }
}
