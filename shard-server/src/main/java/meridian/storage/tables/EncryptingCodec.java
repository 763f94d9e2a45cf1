package meridian.storage.tables;

import java.nio.ByteBuffer;
import meridian.storage.cells.StorageCipher;

/// Encrypts what another codec has encoded. Checksums cover the result, so damage is recognized
/// before a block is decrypted.
public record EncryptingCodec(BlockCodec inner, StorageCipher cipher) implements BlockCodec {
  /// Returns a codec that uses a cipher, without copying blocks if there is none.
  public static BlockCodec of(BlockCodec inner, StorageCipher cipher) {
    return cipher.equals(StorageCipher.NONE) ? inner : new EncryptingCodec(inner, cipher);
  }

  @Override
  public ByteBuffer encode(ByteBuffer plain, boolean mayCompress) {
    ByteBuffer encoded = inner.encode(plain, mayCompress);
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(encoded.position(), bytes);
    return ByteBuffer.wrap(cipher.encrypt(bytes));
  }

  @Override
  public byte[] decode(byte[] stored) {
    return inner.decode(cipher.decrypt(stored));
  }
}
