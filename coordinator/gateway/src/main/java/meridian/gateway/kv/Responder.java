package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.gateway.http.ConnectionLimiter;
import meridian.gateway.http.PortLoop;

/// Writes the response of a call. A large message is written in chunks by a thread that waits for
/// them to leave, so a slow reader holds only one message. The transfer timeout applies to each
/// chunk.
final class Responder {
  private final PortLoop loop;
  private final HttpServerRequest request;
  private final Encoding encoding;

  private final CompletableFuture<CallFailure> unwanted = new CompletableFuture<>();
  private volatile boolean isClosed;

  /// Creates a responder. Must be called on the request's event loop.
  Responder(HttpServerRequest request, PortLoop loop) {
    this.loop = loop;
    this.request = request;
    this.encoding = Encoding.of(request);

    request.response().closeHandler(_ -> disconnected()).exceptionHandler(_ -> disconnected());
    if (request.version() == HttpVersion.HTTP_1_0) {
      request.response().bodyEndHandler(_ -> closeUnlessDelimited());
    }
  }

  /// Closes the connection if the response has no `content-length`. HTTP/1.0 has no chunked
  /// encoding, so closing is the only other way to mark the end of the body.
  private void closeUnlessDelimited() {
    if (!request.response().headers().contains("content-length")) {
      loop.context().runOnContext(_ -> request.connection().close());
    }
  }

  private void disconnected() {
    isClosed = true;
    stopWaiting(new CallFailure(FailureReason.UNAVAILABLE, "the caller has gone"));
  }

  /// Asks a stream or a waiting call to end.
  void stopWaiting(CallFailure why) {
    unwanted.complete(why);
  }

  /// Returns the failure that ends a stream which is no longer wanted.
  CallFailure whyUnwanted() {
    return unwanted.getNow(CallFailure.shuttingDown());
  }

  /// Answers a call that is still running, and discards its result. Must be called on the event
  /// loop.
  void abandon(CallFailure failure) {
    var _ = fail(failure);
    isClosed = true;
  }

  /// Whether a stream or a wait should continue.
  boolean isWanted() {
    return !isClosed && !unwanted.isDone();
  }

  /// Runs an action on another thread once the caller has gone or the gateway stops.
  void whenUnwanted(Runnable action) {
    var _ = unwanted.thenRunAsync(action, Thread::startVirtualThread);
  }

  /// Writes a message of a stream, and blocks until it has left.
  void send(Message message) {
    writeInChunks(message, true, rest -> encoding.send(request.response(), rest, true));
  }

  /// Writes the only message, and reports whether it has left. Must be called on the event loop.
  Future<Boolean> finish(Message message) {
    if (message.getSerializedSize() > PortLoop.SMALL_BYTES) {
      return loop.onThread(() -> finishInChunks(message));
    }
    Buffer whole = encoding.encode(message);
    return end(() -> encoding.finish(request.response(), whole));
  }

  /// Ends the call with an error. Must be called on the event loop.
  Future<Boolean> fail(CallFailure failure) {
    return end(() -> encoding.fail(request.response(), failure));
  }

  private Future<Boolean> end(Supplier<Future<Void>> output) {
    return isClosed ? Future.succeededFuture(false) : loop.write(request.connection(), output);
  }

  private boolean finishInChunks(Message message) {
    writeInChunks(message, false, rest -> encoding.finish(request.response(), rest));
    return !isClosed;
  }

  /// @param last writes the last chunk
  private void writeInChunks(
      Message message, boolean isStream, Function<Buffer, Future<Void>> last) {
    var window = new ChunkWindow<CompletableFuture<Boolean>>(this::await);
    Buffer rest =
        ChunkedEncoder.encode(
            encoding,
            message,
            chunk -> window.add(write(() -> encoding.send(request.response(), chunk, isStream))));
    window.add(write(() -> last.apply(rest)));
    window.drain();
  }

  /// Starts a write on the event loop, and reports whether it succeeds.
  private CompletableFuture<Boolean> write(Supplier<Future<Void>> output) {
    var written = new CompletableFuture<Boolean>();
    if (!isClosed) {
      loop.context()
          .runOnContext(
              _ ->
                  PortLoop.catching(output)
                      .onComplete(result -> written.complete(result.succeeded())));
    }
    return written;
  }

  private void await(CompletableFuture<Boolean> written) {
    try {
      if (!isClosed && !written.get(loop.transferTimeout().toNanos(), TimeUnit.NANOSECONDS)) {
        isClosed = true;
      }
    } catch (InterruptedException | ExecutionException | TimeoutException stalled) {
      isClosed = true;
      ConnectionLimiter.abort(request.connection());
    }
  }
}
