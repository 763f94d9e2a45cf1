package meridian.checker.format;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Arrays;

/// Splits a stream of JSON or EDN objects into blocks that can be parsed in parallel. Each cut is
/// made before a line that begins with an object. An object may span lines, but a nested object
/// must not begin a line, or it could be mistaken for a top-level one. The options object of a scan
/// is recognized, and is exempt from this restriction.
final class BlockSplitter {
  private static final int BYTES = 4 << 20;

  private final InputStream in;

  /// The current block and the start of the next. A block's consumer owns the array, and may return
  /// it for reuse.
  private byte[] bytes;

  private final ArrayDeque<byte[]> free = new ArrayDeque<>();

  /// The number of valid bytes, and the end of the current block.
  private int size;

  private int end;
  private int linesBefore;

  /// The number of blocks returned so far (`count`), and whether the input is exhausted (`ended`).
  private int count;

  private boolean ended;

  BlockSplitter(InputStream in) {
    this(in, BYTES);
  }

  /// @param bytes the block size, which grows if a single object is larger
  BlockSplitter(InputStream in, int bytes) {
    this.in = in;
    this.bytes = new byte[bytes];
  }

  /// Advances to the next block. Returns false at the end.
  boolean next() throws IOException {
    for (int at = 0; at < end; at++) {
      linesBefore += TextCursor.endsLine(bytes, at, end) ? 1 : 0;
    }
    var next = end > 0 ? array(size - end) : bytes;
    System.arraycopy(bytes, end, next, 0, size - end);
    bytes = next;
    size -= end;
    end = 0;
    while (end == 0) {
      int read = in.readNBytes(bytes, size, bytes.length - size);
      size += read;
      end = size < bytes.length ? size : lastStart();
      if (end == 0 && size == 0) {
        return false;
      }
      if (end == 0) {
        bytes = Arrays.copyOf(bytes, Math.multiplyExact(2, bytes.length));
      }
    }
    count++;
    ended = size < bytes.length;
    return true;
  }

  private byte[] array(int needed) {
    var given = free.isEmpty() ? new byte[bytes.length] : free.remove();
    return given.length > needed ? given : new byte[bytes.length];
  }

  /// Returns the array of a finished block to the pool.
  void recycle(byte[] block) {
    free.add(block);
  }

  TextCursor cursor() {
    return new TextCursor(bytes, end, linesBefore);
  }

  /// Whether the current block is the whole input.
  boolean isWhole() {
    return count == 1 && ended;
  }

  /// Returns the offset of the last object, tagged or not, that begins a line, or 0.
  private int lastStart() {
    int objects = 0;
    for (int at = size - 1; at > 0; at--) {
      switch (bytes[at]) {
        case '{', '#' -> objects = at;
        case '\n' -> {
          if (objects > 0 && !isScanSettings(objects)) {
            return objects;
          }
        }
        case ' ', '\t' -> {}
        default -> objects = 0;
      }
    }
    return 0;
  }

  /// Whether the JSON object at this offset holds a scan's options, such as its limit, rather than
  /// a new transaction. Such an object follows `],`.
  private boolean isScanSettings(int object) {
    int at = object - 1;
    while (at > 0 && Character.isWhitespace(bytes[at])) {
      at--;
    }
    return at > 0 && bytes[at] == ',' && bytes[at - 1] == ']';
  }
}
