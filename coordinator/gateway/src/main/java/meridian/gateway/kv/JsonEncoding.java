package meridian.gateway.kv;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.JsonReader;
import meridian.gateway.http.JsonWriter;
import meridian.txn.InvalidRequest;

/// Protobuf's JSON mapping, one message per line. Fields without presence are printed even if
/// empty, so callers need no defaults.
record JsonEncoding() implements Encoding {
  static final String SINGLE = "application/json";
  static final String STREAM = "application/x-ndjson";

  private static final JsonWriter WRITER =
      new JsonWriter(FieldDescriptor::getJsonName, JsonEncoding::isPrinted);

  @Override
  public Message decode(byte[] body, Message type, CallMemoryBudget allowance) {
    try {
      return JsonReader.read(body, type, allowance, JsonReader.Extras.REJECTED);
    } catch (InvalidRequest refused) {
      throw CallFailure.of(refused, false);
    }
  }

  @Override
  public String contentType(boolean isStream) {
    return isStream ? STREAM : SINGLE;
  }

  @Override
  public void encode(Message message, OutputStream out) throws IOException {
    WRITER.write(message, Optional.empty(), out);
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

  private static boolean isPrinted(Message message, FieldDescriptor field) {
    if (field.isRepeated()) {
      return !MessageFields.isAlternativeForm(field) || message.getRepeatedFieldCount(field) > 0;
    }
    return !field.hasPresence() || message.hasField(field);
  }
}
