package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/// Encodes a message in chunks to bound memory: its JSON form can be six times as large as the rows
/// for which the call was charged.
final class ChunkedEncoder extends OutputStream {
  static final int CHUNK_BYTES = 64 << 10;

  private final Consumer<Buffer> sink;
  private Buffer chunk = Buffer.buffer();

  private ChunkedEncoder(Consumer<Buffer> sink) {
    this.sink = sink;
  }

  /// Returns the last chunk, after passing all others to `sink`.
  static Buffer encode(Encoding encoding, Message message, Consumer<Buffer> sink) {
    var chunks = new ChunkedEncoder(sink);
    try {
      encoding.encode(message, chunks);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return chunks.chunk;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    for (int written = 0; written < length; ) {
      if (chunk.length() == CHUNK_BYTES) {
        sink.accept(chunk);
        chunk = Buffer.buffer(CHUNK_BYTES);
      }
      int count = Math.min(length - written, CHUNK_BYTES - chunk.length());
      chunk.appendBytes(bytes, offset + written, count);
      written += count;
    }
  }
}
