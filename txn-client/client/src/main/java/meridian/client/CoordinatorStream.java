package meridian.client;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import meridian.client.grpc.Dial;
import meridian.client.grpc.LargePacketProbe;
import meridian.client.grpc.NonGrpcResponses;
import meridian.client.grpc.ReceiveTimeTracker;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.NetworkErrors;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.Request;
import meridian.vertx.Channels;
import meridian.wire.BadMessage;
import meridian.wire.ClientFrame;
import meridian.wire.TraceNote;
import meridian.wire.WireWriter;

/// Manages the gRPC stream to one coordinator. At most one stream is open, and it is reopened on
/// request. Everything except `send` runs on the event loop. Requests queued before the loop
/// flushes share a frame.
final class CoordinatorStream {
  private static final ServiceMethod<Buffer, Buffer> METHOD =
      ServiceMethod.client(
          ServiceName.create(ClientFrame.SERVICE),
          ClientFrame.METHOD,
          GrpcMessageEncoder.IDENTITY,
          GrpcMessageDecoder.IDENTITY);

  /// The connect timeout. It includes the HTTP/2 handshake, because a host may accept a connection
  /// and then fail.
  static final int CONNECT_MILLIS_MAX = 3_000;

  /// A stream with more unsent bytes than this reports backpressure.
  private static final int BACKPRESSURE_BYTES = 128 * 1024;

  /// The timeout of the pings that are sent while a stream is stalled. If the coordinator does not
  /// answer in time, the stream is treated as failed.
  private static final int SILENCE_MILLIS_MAX = 10_000;

  private static final int PING_MILLIS = 1_000;

  /// When the session asks for a new stream after a request has timed out, the current stream is
  /// kept if it has received bytes within this interval. The interval is shorter than the request
  /// timeout, so such bytes prove that the stream was alive after the request was sent.
  private static final long ARRIVING_NANOS = 1_000_000_000L;

  private record Outgoing(Request request, List<TraceNote> notes) {}

  private final Supplier<Dial> dials;
  private final Context loop;
  private final int index;
  private final Endpoint endpoint;
  private final NodeId self;
  private final RegionId region;
  private final Map<String, String> headers;
  private final OrganizationPin pin;
  private final Transport.Events events;

  private final ConcurrentLinkedQueue<Outgoing> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isFlushPlanned = new AtomicBoolean();

  /// The frame that `flush` fills. Confined to the event loop.
  private final WireWriter outgoing = new WireWriter();

  /// The active stream. Events from older streams are ignored.
  private Optional<ActiveStream> current = Optional.empty();

  private final List<Dial> connecting = new ArrayList<>();
  private boolean isClosed;

  CoordinatorStream(
      Supplier<Dial> dials,
      Context loop,
      int index,
      Endpoint endpoint,
      NodeId self,
      RegionId region,
      Map<String, String> headers,
      OrganizationPin pin,
      Transport.Events events) {
    this.dials = dials;
    this.loop = loop;
    this.index = index;
    this.endpoint = endpoint;
    this.self = self;
    this.region = region;
    this.headers = headers;
    this.pin = pin;
    this.events = events;
  }

  void open() {
    loop.runOnContext(now -> dial());
  }

  void send(Request request, List<TraceNote> notes) {
    waiting.add(new Outgoing(request, notes));
    if (isFlushPlanned.compareAndSet(false, true)) {
      loop.runOnContext(now -> flush());
    }
  }

  Future<Void> close() {
    Promise<Void> closed = Promise.promise();
    loop.runOnContext(
        now -> {
          isClosed = true;
          current.ifPresent(ActiveStream::cancel);
          current = Optional.empty();
          List.copyOf(connecting).forEach(Dial::close);
          closed.complete();
        });
    return closed.future();
  }

  private void dial() {
    if (current.isPresent() && current.get().isArriving()) {
      current.get().keep();
      return;
    }
    if (isClosed) {
      return;
    }
    Dial dial = dials.get();
    connecting.add(dial);
    // The host is also used as the request's authority, so an IPv6 address needs its brackets.
    String host = endpoint.address().urlHost();
    StallTolerantTimeout.within(
            CONNECT_MILLIS_MAX,
            loop.owner(),
            dial.client().request(SocketAddress.inetSocketAddress(endpoint.port(), host), METHOD))
        .onComplete(result -> connecting.remove(dial))
        .onSuccess(request -> reached(dial, request))
        .onFailure(
            failure -> {
              dial.close();
              current.ifPresent(ActiveStream::disconnect);
              current = Optional.empty();
              events.onDown(index, endpoint + ": " + reason(dial, failure) + pin.advice());
            });
  }

