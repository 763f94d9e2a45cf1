package meridian.gateway.etcd.port;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.JsonReader;
import meridian.gateway.http.JsonWriter;

/// The JSON of etcd's `/v3` routes. Fields keep their names from the `.proto` files, and those with
/// default values are omitted. A stream has one line for each response or error.
record JsonFormat(boolean isStream) implements WireFormat {
  private static final JsonWriter WRITER =
      new JsonWriter(
          FieldDescriptor::getName,
          (message, field) ->
              field.isRepeated()
                  ? message.getRepeatedFieldCount(field) > 0
                  : message.hasField(field));

  /// Names and base64 enlarge a message, and the buffer grows by doubling.
  private static final int EXPANSION = 4;

  @Override
  public Message decode(byte[] body, Message type, CallMemoryBudget memory) {
    List<Message> requests = decodeAll(body, type, memory);
    return requests.isEmpty() ? type : requests.getFirst();
  }

  List<Message> decodeAll(byte[] body, Message type, CallMemoryBudget memory) {
    List<Message> requests = JsonReader.readAll(body, type, memory, JsonReader.Extras.IGNORED);
    requests.forEach(request -> GrpcFormat.requireSize(request.getSerializedSize()));
    return requests;
  }

  @Override
  public long encodingBytes(Message response) {
    return (long) EXPANSION * response.getSerializedSize();
  }

  @Override
  public byte[] encode(Message response) {
    var out = new ByteArrayOutputStream();
    try {
      WRITER.write(response, isStream ? Optional.of("result") : Optional.empty(), out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return out.toByteArray();
  }

  @Override
  public void begin(HttpServerResponse response) {
    response.setChunked(true).putHeader("content-type", "application/json");
  }

  @Override
  public Future<Void> succeed(HttpServerResponse response) {
    return response.end();
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, EtcdException failure) {
    int code = failure.status().code;
    int http = httpStatus(failure);
    JsonObject body =
        isStream
            ? JsonObject.of(
                "error",
                JsonObject.of(
                    "grpc_code",
                    code,
                    "http_code",
                    http,
                    "message",
                    failure.text(),
                    "http_status",
                    HttpResponseStatus.valueOf(http).reasonPhrase()))
            : JsonObject.of("error", failure.text(), "code", code, "message", failure.text());
    if (!response.headWritten()) {
      begin(response.setStatusCode(http));
    }
    return response.end(body.encode() + "\n");
  }

  private static int httpStatus(EtcdException failure) {
    return switch (failure.status()) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case CANCELLED -> 408;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }
}
