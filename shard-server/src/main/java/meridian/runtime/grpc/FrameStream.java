package meridian.runtime.grpc;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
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
import meridian.client.grpc.LargePacketProbe;
import meridian.net.NetworkErrors;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.runtime.PeerRefusal;
import meridian.vertx.Channels;
import meridian.wire.BadMessage;

/// The client or server end of a stream of frames, on its own connection. If the receiver is slow,
/// frames queue up to the limit of the [SendBacklog], and further ones are refused. A stream that
/// fails, ends, or carries a malformed frame is closed, and reports this once.
///
/// On HTTP/2, Vert.x bounds the number of unsent messages but not their size, so this class counts
/// the unsent bytes.
final class FrameStream {
  /// Handles an incoming frame.
  interface Reader {
    void read(byte[] frame) throws BadMessage;
  }

  /// How long a stream's final status may wait behind frames that the peer does not read.
  private static final long END_MILLIS_MAX = 1_000;

  private static final String UNCOMPRESSED = "identity";

  /// The size of gRPC's prefix to each frame: a flag and a length.
  private static final int PREFIX_BYTES = 5;

  private final GrpcWriteStream<Buffer> out;
  private final HttpConnection connection;

  /// Ends the stream with a status and a reason, which only the server end can send.
  private final BiConsumer<GrpcStatus, PeerRefusal> end;

  private final SendBacklog backlog;
  private final Meters meters;
  private final Reader reader;
  private final Consumer<PeerRefusal> whenOver;
  private Optional<GrpcReadStream<Buffer>> in = Optional.empty();
  private boolean reading = true;
  private boolean over;

  /// This stream's share of the backlog.
  private long unsentBytes;

  private long framesOffered;
  private long framesSent;

  private FrameStream(
      GrpcWriteStream<Buffer> out,
      HttpConnection connection,
      BiConsumer<GrpcStatus, PeerRefusal> end,
      SendBacklog backlog,
      Meters meters,
      Reader reader,
      Consumer<PeerRefusal> whenOver) {
    this.out = out;
    this.connection = connection;
    this.end = end;
    this.backlog = backlog;
    this.meters = meters;
    this.reader = reader;
    this.whenOver = whenOver;
    out.exceptionHandler(broken -> over(NetworkErrors.describe(broken)));
    // The stream reports the error too. Without a handler, Vert.x logs it as severe.
    connection.exceptionHandler(broken -> {});
    probeLargePackets();
  }

  /// Holds back all later frames if the link drops large packets (rule C25).
  void probeLargePackets() {
    LargePacketProbe.send(connection);
  }

