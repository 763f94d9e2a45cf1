package meridian.gateway.http;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.ObjIntConsumer;

/// The parts of gRPC's wire format that do not depend on a service.
public final class GrpcFraming {
  /// Each message follows a byte of flags, and its length.
  public static final int PREFIX_BYTES = 5;

  public static final int DEPTH_MAX = 300;

  private GrpcFraming() {}

  /// Charges a message's fields to the memory budget before it is parsed.
  ///
  /// @param onUnknown gets the type and the number of each unknown field
  public static void inspect(
      CodedInputStream in,
      Descriptor type,
      CallMemoryBudget allowance,
      ObjIntConsumer<Descriptor> onUnknown)
      throws IOException {
    inspect(in, type, allowance, onUnknown, 0);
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

  /// Percent-encodes a gRPC status message. Punctuation stays unencoded, because grpc-js would not
  /// decode it.
  public static String percentEncoded(String message) {
    var encoded = new StringBuilder();
    for (byte b : message.getBytes(StandardCharsets.UTF_8)) {
      encoded.append(
          b > ' ' && b <= '~' && b != '%' ? Character.toString(b) : "%%%02X".formatted(b));
    }
    return encoded.toString();
  }
}
