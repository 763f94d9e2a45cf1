package meridian.storage.cells;

import java.util.Optional;

/// Tells the true name of a cell of the state from its seal.
///
/// The first checksum of a seal covers at most 4,200 bits. At that length any two inputs with the
/// same CRC-32C differ in at least four bits, so it locates one flipped bit, and never takes two
/// for one.
final class NameCheck {
  /// How much of a content the check needs.
  static final int START_BYTES = Seal.bytesBeforeBody(VersionContent.HEAD_BYTES);

  private NameCheck() {}

  /// Whether name and head are as they were written.
  static boolean isIntact(byte[] name, byte[] start) {
    return name.length > 0 && Seal.isHeadWhole(name, start, headBytes(name));
  }

  /// The name under which a cell was written, if at most one bit of its name and head has flipped.
  ///
  /// @param name as it is stored; the result is the same array if that is the true one
  /// @param start of the content
  static Optional<byte[]> trueName(byte[] name, byte[] start) {
    if (isIntact(name, start) || (start.length == 0 && Layer.mayBeLink(name))) {
      return Optional.of(name); // The first release wrote links without a seal.
    }
    for (int bit = 0; bit < start.length * Byte.SIZE; bit++) {
      if (isIntact(name, flipped(start, bit))) {
        return Optional.of(name);
      }
    }
    for (int bit = 0; bit < name.length * Byte.SIZE; bit++) {
      byte[] candidate = flipped(name, bit);
      if (isIntact(candidate, start)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /// Whether two contents of a version have the same head and checksums, but for one flipped bit.
  static boolean haveSameSeal(byte[] content, byte[] other) {
    int differing = 0;
    for (int i = 0; i < START_BYTES; i++) {
      differing += Integer.bitCount((content[i] ^ other[i]) & 0xff);
    }
    return differing <= 1;
  }

  private static int headBytes(byte[] name) {
    return StateNames.isVersion(name) ? VersionContent.HEAD_BYTES : 0;
  }

  private static byte[] flipped(byte[] bytes, int bit) {
    byte[] copy = bytes.clone();
    copy[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
    return copy;
  }
}
