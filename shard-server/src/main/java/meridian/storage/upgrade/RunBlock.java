package meridian.storage.upgrade;

import java.util.Arrays;
import meridian.storage.cells.CellChecksums;

/// Consecutive versions of a [SortedRun], in one cell. The body has three parts:
///
/// 1. the number of versions and the size of the index, with a checksum;
/// 2. the index: the end offsets of each name and content, then the names, with a checksum;
/// 3. the contents, which have their own checksums, so that peers can repair each one.
final class RunBlock {
  private static final int HEADER_AT = CellChecksums.bytesBeforeBody(0);
  private static final int HEADER_BYTES = 2 * Short.BYTES + IndexChecksums.CHECKSUM_BYTES;
  private static final int INDEX_AT = HEADER_AT + HEADER_BYTES;

  /// The size of a body without versions.
  static final int EMPTY_BYTES = HEADER_BYTES + IndexChecksums.CHECKSUM_BYTES;

  /// The size of a version's two offsets.
  static final int OFFSETS_BYTES = 2 * Short.BYTES;

  private final byte[] stored;
  private final byte[] index;
  private final int size;

  /// Parses a cell's content.
  ///
  /// @throws CorruptCellIndex if more than one bit of the header or of the index has flipped
  RunBlock(byte[] stored) {
    this.stored = stored;
    byte[] header = IndexChecksums.corrected(slice(HEADER_AT, INDEX_AT));
    size = shortAt(header, 0);
    index = IndexChecksums.corrected(slice(INDEX_AT, INDEX_AT + shortAt(header, Short.BYTES)));
    if (size == 0) {
      throw new CorruptCellIndex("a block of a sorted run is empty");
    }
  }

  int size() {
    return size;
  }

  /// Returns the number of versions that sort before a name.
  int countBefore(byte[] name) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(
              index, nameStart(middle), nameStart(middle + 1), name, 0, name.length)
          < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  byte[] name(int i) {
    return Arrays.copyOfRange(index, nameStart(i), nameStart(i + 1));
  }

  byte[] content(int i) {
    return slice(contentStart(i), contentStart(i + 1));
  }

  private int nameStart(int i) {
    return i == 0 ? size * OFFSETS_BYTES : shortAt(index, (i - 1) * OFFSETS_BYTES);
  }

  private int contentStart(int i) {
    return INDEX_AT + index.length + (i == 0 ? 0 : shortAt(index, i * OFFSETS_BYTES - Short.BYTES));
  }

  private byte[] slice(int from, int to) {
    if (to > stored.length) {
      throw new CorruptCellIndex("a block of a sorted run is truncated");
    }
    return Arrays.copyOfRange(stored, from, to);
  }

  private static int shortAt(byte[] bytes, int at) {
    return (Byte.toUnsignedInt(bytes[at]) << Byte.SIZE) | Byte.toUnsignedInt(bytes[at + 1]);
  }
}
