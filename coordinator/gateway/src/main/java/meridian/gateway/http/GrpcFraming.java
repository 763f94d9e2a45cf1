package meridian.gateway.http;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/// The parts of gRPC's wire format that do not depend on a service, for all of a gateway's ports.
/// Vert.x's gRPC server buffers unfinished messages where no budget can count them, and parses them
/// before their fields are counted.
public final class GrpcFraming {
  /// Each message follows a byte of flags, and its length.
  public static final int PREFIX_BYTES = 5;

  public static final String CONTENT_TYPE = "application/grpc";
  public static final byte UNCOMPRESSED = 0;
  public static final Map<String, String> SUCCESS = Map.of("grpc-status", "0");

  /// The most levels of messages that any port accepts.
  public static final int DEPTH_MAX = 300;

  private GrpcFraming() {}

  /// Returns the prefix of a message.
  public static byte[] prefix(byte flags, int length) {
    return ByteBuffer.allocate(PREFIX_BYTES).put(flags).putInt(length).array();
  }

  /// Whether a request's body is exactly one prefix and its message.
  public static boolean isOneMessage(byte[] frame) {
    return frame.length >= PREFIX_BYTES
        && ByteBuffer.wrap(frame).getInt(1) == frame.length - PREFIX_BYTES;
  }

  public static boolean isUncompressed(byte[] frame) {
    return frame[0] == UNCOMPRESSED;
  }

  /// Parses the only message of a frame, after charging its fields to the memory budget.
  ///
  /// @param depthMax at most [#DEPTH_MAX]
  /// @param onUnknown gets the type and the number of each unknown field
  public static Message parse(
      byte[] frame,
      Message type,
      int depthMax,
      CallMemoryBudget allowance,
      ObjIntConsumer<Descriptor> onUnknown)
      throws IOException {
    inspect(input(frame), type.getDescriptorForType(), allowance, onUnknown, 0);
    CodedInputStream in = input(frame);
    in.setRecursionLimit(depthMax);
    return type.getParserForType().parseFrom(in);
  }

  private static CodedInputStream input(byte[] frame) {
    return CodedInputStream.newInstance(frame, PREFIX_BYTES, frame.length - PREFIX_BYTES);
  }

  private static void inspect(
      CodedInputStream in,
      Descriptor type,
      CallMemoryBudget allowance,
      ObjIntConsumer<Descriptor> onUnknown,
      int depth)
      throws IOException {
    if (depth > DEPTH_MAX) {
      throw new IOException("it has more than " + DEPTH_MAX + " levels");
    }
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      allowance.chargeField();
      int number = WireFormat.getTagFieldNumber(tag);
      FieldDescriptor field = type.findFieldByNumber(number);
      if (field == null || field.getLiteType().getWireType() != WireFormat.getTagWireType(tag)) {
        onUnknown.accept(type, number);
        in.skipField(tag);
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        int outer = in.pushLimit(in.readRawVarint32());
        inspect(in, field.getMessageType(), allowance, onUnknown, depth + 1);
        in.popLimit(outer);
      } else {
        in.skipField(tag);
      }
    }
  }

  /// Returns the status of a failed call.
  public static Map<String, String> failure(GrpcStatus status, String message) {
    return Map.of(
        "grpc-status", String.valueOf(status.code), "grpc-message", percentEncoded(message));
  }

  /// Ends a call with its status: in the trailers, or in the headers if no message has been sent.
  public static Future<Void> end(
      HttpServerResponse response, String contentType, Map<String, String> status) {
    MultiMap fields =
        response.headWritten()
            ? response.trailers()
            : response.putHeader("content-type", contentType).headers();
    fields.addAll(status);
    return response.end();
  }

  /// Percent-encodes a gRPC status message. Punctuation stays unencoded, because grpc-js would not
  /// decode it.
  private static String percentEncoded(String message) {
    var encoded = new StringBuilder();
    for (byte b : message.getBytes(StandardCharsets.UTF_8)) {
      encoded.append(
          b > ' ' && b <= '~' && b != '%' ? Character.toString(b) : "%%%02X".formatted(b));
    }
    return encoded.toString();
  }
}
