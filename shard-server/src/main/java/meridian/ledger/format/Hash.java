package meridian.ledger.format;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import meridian.base.Sha256;

/// A SHA-256 hash, as four big-endian words.
public record Hash(long first, long second, long third, long fourth) {
  public static final int BYTES = 32;
  public static final Hash ZERO = new Hash(0, 0, 0, 0);

  /// Hashes the concatenation of some byte strings.
  public static Hash of(byte[]... parts) {
    MessageDigest digest = Sha256.start();
    for (byte[] part : parts) {
      digest.update(part);
    }
    ByteBuffer words = ByteBuffer.wrap(digest.digest());
    return new Hash(words.getLong(), words.getLong(), words.getLong(), words.getLong());
  }

  public static Hash read(Decoder in) {
    return new Hash(in.i64(), in.i64(), in.i64(), in.i64());
  }

  public void write(Encoder out) {
    out.i64(first).i64(second).i64(third).i64(fourth);
  }

  public byte[] bytes() {
    return putInto(ByteBuffer.allocate(BYTES)).array();
  }

  ByteBuffer putInto(ByteBuffer buffer) {
    return buffer.putLong(first).putLong(second).putLong(third).putLong(fourth);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(bytes());
  }
}
