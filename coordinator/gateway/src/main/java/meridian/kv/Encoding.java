package meridian.kv;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Objects;

/// How the messages and the status of a call appear in HTTP.
sealed interface Encoding permits JsonEncoding, GrpcEncoding {
  /// Anything but gRPC is JSON, since `curl -d` labels its body as a form.
  static Encoding of(HttpServerRequest request) {
    String type = Objects.requireNonNullElse(request.getHeader("content-type"), "");
    if (type.startsWith(GrpcEncoding.WEB_TEXT.contentType)) {
      return GrpcEncoding.WEB_TEXT;
    }
    if (type.startsWith(GrpcEncoding.WEB.contentType)) {
      return GrpcEncoding.WEB;
    }
    return type.startsWith(GrpcEncoding.NATIVE.contentType)
        ? GrpcEncoding.NATIVE
        : new JsonEncoding();
  }

  Message decode(byte[] body, Message type, Allowance allowance);

  Buffer encode(Message message);

  /// Writes one message of a stream.
  Future<Void> send(HttpServerResponse response, Buffer message);

  /// Writes the only message, and ends the call.
  Future<Void> finish(HttpServerResponse response, Buffer message);

  Future<Void> fail(HttpServerResponse response, CallFailure failure);
}
