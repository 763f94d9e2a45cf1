package meridian.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import meridian.model.Key;
import meridian.model.KeyRange;
import org.junit.jupiter.api.Test;

class RangeMaximaTest {
  private static final int KEYS = 24;

  private static Key key(int number) {
    return number == 0 ? Key.EMPTY : Key.wrap(new byte[] {(byte) number});
  }

  @Test
  void eachKeyHasTheLargestValueOfTheRangesThatContainIt() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      RangeMaxima<Integer> maxima = new RangeMaxima<>(0);
      int[] expected = new int[KEYS];
      for (int step = 0; step < 20; step++) {
        int from = random.nextInt(KEYS);
        int to = Math.min(KEYS, from + random.nextInt(12));
        int value = random.nextInt(8);
        KeyRange range = to == KEYS ? KeyRange.from(key(from)) : KeyRange.of(key(from), key(to));
        maxima.raise(range, value);
        for (int i = 0; i < KEYS; i++) {
          expected[i] = i >= from && i < to ? Math.max(expected[i], value) : expected[i];
          assertEquals(expected[i], maxima.at(key(i)), "seed " + seed);
        }
      }
    }
  }
}
