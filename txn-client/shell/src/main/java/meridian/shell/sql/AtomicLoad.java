package meridian.shell.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import meridian.model.Limits;

/// Holds all rows of a COPY or an import, for one transaction that may have to be retried.
final class AtomicLoad<R> {
  private static final String TOO_LARGE = "54000";

  private final List<List<R>> batches = new ArrayList<>();
  private long rows;
  private long chars;
  private long batchChars;

  /// Inserts rows with one statement.
  interface Insert<R> {
    void execute(List<R> rows) throws SQLException;
  }

  /// @throws SQLException once the rows cannot fit in a transaction; see [#withRemedy]
  void add(R row, long rowChars) throws SQLException {
    rows++;
    chars += rowChars;
    if (rows > Limits.TXN_KEYS_MAX || chars > Limits.TXN_BYTES_MAX) {
      throw new SQLException(
          "a transaction may write at most %d keys and %d MiB"
              .formatted(Limits.TXN_KEYS_MAX, Limits.TXN_BYTES_MAX >> 20),
          TOO_LARGE);
    }
    if (batches.isEmpty()
        || batches.getLast().size() == BulkInsert.ROWS_MAX
        || batchChars > BulkInsert.CHARS_MAX) {
      batches.add(new ArrayList<>());
      batchChars = 0;
    }
    batches.getLast().add(row);
    batchChars += rowChars;
  }

  long size() {
    return rows;
  }

  /// Inserts all rows within the open transaction.
  ///
  /// @param badRows receives each row that is rejected, and may throw to end the load
  void insert(Insert<R> insert, BiConsumer<R, SQLException> badRows) throws SQLException {
    for (List<R> batch : batches) {
      insert(batch, insert, badRows);
    }
  }

  /// A failed statement has no effect, so a batch is bisected until the bad row is isolated.
  private void insert(List<R> batch, Insert<R> insert, BiConsumer<R, SQLException> badRows)
      throws SQLException {
    try {
      insert.execute(batch);
    } catch (SQLException error) {
      // A limit of the transaction is not the fault of the row that reaches it.
      if (BulkInsert.isUnrelatedToRows(error)
          || String.valueOf(error.getSQLState()).matches("(25|5[3-8])...")) {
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
  static SQLException withRemedy(SQLException error) {
    return TOO_LARGE.equals(error.getSQLState())
        ? new SQLException(
            error.getMessage()
                + "; nothing was loaded. Run SET meridian.copy = pieces first, which lets a load commit in several transactions",
            TOO_LARGE,
            error)
        : error;
  }
}
