package meridian.gateway.etcd.port;

import static meridian.gateway.http.GrpcFraming.CONTENT_TYPE;
import static meridian.gateway.http.GrpcFraming.PREFIX_BYTES;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.GrpcFraming;

/// gRPC, with the errors of etcd's gRPC library.
record GrpcFormat() implements WireFormat {

  /// etcd's limit for any request.
  static final int MESSAGE_BYTES_MAX = 2 << 20;

  @Override
  public Message decode(byte[] frame, Message type, CallMemoryBudget memory) {
    if (!GrpcFraming.isOneMessage(frame)) {
      throw new EtcdException(GrpcStatus.INTERNAL, "grpc: expected exactly one message");
    }
    if (!GrpcFraming.isUncompressed(frame)) {
      throw new EtcdException(GrpcStatus.UNIMPLEMENTED, "grpc: messages must be uncompressed");
    }
    requireSize(frame.length - PREFIX_BYTES);
    try {
      // Like etcd, ignore the fields of later releases.
      return GrpcFraming.parse(frame, type, GrpcFraming.DEPTH_MAX, memory, (_, _) -> {});
    } catch (IOException malformed) {
      throw new EtcdException(
          GrpcStatus.INTERNAL, "grpc: error unmarshalling request: " + malformed.getMessage());
    }
  }

  static void requireSize(int bytes) {
    if (bytes > MESSAGE_BYTES_MAX) {
      throw tooLarge(String.valueOf(bytes));
    }
  }

  static EtcdException tooLarge(String size) {
    return new EtcdException(
        GrpcStatus.RESOURCE_EXHAUSTED,
        "grpc: received message larger than max (%s vs. %d)".formatted(size, MESSAGE_BYTES_MAX));
  }

  @Override
  public long encodingBytes(Message response) {
    return response.getSerializedSize();
  }

  @Override
  public byte[] encode(Message response) {
    int length = response.getSerializedSize();
    byte[] frame =
        Arrays.copyOf(GrpcFraming.prefix(GrpcFraming.UNCOMPRESSED, length), PREFIX_BYTES + length);
    try {
      response.writeTo(CodedOutputStream.newInstance(frame, PREFIX_BYTES, length));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return frame;
  }

  @Override
  public void begin(HttpServerResponse response) {
    response.setChunked(true).putHeader("content-type", CONTENT_TYPE);
  }

  @Override
  public Future<Void> succeed(HttpServerResponse response) {
    return GrpcFraming.end(response, CONTENT_TYPE, GrpcFraming.SUCCESS);
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, EtcdException failure) {
    return GrpcFraming.end(
        response, CONTENT_TYPE, GrpcFraming.failure(failure.status(), failure.text()));
  }
}