  private static String reason(Dial dial, Throwable failure) {
    return failure instanceof TimeoutException
        ? "no answer within " + CONNECT_MILLIS_MAX + " ms"
        : dial.whyNotReached(failure);
  }

  private void reached(Dial dial, GrpcClientRequest<Buffer, Buffer> request) {
    if (isClosed) {
      dial.close();
      return;
    }
    // A coordinator that was merely slow has resumed on the old stream, which needs no new login.
    if (current.isPresent() && current.get().isArriving()) {
      dial.close();
      current.get().keep();
      return;
    }
    request.headers().addAll(headers);
    var open = new ActiveStream(dial, request);
    current.ifPresent(ActiveStream::disconnect);
    current = Optional.of(open);
    waiting.clear(); // drop requests that were queued for the previous stream
    open.greet();
    events.onUp(index);
  }

  private void flush() {
    isFlushPlanned.set(false);
    if (current.isEmpty()) {
      waiting.clear();
      return;
    }
    outgoing.reset();
    for (Outgoing next = waiting.poll(); next != null; next = waiting.poll()) {
      ClientFrame.add(outgoing, next.request, next.notes);
      if (outgoing.size() >= ClientFrame.BYTES_ENOUGH) {
        current.get().write(outgoing.toByteArray());
        outgoing.reset();
      }
    }
    if (outgoing.size() > 0) {
      current.get().write(outgoing.toByteArray());
      outgoing.reset(); // This frees a large buffer.
    }
  }

  /// The state of one open stream.
  private final class ActiveStream {
    private final Dial dial;
    private final GrpcClientRequest<Buffer, Buffer> request;

    /// Bytes written to the stream but not yet sent.
    private long waitingBytes;

    private boolean isHeldUp;
    private boolean isPinging;
    private boolean isAdmitted;
    private final ReceiveTimeTracker arrivals;

    ActiveStream(Dial dial, GrpcClientRequest<Buffer, Buffer> request) {
      this.dial = dial;
      this.request = request;
      this.arrivals = ReceiveTimeTracker.of(request.connection());
      NonGrpcResponses.markAsFailed(request.connection());
      request.connection().exceptionHandler(broken -> {}); // Vert.x logs unhandled errors as severe
      request.exceptionHandler(broken -> failStream(NetworkErrors.describe(broken)));
      request
          .response()
          .onSuccess(this::listen)
          .onFailure(broken -> failStream(NetworkErrors.describe(broken)));
    }

    void greet() {
      LargePacketProbe.send(request.connection());
      var frame = new WireWriter();
      ClientFrame.addHello(frame, self, region, Version.CURRENT);
      write(frame.toByteArray());
    }

    void write(byte[] frame) {
      waitingBytes += frame.length;
      try {
        request
            .write(Channels.wrap(frame))
            .onComplete(
                left -> {
                  waitingBytes -= frame.length;
                  reportBackpressure();
                });
      } catch (IllegalStateException broken) {
        failStream(NetworkErrors.describe(broken));
      }
      reportBackpressure();
    }

    boolean isArriving() {
      return arrivals.silenceNanos() < ARRIVING_NANOS;
    }

    /// Keeps this stream although the session asked for a new one after a timeout. On a slow link,
    /// a large reply can take longer than the timeout. Replacing the stream would restart the
    /// transfer each time, and the reply would never arrive.
    void keep() {
      events.onUp(index);
      if (isHeldUp) {
        events.onHeldUp(index, true);
      }
      if (!isPinging) {
        ping();
      }
    }

    private void reportBackpressure() {
      boolean isNow = waitingBytes > BACKPRESSURE_BYTES;
      if (isNow != isHeldUp && isCurrent()) {
        isHeldUp = isNow;
        events.onHeldUp(index, isNow);
        if (isNow && !isPinging) {
          ping();
        }
      }
    }

