package meridian.gateway.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.gateway.access.MessageBudget;
import meridian.txn.InvalidRequest;
import meridian.vertx.Channels;

/// Splits a gRPC request stream into messages, within the limits on size, memory and time. Confined
/// to one event loop.
///
/// While a complete message waits to be taken, the stream's HTTP/2 window is not renewed, which
/// stops the sender. Pausing the request would do that too, but Vert.x would then queue the bytes
/// where no budget counts them, and let them fill the window that all calls of the connection
/// share.
public final class GrpcMessageReader implements AutoCloseable {
  /// How far a sender may run ahead, once it has used its initial window.
  private static final int WINDOW_BYTES = 256 << 10;

  private final HttpServerRequest request;
  private final PortLoop loop;
  private final CallMemoryBudget allowance;
  private final Consumer<InvalidRequest> onFailure;
  private final Channel channel;
  private final Http2Connection connection;
  private Buffer received = Buffer.buffer();

  /// The offset in `received` of the next message.
  private int position;

  private Optional<PortLoop.TransferDeadline> deadline = Optional.empty();
  private boolean hasEnded;
  private boolean isClosed;

  /// @param request a gRPC request over HTTP/2
  public GrpcMessageReader(
      HttpServerRequest request,
      PortLoop loop,
      MessageBudget budget,
      Consumer<InvalidRequest> onFailure) {
    this.request = request;
    this.loop = loop;
    this.allowance = new CallMemoryBudget(budget);
    this.onFailure = onFailure;
    this.channel = Channels.of(request.connection());
    this.connection = channel.pipeline().get(Http2ConnectionHandler.class).connection();
  }

  /// @param onInput called when bytes have arrived, and at the end of the stream
  public void start(Runnable onInput) {
    request
        .handler(
            chunk -> {
              append(chunk);
              onInput.run();
            })
        .endHandler(
            _ -> {
              hasEnded = true;
              onInput.run();
            });
  }

  private void append(Buffer chunk) {
    if (isClosed) {
      return;
    }
    deadline.ifPresent(pending -> pending.noteProgress(chunk.length()));
    try {
      allowance.charge(chunk.length());
      received.appendBuffer(chunk);
    } catch (InvalidRequest exhausted) {
      fail(exhausted);
    }
  }

  /// Whether no further message will be returned.
  public boolean isExhausted() {
    return isClosed || (hasEnded && available() == 0);
  }

  /// Takes the next message with its prefix, if it is complete. It no longer counts against the
  /// budget.
  public Optional<byte[]> next() {
    if (isTooLarge()) {
      fail(Refusals.requestTooLarge());
    } else if (available() >= nextBytes()) {
      return Optional.of(take((int) nextBytes()));
    } else if (hasEnded && available() > 0) {
      fail(new InvalidRequest("the stream ends within a message"));
    }
    return Optional.empty();
  }

  private byte[] take(int bytes) {
    byte[] message = received.getBytes(position, position + bytes);
    position += bytes;
    if (position >= available()) {
      received = Buffer.buffer(received.getBytes(position, received.length()));
      position = 0;
    }
    allowance.charge(-bytes);
    cancelDeadline();
    return message;
  }

  private int available() {
    return received.length() - position;
  }

  /// The size of the next message with its prefix, as far as it is known.
  private long nextBytes() {
    return GrpcFraming.PREFIX_BYTES
        + (available() < GrpcFraming.PREFIX_BYTES ? 0 : received.getUnsignedInt(position + 1));
  }

  private boolean isTooLarge() {
    return nextBytes() > MessageBudget.MESSAGE_BYTES_MAX;
  }

  /// Lets the sender continue, or stops it. Call this after each input, once all wanted messages
  /// have been taken.
  public void regulate() {
    boolean needsBytes = available() < nextBytes() && !isTooLarge();
    if (!needsBytes) {
      cancelDeadline();
    } else if (available() > 0 && deadline.isEmpty()) {
      deadline =
          Optional.of(
              loop.afterTransferTimeout(
                  () -> fail(Refusals.requestTooSlow(loop.transferTimeout()))));
    }
    setWindow(needsBytes ? WINDOW_BYTES : 0);
  }

  /// Sets the size to which the stream's window is renewed. What the sender has been granted
  /// remains valid.
  private void setWindow(int bytes) {
    Http2Stream stream = connection.stream(Math.toIntExact(request.streamId()));
    if (stream == null || !stream.state().remoteSideOpen()) {
      return;
    }
    Http2LocalFlowController flow = connection.local().flowController();
    int change = bytes - flow.initialWindowSize(stream);
    if (change != 0) {
      try {
        flow.incrementWindowSize(stream, change);
        channel.flush();
      } catch (Http2Exception broken) {
        ConnectionLimiter.abort(request.connection());
      }
    }
  }

  private void cancelDeadline() {
    deadline.ifPresent(PortLoop.TransferDeadline::cancel);
    deadline = Optional.empty();
  }

  private void fail(InvalidRequest failure) {
    close();
    onFailure.accept(failure);
  }

  /// Discards all present and future input.
  @Override
  public void close() {
    isClosed = true;
    received = Buffer.buffer(0);
    position = 0;
    allowance.close();
    cancelDeadline();
  }
}
