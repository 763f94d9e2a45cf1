package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.command.EngineStatement;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.BackendMessage;
import meridian.gateway.pg.wire.Column;
import meridian.gateway.pg.wire.Format;
import meridian.gateway.pg.wire.FrontendMessage;
import meridian.gateway.pg.wire.TextStyle;
import meridian.model.ErrorReason;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.copy.CopyFormat;
import meridian.sql.copy.CopyOptions;
import meridian.sql.copy.CopyReader;
import meridian.sql.routine.Report;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;
import org.h2.value.Value;

/// The subprotocols of COPY FROM STDIN and COPY TO STDOUT.
record CopyProtocol(
    SqlSession sql,
    Planner planner,
    TransactionBlock transaction,
    SessionSettings settings,
    MessageChannel channel,
    StatementCanceller canceller) {
  Result table(Command.CopyTable copy, ZoneId zone, boolean isLast) throws SQLException {
    // A refresh within a transaction makes it conflict with every schema change, such as those of
    // pg_restore's other jobs.
    Optional<Definition.Named> known = sql.relation(copy.table());
    if (!(copy.isIn() && sql.isInTransaction() && isCurrent(known))) {
      sql.refreshKnown();
    }
    String stored = sql.searchPath().relation(copy.table());
    String table = "public." + Token.quoted(stored);
    List<String> names = copy.columns().isEmpty() ? storedColumns(stored) : copy.columns();
    String list = names.stream().map(Token::quoted).collect(Collectors.joining(", "));
    var query =
        EngineStatement.of(WrittenStatement.parse("select " + list + " from " + table).getFirst());
    if (!copy.isIn()) {
      return out(query, copy.options(), zone, isLast);
    }
    if (settings.isOn(Setting.TRANSACTION_READ_ONLY)) {
      throw new SQLException("cannot execute COPY FROM in a read-only transaction", "25006");
    }
    var loader =
        new CopyLoader(
            "insert into %s(%s) overriding system value".formatted(table, list),
            planner,
            transaction,
            canceller,
            settings.get(Setting.MERIDIAN_COPY).equals("pieces"));
    sql.engine().setBulkLoad(true);
    try {
      return in(copy, planner.columns(query, List.of()), loader, zone);
    } finally {
      sql.engine().setBulkLoad(false);
    }
  }

  /// Whether the session has the stored definition of a table.
  private boolean isCurrent(Optional<Definition.Named> relation) throws SQLException {
    Optional<TableDefinition> known =
        relation.flatMap(one -> sql.knownCatalog().table(one.number()));
    try {
      return known.isPresent()
          && sql.database()
              .read(ReadOptions.STRICT, tx -> tx.get(known.get().keys().stamp()))
              .filter(stamp -> stamp.asNumber().orElse(0) == known.get().stamp())
              .isPresent();
    } catch (MeridianException failure) {
      if (failure.errorReason() == ErrorReason.PERMISSION_DENIED) {
        return false; // the table may have been replaced, and its grants moved
      }
      throw SqlErrorTranslator.translated(failure);
    }
  }

  private List<String> storedColumns(String name) throws SQLException {
    var found =
        sql.knownCatalog()
            .named(name)
            .orElseThrow(
                () -> new SQLException("relation \"" + name + "\" does not exist", "42P01"));
    if (!(found instanceof TableDefinition table)) {
      throw new SQLException('"' + name + "\" is not a table: use COPY (SELECT ...) TO", "42809");
    }
    // Take the columns from a query, since the table definition also lists the hidden columns of a
    // schema change in progress.
    return planner
        .columns(SqlTree.sql("select * from public.$1", List.of(Node.quoted(name))), List.of())
        .stream()
        .map(Column::name)
        .filter(column -> table.columnNamed(column).filter(CopyProtocol::isGenerated).isEmpty())
        .toList();
  }

  private static boolean isGenerated(ColumnDefinition column) {
    return column.filling() instanceof ColumnDefinition.Filling.Generated;
  }

  private Result in(Command.CopyTable copy, List<Column> columns, CopyLoader loader, ZoneId zone)
      throws SQLException {
    Format format = valueFormat(copy.options().format());
    TextStyle style = valueStyle(copy.options(), zone);
    ClientEncoding encoding = lineEncoding(copy.options());
    channel.send(new BackendMessage.CopyStart(true, format, columns.size()));
    channel.flush();
    var reader =
        new CopyReader(
            copy.options().format(),
            columns.size(),
            () -> SqlError.unchecked(() -> receive(encoding)));
    try {
      if (copy.options().hasHeader()) {
        reader.skipHeader();
      }
      for (var fields = reader.next(); fields.isPresent(); fields = reader.next()) {
        var row = new ArrayList<Value>(columns.size());
        for (Column column : columns) {
          row.add(format.decode(fields.get().get(row.size()), column.type(), style));
        }
        loader.add(row);
      }
      return Result.of("COPY " + loader.finish());
    } catch (SQLException failure) {
      failure.addSuppressed(
          new Report.Context("COPY " + copy.table().getLast() + ", " + loader.position(failure)));
      throw failure;
    }
  }

  private static Format valueFormat(CopyFormat format) {
    return format.isBinary() ? Format.BINARY : Format.TEXT;
  }

  /// Text and CSV are converted as a whole, since their escapes denote bytes of UTF-8. In binary
  /// format, each value is converted instead, and always has the client's encoding.
  private TextStyle valueStyle(CopyOptions options, ZoneId zone) {
    TextStyle style = settings.textStyle(zone);
    return options.format().isBinary() ? style : style.in(ClientEncoding.UTF8);
  }

  private ClientEncoding lineEncoding(CopyOptions options) {
    return options.format().isBinary()
        ? ClientEncoding.UTF8
        : options.encoding().orElse(settings.encoding());
  }

  private Optional<ByteBuffer> receive(ClientEncoding encoding) throws SQLException {
    canceller.check();
    return switch (channel.receive()) {
      case FrontendMessage.CopyData(ByteBuffer data) -> {
        var bytes = new byte[data.remaining()];
        data.get(bytes);
        yield Optional.of(ByteBuffer.wrap(encoding.toUtf8(bytes)));
      }
      case FrontendMessage.CopyDone() -> Optional.empty();
      case FrontendMessage.CopyFail(String reason) ->
          throw new SQLException("COPY from stdin failed: " + reason, StatementCanceller.CANCELLED);
      case FrontendMessage.Sync _, FrontendMessage.Flush _ -> Optional.of(ByteBuffer.allocate(0));
      default -> throw new FatalError("unexpected message during COPY from stdin", "08P01");
    };
  }

  Result out(EngineStatement query, CopyOptions options, ZoneId zone, boolean isLast)
      throws SQLException {
    transaction.prepareExport();
    var job = planner.job(query, new ParameterBinding.Fixed(List.of()));
    try (Result result =
        transaction.run(job, isLast && job.effect() == ExecutableStatement.Effect.READS)) {
      List<Column> columns = result.columns();
      if (columns.isEmpty()) {
        throw new SQLException("COPY query must have a RETURNING clause", "0A000");
      }
      CopyFormat format = options.format();
      channel.send(new BackendMessage.CopyStart(false, valueFormat(format), columns.size()));
      if (options.hasHeader()) {
        send(
            format.row(
                columns.stream()
                    .map(column -> Optional.of(column.name().getBytes(UTF_8)))
                    .toList()),
            options);
      }
      long count = sendRows(result, options, valueStyle(options, zone));
      sql.confirmSnapshot(); // pg_dump sends no COMMIT, so any COPY may be its last read
      channel.send(BackendMessage.Signal.COPY_DONE);
      return Result.of("COPY " + count);
    }
  }

  /// Sends the rows of a COPY TO, and returns their count. Clients expect one row per message, with
  /// the binary header in the first.
  private long sendRows(Result result, CopyOptions options, TextStyle style) throws SQLException {
    CopyFormat format = options.format();
    List<Format> formats = Collections.nCopies(result.columns().size(), valueFormat(format));
    var message = new ByteArrayOutputStream();
    message.writeBytes(format.header());
    long count = 0;
    for (var row = result.next(); row.isPresent(); row = result.next(), count++) {
      canceller.check();
      message.writeBytes(format.row(Format.encode(row.get(), result.columns(), formats, style)));
      send(message.toByteArray(), options);
      message.reset();
    }
    message.writeBytes(format.trailer());
    send(message.toByteArray(), options);
    return count;
  }

  private void send(byte[] data, CopyOptions options) throws SQLException {
    if (data.length > 0) {
      channel.send(new BackendMessage.CopyData(lineEncoding(options).fromUtf8(data)));
    }
  }
}
