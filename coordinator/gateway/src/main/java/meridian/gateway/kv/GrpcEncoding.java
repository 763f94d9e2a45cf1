package meridian.gateway.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.meridian.v1.Failure;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.GrpcFraming;

/// The framing of gRPC and gRPC-Web. Vert.x's gRPC server buffers unfinished messages where no
/// budget can count them, so it serves only [StandardServices].
enum GrpcEncoding implements Encoding {
  NATIVE("application/grpc"),
  WEB("application/grpc-web"),
  WEB_TEXT("application/grpc-web-text");

  static final String STATUS_HEADERS =
      "grpc-status, grpc-message, meridian-reason, meridian-outcome-token, meridian-retry, meridian-outcome, meridian-epoch";

  private static final byte MESSAGE = 0;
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
    int length = frame.length - GrpcFraming.PREFIX_BYTES;
    if (length < 0 || frame[0] != MESSAGE || ByteBuffer.wrap(frame).getInt(1) != length) {
      throw CallFailure.invalid("expected exactly one uncompressed gRPC message");
    }
    try {
      GrpcFraming.inspect(
          CodedInputStream.newInstance(frame, GrpcFraming.PREFIX_BYTES, length),
          type.getDescriptorForType(),
          allowance,
          GrpcEncoding::rejectUnknown);
      return type.getParserForType().parseFrom(frame, GrpcFraming.PREFIX_BYTES, length);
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
      frame.write(prefix(MESSAGE, message.getSerializedSize()).getBytes());
      message.writeTo(frame);
    }
  }

  private static Buffer prefix(byte kind, int length) {
    return Buffer.buffer(GrpcFraming.PREFIX_BYTES).appendByte(kind).appendInt(length);
  }

  private Buffer trailers(byte[] lines) {
    Buffer frame = prefix(TRAILERS, lines.length).appendBytes(lines);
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
    return end(response, Map.of("grpc-status", "0"));
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, CallFailure failure) {
    Failure details = failure.toMessage();
    Map<String, String> status = new TreeMap<>();
    status.put("grpc-status", String.valueOf(failure.reason().grpcStatus.code));
    status.put("grpc-message", GrpcFraming.percentEncoded(details.getMessage()));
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
    if (!response.headWritten()) {
      response.putHeader("content-type", contentType).headers().addAll(status);
      return response.end();
    }
    if (this == NATIVE) {
      response.trailers().addAll(status);
      return response.end();
    }
    var lines = new StringBuilder();
    status.forEach((name, value) -> lines.append(name).append(':').append(value).append("\r\n"));
    return response.end(trailers(lines.toString().getBytes(StandardCharsets.US_ASCII)));
  }
}
