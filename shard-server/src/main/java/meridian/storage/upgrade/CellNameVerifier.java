package meridian.storage.upgrade;

import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.storage.cells.CellChecksums;

/// Recovers the original name of a cell from its checksum.
///
/// The first checksum of a cell (see [CellChecksums]) covers at most 4,200 bits. At that length any
/// two inputs with the same CRC-32C differ in at least four bits, so it locates one flipped bit,
/// and never mistakes two for one.
final class CellNameVerifier {
  /// The number of leading content bytes that the check needs.
  static final int START_BYTES = CellChecksums.bytesBeforeBody(VersionContent.HEAD_BYTES);

  /// A cell's name, and the leading bytes of its content.
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record Head(byte[] name, byte[] start) {}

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
    if (start.length == 0 && KeyTrieLayer.mayBeLink(name)) {
      return Optional.of(name); // The first release wrote links without checksums.
    }
    return corrected(name, start, CellNameVerifier::isIntact).map(Head::name);
  }

  /// Returns a name and head that match their checksum, and differ from the stored ones in at most
  /// one bit.
  static Optional<Head> corrected(byte[] name, byte[] start, BiPredicate<byte[], byte[]> isIntact) {
    if (isIntact.test(name, start)) {
      return Optional.of(new Head(name, start));
    }
    return Stream.concat(
            oneBitOff(start).map(other -> new Head(name, other)),
            oneBitOff(name).map(other -> new Head(other, start)))
        .filter(head -> isIntact.test(head.name, head.start))
        .findFirst();
  }

  private static Stream<byte[]> oneBitOff(byte[] bytes) {
    return IntStream.range(0, bytes.length * Byte.SIZE).mapToObj(bit -> flipped(bytes, bit));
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
