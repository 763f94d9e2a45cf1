package meridian.harness.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.LongStream;
import meridian.harness.soak.SoakCheckResult.CheckStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrowthCheckTest {
  @ParameterizedTest
  @CsvSource({
    "STATE, 7, 3, false, WRONG",
    "STATE, 6, 3, false, UNKNOWN",
    "STATE, 7, 2, false, UNKNOWN",
    "STATE, 14, 9, true, UNKNOWN",
    "STATE, 14, 10, true, WRONG",
    "LOG, 2, 1, false, WRONG"
  })
  void onlyALongRunJudgesTheGrowthOfTheState(
      Gauge gauge, int minutes, int warmUpMinutes, boolean isMixed, CheckStatus expected) {
    Duration second = Duration.ofSeconds(1);
    var settings =
        new Settings(
            Set.of(),
            Duration.ofMinutes(minutes),
            Duration.ofMinutes(warmUpMinutes),
            second,
            second,
            256,
            1,
            isMixed,
            Path.of("out"));
    var rising = new IntervalMinima(LongStream.rangeClosed(1, 8).map(i -> i << 24).toArray());
    assertEquals(expected, GrowthCheck.row("n1", gauge, rising, settings).standing());
  }
}
