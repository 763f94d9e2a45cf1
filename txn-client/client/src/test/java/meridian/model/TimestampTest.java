package meridian.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class TimestampTest {
  /// Shifted into a timestamp, this many milliseconds would wrap around to 1,000.
  private static final long WRAPPING_MILLIS = (1L << 48) + 1_000;

  @Test
  void anAgeBeyondTheEpochEndsAtZero() {
    Timestamp now = Timestamp.ofMillis(5_000).next();
    assertEquals(Timestamp.ZERO.next(), now.minusMillis(5_000));
    assertEquals(Timestamp.ZERO, now.minusMillis(5_001));
    assertEquals(Timestamp.ZERO, now.minusMillis(WRAPPING_MILLIS));
  }

  @Test
  void aTimeOutOfRangeDoesNotWrapAround() {
    assertEquals(Timestamp.MAX.millis(), Timestamp.ofMillis(WRAPPING_MILLIS).millis());
    assertThrows(IllegalArgumentException.class, () -> Timestamp.ofMillis(1_000 - (1L << 48)));
  }
}
