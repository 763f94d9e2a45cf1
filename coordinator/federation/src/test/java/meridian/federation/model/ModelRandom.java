package meridian.federation.model;

import java.util.List;
import java.util.SplittableRandom;

/// The random choices of one walk.
final class ModelRandom {
  private final SplittableRandom source;

  ModelRandom(long seed) {
    source = new SplittableRandom(seed * 0x2545f4914f6cdd1dL);
  }

  int below(int bound) {
    return (int) (((source.nextLong() >>> 33) * bound) >>> 31);
  }

  boolean percent(int chance) {
    return below(100) < chance;
  }

  int oneOf(int... values) {
    return values[below(values.length)];
  }

  <T> T pick(List<T> items) {
    return items.get(below(items.size()));
  }

  <T> T pickRecent(List<T> items, int window) {
    return items.get(items.size() - 1 - below(Math.min(window, items.size())));
  }

  int bitOf(int mask) {
    int bit;
    do {
      bit = below(Integer.SIZE - Integer.numberOfLeadingZeros(mask));
    } while (!BitMasks.has(mask, bit));
    return bit;
  }
}
