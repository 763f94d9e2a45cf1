package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The location of a block in its file, and the CRC-32C of its stored form.

record BlockRef(long position, int length, int checksum) {
  static final int BYTES = Long.BYTES + 2 * Integer.BYTES;

  /// Bounds the memory that a reference can make a reader allocate.
  static final int LENGTH_MAX = 256 << 20;

  static BlockRef of(long position, ByteBuffer stored) {
    var crc = new CRC32C();
    crc.update(stored.duplicate());
    return new BlockRef(position, stored.remaining(), (int) crc.getValue());
  }

  /// Returns a buffer that starts with this reference, and has room for `more` bytes.
  ByteBuffer encode(int more) {
    return ByteBuffer.allocate(BYTES + more).putLong(position).putInt(length).putInt(checksum);
  }

  /// Reads a reference. A truncated one becomes a reference that no block matches.
  static BlockRef decode(ByteBuffer in) {
    return in.remaining() < BYTES
        ? new BlockRef(0, 0, 0)
        : new BlockRef(in.getLong(), in.getInt(), in.getInt());
  }
}
