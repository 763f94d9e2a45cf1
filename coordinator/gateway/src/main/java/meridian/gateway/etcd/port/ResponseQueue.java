package meridian.gateway.etcd.port;

import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.http.PortLoop;
import meridian.vertx.Channels;

/// Writes a call's encoded responses, and then its status. It passes on only a window of bytes at a
/// time, and the transfer timeout applies to each write. Confined to one event loop.
final class ResponseQueue {
  private static final int WINDOW_BYTES = 256 << 10;

  private final HttpServerRequest request;
  private final PortLoop loop;
  private final WireFormat format;
  private final IntConsumer onLeft;
  private final Consumer<Boolean> onFinished;
  private final Deque<byte[]> messages = new ArrayDeque<>();

  /// The rest of the only response, if that is not yet encoded.
  private Iterator<byte[]> pieces = Collections.emptyIterator();

  /// The number of bytes of the first message that have been passed on.
  private int position;

  private int unsentBytes;
  private boolean isWriting;
  private boolean isEnding;
  private Optional<EtcdException> failure = Optional.empty();
  private boolean hasWrittenStatus;
  private boolean isFinished;

  /// @param onLeft told how many more bytes have left
  /// @param onFinished told once whether the call has succeeded, when nothing more will leave
  ResponseQueue(
      HttpServerRequest request,
      PortLoop loop,
      WireFormat format,
      IntConsumer onLeft,
      Consumer<Boolean> onFinished) {
    this.request = request;
    this.loop = loop;
    this.format = format;
    this.onLeft = onLeft;
    this.onFinished = onFinished;
    request.response().closeHandler(_ -> finish(false)).exceptionHandler(_ -> finish(false));
  }

  void add(byte[] message) {
    if (!isEnding && !isFinished) {
      messages.add(message);
      write();
    }
  }

  /// Adds the only response.
  void add(byte[] start, Iterator<byte[]> rest) {
    if (!isEnding && !isFinished) {
      pieces = rest;
      add(start);
    }
  }

  void end(Optional<EtcdException> why) {
    if (!isEnding) {
      isEnding = true;
      failure = why;
      write();
    }
  }

  private void write() {
    if (isWriting) { // A write may complete at once.
      return;
    }
    isWriting = true;
    while (!isFinished && !messages.isEmpty() && unsentBytes < WINDOW_BYTES) {
      writeSlice();
    }
    isWriting = false;
    if (isEnding && messages.isEmpty() && !isFinished) {
      if (!hasWrittenStatus) {
        hasWrittenStatus = true;
        writeStatus();
      } else if (unsentBytes == 0) {
        finish(failure.isEmpty());
      }
    }
  }

  private void writeSlice() {
    byte[] message = messages.getFirst();
    int length = Math.min(WINDOW_BYTES, message.length - position);
    var slice = Channels.wrap(message).slice(position, position + length);
    position += length;
    if (position == message.length) {
      messages.removeFirst();
      position = 0;
      if (pieces.hasNext()) {
        messages.add(pieces.next());
      }
    }
    HttpServerResponse response = request.response();
    if (!response.headWritten()) {
      format.begin(response);
    }
    track(length, loop.write(request.connection(), () -> response.write(slice)));
  }

  private void writeStatus() {
    HttpServerResponse response = request.response();
    track(
        0,
        loop.write(
            request.connection(),
            () ->
                failure.isPresent()
                    ? format.fail(response, failure.get())
                    : format.succeed(response)));
  }

  private void track(int bytes, Future<Boolean> written) {
    unsentBytes += bytes;
    written.onSuccess(
        hasLeft -> {
          unsentBytes -= bytes;
          if (hasLeft) {
            onLeft.accept(bytes);
            write();
          } else {
            finish(false);
          }
        });
  }

  private void finish(boolean isOk) {
    if (!isFinished) {
      isFinished = true;
      messages.clear();
      pieces = Collections.emptyIterator();
      onFinished.accept(isOk);
    }
  }
}
