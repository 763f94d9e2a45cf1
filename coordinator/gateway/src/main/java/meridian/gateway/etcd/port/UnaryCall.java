package meridian.gateway.etcd.port;

import com.google.protobuf.Message;
import dev.meridian.etcd.RangeResponse;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.http.PortLoop;

/// Runs a method with one request and one response. A small request of a caller who has logged in
/// stays on the event loop if the method has a shortcut for it. Any other gets a virtual thread.
record UnaryCall(PortCall call, PortLoop loop, Methods.Unary handler) {
  Future<?> run(byte[] body) {
    return PortLoop.catching(() -> respond(body)).onSuccess(call::finish);
  }

  private Future<PortCall.Encoded> respond(byte[] body) {
    if (body.length > PortLoop.SMALL_BYTES) {
      return onThread(() -> decode(body));
    }
    Message request = decode(body);
    Promise<Supplier<Message>> result = Promise.promise();
    if (call.isLoggedIn()
        && handler
            .shortcut()
            .tryStart(request, call, done -> call.onLoop(() -> result.complete(done)))) {
      return result
          .future()
          .map(Supplier::get)
          .compose(response -> loop.compute(response.getSerializedSize(), () -> encode(response)));
    }
    return onThread(() -> request);
  }

  private Future<PortCall.Encoded> onThread(Supplier<Message> request) {
    return loop.onThread(() -> encode(handler.run().apply(request.get(), call)));
  }

  /// Only a read may fail for lack of memory now. Anything else may have taken effect.
  private PortCall.Encoded encode(Message response) {
    try {
      return call.encodeOnly(response);
    } catch (EtcdException exhausted) {
      throw response instanceof RangeResponse ? exhausted : EtcdError.TIMED_OUT.exception();
    }
  }

  private Message decode(byte[] body) {
    return call.format().decode(body, handler.requestType(), call.memory());
  }
}
