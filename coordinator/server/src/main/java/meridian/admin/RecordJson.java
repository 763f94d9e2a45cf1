package meridian.admin;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.exc.InvalidNullException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/// Converts between the records of this package and JSON.
///
/// So that different releases interoperate, unknown fields are ignored, and a missing field reads
/// as empty, zero or false. An empty `Optional` is omitted. No value is coerced to another type.
public final class RecordJson {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .changeDefaultPropertyInclusion(all -> all.withValueInclusion(Include.NON_ABSENT))
          .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.FAIL))
          .addModule(EmptyRecords.module())
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .withCoercionConfig(
              LogicalType.Textual,
              text ->
                  text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .addMixIn(JsonObject.class, AsMap.class)
          .addMixIn(JsonArray.class, AsList.class)
          .build();

  /// Tells Jackson that Vert.x's `JsonObject` stands for its map.
  private abstract static class AsMap {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    AsMap(Map<String, Object> unused) {}

    @JsonValue
    abstract Map<String, Object> getMap();
  }

  /// Tells Jackson that Vert.x's `JsonArray` stands for its list.
  private interface AsList {
    @JsonValue
    List<?> getList();
  }

  private RecordJson() {}

  /// Returns a record, list or map as indented JSON.
  public static String pretty(Object value) {
    return Json.encodePrettily(MAPPER.convertValue(value, Object.class));
  }

  public static JsonObject write(Object record) {
    return MAPPER.convertValue(record, JsonObject.class);
  }

  /// @throws IllegalArgumentException if the text is not JSON of that type
  static <T> T parse(Class<T> type, String text) {
    try {
      Object value = Json.decodeValue(text);
      if (!type.isInstance(value)) {
        throw new IllegalArgumentException(wrongType("the body", type));
      }
      return type.cast(value);
    } catch (DecodeException malformed) {
      throw new IllegalArgumentException("the body is not valid JSON", malformed);
    }
  }

  /// @throws IllegalArgumentException if a field has the wrong type or is out of range
  static <T> T read(Class<T> type, Object value) {
    if (!(value instanceof JsonObject)) {
      throw new IllegalArgumentException(wrongType(type.getSimpleName(), JsonObject.class));
    }
    try {
      return MAPPER.convertValue(value, type);
    } catch (JacksonException wrong) {
      // Jackson's message would quote the value, which may be a password.
      String field =
          wrong.getPath().reversed().stream()
              .map(JacksonException.Reference::getPropertyName)
              .filter(Objects::nonNull)
              .findFirst()
              .orElse("a field");
      throw new IllegalArgumentException(
          wrong instanceof MismatchedInputException mismatch
                  && !(wrong instanceof InvalidNullException)
                  && mismatch.getTargetType() != null
              ? wrongType(field, mismatch.getTargetType())
              : field + " has an invalid value",
          wrong);
    }
  }

  private static String wrongType(String name, Class<?> expected) {
    String kind =
        Iterable.class.isAssignableFrom(expected) && expected != JsonObject.class
            ? "array"
            : expected.getSimpleName().replace("Json", "").toLowerCase(Locale.ROOT);
    return "%s has the wrong type: expected %s".formatted(name, kind);
  }

  /// Returns the name of a field in JSON and in a query.
  static String name(RecordComponent field) {
    JsonProperty name = field.getAccessor().getAnnotation(JsonProperty.class);
    return name == null ? field.getName() : name.value();
  }
}
