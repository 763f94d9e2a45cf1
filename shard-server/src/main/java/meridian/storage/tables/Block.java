package meridian.storage.tables;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.storage.RowPosition;

/// Sorted rows that are searched in their encoded form. Numbers are big-endian:
///
/// ```
/// rows (4), prefix length (4), offset of each row and of the end (4 each), common key prefix,
/// then each row: suffix length (2), timestamp (8), slot (8), kind (1), key suffix, payload
/// ```

public final class Block {
  static final int HEADER_BYTES = 2 * Integer.BYTES;
  static final int ROW_HEADER_BYTES = Short.BYTES + 2 * Long.BYTES + 1;

  private static final int TS_AT = Short.BYTES;
  private static final int SLOT_AT = TS_AT + Long.BYTES;
  private static final int KIND_AT = SLOT_AT + Long.BYTES;

  private static final VarHandle CHAR = viewOf(char[].class);
  private static final VarHandle INT = viewOf(int[].class);
  private static final VarHandle LONG = viewOf(long[].class);

  private final byte[] bytes;
  private final int size;
  private final int prefixAt;
  private final int prefixLength;

  /// Validates all lengths and the order of the rows, so that no later call can fail.
  ///
  /// @throws IllegalArgumentException if the bytes are not a block
  Block(byte[] bytes) {
    require(bytes.length >= HEADER_BYTES);
    this.bytes = bytes;
    this.size = (int) INT.get(bytes, 0);
    this.prefixLength = (int) INT.get(bytes, Integer.BYTES);
    require(size > 0 && size <= bytes.length / ROW_HEADER_BYTES && prefixLength >= 0);
    this.prefixAt = HEADER_BYTES + (size + 1) * Integer.BYTES;
    require(prefixLength < RowPosition.END.key().size());
    require(start(0) == prefixAt + prefixLength && start(size) == bytes.length);
    for (int row = 0; row < size; row++) {
      require(start(row + 1) >= start(row) + ROW_HEADER_BYTES && start(row + 1) <= bytes.length);
      require(suffixEnd(row) <= start(row + 1) && ts(row) >= 0 && slot(row) >= 0);
      require(row == 0 || follows(row));
    }
  }

  private static VarHandle viewOf(Class<?> array) {
    return MethodHandles.byteArrayViewVarHandle(array, ByteOrder.BIG_ENDIAN);
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new IllegalArgumentException("a block is malformed");
    }
  }

  private boolean follows(int row) {
    int order =
        Arrays.compareUnsigned(
            bytes,
            suffixStart(row - 1),
            suffixEnd(row - 1),
            bytes,
            suffixStart(row),
            suffixEnd(row));
    return order < 0 || (order == 0 && ts(row - 1) > ts(row));
  }

  public int sizeBytes() {
    return bytes.length;
  }

  int size() {
    return size;
  }

  Row row(int row) {
    int start = start(row);
    int at = suffixEndAt(start);
    return new Row(
        keyAt(start),
        (long) LONG.get(bytes, start + TS_AT),
        (long) LONG.get(bytes, start + SLOT_AT),
        bytes[start + KIND_AT],
        bytes,
        at,
        start(row + 1) - at);
  }

  RowPosition position(int row) {
    return new RowPosition(keyAt(start(row)), new Timestamp(ts(row)));
  }

  long slot(int row) {
    return (long) LONG.get(bytes, start(row) + SLOT_AT);
  }

  ByteBuffer payload(int row) {
    return ByteBuffer.wrap(bytes).slice(suffixEnd(row), start(row + 1) - suffixEnd(row));
  }

  /// Returns the number of rows before a position, optionally including a row at that position.
  int countBefore(RowPosition position, boolean isInclusive) {
    byte[] key = position.key().unsafeBytes();
    int shared = Math.min(prefixLength, key.length);
    int prefixOrder =
        Arrays.compareUnsigned(bytes, prefixAt, prefixAt + prefixLength, key, 0, shared);
    if (prefixOrder != 0) {
      return prefixOrder < 0 ? size : 0;
    }
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order =
          Arrays.compareUnsigned(
              bytes, suffixStart(middle), suffixEnd(middle), key, shared, key.length);
      if (order == 0) {
        order = Long.compare(position.ts().packed(), ts(middle));
      }
      if (order < 0 || (order == 0 && isInclusive)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Key keyAt(int start) {
    int suffixLength = (char) CHAR.get(bytes, start);
    byte[] key = new byte[prefixLength + suffixLength];
    System.arraycopy(bytes, prefixAt, key, 0, prefixLength);
    System.arraycopy(bytes, start + ROW_HEADER_BYTES, key, prefixLength, suffixLength);
    return Key.wrap(key);
  }

  private long ts(int row) {
    return (long) LONG.get(bytes, start(row) + TS_AT);
  }

  private int start(int row) {
    return (int) INT.get(bytes, HEADER_BYTES + row * Integer.BYTES);
  }

  private int suffixStart(int row) {
    return start(row) + ROW_HEADER_BYTES;
  }

  private int suffixEnd(int row) {
    return suffixEndAt(start(row));
  }

  private int suffixEndAt(int start) {
    return start + ROW_HEADER_BYTES + (char) CHAR.get(bytes, start);
  }
}
