package meridian.gateway.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/// Prints messages in protobuf's JSON mapping.
///
/// @param names gives the name under which a field appears
public record JsonWriter(
    Function<FieldDescriptor, String> names, BiPredicate<Message, FieldDescriptor> isPrinted) {
  /// By default, Jackson would keep buffers for each thread, and so for each open watch.
  private static final JsonFactory JSON =
      JsonFactory.builder().recyclerPool(JsonRecyclerPools.sharedBoundedPool()).build();

  /// Writes a message as one line, and closes `out`.
  ///
  /// @param envelope the name of the only field of an object that encloses the message
  public void write(Message message, Optional<String> envelope, OutputStream out)
      throws IOException {
    try (JsonGenerator json =
        JSON.createGenerator(
            ObjectWriteContext.empty(), new OutputStreamWriter(out, StandardCharsets.UTF_8))) {
      envelope.ifPresent(name -> json.writeStartObject().writeName(name));
      writeMessage(json, message);
      envelope.ifPresent(_ -> json.writeEndObject());
      json.writeRaw('\n');
    } catch (JacksonIOException unwritable) {
      throw unwritable.getCause();
    }
  }

  private void writeMessage(JsonGenerator json, Message message) {
    json.writeStartObject();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (isPrinted.test(message, field)) {
        json.writeName(names.apply(field));
        if (field.isMapField()) {
          writeMap(json, (List<?>) message.getField(field));
        } else {
          writeValue(json, message.getField(field));
        }
      }
    }
    json.writeEndObject();
  }

  private void writeMap(JsonGenerator json, List<?> entries) {
    json.writeStartObject();
    for (Object each : entries) {
      var entry = (MapEntry<?, ?>) each;
      json.writeName((String) entry.getKey());
      writeValue(json, entry.getValue());
    }
    json.writeEndObject();
  }

  private void writeValue(JsonGenerator json, Object content) {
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
      case EnumValueDescriptor constant -> json.writeString(constant.getName());
      default -> json.writeString((String) content);
    }
  }
}
