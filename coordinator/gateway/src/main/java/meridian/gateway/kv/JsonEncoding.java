package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/// Protobuf's JSON mapping, one message per line. Fields without presence are printed even if
/// empty, so callers need no defaults.
record JsonEncoding() implements Encoding {
  static final String SINGLE = "application/json";
  static final String STREAM = "application/x-ndjson";

  /// By default, Jackson would keep buffers for each thread, and so for each open watch.
  private static final JsonFactory JSON =
      JsonFactory.builder().recyclerPool(JsonRecyclerPools.sharedBoundedPool()).build();

  @Override
  public Message decode(byte[] body, Message type, CallMemoryBudget allowance) {
    return JsonReader.read(body, type, allowance);
  }

  @Override
  public String contentType(boolean isStream) {
    return isStream ? STREAM : SINGLE;
  }

  @Override
  public void encode(Message message, OutputStream out) throws IOException {
    try (JsonGenerator json =
        JSON.createGenerator(
            ObjectWriteContext.empty(), new OutputStreamWriter(out, StandardCharsets.UTF_8))) {
      writeMessage(json, message);
      json.writeRaw('\n');
    } catch (JacksonIOException unwritable) {
      throw unwritable.getCause();
    }
  }

  @Override
  public Future<Void> finish(HttpServerResponse response, Buffer rest) {
    if (!response.headWritten()) {
      response.putHeader("content-type", SINGLE);
    }
    return response.end(rest);
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, CallFailure failure) {
    Buffer body = line(JsonObject.of("error", encode(failure.toMessage()).toJsonObject()));
    if (response.headWritten()) {
      return response.end(body);
    }
    if (failure.reason() == FailureReason.UNAUTHENTICATED) {
      response.putHeader("www-authenticate", "Basic realm=\"meridian\", charset=\"UTF-8\"");
    }
    return finish(response.setStatusCode(failure.reason().httpStatus), body);
  }

  static Buffer line(JsonObject object) {
    return Buffer.buffer(object.encode() + "\n");
  }

  private static void writeMessage(JsonGenerator json, Message message) {
    json.writeStartObject();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (isPrinted(message, field)) {
        json.writeName(field.getJsonName());
        if (field.isMapField()) {
          writeMap(json, (List<?>) message.getField(field));
        } else {
          writeValue(json, message.getField(field));
        }
      }
    }
    json.writeEndObject();
  }

  private static boolean isPrinted(Message message, FieldDescriptor field) {
    if (field.isRepeated()) {
      return !MessageFields.isAlternativeForm(field) || message.getRepeatedFieldCount(field) > 0;
    }
    return !field.hasPresence() || message.hasField(field);
  }

  private static void writeMap(JsonGenerator json, List<?> entries) {
    json.writeStartObject();
    for (Object each : entries) {
      var entry = (MapEntry<?, ?>) each;
      json.writeName((String) entry.getKey());
      writeValue(json, entry.getValue());
    }
    json.writeEndObject();
  }

  private static void writeValue(JsonGenerator json, Object content) {
    switch (content) {
      case Message message -> writeMessage(json, message);
      case List<?> list -> {
        json.writeStartArray();
        for (Object element : list) {
          writeValue(json, element);
        }
        json.writeEndArray();
      }
      case ByteString bytes -> json.writeBinary(bytes.newInput(), bytes.size());
      case Long number -> json.writeString(number.toString()); // JavaScript rounds large numbers
      case Integer number -> json.writeNumber(number);
      case Boolean truth -> json.writeBoolean(truth);
      default -> json.writeString((String) content);
    }
  }
}
