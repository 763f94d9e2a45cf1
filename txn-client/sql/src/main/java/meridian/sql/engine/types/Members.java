package meridian.sql.engine.types;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What the elements of arrays and the fields of records have in common.
public final class Members {
  private Members() {}

  /// Compares members. NULL equals NULL, and is above every value.
  public static int compare(Type<Object> type, @Nullable Object left, @Nullable Object right) {
    return left == null || right == null
        ? Boolean.compare(left == null, right == null)
        : type.compare(left, right);
  }

  public static boolean equal(Type<Object> type, @Nullable Object left, @Nullable Object right) {
    return (left == null || right == null)
        ? (left == null && right == null)
        : type.equal(left, right);
  }

  public static void checkComparable(Type<?> type) {
    if (!type.isComparable()) {
      throw SqlState.UNDEFINED_FUNCTION.error(
          "could not identify a comparison function for type %s", type);
    }
  }

  static @Nullable Object parse(
      @Nullable String text, Type<?> type, int modifier, Context context) {
    if (text == null) {
      type.check(null, context);
      return null;
    }
    return type.parse(text, modifier, context);
  }

  /// Reads a binary value after its length, which is -1 for NULL.
  static @Nullable Object receive(ByteBuffer in, Type<?> type, Context context) {
    int length = in.getInt();
    if (length == -1) {
      type.check(null, context);
      return null;
    }
    if (length < 0 || length > in.remaining()) {
      throw type.invalidBinary();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return type.fromBinary(bytes, context);
  }

  /// The binary form of an array or a record.
  static final class Binary extends ByteArrayOutputStream {
    void putInt(int n) {
      writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(n).array());
    }

    void put(Type<Object> type, @Nullable Object member, Context context) {
      byte[] bytes = member == null ? new byte[0] : type.toBinary(member, context);
      putInt(member == null ? -1 : bytes.length);
      writeBytes(bytes);
    }
  }
}
