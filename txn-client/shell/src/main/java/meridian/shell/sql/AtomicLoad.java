package meridian.shell.sql;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.session.StatementMemory;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Holds all rows of a COPY or an import, for one transaction that may have to be retried. They
/// move to a temporary file when memory is full.
final class AtomicLoad<R> implements AutoCloseable {
  private final Memory memory = StatementMemory.standard().get();
  private final RowBuffer rows = new RowBuffer(memory.open());
  private final Function<R, @Nullable Object[]> toValues;
  private final Function<@Nullable Object[], R> fromValues;

  AtomicLoad(Function<R, @Nullable Object[]> toValues, Function<@Nullable Object[], R> fromValues) {
    this.toValues = toValues;
    this.fromValues = fromValues;
  }

  void add(R row) {
    rows.add(toValues.apply(row));
  }

  long size() {
    return rows.size();
  }

  /// Inserts all rows within the open transaction. It tries them in one statement, in which a row
  /// may reference a later one.
  ///
  /// @param badRows receives each row that is rejected, and may throw to end the load
  void insert(Consumer<Stream<R>> insert, BiConsumer<R, SqlError> badRows) {
    insert(0, size(), insert, badRows);
  }

  /// A failed statement has no effect, so a batch is bisected until the bad row is isolated.
  private void insert(
      long from, long to, Consumer<Stream<R>> insert, BiConsumer<R, SqlError> badRows) {
    try {
      insert.accept(LongStream.range(from, to).mapToObj(rows::get).map(fromValues));
    } catch (SqlError error) {
      // A limit of the transaction is not the fault of the row that reaches it.
      if (from == to || BulkInsert.isUnrelatedToRows(error) || error.state().matches("5[3-8]...")) {
        throw error;
      }
      if (to - from == 1) {
        badRows.accept(fromValues.apply(rows.get(from)), error);
      } else {
        long middle = (from + to) / 2;
        insert(from, middle, insert, badRows);
        insert(middle, to, insert, badRows);
      }
    }
  }

  @Override
  public void close() {
    memory.close();
  }
}
