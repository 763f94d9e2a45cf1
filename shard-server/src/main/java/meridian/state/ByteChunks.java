package meridian.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Append-only records in a few large arrays, which cost the garbage collector almost nothing.
final class ByteChunks {
  private static final int FIRST_BYTES = 16;
  private static final int CHUNK_BYTES = 64 * 1024;

  private final List<byte[]> chunks = new ArrayList<>();
  private int used;

  /// Reserves space for a record, and returns its address.
  long allocate(int bytes) {
    if (chunks.isEmpty() || used + bytes > chunks.getLast().length) {
      // Start small, since a node may have hundreds of shards with few writes.
      chunks.add(new byte[Math.max(bytes, Math.clamp(2L * used, FIRST_BYTES, CHUNK_BYTES))]);
      used = 0;
    }
    long address = ((chunks.size() - 1L) << Integer.SIZE) | used;
    used += bytes;
    return address;
  }

  /// Returns a buffer that is positioned at a record.
  ByteBuffer at(long address) {
    return ByteBuffer.wrap(chunks.get((int) (address >>> Integer.SIZE))).position((int) address);
  }
}
