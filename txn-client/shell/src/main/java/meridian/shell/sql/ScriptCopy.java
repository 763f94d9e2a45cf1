package meridian.shell.sql;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.SqlSession;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.copy.CopyOptions;
import meridian.sql.copy.CopyReader;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Tokens;

/// Reads a script's `COPY table FROM stdin`, and the lines of data that follow it.
final class ScriptCopy {
  private static final Pattern FROM_STDIN = MaskedStatement.pattern("COPY .* FROM stdin\\b.*");
  private static final Pattern COPY =
      MaskedStatement.pattern(
          "COPY (?:(<name>)\\.)?(<name>) ?(?:\\(([^()]*)\\) ?)?FROM (stdin\\b.*)");

  private final ScriptLineReader lines;
  private boolean hasEnded;
  private long rowLine;

  /// What a statement loads, and how its data is written.
  record Target(TableDefinition table, List<ColumnDefinition> columns, CopyOptions options) {}

  /// Receives the fields of a row, of which an empty one is NULL.
  interface Rows {
    /// @return whether to continue
    boolean add(List<Optional<String>> fields) throws SQLException;
  }

  ScriptCopy(ScriptLineReader lines) {
    this.lines = lines;
    this.rowLine = lines.count();
  }

  /// Whether lines of data follow a statement.
  static boolean hasData(MaskedStatement statement) {
    return FROM_STDIN.matcher(statement.text()).matches();
  }

  static Target target(MaskedStatement statement, SqlSession session) throws SQLException {
    Matcher copy = COPY.matcher(statement.text());
    if (!copy.matches()) {
      throw new SQLException("expected COPY table [(columns)] FROM stdin [options]", "42601");
    }
    String clause = statement.restore(copy.group(4));
    CopyOptions options;
    try {
      options =
          CopyOptions.parse(new Tokens(Lexer.tokens(clause, Profile.GATEWAY), Profile.GATEWAY));
    } catch (SqlError invalid) {
      throw invalid.in(clause);
    }
    if (options.format().isBinary()) {
      throw new SQLException("a script cannot hold binary data: use text or CSV", "0A000");
    }
    List<String> name =
        Stream.of(copy.group(1), copy.group(2))
            .filter(Objects::nonNull)
            .map(statement::value)
            .toList();
    TableDefinition table =
        MetaCommands.table(session.catalog(), session.searchPath().relation(name));
    return new Target(
        table,
        copy.group(3) == null
            ? CsvColumnMapping.writable(table.columns())
            : MetaCommands.columns(table, statement, copy.group(3)),
        options);
  }

  /// The line at which the current row begins.
  long rowLine() {
    return rowLine;
  }

  void read(Target target, ClientEncoding ofScript, Rows rows) throws IOException, SQLException {
    CopyOptions options = target.options();
    ClientEncoding encoding = options.encoding().orElse(ofScript);
    var reader =
        new CopyReader(
            options.format(),
            target.columns().size(),
            () -> SqlError.unchecked(() -> chunk(encoding)));
    try {
      if (options.hasHeader()) {
        reader.skipHeader();
      }
      Optional<List<Optional<byte[]>>> row;
      do {
        rowLine = lines.count() + 1;
        row = reader.next();
      } while (row.isPresent() && rows.add(decoded(row.get())));
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  private static List<Optional<String>> decoded(List<Optional<byte[]>> row) throws SQLException {
    var fields = new ArrayList<Optional<String>>(row.size());
    for (Optional<byte[]> field : row) {
      fields.add(
          field.isEmpty()
              ? Optional.empty()
              : Optional.of(ClientEncoding.UTF8.decode(field.get())));
    }
    return fields;
  }

  private Optional<ByteBuffer> chunk(ClientEncoding encoding) throws SQLException {
    Optional<ScriptLineReader.Line> next;
    try {
      next = nextLine();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    if (hasEnded) {
      return Optional.empty();
    }
    // A last line without a line break may be truncated, so it is not loaded.
    ScriptLineReader.Line line =
        next.filter(whole -> !whole.end().isEmpty())
            .orElseThrow(
                () ->
                    new SQLException(
                        "the data of COPY ends without \\.: it is incomplete", "22P04"));
    byte[] end = line.end().getBytes(StandardCharsets.US_ASCII);
    return Optional.of(
        ByteBuffer.wrap(
            encoding.toUtf8(
                ByteBuffer.allocate(line.bytes().length + end.length)
                    .put(line.bytes())
                    .put(end)
                    .array())));
  }

  private Optional<ScriptLineReader.Line> nextLine() throws IOException {
    Optional<ScriptLineReader.Line> line = lines.next();
    hasEnded =
        line.filter(one -> one.bytes().length == 2 && one.startsWith((byte) '\\', (byte) '.'))
            .isPresent();
    return line;
  }

  /// Reads to the end of the data after a failure, so that no row is run as SQL.
  void skipRest() throws IOException {
    boolean hasMore = true;
    while (hasMore && !hasEnded) {
      hasMore = nextLine().isPresent();
    }
  }
}
