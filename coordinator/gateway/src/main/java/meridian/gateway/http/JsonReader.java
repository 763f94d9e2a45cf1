package meridian.gateway.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.model.ErrorReason;
import meridian.model.Limits;
import meridian.txn.InvalidRequest;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/// Parses protobuf's JSON mapping strictly. `JsonFormat` builds an unbounded tree first, and
/// accepts input that would change a write silently: a repeated name replaces the earlier one, and
/// an unpaired surrogate is stored as a question mark.
public final class JsonReader {
  /// What becomes of a field that is unknown, or null.
  public enum Extras {
    REJECTED,
    IGNORED
  }

  /// The length limit of a JSON string, which fits the largest value in base64. Parsing a string
  /// takes several times its size in memory.
  private static final int STRING_CHARS_MAX = 2 * Limits.VALUE_BYTES_MAX;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .recyclerPool(JsonRecyclerPools.sharedBoundedPool())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(STRING_CHARS_MAX).build())
          .build();
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,19}");

  private final JsonParser parser;
  private final CallMemoryBudget allowance;
  private final Extras extras;

  private JsonReader(JsonParser parser, CallMemoryBudget allowance, Extras extras) {
    this.extras = extras;
    this.parser = parser;
    this.allowance = allowance;
  }

  /// Reads a body of one object.
  public static Message read(byte[] body, Message type, CallMemoryBudget allowance, Extras extras) {
    return parse(
        body,
        parser -> {
          parser.nextToken();
          Message message =
              new JsonReader(parser, allowance, extras).message(type.newBuilderForType());
          if (parser.nextToken() != null) {
            throw new InvalidRequest(
                "the body continues after its JSON object: send one request at a time");
          }
          return message;
        });
  }

  /// Reads a body of any number of objects.
  public static List<Message> readAll(
      byte[] body, Message type, CallMemoryBudget allowance, Extras extras) {
    return parse(
        body,
        parser -> {
          List<Message> messages = new ArrayList<>();
          while (parser.nextToken() != null) {
            allowance.chargeField();
            messages.add(
                new JsonReader(parser, allowance, extras).message(type.newBuilderForType()));
          }
          return messages;
        });
  }

  private static <T> T parse(byte[] body, Function<JsonParser, T> reader) {
    var text =
        new InputStreamReader(new ByteArrayInputStream(body), StandardCharsets.UTF_8.newDecoder());
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
      return reader.apply(parser);
    } catch (StreamConstraintsException tooLong) {
      throw new InvalidRequest(
          ErrorReason.LIMIT_EXCEEDED,
          "a JSON string, name or number is too long, or the nesting too deep: the limit is %d bytes for a key, and %d for a value"
              .formatted(Limits.KEY_BYTES_MAX, Limits.VALUE_BYTES_MAX));
    } catch (JacksonIOException undecodable) {
      throw new InvalidRequest(
          "the body is not valid UTF-8: send bytes as base64, in fields such as binaryValue");
    } catch (UnexpectedEndOfInputException cut) {
      throw new InvalidRequest("the body is not valid JSON: it ends before its object is closed");
    } catch (JacksonException malformed) {
      throw new InvalidRequest("the body is not valid JSON: " + malformed.getOriginalMessage());
    }
  }

  private Message message(Message.Builder message) {
    expect(parser.hasToken(JsonToken.START_OBJECT), "a JSON object");
    Set<GenericDescriptor> given = new HashSet<>();
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      Descriptor type = message.getDescriptorForType();
      Optional<FieldDescriptor> known = field(type, parser.currentName());
      boolean isNull = parser.nextToken() == JsonToken.VALUE_NULL;
      if (extras == Extras.IGNORED && (known.isEmpty() || isNull)) {
        parser.skipChildren();
        continue;
      }
      FieldDescriptor field = known.orElseThrow(() -> unknownField(type));
      // Reject null, which protobuf's JSON mapping treats as an absent field. A client that sent
      // null for a precondition's token by mistake would otherwise commit unconditionally.
      expect(!isNull, "a value other than null, or no such field");
      expect(
          given.add(Objects.requireNonNullElse(field.getRealContainingOneof(), field)),
          "only one of this field and its alternatives");
      if (field.isMapField()) {
        map(message, field);
      } else if (field.isRepeated()) {
        expect(parser.hasToken(JsonToken.START_ARRAY), "an array");
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          message.addRepeatedField(field, value(message, field));
        }
      } else {
        message.setField(field, value(message, field));
      }
    }
    return message.build();
  }

  private static Optional<FieldDescriptor> field(Descriptor type, String name) {
    return type.getFields().stream()
        .filter(field -> field.getJsonName().equals(name) || field.getName().equals(name))
        .findFirst();
  }

  private InvalidRequest unknownField(Descriptor type) {
    return expected(
        "one of the fields "
            + type.getFields().stream()
                .map(FieldDescriptor::getJsonName)
                .collect(Collectors.joining(", ")));
  }

  private void map(Message.Builder message, FieldDescriptor field) {
    expect(parser.hasToken(JsonToken.START_OBJECT), "a JSON object");
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      Message.Builder entry = message.newBuilderForField(field);
      entry.setField(entry.getDescriptorForType().findFieldByName("key"), unicode());
      parser.nextToken();
      FieldDescriptor value = entry.getDescriptorForType().findFieldByName("value");
      message.addRepeatedField(field, entry.setField(value, value(entry, value)).build());
    }
  }

  private Object value(Message.Builder parent, FieldDescriptor field) {
    allowance.chargeField();
    return switch (field.getJavaType()) {
      case MESSAGE -> message(parent.newBuilderForField(field));
      case STRING -> {
        // Accept an integer for a string field, since counters and numeric arguments are decimal
        // text.
        expect(
            parser.hasToken(JsonToken.VALUE_STRING) || parser.hasToken(JsonToken.VALUE_NUMBER_INT),
            "a string");
        yield unicode();
      }
      case BYTE_STRING -> bytes();
      case LONG -> integer(Long.SIZE).longValue();
      case INT -> integer(Integer.SIZE).intValue();
      case BOOLEAN -> {
        expect(parser.currentToken().isBoolean(), "true or false");
        yield parser.getBooleanValue();
      }
      case ENUM -> constant(field.getEnumType());
      case FLOAT, DOUBLE -> throw new IllegalStateException("unsupported type of " + field);
    };
  }

  private EnumValueDescriptor constant(EnumDescriptor type) {
    if (parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
      return type.findValueByNumberCreatingIfUnknown(integer(Integer.SIZE).intValue());
    }
    return Optional.ofNullable(type.findValueByName(parser.getString()))
        .orElseThrow(() -> expected("one of " + type.getValues()));
  }

  private String unicode() {
    String text = parser.getString();
    expect(
        text.codePoints()
            .noneMatch(
                point -> point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE),
        "Unicode text without unpaired surrogates");
    return text;
  }

  private ByteString bytes() {
    expect(parser.hasToken(JsonToken.VALUE_STRING), "a base64 string");
    // Tools such as `base64` wrap their lines.
    String text = parser.getString().replace("\n", "").replace("\r", "");
    try {
      return ByteString.copyFrom(
          Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
    } catch (IllegalArgumentException malformed) {
      throw expected("a base64 string");
    }
  }

  private BigInteger integer(int bits) {
    return Optional.of(parser.getString())
        .filter(INTEGER.asMatchPredicate())
        .map(BigInteger::new)
        .filter(number -> number.bitLength() < bits)
        .orElseThrow(() -> expected("an integer of " + bits + " bits"));
  }

  private void expect(boolean holds, String what) {
    if (!holds) {
      throw expected(what);
    }
  }

  private InvalidRequest expected(String what) {
    String path = parser.streamReadContext().pathAsPointer().toString();
    return new InvalidRequest(
        (path.isEmpty() ? "the body" : path.substring(1)) + ": expected " + what);
  }
}
