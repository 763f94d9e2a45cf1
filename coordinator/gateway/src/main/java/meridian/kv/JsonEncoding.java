package meridian.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;

/// Protobuf's JSON mapping, one message per line. Fields without presence are printed even if
/// empty, so callers need no defaults.
record JsonEncoding() implements Encoding {
  static final String SINGLE = "application/json";
  static final String STREAM = "application/x-ndjson";

  @Override
  public Message decode(byte[] body, Message type, Allowance allowance) {
    return JsonReader.read(body, type, allowance);
  }

  @Override
  public Buffer encode(Message message) {
    return line(object(message));
  }

  @Override
  public Future<Void> send(HttpServerResponse response, Buffer message) {
    if (!response.headWritten()) {
      response.setChunked(true).putHeader("content-type", STREAM);
    }
    return response.write(message);
  }

  @Override
  public Future<Void> finish(HttpServerResponse response, Buffer message) {
    return response.putHeader("content-type", SINGLE).end(message);
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, CallFailure failure) {
    Buffer body = line(JsonObject.of("error", object(failure.toMessage())));
    if (response.headWritten()) {
      return response.end(body);
    }
    if (failure.reason() == Reason.UNAUTHENTICATED) {
      response.putHeader("www-authenticate", "Basic realm=\"meridian\", charset=\"UTF-8\"");
    }
    return finish(response.setStatusCode(failure.reason().httpStatus), body);
  }

  static Buffer line(JsonObject object) {
    return Buffer.buffer(object.encode() + "\n");
  }

  private static JsonObject object(Message message) {
    var object = new JsonObject();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (isPrinted(message, field)) {
        Object content = message.getField(field);
        object.put(
            field.getJsonName(), field.isMapField() ? map((List<?>) content) : value(content));
      }
    }
    return object;
  }

  private static boolean isPrinted(Message message, FieldDescriptor field) {
    if (field.isRepeated()) {
      return !Fields.isAlternativeForm(field) || message.getRepeatedFieldCount(field) > 0;
    }
    return !field.hasPresence() || message.hasField(field);
  }

  private static JsonObject map(List<?> entries) {
    var object = new JsonObject();
    for (Object each : entries) {
      var entry = (MapEntry<?, ?>) each;
      object.put((String) entry.getKey(), value(entry.getValue()));
    }
    return object;
  }

  private static Object value(Object content) {
    return switch (content) {
      case Message message -> object(message);
      case List<?> list -> new JsonArray(list.stream().map(JsonEncoding::value).toList());
      case ByteString bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray());
      case Long number -> number.toString(); // JavaScript would round a number
      default -> content;
    };
  }
}
