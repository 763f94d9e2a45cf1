package meridian.gateway.etcd.port;

import static meridian.gateway.http.GrpcFraming.PREFIX_BYTES;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.GrpcFraming;

/// gRPC, with the errors of etcd's gRPC library.
record GrpcFormat() implements WireFormat {
  static final String CONTENT_TYPE = "application/grpc";

  /// etcd's limit for any request.
  static final int MESSAGE_BYTES_MAX = 2 << 20;

  @Override
  public Message decode(byte[] frame, Message type, CallMemoryBudget memory) {
    int length = frame.length - PREFIX_BYTES;
    if (length < 0 || ByteBuffer.wrap(frame).getInt(1) != length) {
      throw new EtcdException(GrpcStatus.INTERNAL, "grpc: expected exactly one message");
    }
    if (frame[0] != 0) {
      throw new EtcdException(GrpcStatus.UNIMPLEMENTED, "grpc: messages must be uncompressed");
    }
    requireSize(length);
    try {
      // Like etcd, ignore the fields of later releases.
      GrpcFraming.inspect(input(frame), type.getDescriptorForType(), memory, (_, _) -> {});
      return type.getParserForType().parseFrom(input(frame));
    } catch (IOException malformed) {
      throw new EtcdException(
          GrpcStatus.INTERNAL, "grpc: error unmarshalling request: " + malformed.getMessage());
    }
  }

  static void requireSize(int bytes) {
    if (bytes > MESSAGE_BYTES_MAX) {
      throw new EtcdException(
          GrpcStatus.RESOURCE_EXHAUSTED,
          "grpc: received message larger than max (%d vs. %d)".formatted(bytes, MESSAGE_BYTES_MAX));
    }
  }

  private static CodedInputStream input(byte[] frame) {
    var in = CodedInputStream.newInstance(frame, PREFIX_BYTES, frame.length - PREFIX_BYTES);
    in.setRecursionLimit(GrpcFraming.DEPTH_MAX);
    return in;
  }

  @Override
  public long encodingBytes(Message response) {
    return response.getSerializedSize();
  }

  @Override
  public byte[] encode(Message response) {
    int length = response.getSerializedSize();
    byte[] frame = new byte[PREFIX_BYTES + length];
    ByteBuffer.wrap(frame).putInt(1, length);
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
    status(response).set("grpc-status", "0");
    return response.end();
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, EtcdException failure) {
    status(response)
        .set("grpc-status", String.valueOf(failure.status().code))
        .set("grpc-message", GrpcFraming.percentEncoded(failure.text()));
    return response.end();
  }

  private static MultiMap status(HttpServerResponse response) {
    return response.headWritten()
        ? response.trailers()
        : response.putHeader("content-type", CONTENT_TYPE).headers();
  }
}