  /// Opens the server end of a stream.
  ///
  /// @param backlog may be shared with other streams
  /// @param whenOver called once with the reason when the stream closes
  static FrameStream serverEnd(
      GrpcServerRequest<Buffer, Buffer> request,
      SendBacklog backlog,
      Meters meters,
      Reader reader,
      Consumer<String> whenOver) {
    var response = request.response();
    var stream =
        new FrameStream(
            response,
            request.connection(),
            (status, why) -> refuse(request, status, why),
            backlog,
            meters,
            reader,
            why -> whenOver.accept(why.message()));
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

  /// Rejects a call with a reason, before a stream is created for it.
  static void refuse(GrpcServerRequest<Buffer, Buffer> request, GrpcStatus status, String why) {
    refuse(request, status, PeerRefusal.other(why));
  }

  private static void refuse(
      GrpcServerRequest<Buffer, Buffer> request, GrpcStatus status, PeerRefusal why) {
    var response = request.response();
    response.trailers().set(PeerRefusalCodec.TRAILER, why.reason().name());
    endSoon(request, response.status(status).statusMessage(why.message()).end());
  }

  /// Closes the connection unless the stream's final status is sent in time. The status may be
  /// stuck behind unread frames, and so would a stream reset.
  private static void endSoon(GrpcServerRequest<Buffer, Buffer> request, Future<Void> end) {
    end.timeout(END_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .onFailure(stuck -> request.connection().close());
  }

  static FrameStream clientEnd(
      GrpcClientRequest<Buffer, Buffer> request,
      SendBacklog backlog,
      Meters meters,
      Reader reader,
      Consumer<PeerRefusal> whenOver) {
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

  private static PeerRefusal reasonOf(GrpcClientResponse<Buffer, Buffer> response) {
    String message = response.statusMessage();
    if (message != null && !message.isEmpty()) {
      // A response without frames has its trailers among its headers.
      return PeerRefusalCodec.decode(
          Optional.ofNullable(response.trailers().get(PeerRefusalCodec.TRAILER))
              .or(() -> Optional.ofNullable(response.headers().get(PeerRefusalCodec.TRAILER))),
          message);
    }
    return PeerRefusal.other(
        response.status() == null ? "ended" : "ended with " + response.status().name());
  }

  /// Marks the remote end as a verified node.
  ///
  /// @param onProgress runs repeatedly while a large frame arrives slowly
  void markAsNode(Runnable onProgress) {
    PortGuard.markAsNode(connection, onProgress);
  }

  /// Returns the peer's TLS certificate, if any.
  Optional<X509Certificate> certificate() {
    return TlsPort.peerCertificate(connection);
  }

  /// Whether a message of this size may be put into a frame for this stream.
  boolean hasSpaceFor(int messageBytes) {
    return SendBacklog.isLarge(messageBytes)
        ? backlog.hasSpaceForLarge(unsentBytes)
        : !backlog.isFull();
  }

  /// Queues a frame. Returns false if the stream is closed or the backlog is full.
  boolean offer(byte[] frame) {
    if (over || backlog.isFull()) {
      return false;
    }
    int size = SendBacklog.sizeOf(frame);
    backlog.add(size);
    unsentBytes += size;
    framesOffered++;
    try {
      out.write(Channels.wrap(frame)).onComplete(leftOrLost -> taken(size));
    } catch (IllegalStateException broken) {
      taken(size);
      over(NetworkErrors.describe(broken));
    }
    return true;
  }

  private void taken(int size) {
    if (unsentBytes > 0) { // zero after the stream was cancelled
      unsentBytes -= size;
      framesSent++;
      backlog.remove(size);
    }
  }

  /// How many frames were accepted.
  long framesOffered() {
    return framesOffered;
  }

  /// Returns how many accepted frames have been sent. They are sent in order.
  long framesSent() {
    return framesSent;
  }

  /// Returns the number of bytes queued for the peer.
  long unsentBytes() {
    return unsentBytes;
  }

  /// Ends the stream, sending the reason if this is the server end. Does not call `whenOver`.
  void refuse(GrpcStatus status, String why) {
    refuse(status, PeerRefusal.other(why));
  }

  void refuse(GrpcStatus status, PeerRefusal why) {
    if (!over) {
      meters.add(Meter.STREAMS_REFUSED, 1);
      end(status, why);
    }
  }

  /// Like [#refuse], but does not count a refusal.
  void end(GrpcStatus status, PeerRefusal why) {
    if (!over) {
      over = true;
      try {
        end.accept(status, why);
      } catch (IllegalStateException brokenAlready) {
        // The stream has already failed, so the peer cannot be notified.
      }
    }
  }

  /// Aborts the stream and closes its connection: a reset alone would wait behind unread frames,
  /// which would stay in memory. Does not call `whenOver`.
  void cancel() {
    if (!over) {
      over = true;
      try {
        out.cancel();
      } catch (IllegalStateException brokenAlready) {
        // The stream is already closed.
      }
    }
    connection.close();
    backlog.remove(unsentBytes);
    unsentBytes = 0;
  }

  /// Aborts the stream, and calls `whenOver`.
  void abort(String why) {
    if (!over) {
      cancel();
      whenOver.accept(PeerRefusal.other(why));
    }
  }

  /// Resumes or pauses reading. Flow control eventually stops the sender of a paused stream.
  void setReading(boolean on) {
    reading = on;
    in.ifPresent(on ? GrpcReadStream::resume : GrpcReadStream::pause);
  }

  private void listen(GrpcReadStream<Buffer> stream) {
    in = Optional.of(stream);
    // Avoid `handler`, which would decompress a message without a size limit.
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
      whenOver.accept(PeerRefusal.other("unreadable frame: " + what));
    }
  }

  private void over(String why) {
    over(PeerRefusal.other(why));
  }

  private void over(PeerRefusal why) {
    if (!over) {
      over = true;
      whenOver.accept(why);
    }
  }
}
