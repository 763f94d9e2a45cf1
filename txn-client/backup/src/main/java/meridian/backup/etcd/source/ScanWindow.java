package meridian.backup.etcd.source;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;

/// An estimate of how much of the key space holds a few pages. It treats the first bytes of a key
/// as an unsigned number. A wrong estimate costs time, but loses no key.
///
/// @param length how many bytes form that number
/// @param width the positive distance from a request's start to its end
record ScanWindow(int length, BigInteger width) {
  /// Returns four times the distance between two keys.
  static ScanWindow around(ByteString first, ByteString last) {
    int mismatch = Arrays.mismatch(first.toByteArray(), last.toByteArray());
    int length = (mismatch < 0 ? last.size() : mismatch) + 2;
    BigInteger distance = number(last, length).subtract(number(first, length));
    return new ScanWindow(length, distance.max(BigInteger.ONE).shiftLeft(2));
  }

  ScanWindow times(int factor) {
    return new ScanWindow(length, width.multiply(BigInteger.valueOf(factor)));
  }

  /// Returns a key above `start`, or empty if the window extends beyond all keys.
  Optional<ByteString> end(ByteString start) {
    BigInteger end = number(start, length).add(width);
    int bits = length * Byte.SIZE;
    // The additional bit preserves leading zeros.
    return end.bitLength() > bits
        ? Optional.empty()
        : Optional.of(ByteString.copyFrom(end.setBit(bits).toByteArray(), 1, length));
  }

  private static BigInteger number(ByteString key, int length) {
    return new BigInteger(1, Arrays.copyOf(key.toByteArray(), length));
  }
}
