package meridian.federation.model;

/// Sets of small numbers.
final class BitMasks {
  private BitMasks() {}

  static boolean has(long mask, int bit) {
    return ((mask >> bit) & 1) != 0;
  }

  static int below(int bit) {
    return (1 << bit) - 1;
  }

  /// Returns the elements in ascending order.
  static int[] of(long mask) {
    int[] bits = new int[Long.bitCount(mask)];
    long left = mask;
    for (int i = 0; i < bits.length; i++) {
      bits[i] = Long.numberOfTrailingZeros(left);
      left &= left - 1;
    }
    return bits;
  }
}
