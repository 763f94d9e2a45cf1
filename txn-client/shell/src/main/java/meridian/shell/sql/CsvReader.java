package meridian.shell.sql;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.shell.Exit;
import meridian.shell.ShellError;

/// Reads records of CSV, as RFC 4180 has it, one after the other. Fields are separated by whatever
/// the first line has between its names: a comma, a semicolon or a tab.
final class CsvReader {
  /// Longer than any value of the store, so that a quote without an end does not fill the memory.
  private static final int FIELD_CHARS_MAX = 2_000_000;

  private static final int FIRST_LINE_CHARS = 1_000;
  private static final int END = -1;

  private final BufferedReader in;
  private final char separator;

  /// The reader takes a lock for each call, so it is asked for many characters at once.
  private final char[] buffer = new char[8_192];

  private int buffered;
  private int at;

  private int line = 1;
  private int lineOfRecord = 1;
  private int next;

  CsvReader(BufferedReader in) throws IOException {
    this.in = in;
    this.separator = separator(in);
    advance();
    if (next == '\uFEFF') {
      advance(); // a mark that it is UTF-8
    }
  }

  /// Where people write 1,5 for a number, spreadsheets separate fields by semicolons.
  private static char separator(BufferedReader in) throws IOException {
    in.mark(FIRST_LINE_CHARS);
    boolean isQuoted = false;
    int next = in.read();
    for (int read = 1; read < FIRST_LINE_CHARS && next != END; read++) {
      isQuoted ^= next == '"';
      if (!isQuoted && (next == ',' || next == ';' || next == '\t' || next == '\n')) {
        break;
      }
      next = in.read();
    }
    in.reset();
    return next == ';' || next == '\t' ? (char) next : ',';
  }

  /// The line at which the last record began.
  int line() {
    return lineOfRecord;
  }

  /// The fields of the next record; nothing at the end. An empty field without quotes has no value,
  /// and so an empty line is a record with one such field.
  Optional<List<Optional<String>>> next() throws IOException {
    if (next == END) {
      return Optional.empty();
    }
    lineOfRecord = line;
    var fields = new ArrayList<Optional<String>>();
    fields.add(field());
    while (next == separator) {
      advance();
      fields.add(field());
    }
    if (next == '\r') {
      advance();
    }
    if (next == '\n') {
      advance();
    }
    return Optional.of(fields);
  }

  private Optional<String> field() throws IOException {
    if (next != '"' && !endsField(next)) {
      // Most fields have no quotes, and lie in the buffer as a whole.
      for (int end = at; end < buffered; end++) {
        if (endsField(buffer[end])) {
          String plain = new String(buffer, at - 1, end - at + 1);
          at = end;
          advance();
          return Optional.of(plain);
        }
      }
    }
    var text = new StringBuilder();
    boolean isQuoted = next == '"';
    if (isQuoted) {
      advance();
      quoted(text);
    }
    while (!endsField(next)) {
      text.append((char) next);
      advance();
      checkLength(text);
    }
    return text.isEmpty() && !isQuoted ? Optional.empty() : Optional.of(text.toString());
  }

  private boolean endsField(int c) {
    return c == separator || c == '\n' || c == '\r' || c == END;
  }

  private void quoted(StringBuilder text) throws IOException {
    while (true) {
      if (next == END) {
        throw new ShellError(
            Exit.FAILED, "line " + lineOfRecord + ": a quote is opened and never closed");
      }
      if (next == '"') {
        advance();
        if (next != '"') {
          return;
        }
      }
      text.append((char) next);
      advance();
      checkLength(text);
    }
  }

  private void checkLength(StringBuilder text) {
    if (text.length() > FIELD_CHARS_MAX) {
      throw new ShellError(
          Exit.FAILED,
          "line %d: a field has more than %d characters: is a quote missing?"
              .formatted(lineOfRecord, FIELD_CHARS_MAX));
    }
  }

  private void advance() throws IOException {
    line += next == '\n' ? 1 : 0;
    if (at == buffered) {
      buffered = Math.max(0, in.read(buffer));
      at = 0;
    }
    next = at < buffered ? buffer[at++] : END;
  }
}
