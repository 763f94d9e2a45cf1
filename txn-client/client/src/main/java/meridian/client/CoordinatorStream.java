package meridian.client;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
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
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.NetworkErrors;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.Request;
import meridian.wire.BadMessage;
import meridian.wire.ClientFrame;
import meridian.wire.TraceNote;
import meridian.wire.WireWriter;

/// The stream to one coordinator: at most one at a time, opened again whenever that is asked for.
/// Everything but `send` happens on its event loop; what is sent while a frame is on its way there
/// shares the next.
final class CoordinatorStream {
  private static final ServiceMethod<Buffer, Buffer> METHOD =
      ServiceMethod.client(
          ServiceName.create(ClientFrame.SERVICE),
          ClientFrame.METHOD,
          GrpcMessageEncoder.IDENTITY,
          GrpcMessageDecoder.IDENTITY);

  /// Until a connection stands, the greetings of HTTP/2 included: a host may take one and vanish.
  static final int CONNECT_MILLIS_MAX = 3_000;

  /// With more bytes than this not yet on their way, a stream is held up.
  private static final int HELD_UP_BYTES = 128 * 1024;

  /// Whoever takes nothing says at least that he lives, within this time.
  private static final int SILENCE_MILLIS_MAX = 10_000;

  private static final int PING_MILLIS = 1_000;

  /// Something still arrives where the last has come so lately. It is less than the time after
  /// which a session takes a stream for dead, so that this came after the question.
  private static final long ARRIVING_NANOS = 1_000_000_000L;

  private record Outgoing(Request request, List<TraceNote> notes) {}

  private final Supplier<Dial> dials;
  private final Context loop;
  private final int index;
  private final Endpoint endpoint;
  private final NodeId self;
  private final RegionId region;
  private final Map<String, String> headers;
  private final MemberPin pin;
  private final Transport.Events events;

  private final ConcurrentLinkedQueue<Outgoing> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isFlushPlanned = new AtomicBoolean();

