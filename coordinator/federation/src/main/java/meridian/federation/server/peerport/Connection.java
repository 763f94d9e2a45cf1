package meridian.federation.server.peerport;

import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.InvalidChain;
import meridian.model.Limits;
import meridian.net.NetworkErrors;
import meridian.vertx.Channels;

/// A socket that carries frames: a kind, a length and that many bytes. It bounds the memory that
/// the peer can occupy, and reads a limited number of frames per turn, so that a flood delays no
/// other connection.
final class Connection {
  /// The frame types. Their ordinals are part of the wire format.
  enum Kind {
    CHALLENGE,
    HELLO,
    REFUSAL,
    PING,
    PONG,
    ENVELOPE,
    EXPRESS_HELLO,
    LOOKUP_HELLO,
    FOREIGN_HELLO
  }

  static final int ENVELOPE_BYTES_MAX = 2 * Limits.MESSAGE_BYTES_MAX;
  static final int CONTROL_BYTES_MAX = 1024;

  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  private static final int FRAMES_PER_TURN = 128;
  private static final long BACKLOG_BYTES_MAX = 16L << 20;
  private static final int WRITE_OVERHEAD_BYTES = 256;
  private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private final NetSocket socket;
  private final ChannelHandlerContext channel;

  private final BiConsumer<Kind, byte[]> receiver;
  private final Consumer<String> whenClosed;

  /// The kind of the frame being received; present from its header until its content is complete.
  private Optional<Kind> arriving = Optional.empty();

  /// The buffer for the header or content being received. It has the exact size, since a growing
  /// buffer would take several times as much.
  private byte[] piece = new byte[HEADER_BYTES];

  private int filled;

  /// Received bytes that wait for the next turn to be parsed.
  private final Deque<Buffer> unread = new ArrayDeque<>();

  private int readOffset;
  private Buffer unsent = Buffer.buffer();
  private long backlogBytes;
  private int framesThisTurn;
  private long heardNanos = System.nanoTime();
  private int envelopeBytesMax = CONTROL_BYTES_MAX;
  private boolean acceptsEnvelopes;
  private boolean isClosed;

  /// @param receiver may throw [InvalidChain], which closes the connection
  /// @param whenClosed called once, with the reason
  Connection(NetSocket socket, BiConsumer<Kind, byte[]> receiver, Consumer<String> whenClosed) {
    this.socket = socket;
    this.channel = Channels.handlerOf(socket);
    this.receiver = receiver;
    this.whenClosed = whenClosed;

    socket.handler(
        bytes -> {
          if (acceptsEnvelopes) {
            heardNanos = System.nanoTime();
          }
          if (!isClosed) {
            unread.add(bytes);
            read();
          }
        });
    socket.exceptionHandler(failure -> close(NetworkErrors.describe(failure)));
    socket.closeHandler(_ -> close("the peer closed the connection"));
  }

  NetSocket socket() {
    return socket;
  }

  void acceptEnvelopes(int bytesMax) {
    envelopeBytesMax = bytesMax;
    acceptsEnvelopes = true;
  }

  private void read() {
    while (!isClosed && framesThisTurn < FRAMES_PER_TURN && !unread.isEmpty()) {
      Buffer bytes = unread.getFirst();
      int count = Math.min(piece.length - filled, bytes.length() - readOffset);
      bytes.getBytes(readOffset, readOffset + count, piece, filled);
      filled += count;
      readOffset += count;
      if (readOffset == bytes.length()) {
        unread.removeFirst();
        readOffset = 0;
      }
      if (filled == piece.length) {
        filled = 0;
        parsed(piece);
      }
    }
  }

  private void parsed(byte[] bytes) {
    try {
      if (arriving.isEmpty()) {
        readHeader(new Decoder(bytes));
        return;
      }
      Kind kind = arriving.orElseThrow();
      arriving = Optional.empty();
      piece = new byte[HEADER_BYTES];
      heardNanos = System.nanoTime();
      receiver.accept(kind, bytes);
      if (++framesThisTurn == FRAMES_PER_TURN) {
        endTurn();
      }
    } catch (InvalidChain malformed) {
      close("malformed frame: " + malformed.getMessage());
    }
  }

  private void readHeader(Decoder header) {
    int ordinal = header.u8();
    CodecSupport.require(
        ordinal < KINDS.size(), "check the peer port, and that both sides use TLS or neither");
    Kind kind = KINDS.get(ordinal);
    int length = header.i32();
    int limit = kind == Kind.ENVELOPE ? envelopeBytesMax : CONTROL_BYTES_MAX;
    CodecSupport.require(length > 0 && length <= limit, "its length is out of range");
    arriving = Optional.of(kind);
    piece = new byte[length];
  }

  private void endTurn() {
    socket.pause();
    var _ = channel.executor().schedule(this::beginTurn, 1, TimeUnit.MILLISECONDS);
  }

  private void beginTurn() {
    if (!isClosed) {
      framesThisTurn = 0;
      read();
      if (framesThisTurn < FRAMES_PER_TURN) {
        socket.resume();
      }
    }
  }

  /// Queues a frame for the next flush. Returns false if the backlog is full or the connection is
  /// closed.
  boolean add(Kind kind, byte[] content) {
    if (isClosed || backlogBytes + unsent.length() > BACKLOG_BYTES_MAX) {
      return false;
    }
    unsent.appendByte((byte) KINDS.indexOf(kind)).appendInt(content.length).appendBytes(content);
    return true;
  }

  /// @param delayNanos an emulated latency
  void flush(long delayNanos) {
    if (unsent.length() == 0) {
      return;
    }
    Buffer frames = unsent;
    unsent = Buffer.buffer();
    int bytes = frames.length() + WRITE_OVERHEAD_BYTES;
    backlogBytes += bytes;
    Runnable write = () -> socket.write(frames).onComplete(_ -> backlogBytes -= bytes);
    if (delayNanos == 0) {
      write.run();
    } else {
      var _ = channel.executor().schedule(write, delayNanos, TimeUnit.NANOSECONDS);
    }
  }

  void send(Kind kind, byte[] content) {
    if (add(kind, content)) {
      flush(0);
    }
  }

  void closeIfSilent() {
    if (System.nanoTime() - heardNanos > SILENCE_NANOS_MAX) {
      close("nothing was received for 10 s");
    }
  }

  void close(String why) {
    if (!isClosed) {
      isClosed = true;
      piece = new byte[0];
      // Close the channel directly: closing the socket would keep the backlog until the peer has
      // read it.
      channel.flush();
      var _ = channel.close();
      whenClosed.accept(why);
    }
  }
}
