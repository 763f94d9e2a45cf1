package meridian.backup.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.TextInput;
import meridian.backup.text.RowParser.Parsed;
import meridian.exit.ExitCode;
import meridian.model.Limits;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/// Reads and writes rows as JSON, one object per line.
final class JsonLines {
  private static final int BUFFER_CHARS = 64 * 1024;

  /// The maximum length of a line. It exceeds the largest row, even with every byte written as a
  /// six-character escape.
  private static final int LINE_CHARS_MAX = 8 * Limits.VALUE_BYTES_MAX;

  /// Concatenated files have one at the start of each part.
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private static final ObjectMapper JSON =
      new JsonMapper(JsonFactory.builder().rootValueSeparator("").build());

  private JsonLines() {}

  static final class Printer implements RowPrinter {
    private final JsonGenerator out;

    Printer(OutputStream to) {
      out = JSON.createGenerator(to);
    }

    @Override
    public void print(TextRow row) throws IOException {
      JacksonIo.run(() -> write(row));
    }

    private void write(TextRow row) {
      out.writeStartObject();
      out.writeStringProperty(TextRow.KEY, row.key());
      out.writeStringProperty(TextRow.VALUE, row.value());
      if (!row.hex().isEmpty()) {
        out.writeStringProperty(TextRow.HEX, row.hex());
      }
      if (!row.deadline().isEmpty()) {
        out.writeStringProperty(TextRow.DEADLINE, row.deadline());
      }
      out.writeEndObject();
      out.writeRaw('\n');
    }

    @Override
    public void close() throws IOException {
      JacksonIo.run(out::close);
    }
  }

  static final class Parser implements RowParser {
    private final Reader in;
    private final char[] buffer = new char[BUFFER_CHARS];

    /// The bounds of the buffered characters that are not consumed yet.
    private int start;

    private int end;
    private long number;

    Parser(InputStream from, Optional<Charset> encoding) throws IOException {
      in = TextInput.open(from, encoding);
    }

    @Override
    public Optional<Parsed> next() throws IOException {
      String line = "";
      while (line.isBlank()) {
        if (start == end && !fill()) {
          return Optional.empty();
        }
        number++;
        line = line();
      }
      return Optional.of(line.length() > LINE_CHARS_MAX ? tooLong() : parsed(line));
    }

    private static Parsed tooLong() {
      return new Parsed.Bad("it exceeds the maximum row size");
    }

    private boolean fill() throws IOException {
      start = 0;
      end = Math.max(0, in.read(buffer));
      return end > 0;
    }

    /// Reads a line, discarding the rest of one that is longer than any row.
    private String line() throws IOException {
      var line = new StringBuilder();
      do {
        int at = start;
        while (at < end && buffer[at] != '\n') {
          at++;
        }
        if (line.length() <= LINE_CHARS_MAX) {
          line.append(buffer, start, at - start);
        }
        start = at + 1;
        if (at < end) {
          return line.toString();
        }
      } while (fill());
      return line.toString();
    }

    private static Parsed parsed(String line) {
      if (!TextInput.isValidWithoutZeros(line)) {
        return new Parsed.Bad(TextInput.WRONG_ENCODING);
      }
      try {
        JsonNode json = JSON.readTree(line.charAt(0) == BYTE_ORDER_MARK ? line.substring(1) : line);
        // Such a row may or may not have been decoded already, and text can be valid Base64.
        if (json.has("create_revision") && json.has("mod_revision")) {
          throw new BackupException(
              ExitCode.DATA,
              "the input has entries of etcd: add --format etcd to decode their Base64, or remove create_revision if they are plain text");
        }
        JsonNode key = json.path(TextRow.KEY);
        JsonNode value = json.path(TextRow.VALUE);
        JsonNode deadline = json.path(TextRow.DEADLINE);
        return isText(key) && isText(value)
            ? new Parsed.Good(
                new TextRow(
                    key.asString(),
                    value.asString(),
                    json.path(TextRow.HEX).asString(""),
                    deadline.isContainer() ? deadline.toString() : deadline.asString("")))
            : new Parsed.Bad("expected an object like {\"key\":\"a\",\"value\":\"1\"}");
      } catch (UnexpectedEndOfInputException cut) {
        return new Parsed.Bad("it is not JSON: it ends before its object is closed");
      } catch (JacksonException notJson) {
        return new Parsed.Bad("it is not JSON: " + notJson.getOriginalMessage());
      }
    }

    /// Whether a JSON value is accepted as text. Integers are, because counters may be written as
    /// numbers.
    private static boolean isText(JsonNode node) {
      return node.isString() || node.isIntegralNumber();
    }

    @Override
    public long number() {
      return number;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
