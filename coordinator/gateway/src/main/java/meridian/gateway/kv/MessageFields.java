package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.UnsafeByteOperations;
import dev.meridian.v1.Part;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import meridian.base.Durations;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.Limits;
import meridian.model.Value;

/// Reads and writes the fields that messages share by name, such as a key in its three forms.
final class MessageFields {
  private static final String BINARY = "binary_";
  private static final String TUPLE = "tuple_";
  private static final int ID_BYTES_MAX = 128;

  /// The fields of each message type by name. Protobuf's own lookup builds and hashes a qualified
  /// name each time.
  private static final Map<Descriptor, Map<String, FieldDescriptor>> FIELDS =
      new ConcurrentHashMap<>();

  private MessageFields() {}

  static FieldDescriptor field(MessageOrBuilder message, String name) {
    return Objects.requireNonNull(
        FIELDS.computeIfAbsent(message.getDescriptorForType(), MessageFields::byName).get(name),
        name);
  }

  private static Map<String, FieldDescriptor> byName(Descriptor type) {
    return type.getFields().stream()
        .collect(Collectors.toMap(FieldDescriptor::getName, field -> field));
  }

  static boolean isAlternativeForm(FieldDescriptor field) {
    return field.getName().startsWith(BINARY) || field.getName().startsWith(TUPLE);
  }

  static <T> Optional<T> optional(Message message, String name, Class<T> type) {
    FieldDescriptor field = field(message, name);
    boolean isSet =
        field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
    return isSet ? Optional.of(type.cast(message.getField(field))) : Optional.empty();
  }

  static Optional<String> text(Message message, String name) {
    return optional(message, name, String.class);
  }

  static Key key(Message message) {
    return key(message, "key")
        .orElseThrow(
            () -> CallFailure.invalid("a key is missing: give key, binaryKey or tupleKey"));
  }

  static Optional<Key> key(Message message, String name) {
    return either(
        name,
        bytes(message, name).map(Key::wrap),
        optional(message, TUPLE + name, List.class).map(parts -> TupleKeys.encode(parts)));
  }

  static Value value(Message message) {
    return bytes(message, "value")
        .map(Value::wrap)
        .orElseThrow(() -> CallFailure.invalid("a value is missing: give value or binaryValue"));
  }

  static Optional<byte[]> bytes(Message message, String name) {
    return either(
        name,
        text(message, name).map(text -> text.getBytes(StandardCharsets.UTF_8)),
        optional(message, BINARY + name, ByteString.class).map(ByteString::toByteArray));
  }

  private static <T> Optional<T> either(String name, Optional<T> first, Optional<T> second) {
    if (first.isPresent() && second.isPresent()) {
      throw CallFailure.invalid("the " + name + " is given in two forms: give only one");
    }
    return first.or(() -> second);
  }

  /// The keys that have the message's prefix and lie between its bounds.
  static KeyRange range(Message message) {
    var bounds = new KeyRange(key(message, "start").orElse(Key.EMPTY), key(message, "end"));
    Key prefix = key(message, "prefix").orElse(Key.EMPTY);
    Optional<String> complaint =
        Limits.complaintAbout(bounds).or(() -> Limits.complaintAboutBound(prefix));
    if (complaint.isPresent()) {
      throw CallFailure.invalid(complaint.get());
    }
    boolean isTuple = optional(message, TUPLE + "prefix", List.class).isPresent();
    KeyRange range =
        bounds.intersect(
            isTuple ? KeyRange.tuple(prefix.toTuple().toArray()) : KeyRange.prefix(prefix));
    return range.isEmpty() ? KeyRange.NONE : range;
  }

  static Duration duration(String name, String text) {
    return Durations.parse(text)
        .orElseThrow(
            () ->
                CallFailure.invalid(
                    "%s: expected a whole number with ms, s, m, h or d, such as 30s, not '%s'"
                        .formatted(name, text)));
  }

  /// Parses a duration of at most one minute.
  static Duration shortDuration(String name, String text, long millisMin) {
    Duration time = duration(name, text);
    if (time.toMillis() < millisMin || time.toMillis() > Limits.TXN_MILLIS_MAX) {
      throw CallFailure.invalid(
          "%s: expected %dms to %dms, not %s"
              .formatted(name, millisMin, Limits.TXN_MILLIS_MAX, text));
    }
    return time;
  }

  /// Checks an id that the caller has chosen.
  static String id(String name, String text) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes < 1 || bytes > ID_BYTES_MAX) {
      throw CallFailure.invalid(
          "%s: expected 1 to %d bytes, such as a UUID, not %d"
              .formatted(name, ID_BYTES_MAX, bytes));
    }
    return text;
  }

  static LeaseId lease(Message message) {
    return CallFailure.parsing("lease", () -> LeaseId.parse(text(message, "lease").orElse("")));
  }

  /// @param addsTuple whether to add the tuple form of any key that has one
  static void setKey(Message.Builder message, Key key, boolean isBinary, boolean addsTuple) {
    Optional<List<Part>> parts = isBinary ? Optional.empty() : TupleKeys.decode(key);
    if (parts.isEmpty()) {
      setBytes(message, "key", key.unsafeBytes(), isBinary);
    }
    parts
        .or(() -> addsTuple ? TupleKeys.decodeAny(key) : Optional.empty())
        .ifPresent(tuple -> message.setField(field(message, TUPLE + "key"), tuple));
  }

  /// Sets the text form if the bytes are valid UTF-8, and otherwise the binary form.
  static void setBytes(Message.Builder message, String name, byte[] content, boolean isBinary) {
    ByteString bytes = UnsafeByteOperations.unsafeWrap(content);
    if (isBinary || !bytes.isValidUtf8()) {
      message.setField(field(message, BINARY + name), bytes);
    } else {
      message.setField(field(message, name), bytes.toStringUtf8());
    }
  }
}
