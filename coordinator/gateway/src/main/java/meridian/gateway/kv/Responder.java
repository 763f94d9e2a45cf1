package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Writes the response of a call from the call's own thread. Each method blocks until the bytes
/// have left, so a slow reader holds only one message.
final class Responder {
  private final Context loop;
  private final HttpServerRequest request;
  private final Encoding encoding;
  private final Duration timeout;
  private final BooleanSupplier isServing;
  private volatile boolean isClosed;

  /// Creates a responder. Must be called on the request's event loop.
  ///
  /// @param timeout how long a caller may fail to read before it is disconnected
  Responder(HttpServerRequest request, Duration timeout, BooleanSupplier isServing) {
    this.loop = Vertx.currentContext();
    this.request = request;
    this.encoding = Encoding.of(request);
    this.timeout = timeout;
    this.isServing = isServing;
    request.response().closeHandler(_ -> isClosed = true).exceptionHandler(_ -> isClosed = true);
    if (request.version() == HttpVersion.HTTP_1_0) {
      request.response().bodyEndHandler(_ -> closeUnlessDelimited());
    }
  }

  /// Closes the connection if the response has no `content-length`. HTTP/1.0 has no chunked
  /// encoding, so closing is the only other way to mark the end of the body.
  private void closeUnlessDelimited() {
    if (!request.response().headers().contains("content-length")) {
      loop.runOnContext(_ -> request.connection().close());
    }
  }

  /// Whether a stream should continue.
  boolean isWanted() {
    return !isClosed && isServing.getAsBoolean();
  }

  void send(Message message) {
    Consumer<Buffer> sender = sender(deadlineNanos(), true);
    sender.accept(ChunkedEncoder.encode(encoding, message, sender));
  }

  void finish(Message message) {
    long deadlineNanos = deadlineNanos();
    Buffer rest = ChunkedEncoder.encode(encoding, message, sender(deadlineNanos, false));
    write(deadlineNanos, () -> encoding.finish(request.response(), rest));
  }

  void fail(CallFailure failure) {
    write(deadlineNanos(), () -> encoding.fail(request.response(), failure));
  }

  private long deadlineNanos() {
    return System.nanoTime() + timeout.toNanos();
  }

  private Consumer<Buffer> sender(long deadlineNanos, boolean isStream) {
    return chunk -> write(deadlineNanos, () -> encoding.send(request.response(), chunk, isStream));
  }

  private void write(long deadlineNanos, Supplier<Future<Void>> output) {
    if (isClosed) {
      return;
    }
    var written = new CompletableFuture<Boolean>();
    loop.runOnContext(
        _ ->
            Future.succeededFuture()
                .compose(_ -> output.get())
                .onComplete(result -> written.complete(result.succeeded())));
    try {
      if (!written.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        isClosed = true;
      }
    } catch (InterruptedException | ExecutionException | TimeoutException stalled) {
      isClosed = true;
      ConnectionLimiter.abort(request.connection());
    }
  }
}
