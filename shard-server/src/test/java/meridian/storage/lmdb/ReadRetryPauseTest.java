package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// Rule M35, in virtual time.
class ReadRetryPauseTest {
  private long nowMillis;
  private long outageEndMillis;
  private final ReadRetryPause pause =
      new ReadRetryPause(
          "tables",
          () -> nowMillis >= outageEndMillis,
          () -> nowMillis,
          millis -> nowMillis += millis);

  @Test
  void aReadWaitsUntilAnOutageEnds() {
    outageEndMillis = 20_000;
    pause.await();
    assertEquals(20_000, nowMillis);
  }

  @Test
  void anInterruptIsPostponed() {
    outageEndMillis = 20_000;
    Thread.currentThread().interrupt();
    pause.await();
    assertTrue(Thread.interrupted());
    assertEquals(20_000, nowMillis);
  }

  @Test
  void aDeadDiskDelaysOnlyTheFirstRead() {
    outageEndMillis = Long.MAX_VALUE;
    pause.await();
    pause.await();
    assertEquals(60_000, nowMillis);

    pause.succeeded();
    pause.await();
    assertEquals(120_000, nowMillis);
  }

  @Test
  void anyNumberOfBadSectorsCostsOneSecondPerMinute() {
    for (int attempt = 0; attempt < 1_000; attempt++) {
      pause.await();
    }
    assertEquals(1_000, nowMillis);

    nowMillis = 60_000;
    pause.await();
    assertEquals(60_250, nowMillis);
  }
}
