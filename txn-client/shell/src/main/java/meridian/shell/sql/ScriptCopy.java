package meridian.shell.sql;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.shell.ShellError;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.copy.CopyOptions;
import meridian.sql.copy.CopyReader;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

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
    long bytes() {
      return fields.stream().flatMap(Optional::stream).mapToLong(field -> field.length).sum();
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
    if (shell.copiesInPieces()) {
      loadInPieces(reader, insert, table);
    } else {
      shell.reportLoaded(table, loadAtomically(reader, insert, where));
    }
  }

  private void loadInPieces(CopyReader reader, BulkInsert insert, String table) {
    var loader =
        new RowLoader<Row>(
            rows -> insert.execute(rows.stream().map(Row::fields).toList()), status::failRows);
    Runnable flush = () -> shell.reportLoaded(table, shell.interruptibly(loader::flush));
    try {
      read(
          reader,
          row -> {
            if (loader.add(status.where(row.line()), row, 1, row.bytes())) {
              flush.run();
            }
            return status.shouldContinue();
          });
    } finally {
      flush.run(); // also before a malformed line is reported
    }
  }

  /// @return the number of rows that are loaded
  private long loadAtomically(CopyReader reader, BulkInsert insert, String where) {
    var all = new AtomicLoad<Row>();
    try {
      read(
          reader,
          row -> {
            all.add(row, row.bytes());
            return true;
          });
    } catch (SqlError unfit) {
      throw AtomicLoad.withRemedy(unfit);
    }
    try {
      return shell.interruptibly(
          () ->
              shell.atomically(
                  () -> {
                    all.insert(
                        rows -> insert.execute(rows.stream().map(Row::fields).toList()),
                        (row, error) -> {
                          throw SqlErrorReport.ofRows(error).at(status.where(row.line()));
                        });
                    return all.size();
                  }));
    } catch (ShellError badRow) {
      status.fail(badRow, "");
    } catch (SqlError error) {
      status.fail(AtomicLoad.withRemedy(error), where);
    }
    return 0;
  }

  /// @param rows returns whether to continue
  private void read(CopyReader reader, Predicate<Row> rows) {
    Optional<Row> row;
    do {
      rowLine = lines.count() + 1;
      row = reader.next().map(fields -> new Row(rowLine, fields));
    } while (row.filter(rows).isPresent());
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
