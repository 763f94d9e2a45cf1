package meridian.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Append-only records in a few large arrays, which cost the garbage collector almost nothing.
final class ByteChunks {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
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

  long getLong(long address) {
    return (long) LONG.get(chunk(address), (int) address);
  }

  int getInt(long address) {
    return (int) INT.get(chunk(address), (int) address);
  }

  byte[] getBytes(long address, int length) {
    return Arrays.copyOfRange(chunk(address), (int) address, (int) address + length);
  }

  /// Whether the bytes at an address begin with a string, for which they must have room.
  boolean startsWith(long address, byte[] string) {
    int start = (int) address;
    return Arrays.equals(chunk(address), start, start + string.length, string, 0, string.length);
  }

  /// Stores a number, and returns the address after it.
  long putLong(long address, long value) {
    LONG.set(chunk(address), (int) address, value);
    return address + Long.BYTES;
  }

  /// Stores a number, and returns the address after it.
  long putInt(long address, int value) {
    INT.set(chunk(address), (int) address, value);
    return address + Integer.BYTES;
  }

  void putBytes(long address, byte[] bytes) {
    System.arraycopy(bytes, 0, chunk(address), (int) address, bytes.length);
  }

  private byte[] chunk(long address) {
    return chunks.get((int) (address >>> Integer.SIZE));
  }
}
