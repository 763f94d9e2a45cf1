package meridian.storage.cells;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Adds and verifies the checksums of a cell's content: `checksum, head, checksum of the body,
/// body`. The first checksum covers the cell's name, the head and the body's checksum, so it
/// detects misplaced as well as altered content. The head can be verified without the body: it
/// identifies a record whose body is damaged, and gives a version's slot without reading a large
/// value.
public final class CellChecksums {

  public static final int CHECKSUM_BYTES = Integer.BYTES;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private CellChecksums() {}

  public static byte[] seal(byte[] name, byte[] head, byte[] body) {
    int start = bytesBeforeBody(head.length);
    byte[] content = new byte[start + body.length];
    System.arraycopy(head, 0, content, CHECKSUM_BYTES, head.length);
    System.arraycopy(body, 0, content, start, body.length);
    sealInPlace(name, content, head.length, body.length);
    return content;
  }

  public static byte[] seal(byte[] name, byte[] body) {
    return seal(name, new byte[0], body);
  }

  /// Fills in both checksums of a content whose head and body are in place.
  static void sealInPlace(byte[] name, byte[] content, int headBytes, int bodyBytes) {
    CRC32C crc = new CRC32C();
    crc.update(content, bytesBeforeBody(headBytes), bodyBytes);
    INT.set(content, CHECKSUM_BYTES + headBytes, (int) crc.getValue());
    resealHead(name, content, headBytes);
  }

  /// Updates the first checksum after a change of the head.
  static void resealHead(byte[] name, byte[] content, int headBytes) {
    INT.set(content, 0, headChecksum(name, content, headBytes));
  }

  /// Returns the number of leading content bytes needed to verify a head of the given size.
  public static int bytesBeforeBody(int headBytes) {
    return CHECKSUM_BYTES + headBytes + CHECKSUM_BYTES;
  }

  /// Returns the head, or empty if it is damaged. Does not verify the body.
  public static Optional<ByteBuffer> head(byte[] name, byte[] content, int headBytes) {
    return isHeadIntact(name, content, headBytes)
        ? Optional.of(
            ByteBuffer.wrap(
                Arrays.copyOfRange(content, CHECKSUM_BYTES, CHECKSUM_BYTES + headBytes)))
        : Optional.empty();
  }

  /// Whether a content that was read in two parts is intact.
  ///
  /// @param start the bytes before the body
  public static boolean isIntact(byte[] name, byte[] start, int headBytes, byte[] body) {
    return isHeadIntact(name, start, headBytes)
        && intAt(start, CHECKSUM_BYTES + headBytes) == checksum(body, 0);
  }

  public static boolean isHeadIntact(byte[] name, byte[] content, int headBytes) {
    return content.length >= bytesBeforeBody(headBytes)
        && intAt(content, 0) == headChecksum(name, content, headBytes);
  }

  /// Returns a buffer positioned at the head of an already verified content.
  public static ByteBuffer headOfVerified(byte[] content) {
    return ByteBuffer.wrap(content).position(CHECKSUM_BYTES);
  }

  /// Returns the body, or empty if any part of the cell is damaged.
  public static Optional<byte[]> body(byte[] name, byte[] content, int headBytes) {
    int start = bytesBeforeBody(headBytes);
    return isHeadIntact(name, content, headBytes)
            && intAt(content, start - CHECKSUM_BYTES) == checksum(content, start)
        ? Optional.of(Arrays.copyOfRange(content, start, content.length))
        : Optional.empty();
  }

  public static Optional<byte[]> body(byte[] name, byte[] content) {
    return body(name, content, 0);
  }

  private static int intAt(byte[] bytes, int at) {
    return (int) INT.get(bytes, at);
  }

  private static int headChecksum(byte[] name, byte[] content, int headBytes) {
    CRC32C crc = new CRC32C();
    crc.update(name);
    crc.update(content, CHECKSUM_BYTES, headBytes + CHECKSUM_BYTES);
    return (int) crc.getValue();
  }

  private static int checksum(byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }
}
