package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// A running COPY FROM STDIN, to which [Session#write] passes the data. It keeps the rows until it
/// loads them, because a statement that starts again needs them again.
public final class CopyIn {

  private final Request.CopyIn request;
  private final Copy copy;
  private final Environment environment;
  private final Transactions transactions;
  private final Portal portal;
  private final int columns;
  private final CopyFeed feed;

  /// The received rows, in which each field is an array of bytes.
  private final RowBuffer rows;

  private long received;

  CopyIn(
      Request.CopyIn request, Environment environment, Transactions transactions, Portal portal) {
    this.request = request;
    this.copy = Copy.of(request.options(), environment);
    this.environment = environment;
    this.transactions = transactions;
    this.portal = portal;

    if (environment.settings.isOn(Setting.TRANSACTION_READ_ONLY)) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute COPY FROM in a read-only transaction");
    }
    // The data cannot be read again, so the number of its columns must be current.
    transactions.block().ifPresent(Block::preferCurrentDefinitions);
    this.columns = transactions.currentPlan(this::plan, portal).inputColumns().size();
    if (request.options().freezes()) {
      requireFreshTable();
    }
    this.feed = new CopyFeed(request.options(), columns, environment.options.quota().memory());
    portal.onClose(feed::close);
    Memory memory = environment.options.memory().get();
    portal.onClose(memory::close);
    this.rows = new RowBuffer(memory.open());
  }

  /// FREEZE has no effect, but has the conditions that it has in PostgreSQL.
  private void requireFreshTable() {
    if (!(transactions.bind(context -> context.catalog().table(request.table().name())).orElse(null)
            instanceof KeyValueTable table)
        || table.isPartitioned()) {
      throw SqlError.unsupported("COPY FREEZE into a view or a partitioned table", "omit FREEZE");
    }
    if (transactions.block().filter(block -> block.isFresh(table.number())).isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "cannot perform COPY FREEZE because the table was not created or truncated in the current subtransaction");
    }
  }

  public Format format() {
    return copy.valueFormat();
  }

  public int columns() {
    return columns;
  }

  void write(byte[] data) {
    environment.cancellation.check();

    portal.copiedBytes += data.length;
    transactions.block().ifPresent(Block::touch);
    feed.add(copy.lineEncoding().toUtf8(data));
    readRows();
  }

  void finish() {
    feed.end();
    readRows();
    feed.close();
    portal.setResult(located(this::load));
  }

  private void readRows() {
    for (var next = located(this::nextRow); next.isPresent(); next = located(this::nextRow)) {
      @Nullable Object[] row = next.get();
      environment.cancellation.check();
      received++;
      var _ =
          located(
              () -> {
                rows.add(row);
                return true;
              });
    }
  }

  private Optional<@Nullable Object[]> nextRow() {
    try {
      return feed.next().map(row -> row.stream().map(field -> field.orElse(null)).toArray());
    } catch (SqlError malformed) {
      throw malformed.inRow(received + 1);
    }
  }

  private PreparedQuery plan(Planning context) {
    return PreparedQuery.copy(request.table(), request.columns(), context.catalog(), context);
  }

  private StatementResult load() {
    return environment.awaitingLocks(
        () ->
            transactions.write(
                portal,
                true,
                false,
                running -> {
                  PreparedQuery plan = plan(running);
                  Batches values = parsed(rows.reader(), plan.inputColumns(), running);
                  return plan.load(values, running, running.memory());
                }));
  }

  private Batches parsed(Batches data, List<Scalar.Column> targets, Context context) {
    if (targets.size() != columns) {
      throw SqlState.SERIALIZATION_FAILURE.error(
          "another session has just changed the table: try again");
    }

    long[] number = {0};
    return max ->
        data.next(max).stream()
            .map(fields -> parsed(fields, ++number[0], targets, context))
            .toList();
  }

  private @Nullable Object[] parsed(
      @Nullable Object[] fields, long number, List<Scalar.Column> targets, Context context) {
    @Nullable Object[] row = new Object[fields.length];
    try {
      for (int i = 0; i < row.length; i++) {
        Scalar.Column target = targets.get(i);
        row[i] =
            format()
                .decode(
                    (byte[]) fields[i],
                    target.type(),
                    target.modifier(),
                    copy.valueEncoding(),
                    context);
      }
    } catch (SqlError invalid) {
      throw invalid.inRow(number);
    }
    return row;
  }

  /// Adds its row to the error of some work.
  private <T> T located(Supplier<T> work) {
    try {
      return work.get();
    } catch (SqlError failed) {
      throw located(failed);
    } catch (MeridianException failed) {
      throw located(StoreErrors.translated(failed, environment.catalogs.cached()));
    }
  }

  private SqlError located(SqlError error) {
    var place = new StringBuilder("COPY ").append(request.table().name().getLast());
    error.row().ifPresent(row -> place.append(", row ").append(row));
    return error.leaving(place.toString());
  }
}
