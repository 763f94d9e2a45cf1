package meridian.gateway.etcd.port;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Objects;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.GrpcFraming;

/// How the messages and the status of a call appear in HTTP.
sealed interface WireFormat permits GrpcFormat, JsonFormat {
  /// Any content type other than gRPC means JSON, since `curl -d` labels its body as a form.
  static WireFormat of(HttpServerRequest request, boolean isStream) {
    String type = Objects.requireNonNullElse(request.getHeader("content-type"), "");
    return type.startsWith(GrpcFraming.CONTENT_TYPE) ? new GrpcFormat() : new JsonFormat(isStream);
  }

  Message decode(byte[] body, Message type, CallMemoryBudget memory);

  /// About the most memory that [#encode] takes.
  long encodingBytes(Message response);

  byte[] encode(Message response);

  /// Sets the headers that precede the first response.
  void begin(HttpServerResponse response);

  Future<Void> succeed(HttpServerResponse response);

  Future<Void> fail(HttpServerResponse response, EtcdException failure);
}
