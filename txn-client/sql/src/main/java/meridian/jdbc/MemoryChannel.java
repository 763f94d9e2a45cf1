package meridian.jdbc;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import meridian.sql.protocol.Channel;
import org.jspecify.annotations.Nullable;

/// Two queues of messages, which pgjdbc writes and reads as streams of bytes.
final class MemoryChannel implements Channel {
  private record Request(int type, byte[] body) {}

  private final Deque<Request> requests = new ArrayDeque<>();
  private final Deque<ByteBuffer> replies = new ArrayDeque<>();

  /// The type and the length of the request that is being written. The startup message has no type
  /// of its own, and gets 0.
  private final ByteBuffer header = ByteBuffer.allocate(1 + Integer.BYTES).position(1);

  private @Nullable ByteBuffer body;

  void write(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      move(bytes, body == null ? header : body);
      if (body == null && !header.hasRemaining()) {
        body = ByteBuffer.allocate(header.getInt(1) - Integer.BYTES);
      }
      if (body != null && !body.hasRemaining()) {
        requests.add(new Request(header.get(0), body.array()));
        header.clear();
        body = null;
      }
    }
  }

  boolean hasReplies() {
    return !replies.isEmpty();
  }

  void read(ByteBuffer to) {
    while (to.hasRemaining() && hasReplies()) {
      move(replies.getFirst(), to);
      if (!replies.getFirst().hasRemaining()) {
        replies.removeFirst();
      }
    }
  }

  private static void move(ByteBuffer from, ByteBuffer to) {
    int count = Math.min(from.remaining(), to.remaining());
    from.get(to.array(), to.arrayOffset() + to.position(), count);
    to.position(to.position() + count);
  }

  @Override
  public int peekType() {
    return requests.isEmpty() ? NONE : requests.getFirst().type();
  }

  @Override
  public byte[] receive() {
    return requests.removeFirst().body();
  }

  @Override
  public void send(byte[] message) {
    replies.add(ByteBuffer.wrap(message));
  }

  @Override
  public void flush() {}
}
