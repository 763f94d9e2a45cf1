package meridian.gateway.kv;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32C;
import meridian.model.Key;
import meridian.model.KeyRange;

/// The text form of [SeenToken] and [PageToken]: a kind, a range, a payload and a checksum, in
/// base64. Tokens need no signature, since the servers check the rights to every range that is
/// read.
record RangeToken(KeyRange range, byte[] payload) {
  private static final short UNBOUNDED = -1;
  private static final short POINT = -2;

  String format(char kind) {
    int keyBytes = range.start().size() + range.end().map(Key::size).orElse(0);
    ByteBuffer out =
        ByteBuffer.allocate(1 + 2 * Short.BYTES + keyBytes + payload.length + Integer.BYTES);
    putKey(out.put((byte) kind), range.start());
    if (range.isPoint()) {
      out.putShort(POINT);
    } else {
      range.end().ifPresentOrElse(end -> putKey(out, end), () -> out.putShort(UNBOUNDED));
    }
    out.put(payload);
    out.putInt(checksum(out.array(), out.position()));
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Arrays.copyOf(out.array(), out.position()));
  }

  /// Empty if the text is damaged or a token of another kind.
  static Optional<RangeToken> parse(String text, char kind, int payloadBytes) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text);
      ByteBuffer in = ByteBuffer.wrap(bytes);
      boolean isOfKind = in.get() == kind;
      Key start = Key.wrap(take(in, in.getShort()));
      short endBytes = in.getShort();
      KeyRange range =
          switch (endBytes) {
            case POINT -> KeyRange.point(start);
            case UNBOUNDED -> KeyRange.from(start);
            default -> KeyRange.of(start, Key.wrap(take(in, endBytes)));
          };
      var token = new RangeToken(range, take(in, payloadBytes));
      boolean isIntact = checksum(bytes, in.position()) == in.getInt() && !in.hasRemaining();
      return isOfKind && isIntact ? Optional.of(token) : Optional.empty();
    } catch (IllegalArgumentException | BufferUnderflowException damaged) {
      return Optional.empty();
    }
  }

  static void putKey(ByteBuffer out, Key key) {
    out.putShort((short) key.size()).put(key.unsafeBytes());
  }

  static byte[] take(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  static int checksum(byte[] bytes, int length) {
    var crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
