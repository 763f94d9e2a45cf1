package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import meridian.model.Key;

/// A Bloom filter of the keys of one data block. It follows the block's reference in the index, so
/// a lookup seldom reads a block that lacks its key.
final class KeyFilter {
  private static final int BITS_PER_KEY = 10;
  private static final int PROBES = 5;

  private KeyFilter() {}

  static byte[] of(List<Row> rows) {
    byte[] filter = new byte[2 + rows.size() * BITS_PER_KEY / Byte.SIZE];
    var crc = new CRC32C();
    for (Row row : rows) {
      long hash = hash(row.key(), crc);
      for (int probe = 0; probe < PROBES; probe++) {
        int bit = bit(hash, probe, filter.length);
        filter[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE));
      }
    }
    return filter;
  }

  /// Tests the filter in a buffer's remaining bytes. An empty one admits every key.
  static boolean admits(ByteBuffer filter, long hash) {
    for (int probe = 0; probe < PROBES && filter.hasRemaining(); probe++) {
      int bit = bit(hash, probe, filter.remaining());
      if ((filter.get(filter.position() + bit / Byte.SIZE) & (1 << (bit % Byte.SIZE))) == 0) {
        return false;
      }
    }
    return true;
  }

  /// Spreads a CRC, which is linear, over 64 bits with the golden ratio.
  static long hash(Key key) {
    return hash(key, new CRC32C());
  }

  private static long hash(Key key, CRC32C crc) {
    crc.reset();
    crc.update(key.unsafeBytes());
    long hash = (crc.getValue() + 1) * 0x9e3779b97f4a7c15L;
    return hash ^ (hash >>> 29);
  }

  private static int bit(long hash, int probe, int filterBytes) {
    long uniform = Integer.toUnsignedLong((int) hash + probe * (int) (hash >>> Integer.SIZE));
    return (int) ((uniform * filterBytes * Byte.SIZE) >>> Integer.SIZE);
  }
}
