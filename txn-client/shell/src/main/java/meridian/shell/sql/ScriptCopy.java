package meridian.shell.sql;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.shell.ShellError;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.copy.CopyOptions;
import meridian.sql.copy.CopyReader;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;
import org.jspecify.annotations.Nullable;

/// Runs a script's `COPY table FROM stdin` with the lines of data that follow it. It divides the
/// data into rows itself, so that an error can name its line.
final class ScriptCopy {
  private final SqlShell shell;
  private final ScriptLineReader lines;
  private final ScriptStatus status;
  private boolean hasEnded;

  /// The line at which the current row begins.
  private long rowLine;

  /// @param fields an empty one is NULL
  private record Row(long line, List<Optional<byte[]>> fields) {
    @Nullable Object[] values() {
      return new Object[] {line, fields.stream().map(field -> field.orElse(null)).toArray()};
    }

    static Row of(@Nullable Object[] values) {
      return new Row(
          (Long) requireNonNull(values[0]),
          Arrays.stream((Object[]) requireNonNull(values[1]))
              .map(field -> Optional.ofNullable((byte[]) field))
              .toList());
    }
  }

  ScriptCopy(SqlShell shell, ScriptLineReader lines, ScriptStatus status) {
    this.shell = shell;
    this.lines = lines;
    this.status = status;
    this.rowLine = lines.count();
  }

  /// Whether lines of data follow a statement, which may be malformed in any other way.
  static boolean hasData(String sql) {
    Lexer lexer = Lexer.verbatim(sql);
    if (!lexer.next().is("COPY")) {
      return false;
    }
    Token token = lexer.next();
    while (token.category() != Token.Category.END && !token.is("FROM")) {
      token = lexer.next();
    }
    return lexer.next().is("STDIN");
  }

  /// Reads to the end of the data even after a failure, so that no row is run as SQL.
  void run(String sql, ClientEncoding ofScript, String where) throws IOException {
    try {
      load(sql, ofScript, where);
    } catch (SqlError error) {
      status.fail(error, status.where(rowLine));
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
    boolean hasMore = status.shouldContinue();
    while (hasMore && !hasEnded) {
      hasMore = nextLine().isPresent();
    }
  }

  private void load(String sql, ClientEncoding ofScript, String where) {
    var in = new Tokens(Lexer.tokens(sql));
    in.expect("COPY");
    int first = in.index();
    while (!in.is("FROM")) {
      in.skip();
    }
    var insert = new BulkInsert(shell.sql(), in.textSince(first));
    in.expect("FROM");
    CopyOptions options = SqlError.unchecked(() -> CopyOptions.parse(in));
    if (options.format().isBinary()) {
      throw SqlError.unsupported("binary data in a script", "use text or CSV");
    }
    ClientEncoding encoding = options.encoding().orElse(ofScript);
    var reader = new CopyReader(options.format(), insert.columns(), () -> chunk(encoding));
    if (options.hasHeader()) {
      reader.skipHeader();
    }
    String table = insert.target().split(" ?\\(", 2)[0];
    try (var all = new AtomicLoad<>(Row::values, Row::of)) {
      for (Optional<Row> row = next(reader); row.isPresent(); row = next(reader)) {
        all.add(row.get());
      }
      shell.reportLoaded(table, insert(all, insert, where));
    }
  }

  /// @return the number of rows that are loaded
  private long insert(AtomicLoad<Row> all, BulkInsert insert, String where) {
    try {
      return shell.interruptibly(
          () ->
              shell.atomically(
                  () -> {
                    all.insert(
                        rows -> insert.execute(rows.map(Row::fields)),
                        (row, error) -> {
                          throw SqlErrorReport.ofRows(error).at(status.where(row.line()));
                        });
                    return all.size();
                  }));
    } catch (ShellError badRow) {
      status.fail(badRow, "");
    } catch (SqlError error) {
      status.fail(error, where);
    }
    return 0;
  }

  private Optional<Row> next(CopyReader reader) {
    rowLine = lines.count() + 1;
    return reader.next().map(fields -> new Row(rowLine, fields));
  }

  private Optional<ByteBuffer> chunk(ClientEncoding encoding) {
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
                () -> new SqlError("22P04", "the data of COPY ends without \\.: it is incomplete"));
    byte[] end = line.end().getBytes(StandardCharsets.US_ASCII);
    byte[] bytes =
        ByteBuffer.allocate(line.bytes().length + end.length).put(line.bytes()).put(end).array();
    return Optional.of(ByteBuffer.wrap(encoding.toUtf8(bytes)));
  }

  private Optional<ScriptLineReader.Line> nextLine() throws IOException {
    Optional<ScriptLineReader.Line> line = lines.next();
    hasEnded =
        line.filter(one -> one.bytes().length == 2 && one.startsWith((byte) '\\', (byte) '.'))
            .isPresent();
    return line;
  }
}
