package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects sorted rows, and encodes them as a [Block].
final class BlockBuilder {
  private final List<Row> rows = new ArrayList<>();
  private ByteBuffer out = ByteBuffer.allocate(0);
  private int prefixLength;
  private int keyAndPayloadBytes;

  void add(Row row) {
    byte[] key = row.key().unsafeBytes();
    if (rows.isEmpty()) {
      prefixLength = key.length;
    } else {
      int differs = Arrays.mismatch(rows.getFirst().key().unsafeBytes(), key);
      prefixLength = differs < 0 ? prefixLength : Math.min(prefixLength, differs);
    }
    rows.add(row);
    keyAndPayloadBytes += key.length + row.length();
  }

  List<Row> rows() {
    return rows;
  }

  /// Returns the encoded size without the common prefix, so that long keys share a block.
  int rowBytes() {
    return keyAndPayloadBytes
        + rows.size() * (Integer.BYTES + Block.ROW_HEADER_BYTES - prefixLength);
  }

  /// Returns the rows as an uncompressed stored block, in a buffer that the next call reuses.
  ByteBuffer finish() {
    int length = 1 + Block.HEADER_BYTES + Integer.BYTES + prefixLength + rowBytes();
    out = length <= out.capacity() ? out.clear() : ByteBuffer.allocate(length + length / 8);
    out.put(BlockCodec.UNCOMPRESSED).putInt(rows.size()).putInt(prefixLength);
    int start = Block.HEADER_BYTES + (rows.size() + 1) * Integer.BYTES + prefixLength;
    for (Row row : rows) {
      out.putInt(start);
      start += Block.ROW_HEADER_BYTES + row.key().size() - prefixLength + row.length();
    }
    out.putInt(start).put(rows.getFirst().key().unsafeBytes(), 0, prefixLength);
    for (Row row : rows) {
      int suffixLength = row.key().size() - prefixLength;
      out.putChar((char) suffixLength).putLong(row.ts()).putLong(row.slot()).put(row.kind());
      out.put(row.key().unsafeBytes(), prefixLength, suffixLength);
      out.put(row.bytes(), row.offset(), row.length());
    }
    rows.clear();
    keyAndPayloadBytes = 0;
    return out.flip();
  }
}
