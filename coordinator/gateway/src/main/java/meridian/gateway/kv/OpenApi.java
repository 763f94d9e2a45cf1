package meridian.gateway.kv;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.meridian.v1.Failure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Version;

/// Describes the JSON form of the service in OpenAPI 3.0, from its protobuf descriptors.
final class OpenApi {
  static final String PATH = "/openapi.json";

  private final JsonObject schemas = new JsonObject();

  private OpenApi() {}

  static JsonObject document() {
    var api = new OpenApi();
    var paths = new JsonObject();
    for (Rpc rpc : Rpc.withJson()) {
      paths.put(rpc.jsonPath, JsonObject.of("post", api.operation(rpc)));
    }
    JsonObject schemes = JsonObject.of("basic", JsonObject.of("type", "http", "scheme", "basic"));
    return new JsonObject()
        .put("openapi", "3.0.3")
        .put("info", JsonObject.of("title", "Meridian key-value API", "version", Version.CURRENT))
        .put("security", JsonArray.of(JsonObject.of(), JsonObject.of("basic", JsonArray.of())))
        .put("paths", paths)
        .put("components", JsonObject.of("schemas", api.schemas, "securitySchemes", schemes));
  }

  private JsonObject operation(Rpc rpc) {
    String type = rpc.method.isServerStreaming() ? JsonEncoding.STREAM : JsonEncoding.SINGLE;
    JsonObject success =
        content(type, reference(rpc.method.getOutputType())).put("description", "Success.");
    String reasons =
        Stream.of(FailureReason.values())
            .map(reason -> reason.httpStatus + " " + reason)
            .collect(Collectors.joining(", "));
    JsonObject failure =
        content(
                JsonEncoding.SINGLE,
                object(JsonObject.of("error", reference(Failure.getDescriptor()))))
            .put("description", reasons);
    return new JsonObject()
        .put("operationId", rpc.method.getName())
        .put("summary", rpc.summary)
        .put(
            "requestBody",
            content(JsonEncoding.SINGLE, reference(rpc.method.getInputType()))
                .put("required", true))
        .put("responses", JsonObject.of("200", success, "default", failure));
  }

  private static JsonObject content(String type, JsonObject schema) {
    return JsonObject.of("content", JsonObject.of(type, JsonObject.of("schema", schema)));
  }

  private static JsonObject object(JsonObject properties) {
    return JsonObject.of("type", "object", "properties", properties);
  }

  private JsonObject reference(Descriptor type) {
    if (!schemas.containsKey(type.getName())) {
      var properties = new JsonObject();
      schemas.put(type.getName(), object(properties));
      type.getFields().forEach(field -> properties.put(field.getJsonName(), schema(field)));
    }
    return JsonObject.of("$ref", "#/components/schemas/" + type.getName());
  }

  private JsonObject schema(FieldDescriptor field) {
    if (field.isMapField()) {
      return JsonObject.of(
          "type",
          "object",
          "additionalProperties",
          element(field.getMessageType().findFieldByName("value")));
    }
    return field.isRepeated()
        ? JsonObject.of("type", "array", "items", element(field))
        : element(field);
  }

  private JsonObject element(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case MESSAGE -> reference(field.getMessageType());
      case STRING -> JsonObject.of("type", "string");
      case BYTE_STRING -> JsonObject.of("type", "string", "format", "byte");
      case LONG -> JsonObject.of("type", "string", "format", "int64");
      case INT -> JsonObject.of("type", "integer", "format", "int32");
      case BOOLEAN -> JsonObject.of("type", "boolean");
      case FLOAT, DOUBLE, ENUM -> throw new IllegalStateException("unsupported type of " + field);
    };
  }
}
