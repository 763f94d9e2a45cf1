package meridian.federation.validate;

import java.util.Arrays;
import java.util.Random;

/// Damages encodings for fuzz tests.
public final class Mutations {
  private Mutations() {}

  public static byte[] of(byte[] original, Random random) {
    byte[] bytes =
        Arrays.copyOf(
            original,
            random.nextInt(10) == 0 ? 1 + random.nextInt(original.length + 8) : original.length);
    int at = random.nextInt(bytes.length);
    bytes[at] =
        (byte)
            (random.nextBoolean() ? random.nextInt() : bytes[at] + (random.nextBoolean() ? 1 : -1));
    return bytes;
  }
}
