package meridian.gateway.kv;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.meridian.v1.Failure;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.GrpcFraming;

/// gRPC and gRPC-Web, on [GrpcFraming]. Vert.x's gRPC server serves only [StandardServices].
enum GrpcEncoding implements Encoding {
  NATIVE(GrpcFraming.CONTENT_TYPE),
  WEB("application/grpc-web"),
  WEB_TEXT("application/grpc-web-text");

  static final String STATUS_HEADERS =
      "grpc-status, grpc-message, meridian-reason, meridian-outcome-token, meridian-retry, meridian-outcome, meridian-epoch";

  private static final int DEPTH_MAX = 100;
  private static final byte TRAILERS = (byte) 0x80;

  final String contentType;

  GrpcEncoding(String contentType) {
    this.contentType = contentType;
  }

  @Override
  public Message decode(byte[] body, Message type, CallMemoryBudget allowance) {
    byte[] frame =
        this == WEB_TEXT
            ? CallFailure.parsing("the body", () -> Base64.getDecoder().decode(body))
            : body;
    if (!GrpcFraming.isOneMessage(frame) || !GrpcFraming.isUncompressed(frame)) {
      throw CallFailure.invalid("expected exactly one uncompressed gRPC message");
    }
    try {
      return GrpcFraming.parse(frame, type, DEPTH_MAX, allowance, GrpcEncoding::rejectUnknown);
    } catch (IOException malformed) {
      throw CallFailure.invalid(
          "the message is not a valid %s: %s"
              .formatted(type.getDescriptorForType().getName(), malformed.getMessage()));
    }
  }

  /// An unknown field may be a later release's precondition, which must not be ignored.
  private static void rejectUnknown(Descriptor type, int number) {
    throw CallFailure.invalid(
        "%s has no field %d of this type: use the kv.proto of the gateway's release"
            .formatted(type.getName(), number));
  }

  @Override
  public String contentType(boolean isStream) {
    return contentType;
  }

  @Override
  public void encode(Message message, OutputStream out) throws IOException {
    try (OutputStream frame = this == WEB_TEXT ? Base64.getEncoder().wrap(out) : out) {
      frame.write(GrpcFraming.prefix(GrpcFraming.UNCOMPRESSED, message.getSerializedSize()));
      message.writeTo(frame);
    }
  }

  private Buffer trailers(byte[] lines) {
    Buffer frame = Buffer.buffer(GrpcFraming.prefix(TRAILERS, lines.length)).appendBytes(lines);
    return this == WEB_TEXT ? Buffer.buffer(Base64.getEncoder().encode(frame.getBytes())) : frame;
  }

  @Override
  public Future<Void> finish(HttpServerResponse response, Buffer rest) {
    // Wait for the message's own write too. When a response has trailers, `end` reports success at
    // once, even if flow control is still holding the message back.
    Future<Void> sent = send(response, rest, false);
    return succeed(response).compose(_ -> sent);
  }

  /// Ends a call whose messages have all been written.
  Future<Void> succeed(HttpServerResponse response) {
    return end(response, GrpcFraming.SUCCESS);
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, CallFailure failure) {
    Failure details = failure.toMessage();
    Map<String, String> status =
        new TreeMap<>(GrpcFraming.failure(failure.reason().grpcStatus, details.getMessage()));
    status.put("meridian-reason", details.getReason());
    status.put("meridian-retry", details.getRetry());
    if (details.hasOutcome()) {
      status.put("meridian-outcome", details.getOutcome());
    }
    if (details.hasEpoch()) {
      status.put("meridian-epoch", details.getEpoch());
    }
    if (details.hasOutcomeToken()) {
      status.put("meridian-outcome-token", details.getOutcomeToken());
    }
    return end(response, status);
  }

  private Future<Void> end(HttpServerResponse response, Map<String, String> status) {
    if (this == NATIVE || !response.headWritten()) {
      return GrpcFraming.end(response, contentType, status);
    }
    var lines = new StringBuilder();
    status.forEach((name, value) -> lines.append(name).append(':').append(value).append("\r\n"));
    return response.end(trailers(lines.toString().getBytes(StandardCharsets.US_ASCII)));
  }
}
