package meridian.gateway.etcd.port;

import com.google.protobuf.Message;
import dev.meridian.etcd.LeaseKeepAliveRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.call.Requests;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.GrpcMessageReader;
import meridian.gateway.http.PortLoop;

/// Runs a method with a stream of responses. It has a thread only while it handles requests, and
/// reads no further ones meanwhile, or while many responses are queued.
final class StreamCall {
  private static final long QUEUED_BYTES_MAX = 4 << 20;

  private final PortCall call;
  private final PortLoop loop;
  private final Methods.Stream handler;
  private final MessageBudget budget;

  /// Confined to the thread that handles requests.
  private Optional<Requests<Message>> opened = Optional.empty();

  // Confined to the event loop.
  private boolean isBusy;
  private boolean hasSeenLast;

  StreamCall(PortCall call, PortLoop loop, Methods.Stream handler, MessageBudget budget) {
    this.call = call;
    this.loop = loop;
    this.handler = handler;
    this.budget = budget;
  }

  /// Handles a body with all requests. etcd too reads the whole body before it responds in JSON.
  Future<?> runJson(JsonFormat json, byte[] body) {
    return loop.onThread(
        () -> {
          json.decodeAll(body, handler.requestType(), call.memory()).forEach(this::handle);
          requests().onLastRequest();
          return true;
        });
  }

  void startGrpc(HttpServerRequest request) {
    var input = new GrpcMessageReader(request, loop, budget, call::fail);
    call.whenEnded(input::close);
    input.start(() -> advance(input));
  }

  private void advance(GrpcMessageReader input) {
    if (!isBusy && !hasSeenLast && !call.hasEnded()) {
      if (call.queuedBytes() > QUEUED_BYTES_MAX) {
        isBusy = true;
        call.whenDrained(() -> call.onLoop(() -> resume(input)));
      } else {
        handleAvailable(input);
      }
    }
    input.regulate();
  }

  private void handleAvailable(GrpcMessageReader input) {
    List<byte[]> frames = new ArrayList<>();
    long bytes = 0;
    for (var next = input.next(); next.isPresent(); next = input.next()) {
      frames.add(next.get());
      bytes += next.get().length;
      if (bytes > PortLoop.SMALL_BYTES) {
        break;
      }
    }
    boolean isLast = input.isExhausted();
    if (!frames.isEmpty() || isLast) {
      isBusy = true;
      hasSeenLast = isLast;
      call.during(loop.onThread(() -> handle(frames, isLast))).onSuccess(_ -> resume(input));
    }
  }

  private void resume(GrpcMessageReader input) {
    isBusy = false;
    advance(input);
  }

  private boolean handle(List<byte[]> frames, boolean isLast) {
    for (byte[] frame : frames) {
      try (var memory = new CallMemoryBudget(budget)) {
        memory.charge(frame.length);
        handle(call.format().decode(frame, handler.requestType(), memory));
      }
    }
    if (isLast && !call.hasEnded()) {
      requests().onLastRequest();
    }
    return true;
  }

  private void handle(Message request) {
    if (!call.hasEnded() && !refusesWatch(request)) {
      requests().onRequest(request);
    }
  }

  /// Like etcd, answers the creation of a watch with an expired token by cancelling that watch.
  /// jetcd logs in again only then, and not after a failure of the stream.
  private boolean refusesWatch(Message request) {
    boolean refuses =
        request instanceof WatchRequest watch
            && watch.hasCreateRequest()
            && call.hasOutdatedTicket();
    if (refuses) {
      call.send(
          WatchResponse.newBuilder()
              .setWatchId(-1)
              .setCreated(true)
              .setCanceled(true)
              .setCancelReason(
                  "rpc error: code = Unauthenticated desc = " + EtcdError.INVALID_AUTH_TOKEN.text())
              .build());
    }
    return refuses;
  }

  private Requests<Message> requests() {
    if (opened.isEmpty()) {
      if (!(handler.requestType() instanceof LeaseKeepAliveRequest)) {
        var _ = call.database(); // The handler's callbacks must not wait for a login.
      }
      opened = Optional.of(handler.open().apply(call, call));
    }
    return opened.get();
  }
}
