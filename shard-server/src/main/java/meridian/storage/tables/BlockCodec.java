package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// Converts a block to its stored form, whose first byte names the encoding. Thread-safe.

public interface BlockCodec {
  byte UNCOMPRESSED = 1;

  /// Never compresses, so that a simulation does not depend on a library's version.
  BlockCodec PLAIN =
      new BlockCodec() {
        @Override
        public ByteBuffer encode(ByteBuffer plain, boolean mayCompress) {
          return plain;
        }

        @Override
        public byte[] decode(byte[] stored) {
          if (stored.length == 0 || stored[0] != UNCOMPRESSED) {
            throw new IllegalArgumentException("a block has an unknown encoding");
          }
          return Arrays.copyOfRange(stored, 1, stored.length);
        }
      };

  /// Returns the stored form of a block, which may be the argument itself.
  ///
  /// @param plain a heap buffer that has [#UNCOMPRESSED] and the block, from the start of its array
  ByteBuffer encode(ByteBuffer plain, boolean mayCompress);

  /// @throws IllegalArgumentException if this codec did not write the bytes
  byte[] decode(byte[] stored);
}
