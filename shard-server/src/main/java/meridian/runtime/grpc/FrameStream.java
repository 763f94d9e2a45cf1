package meridian.runtime.grpc;

import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcReadStream;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.GrpcWriteStream;
import io.vertx.grpc.common.MessageSizeOverflowException;
import io.vertx.grpc.server.GrpcServerRequest;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.net.NetworkErrors;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.wire.BadMessage;

/// One open stream of frames, from the end that called or the end that was called, on a connection
/// of its own. Where the other side does not keep up, frames gather as far as its [Backlog] has
/// room; what comes then is refused. A stream that breaks, ends, or carries something unreadable is
/// over, and says so once.
///
/// On HTTP/2 Vert.x bounds the number of messages that wait to be sent, and not their bytes. Hence
/// we count what was written and has not left yet.
final class FrameStream {
  /// What is done with a frame that came in.
  interface Reader {
    void read(byte[] frame) throws BadMessage;
  }

  /// How long the last words of a stream may wait behind frames that the other side does not take.
  private static final long END_MILLIS_MAX = 1_000;

  private static final String UNCOMPRESSED = "identity";

  /// What gRPC sends before each frame: a flag and a length.
  private static final int PREFIX_BYTES = 5;

  private final GrpcWriteStream<Buffer> out;
  private final HttpConnection connection;

  /// Ends the stream with a status and a reason, which only the side that was called can give.
  private final BiConsumer<GrpcStatus, String> end;

  private final Backlog backlog;
  private final Meters meters;
  private final Reader reader;
  private final Consumer<String> whenOver;
  private Optional<GrpcReadStream<Buffer>> in = Optional.empty();
  private boolean reading = true;
  private boolean over;

  /// What this stream has in the backlog.
  private long untakenBytes;

  private long framesOffered;
  private long framesTaken;

  private FrameStream(
      GrpcWriteStream<Buffer> out,
      HttpConnection connection,
      BiConsumer<GrpcStatus, String> end,
      Backlog backlog,
      Meters meters,
      Reader reader,
      Consumer<String> whenOver) {
    this.out = out;
    this.connection = connection;
    this.end = end;
    this.backlog = backlog;
    this.meters = meters;
    this.reader = reader;
    this.whenOver = whenOver;
    out.exceptionHandler(broken -> over(NetworkErrors.describe(broken)));
    // The stream hears of it too. What nobody hears Vert.x logs as severe.
    connection.exceptionHandler(broken -> {});
  }

  /// @param backlog may be shared with other streams
  /// @param whenOver told why, once
  static FrameStream called(
      GrpcServerRequest<Buffer, Buffer> request,
      Backlog backlog,
      Meters meters,
      Reader reader,
      Consumer<String> whenOver) {
    var response = request.response();
    var stream =
        new FrameStream(
            response,
            request.connection(),
            (status, why) -> endSoon(request, response.status(status).statusMessage(why).end()),
            backlog,
            meters,
            reader,
            whenOver);
    stream.listen(request);
    request.endHandler(
        ended -> {
          if (!stream.over) {
            endSoon(request, response.end());
            stream.over("the other side has ended it");
          }
        });
    return stream;
  }

  /// Ends a stream that never became one, and says why.
  static void refuse(GrpcServerRequest<Buffer, Buffer> request, GrpcStatus status, String why) {
    endSoon(request, request.response().status(status).statusMessage(why).end());
  }

