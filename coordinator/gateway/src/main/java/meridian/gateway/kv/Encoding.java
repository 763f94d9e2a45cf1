package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import meridian.gateway.http.CallMemoryBudget;

/// How the messages and the status of a call appear in HTTP.
sealed interface Encoding permits JsonEncoding, GrpcEncoding {
  /// Selects the encoding by content type. Any type other than gRPC means JSON, since `curl -d`
  /// labels its body as a form.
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

  Message decode(byte[] body, Message type, CallMemoryBudget allowance);

  String contentType(boolean isStream);

  /// Writes a message, and closes `out`.
  void encode(Message message, OutputStream out) throws IOException;

  default Buffer encode(Message message) {
    Buffer whole = Buffer.buffer();
    return whole.appendBuffer(ChunkedEncoder.encode(this, message, whole::appendBuffer));
  }

  /// Writes a part of the response.
  default Future<Void> send(HttpServerResponse response, Buffer part, boolean isStream) {
    if (!response.headWritten()) {
      response.setChunked(true).putHeader("content-type", contentType(isStream));
      if (isStream) {
        response.putHeader("x-accel-buffering", "no"); // stop nginx from buffering the stream
      }
    }
    return response.write(part);
  }

  /// Writes the rest of the only message, and ends the call.
  Future<Void> finish(HttpServerResponse response, Buffer rest);

  Future<Void> fail(HttpServerResponse response, CallFailure failure);
}
