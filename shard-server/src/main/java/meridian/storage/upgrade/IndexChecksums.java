package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/// Protects the pointers and indexes that locate records with a trailing CRC-32C. No peer has a
/// copy of them, so they are treated like cell names: one flipped bit is corrected, and worse
/// damage makes the store unusable (rule M3). Below 2^31 bits the checksum never mistakes two
/// flipped bits for one.
final class IndexChecksums {
  static final int CHECKSUM_BYTES = Integer.BYTES;

  private IndexChecksums() {}

  /// Appends the checksum of the buffer's bytes from offset `from` to its position.
  static void finish(ByteBuffer out, int from) {
    out.putInt(checksum(out.array(), out.arrayOffset() + from, out.position() - from));
  }

  static boolean isIntact(byte[] bytes) {
    int length = bytes.length - CHECKSUM_BYTES;
    return length >= 0 && ByteBuffer.wrap(bytes).getInt(length) == checksum(bytes, 0, length);
  }

  /// Returns the original bytes, correcting at most one flipped bit.
  ///
  /// @throws CorruptCellIndex if more than one bit has flipped
  static byte[] corrected(byte[] bytes) {
    return corrected(bytes, IndexChecksums::isIntact);
  }

  /// Returns the bytes with at most one bit corrected, so that they pass `isIntact`.
  static byte[] corrected(byte[] bytes, Predicate<byte[]> isIntact) {
    if (isIntact.test(bytes)) {
      return bytes;
    }
    byte[] candidate = bytes.clone();
    for (int i = 0; i < bytes.length; i++) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        candidate[i] = (byte) (bytes[i] ^ (1 << bit));
        if (isIntact.test(candidate)) {
          return candidate;
        }
      }
      candidate[i] = bytes[i];
    }
    throw new CorruptCellIndex("an index of its records is damaged beyond repair");
  }

  static int checksum(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }
}
