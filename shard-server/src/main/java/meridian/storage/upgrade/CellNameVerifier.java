package meridian.storage.upgrade;

import java.util.Optional;
import meridian.storage.cells.CellChecksums;

/// Recovers the original name of a state cell from its checksum.
///
/// The first checksum of a cell (see [CellChecksums]) covers at most 4,200 bits. At that length any
/// two inputs with the same CRC-32C differ in at least four bits, so it locates one flipped bit,
/// and never mistakes two for one.
final class CellNameVerifier {
  /// The number of leading content bytes that the check needs.
  static final int START_BYTES = CellChecksums.bytesBeforeBody(VersionContent.HEAD_BYTES);

  private CellNameVerifier() {}

  /// Whether the name and head match their checksum.
  static boolean isIntact(byte[] name, byte[] start) {
    return name.length > 0 && CellChecksums.isHeadIntact(name, start, headBytes(name));
  }

  /// Returns the name under which a cell was written, if at most one bit of its name and head has
  /// flipped.
  ///
  /// @param name the stored name; the same array is returned if it is intact
  /// @param start the leading bytes of the content
  static Optional<byte[]> trueName(byte[] name, byte[] start) {
    if (isIntact(name, start) || (start.length == 0 && KeyTrieLayer.mayBeLink(name))) {
      return Optional.of(name); // The first release wrote links without checksums.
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

  private static int headBytes(byte[] name) {
    return StateCellNames.isVersion(name) ? VersionContent.HEAD_BYTES : 0;
  }

  private static byte[] flipped(byte[] bytes, int bit) {
    byte[] copy = bytes.clone();
    copy[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
    return copy;
  }
}
