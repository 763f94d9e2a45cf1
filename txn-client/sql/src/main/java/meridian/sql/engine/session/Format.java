package meridian.sql.engine.session;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.json.JsonType;
import meridian.sql.engine.json.JsonbType;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The forms in which a client sends and receives values.
public enum Format {
  TEXT,
  BINARY;

  public int code() {
    return this == TEXT ? 0 : 1;
  }

  public @Nullable Object decode(
      byte @Nullable [] bytes,
      Type<?> declared,
      int modifier,
      ClientEncoding encoding,
      Context context) {
    Type<Object> type = declared.erased();
    if (bytes == null) {
      type.check(null, context);
      return null;
    }
    if (this == TEXT) {
      return type.parse(
          TextType.decode(ByteBuffer.wrap(encoding.toUtf8(bytes))), modifier, context);
    }
    Object value =
        type.fromBinary(
            encoding.isUtf8() ? bytes : converted(bytes, type, encoding::toUtf8), context);
    return modifier == NO_MODIFIER ? value : type.fit(value, modifier, false);
  }

  public byte[] encode(Object value, Type<?> type, ClientEncoding encoding, Context context) {
    if (this == TEXT) {
      return encoding.encode(type.erased().format(value, context));
    }
    byte[] bytes = type.erased().toBinary(value, context);
    return encoding.isUtf8() ? bytes : converted(bytes, type, encoding::fromUtf8);
  }

  /// Converts the texts within a binary value to another encoding.
  private static byte[] converted(byte[] bytes, Type<?> type, UnaryOperator<byte[]> conversion) {
    return switch (type.base()) {
      case ArrayType array -> convertedElements(bytes, array.element(), conversion);
      case JsonType _, JsonbType _ -> conversion.apply(bytes);
      case RecordType _ ->
          throw SqlError.unsupported(
              "a binary record in this client_encoding", "use UTF8, or the text format");
      case Type<?> other ->
          other.category() == Category.STRING || other.category() == Category.ENUM
              ? conversion.apply(bytes)
              : bytes;
    };
  }

  private static byte[] convertedElements(
      byte[] array, Type<?> element, UnaryOperator<byte[]> conversion) {
    var in = ByteBuffer.wrap(array);
    var out = new ByteArrayOutputStream();
    try {
      // The header has three numbers, and two for each dimension.
      out.writeBytes(take(in, (3 + 2L * in.duplicate().getInt()) * Integer.BYTES));
      while (in.hasRemaining()) {
        int length = in.getInt();
        byte[] item = length == -1 ? new byte[0] : converted(take(in, length), element, conversion);
        out.writeBytes(
            ByteBuffer.allocate(Integer.BYTES).putInt(length == -1 ? -1 : item.length).array());
        out.writeBytes(item);
      }
    } catch (BufferUnderflowException truncated) {
      throw SqlState.PROTOCOL_VIOLATION.error("insufficient data left in message");
    }
    return out.toByteArray();
  }

  private static byte[] take(ByteBuffer in, long count) {
    if (count < 0 || count > in.remaining()) {
      throw new BufferUnderflowException();
    }
    var bytes = new byte[(int) count];
    in.get(bytes);
    return bytes;
  }
}
