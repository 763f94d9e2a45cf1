package meridian.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import org.jspecify.annotations.Nullable;

/// Writes an event as one line of a history.
final class EventWriter {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .characterEscapes(new Escapes())
          .build();

  /// Matches an integer in canonical form, of at most 18 characters.
  private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,17}|-[1-9][0-9]{0,16}");

  private final JsonGenerator out;

  private EventWriter(JsonGenerator out) {
    this.out = out;
  }

  static String line(Event event) {
    var text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      new EventWriter(out).event(event);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return text.toString();
  }

  private void event(Event event) throws IOException {
    out.writeStartObject();
    out.writeNumberField("session", event.session());
    out.writeStringField("txn", event.txn().toString());
    out.writeNumberField("invoke", event.invokeMicros());
    if (event.completeMicros().isPresent()) {
      out.writeNumberField("complete", event.completeMicros().getAsLong());
    } else {
      out.writeNullField("complete");
    }
    out.writeStringField("outcome", event.outcome().name().toLowerCase(Locale.ROOT));
    if (event.ts().isPresent()) {
      out.writeStringField("ts", hex(event.ts().get()));
    }
    out.writeStringField("level", event.level());
    out.writeArrayFieldStart("ops");
    for (Op op : event.ops()) {
      out.writeStartArray();
      operation(op);
      out.writeEndArray();
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  private void operation(Op op) throws IOException {
    switch (op) {
      case Op.Read read -> {
        out.writeString("read");
        row(read);
      }
      case Op.Scan scan -> {
        range("scan", scan.range());
        out.writeStartArray();
        for (Op.Read read : scan.rows()) {
          out.writeStartArray();
          row(read);
          out.writeEndArray();
        }
        out.writeEndArray();
      }
      case Op.DeleteRange deletion -> range("delete-range", deletion.range());
      case Op.Write write -> {
        begin("write", write.key());
        value(write.value());
      }
      case Op.Append append -> {
        begin("append", append.key());
        value(Optional.of(append.value()));
      }
      case Op.ReadList read -> {
        begin("read", read.key());
        out.writeStartArray();
        for (String element : read.values()) {
          value(Optional.of(element));
        }
        out.writeEndArray();
      }
    }
  }

  private void begin(String kind, String key) throws IOException {
    out.writeString(kind);
    out.writeString(key);
  }

  private void range(String kind, KeyRange range) throws IOException {
    begin(kind, Names.of(range.start()));
    out.writeString(range.end().map(Names::of).orElse(null));
  }

  private void row(Op.Read read) throws IOException {
    out.writeString(read.key());
    value(read.value());
    if (read.version().isPresent()) {
      out.writeString(hex(read.version().get()));
    }
  }

  /// Writes a number if the text is an integer, `null` if it is absent, and otherwise a string.
  private void value(Optional<String> value) throws IOException {
    if (value.filter(NUMBER.asMatchPredicate()).isPresent()) {
      out.writeNumber(value.get());
    } else {
      out.writeString(value.orElse(null));
    }
  }

  private static String hex(Timestamp timestamp) {
    return Long.toHexString(timestamp.packed());
  }

  /// Writes control characters other than the line feed by their numbers, and also surrogates,
  /// because UTF-8 cannot represent an unpaired one.
  private static final class Escapes extends CharacterEscapes {
    private final int[] codes = standardAsciiEscapesForJSON();

    Escapes() {
      "\b\t\f\r".chars().forEach(character -> codes[character] = ESCAPE_STANDARD);
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      return Character.isSurrogate((char) character)
          ? new SerializedString("\\u%04x".formatted(character))
          : null;
    }
  }
}
