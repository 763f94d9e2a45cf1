package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import dev.meridian.v1.Part;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.TupleParser;
import meridian.model.TupleText;

/// Converts between tuple keys and their [Part] messages.
final class TupleKeys {
  private TupleKeys() {}

  static Key encode(List<?> parts) {
    return Key.tuple(parts.stream().map(Part.class::cast).map(TupleKeys::content).toArray());
  }

  /// Returns the parts of a tuple key that begins with a text or a number. Other tuples look like
  /// plain keys, and yield empty.
  static Optional<List<Part>> decode(Key key) {
    return TupleText.of(key).map(_ -> key.toTuple().stream().map(TupleKeys::part).toList());
  }

  /// Returns the parts of any key that is the exact encoding of a tuple.
  static Optional<List<Part>> decodeAny(Key key) {
    try {
      return Optional.of(key.toTuple().stream().map(TupleKeys::part).toList())
          .filter(parts -> encode(parts).equals(key));
    } catch (IllegalArgumentException noTuple) {
      return Optional.empty();
    }
  }

  private static Object content(Part part) {
    return switch (part.getTypeCase()) {
      case TEXT -> part.getText();
      case NUMBER -> part.getNumber();
      case BINARY -> part.getBinary().toByteArray();
      case BOOLEAN -> part.getBoolean();
      case UUID ->
          TupleParser.uuid(part.getUuid())
              .orElseThrow(() -> CallFailure.invalid("'" + part.getUuid() + "' is not a UUID"));
      case TYPE_NOT_SET ->
          throw CallFailure.invalid(
              "a tuple part is empty: give text, number, binary, boolean or uuid");
    };
  }

  private static Part part(Object content) {
    Part.Builder part = Part.newBuilder();
    switch (content) {
      case String text -> part.setText(text);
      case Long number -> part.setNumber(number);
      case byte[] bytes -> part.setBinary(ByteString.copyFrom(bytes));
      case Boolean flag -> part.setBoolean(flag);
      default -> part.setUuid(content.toString());
    }
    return part.build();
  }
}
