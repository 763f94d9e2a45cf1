package meridian.bench.suite;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WriteLoadTimelineTest {
  @Test
  void garbageIsDueOneRetentionPeriodAfterTheLoad() {
    var history = new WriteLoadTimeline();
    history.add(0, 20);
    history.add(50, 200);
    Duration retention = Duration.ofNanos(90);
    assertEquals(0, history.expiringShare(60, 70, retention), "a young cluster");
    assertEquals(0.5, history.expiringShare(85, 95, retention));
    assertEquals(0, history.expiringShare(120, 130, retention), "it was suspended back then");
    assertEquals(1, history.expiringShare(150, 160, retention));
  }

  @Test
  void aRecentPauseNeedsAWholeRetentionPeriodOfWrites() {
    var writes = new WriteLoadTimeline();
    Duration retention = Duration.ofNanos(100);
    writes.add(0, 200);
    assertEquals(Duration.ZERO, writes.leadIn(205, retention));
    assertEquals(retention, writes.leadIn(250, retention));
  }
}
