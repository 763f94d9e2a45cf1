package meridian.shell.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.model.Limits;
import meridian.sql.syntax.SqlError;

/// Holds all rows of a COPY or an import, for one transaction that may have to be retried.
final class AtomicLoad<R> {
  private static final String TOO_LARGE = "54000";

  private final List<R> rows = new ArrayList<>();
  private long chars;

  /// @throws SqlError once the rows cannot fit in a transaction; see [#withRemedy]
  void add(R row, long rowChars) {
    rows.add(row);
    chars += rowChars;
    if (rows.size() > Limits.TXN_KEYS_MAX || chars > Limits.TXN_BYTES_MAX) {
      throw new SqlError(
          TOO_LARGE,
          "a transaction may write at most %d keys and %d MiB"
              .formatted(Limits.TXN_KEYS_MAX, Limits.TXN_BYTES_MAX >> 20));
    }
  }

  long size() {
    return rows.size();
  }

  /// Inserts all rows within the open transaction. It tries them in one statement, in which a row
  /// may reference a later one.
  ///
  /// @param badRows receives each row that is rejected, and may throw to end the load
  void insert(Consumer<List<R>> insert, BiConsumer<R, SqlError> badRows) {
    insert(rows, insert, badRows);
  }

  /// A failed statement has no effect, so a batch is bisected until the bad row is isolated.
  private void insert(List<R> batch, Consumer<List<R>> insert, BiConsumer<R, SqlError> badRows) {
    try {
      insert.accept(batch);
    } catch (SqlError error) {
      // A limit of the transaction is not the fault of the row that reaches it.
      if (batch.isEmpty()
          || BulkInsert.isUnrelatedToRows(error)
          || error.state().matches("5[3-8]...")) {
        throw error;
      }
      if (batch.size() == 1) {
        badRows.accept(batch.getFirst(), error);
      } else {
        insert(batch.subList(0, batch.size() / 2), insert, badRows);
        insert(batch.subList(batch.size() / 2, batch.size()), insert, badRows);
      }
    }
  }

  /// Names the remedy in the error of a load that is too large.
  static SqlError withRemedy(SqlError error) {
    return error.state().equals(TOO_LARGE)
        ? new SqlError(TOO_LARGE, error.getMessage() + "; nothing was loaded")
            .with(
                SqlError.Part.HINT,
                "run SET meridian.copy = pieces first, which lets a load commit in several transactions")
        : error;
  }
}
