package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.model.Timestamp;
import meridian.storage.cells.Cells;

/// The address of an overwritten version in [HistoryBlocks]. The pointers of a key's versions form
/// a skip list, so a read of a hot key's past takes logarithmic time.
///
/// A version's content is `head, pointers, checksum of the pointers, body`. The head has their
/// number. The body's checksum excludes them, so they can change even if the body is damaged.
record VersionPointer(Timestamp ts, long position, int length) {
  private static final int BYTES = 2 * Long.BYTES + Short.BYTES;
  private static final int START = CellNameVerifier.START_BYTES;

  /// The offset of the head's last byte, which holds the number of pointers and then two bits for
  /// the kind of the body.
  private static final int KIND_AT = Integer.BYTES + Long.BYTES;

  private static final int KIND_BITS = 2;
  static final int KIND_MASK = (1 << KIND_BITS) - 1;

  /// Returns the size of the pointers between head and body. The caller must verify the head.
  static int bytesIn(byte[] start) {
    return start.length < START ? 0 : bytesOf(count(start));
  }

  private static int count(byte[] start) {
    return Byte.toUnsignedInt(start[KIND_AT]) >>> KIND_BITS;
  }

  private static int bytesOf(int count) {
    return count == 0 ? 0 : count * BYTES + IndexChecksums.CHECKSUM_BYTES;
  }

  /// The pointers of the version at the cursor. Does not read its body.
  static List<VersionPointer> atCursor(Cells.Cursor cells) {
    int bytes = bytesIn(start(cells.name(), cells.contentStart(START)));
    return bytes == 0 ? List.of() : decode(cells.contentSlice(START, bytes));
  }

  /// The pointers in a version's content, newest first.
  static List<VersionPointer> in(byte[] name, byte[] content) {
    int bytes = bytesIn(start(name, content));
    return bytes == 0 ? List.of() : decode(Arrays.copyOfRange(content, START, START + bytes));
  }

  private static List<VersionPointer> decode(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(IndexChecksums.corrected(stored));
    List<VersionPointer> pointers = new ArrayList<>(stored.length / BYTES);
    while (in.remaining() >= BYTES) {
      pointers.add(new VersionPointer(new Timestamp(in.getLong()), in.getLong(), in.getShort()));
    }
    return pointers;
  }

  /// Returns a copy of the bytes before the pointers, with any single flipped bit corrected.
  private static byte[] start(byte[] name, byte[] content) {
    return IndexChecksums.corrected(
        Arrays.copyOf(content, START), start -> CellNameVerifier.isIntact(name, start));
  }
}