  /// The stream that counts; what an older one still says does not.
  private Optional<Open> current = Optional.empty();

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
      MemberPin pin,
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
          current.ifPresent(Open::hangUp);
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
    current.ifPresent(Open::hangUp);
    current = Optional.empty();
    if (isClosed) {
      return;
    }
    Dial dial = dials.get();
    connecting.add(dial);
    // The request says whom it is for by the same host, so that IPv6 wants its brackets.
    String host = endpoint.address().urlHost();
    Patience.within(
            CONNECT_MILLIS_MAX,
            loop.owner(),
            dial.client().request(SocketAddress.inetSocketAddress(endpoint.port(), host), METHOD))
        .onComplete(result -> connecting.remove(dial))
        .onSuccess(request -> reached(dial, request))
        .onFailure(
            failure -> {
              dial.close();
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
    request.headers().addAll(headers);
    var open = new Open(dial, request);
    current.ifPresent(Open::hangUp);
    current = Optional.of(open);
    waiting.clear(); // said to a stream that is no more
    open.greet();
    events.onUp(index);
  }

  private void flush() {
    isFlushPlanned.set(false);
    if (current.isEmpty()) {
      waiting.clear();
      return;
    }
    var frame = new WireWriter();
    for (Outgoing next = waiting.poll(); next != null; next = waiting.poll()) {
      ClientFrame.add(frame, next.request, next.notes);
      if (frame.size() >= ClientFrame.BYTES_ENOUGH) {
        current.get().write(frame.toByteArray());
        frame.reset();
      }
    }
    if (frame.size() > 0) {
      current.get().write(frame.toByteArray());
    }
  }

  /// One stream while it lasts.
  private final class Open {
    private final Dial dial;
    private final GrpcClientRequest<Buffer, Buffer> request;

    /// Written, and not on its way yet.
    private long waitingBytes;

    private boolean isHeldUp;
    private boolean isPinging;
    private boolean isAdmitted;
    private final Arrivals arrivals = new Arrivals();

    Open(Dial dial, GrpcClientRequest<Buffer, Buffer> request) {
      this.dial = dial;
      this.request = request;
      ((ConnectionBase) request.connection()).channel().pipeline().addFirst(arrivals);
      request.connection().exceptionHandler(broken -> {}); // Vert.x would log it as severe
      request.exceptionHandler(broken -> over(NetworkErrors.describe(broken)));
      request
          .response()
          .onSuccess(this::listen)
          .onFailure(broken -> over(NetworkErrors.describe(broken)));
    }

    void greet() {
      var frame = new WireWriter();
      ClientFrame.addHello(frame, self, region);
      write(frame.toByteArray());
    }

    void write(byte[] frame) {
      waitingBytes += frame.length;
      try {
        request
            .write(BufferInternal.buffer(Unpooled.wrappedBuffer(frame)))
            .onComplete(
                left -> {
                  waitingBytes -= frame.length;
                  tellWhetherHeldUp();
                });
      } catch (IllegalStateException broken) {
        over(NetworkErrors.describe(broken));
      }
      tellWhetherHeldUp();
    }

    boolean isArriving() {
      return System.nanoTime() - arrivals.lastNanos < ARRIVING_NANOS;
    }

    /// Goes on, where another stream was asked for because nothing was heard: over a slow line a
    /// long answer takes its time, and would have to begin anew on each stream.
    void keep() {
      events.onUp(index);
      if (isHeldUp) {
        events.onHeldUp(index, true);
      }
      if (!isPinging) {
        ping();
      }
    }

    private void tellWhetherHeldUp() {
      boolean isNow = waitingBytes > HELD_UP_BYTES;
      if (isNow != isHeldUp && isCurrent()) {
        isHeldUp = isNow;
        events.onHeldUp(index, isNow);
        if (isNow && !isPinging) {
          ping();
        }
      }
    }

    /// A host that has vanished takes nothing, and nobody says so.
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
          .onFailure(silent -> over("the coordinator accepts no data and does not answer pings"));
    }

    /// Closes the connection too: one that died unnoticed must not be used again.
    void hangUp() {
      try {
        request.cancel();
      } catch (IllegalStateException brokenAlready) {
        // That is what was wanted.
      }
      dial.close();
    }

    private void listen(GrpcClientResponse<Buffer, Buffer> response) {
      // Not `handler`, which would unpack a compressed message whatever size it grows to.
      response.messageHandler(
          message -> {
            if (!isAdmitted && !admit(response)) {
              return;
            }
            if (message.encoding().equals("identity")) {
              read(message.payload().getBytes());
            } else {
              over("the coordinator sent a compressed frame, which is not supported");
            }
          });
      response.invalidMessageHandler(invalid -> over("unreadable frame: " + invalid.getMessage()));
      response.exceptionHandler(broken -> over(NetworkErrors.describe(broken)));
      response.errorHandler(error -> over("the coordinator aborted the stream: " + error));
      response.endHandler(ended -> ended(response));
    }

    /// Runs before the Welcome is delivered, so a refused server never gets a request.
    private boolean admit(GrpcClientResponse<Buffer, Buffer> response) {
      isAdmitted =
          pin.admit(
              Objects.requireNonNullElse(
                  response.headers().get(ClientFrame.MEMBER_HEADER), MemberPin.NO_MEMBER));
      if (!isAdmitted) {
        over("it belongs to another organization");
      }
      return isAdmitted;
    }

    private void read(byte[] bytes) {
      try {
        ClientFrame frame = ClientFrame.decode(bytes);
        List<Reply> replies = Loops.map(frame.messages(), Open::asReply);
        if (isCurrent() && !replies.isEmpty()) {
          frame.notes().forEach((id, notes) -> events.onTimeline(id, notes.getFirst().spans()));
          events.onReplies(index, replies);
        }
      } catch (BadMessage | ClassCastException unreadable) {
        over("unreadable frame: " + unreadable.getMessage());
      }
    }

    private static Reply asReply(ClientMessage message) {
      return (Reply) message;
    }

    private void ended(GrpcClientResponse<Buffer, Buffer> response) {
      if (response.status() == GrpcStatus.UNAUTHENTICATED && isCurrent()) {
        current = Optional.empty();
        hangUp();
        events.onNotLetIn(index, String.valueOf(response.statusMessage()));
      } else {
        over(reason(response));
      }
    }

    private void over(String why) {
      if (isCurrent()) {
        current = Optional.empty();
        hangUp();
        events.onDown(index, endpoint + ": " + why + pin.advice());
      }
    }

    private boolean isCurrent() {
      return current.isPresent() && current.get() == this;
    }

    private static String reason(GrpcClientResponse<Buffer, Buffer> response) {
      String message = response.statusMessage();
      return response.status() + (message == null || message.isEmpty() ? "" : ": " + message);
    }
  }

  /// Notes when anything came, be it a part of an answer.
  private static final class Arrivals extends ChannelInboundHandlerAdapter {
    private long lastNanos = System.nanoTime();

    @Override
    public void channelRead(ChannelHandlerContext channel, Object bytes) {
      lastNanos = System.nanoTime();
      channel.fireChannelRead(bytes);
    }
  }
}
