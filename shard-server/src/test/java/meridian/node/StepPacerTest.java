package meridian.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StepPacerTest {
  @ParameterizedTest
  @CsvSource({"50, 0", "80, 80", "5000, 250"})
  void aSlowStepIsFollowedByAnEqualButBoundedPause(long stepMillis, long pauseMillis) {
    var pacer = new StepPacer(50_000);
    pacer.stepped(atMillis(0));

    long millis = stepMillis;
    while (!pacer.isDue(atMillis(millis))) {
      millis++;
    }

    assertEquals(pauseMillis, millis - stepMillis);
  }

  private static Now atMillis(long millis) {
    return new Now(1_000 * millis, 1_000 * millis);
  }
}