    /// Detects a failed host, which stops accepting data without any error being reported.
    private void ping() {
      isPinging = true;
      request
          .connection()
          .ping(Buffer.buffer(new byte[Long.BYTES]))
          .timeout(SILENCE_MILLIS_MAX, TimeUnit.MILLISECONDS)
          .onSuccess(
              alive ->
                  loop.owner()
                      .setTimer(
                          PING_MILLIS,
                          timer -> {
                            isPinging = false;
                            if (isHeldUp && isCurrent()) {
                              ping();
                            }
                          }))
          .onFailure(
              silent -> failStream("the coordinator accepts no data and does not answer pings"));
    }

    /// Cancels the stream and closes its connection, which may have died unnoticed and must not be
    /// reused.
    void disconnect() {
      // Not within a handler: Vert.x throws if a response that it is still setting up has ended.
      loop.runOnContext(_ -> cancel());
    }

    private void cancel() {
      try {
        request.cancel();
      } catch (IllegalStateException brokenAlready) {
        // The stream is already closed.
      }
      dial.close();
    }

    private void listen(GrpcClientResponse<Buffer, Buffer> response) {
      // A refusal has its status in the headers, and a port without gRPC may never end its body.
      if (response.status() != null) {
        ended(response);
        return;
      }
      // Use `messageHandler`, because `handler` would decompress a message without a size limit.
      response.messageHandler(
          message -> {
            if (!isAdmitted && !admit(response)) {
              return;
            }
            if (message.encoding().equals("identity")) {
              read(message.payload().getBytes());
            } else {
              failStream("the coordinator sent a compressed frame, which is not supported");
            }
          });
      response.invalidMessageHandler(
          invalid -> failStream("unreadable frame: " + invalid.getMessage()));
      response.exceptionHandler(broken -> failStream(NetworkErrors.describe(broken)));
      response.errorHandler(error -> failStream("the coordinator aborted the stream: " + error));
      response.endHandler(ended -> ended(response));
    }

    /// Checks that the server belongs to the client's organization. This runs before the Welcome
    /// message is delivered, so a refused server never gets a request.
    private boolean admit(GrpcClientResponse<Buffer, Buffer> response) {
      isAdmitted =
          pin.admit(
              Objects.requireNonNullElse(
                  response.headers().get(ClientFrame.MEMBER_HEADER), OrganizationPin.NO_MEMBER));
      if (!isAdmitted) {
        failStream("it belongs to another organization");
      }
      return isAdmitted;
    }

    private void read(byte[] bytes) {
      try {
        ClientFrame frame = ClientFrame.decode(bytes);
        List<Reply> replies = Loops.map(frame.messages(), ActiveStream::asReply);
        if (isCurrent() && !replies.isEmpty()) {
          frame.notes().forEach((id, notes) -> events.onTimeline(id, notes.getFirst().spans()));
          events.onReplies(index, replies);
        }
      } catch (BadMessage | ClassCastException unreadable) {
        failStream("unreadable frame: " + unreadable.getMessage());
      }
    }

    private static Reply asReply(ClientMessage message) {
      return (Reply) message;
    }

    private void ended(GrpcClientResponse<Buffer, Buffer> response) {
      if (response.status() == GrpcStatus.UNAUTHENTICATED && isCurrent()) {
        current = Optional.empty();
        disconnect();
        events.onNotLetIn(index, String.valueOf(response.statusMessage()));
      } else {
        failStream(reason(response));
      }
    }

    private void failStream(String why) {
      if (isCurrent()) {
        current = Optional.empty();
        disconnect();
        events.onDown(index, endpoint + ": " + why + pin.advice());
      }
    }

    private boolean isCurrent() {
      return current.isPresent() && current.get() == this;
    }

    private static String reason(GrpcClientResponse<Buffer, Buffer> response) {
      String type = response.headers().get(HttpHeaders.CONTENT_TYPE);
      if (type == null || !type.startsWith("application/grpc")) {
        return NonGrpcResponses.REASON;
      }
      String message = response.statusMessage();
      return response.status() + (message == null || message.isEmpty() ? "" : ": " + message);
    }
  }
}
