package meridian.admin;

import io.vertx.core.MultiMap;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/// Converts between query parameters and the fields of a request. A parameter is required unless it
/// is an `Optional`, a list or a flag.
final class QueryParameters {
  /// A boolean parameter that is true if present. A value, if given, must mean true.
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  @interface Flag {}

  private QueryParameters() {}

  static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  static String write(Class<?> type, JsonObject fields) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (RecordComponent field : type.getRecordComponents()) {
      String name = RecordJson.name(field);
      if (field.isAnnotationPresent(Flag.class)) {
        if (fields.getBoolean(name)) {
          query.add(name);
        }
      } else if (fields.containsKey(name)) {
        Object value = fields.getValue(name);
        JsonArray values = value instanceof JsonArray list ? list : JsonArray.of(value);
        values.forEach(each -> query.add(name + "=" + escape(each.toString())));
      }
    }
    return query.toString();
  }

  static JsonObject read(Class<?> type, List<String> names, MultiMap query) {
    JsonObject fields = new JsonObject();
    for (RecordComponent field : type.getRecordComponents()) {
      String name = RecordJson.name(field);
      boolean isOptional = field.getType() == Optional.class;
      if (field.isAnnotationPresent(Flag.class)) {
        fields.put(name, flag(name, query));
      } else if (field.getType() == List.class) {
        fields.put(name, new JsonArray(query.getAll(name)));
      } else if (query.contains(name)) {
        Type scalar =
            field.getGenericType() instanceof ParameterizedType optional
                ? optional.getActualTypeArguments()[0]
                : field.getType();
        fields.put(name, scalar(scalar, name, query.get(name)));
      } else if (!isOptional && names.contains(name)) {
        throw Request.missing(name);
      }
    }
    return fields;
  }

  private static boolean flag(String name, MultiMap query) {
    if (query.getAll(name).stream().anyMatch(text -> !text.matches("(?i)(true|yes|on|1)?"))) {
      throw new IllegalArgumentException("'%s' is a flag: omit it to turn it off".formatted(name));
    }
    return query.contains(name);
  }

  private static boolean bool(String name, String text) {
    if (!text.matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          "'%s' must be true or false, not '%s'".formatted(name, text));
    }
    return Boolean.parseBoolean(text);
  }

  private static long nonNegative(String text) {
    long value = Long.parseLong(text);
    if (value < 0) {
      throw new NumberFormatException(text);
    }
    return value;
  }

  private static Object scalar(Type type, String name, String text) {
    try {
      return switch (type.getTypeName()) {
        case "boolean", "java.lang.Boolean" -> bool(name, text);
        case "int", "java.lang.Integer" -> Integer.valueOf(text);
        case "long", "java.lang.Long" -> nonNegative(text);
        default -> text;
      };
    } catch (NumberFormatException malformed) {
      throw new IllegalArgumentException(
          "'%s' is not a valid number for '%s'".formatted(text, name), malformed);
    }
  }
}
