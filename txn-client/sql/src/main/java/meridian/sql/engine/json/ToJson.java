package meridian.sql.engine.json;

import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.time.TimestampType;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Converts values of any type to JSON. Arrays become arrays, records become objects, and a scalar
/// that is neither a boolean nor a finite number becomes a string.
public final class ToJson {
  private ToJson() {}

  public static Jsonb tree(@Nullable Object value, Type<Object> type, Context context) {
    return switch (value) {
      case null -> Jsonb.NULL;
      case Jsonb tree -> tree;
      case Boolean truth -> truth ? Jsonb.TRUE : Jsonb.FALSE;
      case JsonText _, ArrayValue _, RecordValue _ -> Jsonb.parse(text(value, type, "", context));
      default -> {
        String text = scalar(value, type, context);
        yield isNumber(value, type) ? Jsonb.number(text) : new Jsonb.Text(text);
      }
    };
  }

  /// @param lineBreak what follows each comma of the outermost array or object
  public static String text(
      @Nullable Object value, Type<Object> type, String lineBreak, Context context) {
    var out = new StringBuilder();
    append(out, value, type, "," + lineBreak, context);
    return out.toString();
  }

  /// Returns the key of an object that a value stands for.
  public static String key(Object value, Type<Object> type, Context context) {
    if (value instanceof Json || value instanceof ArrayValue || value instanceof RecordValue) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "key value must be scalar, not array, composite, or json");
    }
    return value instanceof Boolean ? value.toString() : scalar(value, type, context);
  }

  private static void append(
      StringBuilder out, @Nullable Object value, Type<Object> type, String comma, Context context) {
    switch (value) {
      case null -> out.append("null");
      case Boolean _, Json<?> _ -> out.append(value);
      case ArrayValue array -> {
        Type<?> base = type.base();
        appendArray(
            out,
            array.dimensions(),
            array.elements(),
            ((ArrayType) base).element(),
            comma,
            context);
      }
      case RecordValue record -> {
        out.append('{');
        for (int i = 0; i < record.size(); i++) {
          quote(out.append(i == 0 ? "" : comma), record.fields().get(i).name()).append(':');
          append(out, record.values().get(i), record.type(i), ",", context);
        }
        out.append('}');
      }
      default -> {
        if (isNumber(value, type)) {
          out.append(scalar(value, type, context));
        } else {
          quote(out, scalar(value, type, context));
        }
      }
    }
    TextType.checkLength(out.length());
  }

  private static void appendArray(
      StringBuilder out,
      List<ArrayValue.Dimension> dimensions,
      List<@Nullable Object> elements,
      Type<Object> type,
      String comma,
      Context context) {
    out.append('[');
    int stride = dimensions.isEmpty() ? 1 : elements.size() / dimensions.getFirst().length();
    for (int i = 0; i < elements.size(); i += stride) {
      out.append(i == 0 ? "" : comma);
      if (dimensions.size() == 1) {
        append(out, elements.get(i), type, ",", context);
      } else {
        appendArray(
            out,
            dimensions.subList(1, dimensions.size()),
            elements.subList(i, i + stride),
            type,
            ",",
            context);
      }
    }
    out.append(']');
  }

  private static boolean isNumber(Object value, Type<Object> type) {
    Type<?> base = type.base();
    return (base instanceof IntegerType || base instanceof FloatType || base instanceof NumericType)
        && (value instanceof BigDecimal || Double.isFinite(((Number) value).doubleValue()));
  }

  private static String scalar(Object value, Type<Object> type, Context context) {
    Type<?> base = type.base();
    return base instanceof TimestampType timestamps
        ? timestamps.formatForJson((Timestamp) value, context)
        : type.format(value, context);
  }

  /// Appends a string. Only quotes, backslashes and control characters are escaped.
  public static StringBuilder quote(StringBuilder out, String content) {
    out.append('"');
    int plain = 0;
    for (int i = 0; i < content.length(); i++) {
      char c = content.charAt(i);
      if (c < ' ' || c == '"' || c == '\\') {
        int known = "\"\\\b\f\n\r\t".indexOf(c);
        out.append(content, plain, i).append('\\');
        out.append(known >= 0 ? "\"\\bfnrt".charAt(known) : "u" + HexFormat.of().toHexDigits(c));
        plain = i + 1;
      }
    }
    return out.append(content, plain, content.length()).append('"');
  }
}
