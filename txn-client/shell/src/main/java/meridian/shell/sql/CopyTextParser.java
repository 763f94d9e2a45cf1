package meridian.shell.sql;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.SqlSession;
import meridian.sql.catalog.TableDefinition;

/// Parses PostgreSQL's `COPY table FROM stdin` statement, and the text-format data lines that
/// follow it.
final class CopyTextParser {
  /// The line after the last row.
  static final String END = "\\.";

  private static final Pattern FROM_STDIN = MaskedStatement.pattern("COPY .* FROM stdin\\b.*");
  private static final Pattern COPY =
      MaskedStatement.pattern("COPY (?:(<name>)\\.)?(<name>) ?(?:\\(([^()]*)\\) ?)?FROM stdin");
  private static final Pattern ESCAPE =
      Pattern.compile("(?s)((?:\\\\(?:[0-7]{1,3}|x\\p{XDigit}{1,2}))++)|\\\\(.)");

  private CopyTextParser() {}

  /// Whether lines of data follow a statement.
  static boolean hasData(MaskedStatement statement) {
    return FROM_STDIN.matcher(statement.text()).matches();
  }

  /// Returns the loader for the rows of a `COPY ... FROM stdin` statement.
  static RowLoader loader(MaskedStatement statement, Connection connection) throws SQLException {
    Matcher copy = COPY.matcher(statement.text());

    if (!copy.matches()) {
      throw new SQLException(
          "COPY reads only the text format, without options: use .import for CSV", "0A000");
    }
    SqlSession session = connection.unwrap(SqlSession.class);
    List<String> name =
        Stream.of(copy.group(1), copy.group(2))
            .filter(Objects::nonNull)
            .map(statement::value)
            .toList();
    TableDefinition table =
        MetaCommands.table(session.catalog(), session.searchPath().relation(name));
    return new RowLoader(
        connection,
        table,
        copy.group(3) == null
            ? CsvColumnMapping.writable(table.columns())
            : MetaCommands.columns(table, statement, copy.group(3)));
  }

  /// Splits a line into its fields. An empty optional is NULL.
  static List<Optional<String>> fields(String line, int columns) throws SQLException {
    String[] raw = line.split("\t", -1);
    if (raw.length != columns) {
      throw new SQLException("it has %d fields, not %d".formatted(raw.length, columns), "22P04");
    }
    var fields = new ArrayList<Optional<String>>(columns);
    for (String field : raw) {
      fields.add(field.equals("\\N") ? Optional.empty() : Optional.of(unescaped(field)));
    }
    return fields;
  }

  private static String unescaped(String field) throws SQLException {
    if (field.indexOf('\\') < 0) {
      return field;
    }
    var text = new StringBuilder();
    int at = 0;
    for (Matcher escape = ESCAPE.matcher(field); escape.find(); at = escape.end()) {
      text.append(field, at, escape.start());
      if (escape.group(1) == null) {
        int known = "bfnrtv".indexOf(escape.group(2));
        text.append(known < 0 ? escape.group(2) : "\b\f\n\r\t\013".substring(known, known + 1));
      } else {
        text.append(utf8(escape.group(1)));
      }
    }
    if (field.indexOf('\\', at) >= 0) {
      throw new SQLException(
          "a field ends with a backslash: write tabs as \\t and line breaks as \\n", "22P04");
    }
    return text.append(field, at, field.length()).toString();
  }

  /// Decodes a run of octal and hexadecimal escapes as UTF-8. Each escape is one byte, and several
  /// may form one character.
  private static CharSequence utf8(String escapes) throws SQLException {
    var bytes = new ByteArrayOutputStream();
    for (String code : escapes.substring(1).split("\\\\", -1)) {
      bytes.write(
          code.startsWith("x")
              ? Integer.parseInt(code.substring(1), 16)
              : Integer.parseInt(code, 8));
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toByteArray()));
    } catch (CharacterCodingException invalid) {
      throw new SQLException("the escapes " + escapes + " are not UTF-8", "22021", invalid);
    }
  }
}