  /// An end waits behind what is not taken, and so would a reset: then the connection goes.
  private static void endSoon(GrpcServerRequest<Buffer, Buffer> request, Future<Void> end) {
    end.timeout(END_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .onFailure(stuck -> request.connection().close());
  }

  static FrameStream calling(
      GrpcClientRequest<Buffer, Buffer> request,
      Backlog backlog,
      Meters meters,
      Reader reader,
      Consumer<String> whenOver) {
    var stream =
        new FrameStream(
            request,
            request.connection(),
            (status, why) -> request.cancel(),
            backlog,
            meters,
            reader,
            whenOver);
    request
        .response()
        .onSuccess(
            response -> {
              stream.listen(response);
              response.endHandler(ended -> stream.over(reasonOf(response)));
            })
        .onFailure(broken -> stream.over(NetworkErrors.describe(broken)));
    return stream;
  }

  private static String reasonOf(GrpcClientResponse<Buffer, Buffer> response) {
    String message = response.statusMessage();
    if (message != null && !message.isEmpty()) {
      return message;
    }
    return response.status() == null ? "ended" : "ended with " + response.status().name();
  }

  /// The other side has proved to be a node.
  ///
  /// @param onProgress runs repeatedly while a large frame arrives slowly
  void isOfNode(Runnable onProgress) {
    PortGuard.isOfNode(connection, onProgress);
  }

  /// What the other side has shown of itself over TLS.
  Optional<X509Certificate> certificate() {
    return TlsPort.shownOn(connection);
  }

  /// Whether a message of this size may be put into a frame for this stream.
  boolean hasRoomFor(int messageBytes) {
    return Backlog.isLarge(messageBytes)
        ? backlog.hasRoomForLarge(untakenBytes)
        : !backlog.isFull();
  }

  /// Whether the frame will be sent if the stream lasts.
  boolean offer(byte[] frame) {
    if (over || backlog.isFull()) {
      return false;
    }
    int size = Backlog.sizeOf(frame);
    backlog.add(size);
    untakenBytes += size;
    framesOffered++;
    try {
      out.write(BufferInternal.buffer(Unpooled.wrappedBuffer(frame)))
          .onComplete(leftOrLost -> taken(size));
    } catch (IllegalStateException broken) {
      taken(size);
      over(NetworkErrors.describe(broken));
    }
    return true;
  }

  private void taken(int size) {
    if (untakenBytes > 0) { // it is zero when the stream was broken off
      untakenBytes -= size;
      framesTaken++;
      backlog.remove(size);
    }
  }

  /// How many frames were accepted.
  long framesOffered() {
    return framesOffered;
  }

  /// How many of them the other side has taken, in their order.
  long framesTaken() {
    return framesTaken;
  }

  /// How many bytes wait for the other side.
  long untakenBytes() {
    return untakenBytes;
  }

  /// Ends the stream and says why, as far as this end can; `whenOver` is not told.
  void refuse(GrpcStatus status, String why) {
    if (!over) {
      meters.add(Meter.STREAMS_REFUSED, 1);
      end(status, why);
    }
  }

  /// The same, without counting a refusal.
  void end(GrpcStatus status, String why) {
    if (!over) {
      over = true;
      try {
        end.accept(status, why);
      } catch (IllegalStateException brokenAlready) {
        // Then there is nobody to be told.
      }
    }
  }

  /// Breaks the stream off with its connection: a reset alone would wait behind whatever the other
  /// side does not take, and that would stay in memory. `whenOver` is not told.
  void cancel() {
    if (!over) {
      over = true;
      try {
        out.cancel();
      } catch (IllegalStateException brokenAlready) {
        // That is what was wanted.
      }
    }
    connection.close();
    backlog.remove(untakenBytes);
    untakenBytes = 0;
  }

  /// Breaks the stream off, and tells `whenOver`.
  void giveUp(String why) {
    if (!over) {
      cancel();
      whenOver.accept(why);
    }
  }

  /// Reads on, or stops reading, which in time stops the other side from sending.
  void setReading(boolean on) {
    reading = on;
    in.ifPresent(on ? GrpcReadStream::resume : GrpcReadStream::pause);
  }

  private void listen(GrpcReadStream<Buffer> stream) {
    in = Optional.of(stream);
    // Not `handler`, which would unpack a compressed message whatever size it grows to.
    stream.messageHandler(this::read);
    stream.invalidMessageHandler(
        invalid ->
            bad(
                invalid instanceof MessageSizeOverflowException large
                    ? "a frame of "
                        + large.messageSize()
                        + " bytes, the limit is "
                        + PeerFrame.BYTES_MAX
                    : String.valueOf(invalid.getMessage())));
    stream.exceptionHandler(broken -> over(NetworkErrors.describe(broken)));
    stream.errorHandler(error -> over("the other side has aborted it: " + error));
    if (!reading) {
      stream.pause();
    }
  }

  private void read(GrpcMessage message) {
    if (over) {
      return;
    }
    byte[] frame = message.payload().getBytes();
    PortGuard.taken(connection, PREFIX_BYTES + frame.length);
    meters.add(Meter.FRAMES_RECEIVED, 1);
    meters.add(Meter.BYTES_RECEIVED, frame.length);
    try {
      if (!message.encoding().equals(UNCOMPRESSED)) {
        throw new BadMessage("compressed with " + message.encoding() + ", which is not supported");
      }
      reader.read(frame);
    } catch (BadMessage unreadable) {
      bad(String.valueOf(unreadable.getMessage()));
    }
  }

  private void bad(String what) {
    if (!over) {
      meters.add(Meter.BAD_FRAMES, 1);
      refuse(GrpcStatus.INVALID_ARGUMENT, "unreadable frame: " + what);
      whenOver.accept("unreadable frame: " + what);
    }
  }

  private void over(String why) {
    if (!over) {
      over = true;
      whenOver.accept(why);
    }
  }
}
