package meridian.storage.lmdb;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import meridian.storage.tables.BlockCodec;

/// Compresses a block with Zstandard if that saves an eighth. Such a block is stored as a marker,
/// its original length (4), and one frame.
final class ZstdCodec implements BlockCodec {
  private static final byte COMPRESSED = 2;
  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final int LEVEL = 1;
  private static final int LENGTH_MAX = 256 << 20;

  /// Contexts are costly to create, and hold native memory until they are closed.
  private final Queue<ZstdCompressCtx> compressors = new ConcurrentLinkedQueue<>();

  private final Queue<ZstdDecompressCtx> decompressors = new ConcurrentLinkedQueue<>();

  @Override
  public ByteBuffer encode(ByteBuffer plain, boolean mayCompress) {
    if (mayCompress) {
      ZstdCompressCtx context =
          Objects.requireNonNullElseGet(
              compressors.poll(), () -> new ZstdCompressCtx().setLevel(LEVEL));
      int length = plain.remaining() - 1;
      byte[] stored = new byte[HEADER_BYTES + (int) Zstd.compressBound(length)];
      int end =
          HEADER_BYTES
              + context.compressByteArray(
                  stored,
                  HEADER_BYTES,
                  stored.length - HEADER_BYTES,
                  plain.array(),
                  plain.arrayOffset() + plain.position() + 1,
                  length);
      compressors.add(context);
      if (end <= length - length / 8) {
        return ByteBuffer.wrap(stored, 0, end).put(0, COMPRESSED).putInt(1, length);
      }
    }
    return plain;
  }

  @Override
  public byte[] decode(byte[] stored) {
    if (stored.length < HEADER_BYTES || stored[0] != COMPRESSED) {
      return PLAIN.decode(stored);
    }
    byte[] block = new byte[Math.clamp(ByteBuffer.wrap(stored).getInt(1), 0, LENGTH_MAX)];
    ZstdDecompressCtx context =
        Objects.requireNonNullElseGet(decompressors.poll(), ZstdDecompressCtx::new);
    try {
      if (context.decompressByteArray(
              block, 0, block.length, stored, HEADER_BYTES, stored.length - HEADER_BYTES)
          != block.length) {
        throw new IllegalArgumentException("a compressed block has the wrong length");
      }
      return block;
    } catch (ZstdException malformed) {
      throw new IllegalArgumentException("a block cannot be decompressed", malformed);
    } finally {
      decompressors.add(context);
    }
  }

  void close() {
    Stream.generate(compressors::poll).takeWhile(Objects::nonNull).forEach(ZstdCompressCtx::close);
    Stream.generate(decompressors::poll)
        .takeWhile(Objects::nonNull)
        .forEach(ZstdDecompressCtx::close);
  }
}
