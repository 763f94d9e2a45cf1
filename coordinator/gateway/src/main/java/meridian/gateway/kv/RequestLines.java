package meridian.gateway.kv;

import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.PortLoop;
import meridian.gateway.http.Refusals;

/// Gives a thread the lines of a request's body as they arrive. The sender waits while the thread
/// is busy.
final class RequestLines {
  /// How many chunks may wait for the thread.
  private static final int WINDOW = 32;

  private sealed interface Event {}

  private record Chunk(byte[] bytes) implements Event {}

  private record End() implements Event {}

  private record Failed(CallFailure failure) implements Event {}

  private final PortLoop loop;
  private final HttpServerRequest request;
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private byte[] chunk = {};
  private int position;
  private int chunks;
  private boolean hasEnded;

  /// Must be called on the request's event loop.
  RequestLines(PortLoop loop, HttpServerRequest request) {
    this.loop = loop;
    this.request = request;
    request
        .pause()
        .handler(more -> events.add(new Chunk(more.getBytes())))
        .endHandler(_ -> events.add(new End()))
        .exceptionHandler(
            _ -> events.add(new Failed(CallFailure.invalid("the request is incomplete"))))
        .fetch(WINDOW);
  }

  /// Discards the rest of the body. Must be called on the request's event loop.
  void discard() {
    if (!request.isEnded()) {
      request.handler(_ -> {}).resume();
    }
  }

  /// Returns the next line that is not empty, and blocks until it is complete.
  Optional<byte[]> next(CallMemoryBudget allowance) {
    var line = new ByteArrayOutputStream();
    while (position < chunk.length || receive()) {
      int end = position;
      while (end < chunk.length && chunk[end] != '\n') {
        end++;
      }
      if (line.size() + end - position > MessageBudget.MESSAGE_BYTES_MAX) {
        throw CallFailure.of(Refusals.requestTooLarge(), false);
      }
      allowance.charge(end - position);
      line.write(chunk, position, end - position);
      position = end + 1;
      if (end < chunk.length && line.size() > 0) {
        break;
      }
    }
    return line.size() == 0 ? Optional.empty() : Optional.of(line.toByteArray());
  }

  private boolean receive() {
    if (hasEnded) {
      return false;
    }
    switch (await()) {
      case Chunk(byte[] bytes) -> {
        chunk = bytes;
        position = 0;
        if (++chunks % (WINDOW / 2) == 0) {
          loop.context().runOnContext(_ -> fetch());
        }
      }
      case End _ -> hasEnded = true;
      case Failed(CallFailure failure) -> throw failure;
    }
    return !hasEnded;
  }

  private void fetch() {
    if (!request.isEnded()) {
      request.fetch(WINDOW / 2);
    }
  }

  private Event await() {
    try {
      return Optional.ofNullable(
              events.poll(loop.transferTimeout().toNanos(), TimeUnit.NANOSECONDS))
          .orElseThrow(
              () -> CallFailure.of(Refusals.requestTooSlow(loop.transferTimeout()), false));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw CallFailure.shuttingDown();
    }
  }
}
