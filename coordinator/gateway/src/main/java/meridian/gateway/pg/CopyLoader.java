package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.h2.value.Value;

/// Inserts the rows of one COPY in batches. Either all batches belong to the current transaction,
/// or each is committed separately, as a "piece".
final class CopyLoader {
  private static final int ROWS_MAX = 5_000;
  private static final int BYTES_MAX = 4 << 20;
  private static final String TOO_LARGE = "54000";

  private final String insert;
  private final Planner planner;
  private final TransactionBlock transaction;
  private final StatementCanceller canceller;
  private final boolean isInPieces;
  private List<List<Value>> batch = new ArrayList<>();
  private long batchBytes;
  private long inserted;
  private long received;

  /// How many of the inserted rows a trigger has skipped.
  private long skipped;

  private boolean isInserting;

  CopyLoader(
      String insert,
      Planner planner,
      TransactionBlock transaction,
      StatementCanceller canceller,
      boolean isInPieces) {
    this.insert = insert;
    this.planner = planner;
    this.transaction = transaction;
    this.canceller = canceller;
    this.isInPieces = isInPieces;
  }

  void add(List<Value> row) throws SQLException {
    batch.add(row);
    batchBytes += Result.bytes(row);
    received++;
    if (batch.size() == ROWS_MAX || batchBytes >= BYTES_MAX) {
      flush();
    }
  }

  /// Inserts the last batch, and returns the total number of rows.
  long finish() throws SQLException {
    if (!batch.isEmpty()) {
      flush();
    }
    return inserted - skipped;
  }

  /// Describes, for an error message, the current row position and how many rows have been
  /// committed.
  String position() {
    return (isInserting ? "rows " + (inserted + 1) + " to " + received : "row " + (received + 1))
        + (isInPieces ? "; the first " + inserted + " rows have been committed" : "");
  }

  private void flush() throws SQLException {
    isInserting = true;
    if (isInPieces) {
      transaction.commitSoFar();
      commit(batch);
    } else {
      insertAtomically(batch);
    }
    isInserting = false;
    batch = new ArrayList<>(); // the replay journal may still hold the old list
    batchBytes = 0;
  }

  private void insertAtomically(List<List<Value>> rows) throws SQLException {
    try {
      count(
          rows,
          transaction.run(
              new ExecutableStatement(
                  () -> planner.batch(insert, rows),
                  ExecutableStatement.Effect.CHANGES_ROWS,
                  batchBytes),
              false));
    } catch (SQLException failure) {
      throw TOO_LARGE.equals(failure.getSQLState())
          ? new SQLException(
              failure.getMessage()
                  + "; SET meridian.copy = pieces lets COPY commit in several transactions",
              TOO_LARGE)
          : failure;
    }
  }

  private void count(List<List<Value>> rows, Result batchResult) {
    inserted += rows.size();
    skipped += rows.size() - Long.parseLong(batchResult.tag(0));
  }

  private void commit(List<List<Value>> rows) throws SQLException {
    try {
      count(rows, planner.batch(insert, rows));
      canceller.restartTimeout();
    } catch (SQLException failure) {
      if (!TOO_LARGE.equals(failure.getSQLState()) || rows.size() == 1) {
        throw failure;
      }
      // Indexes and defaults can make a piece too large for one transaction.
      commit(rows.subList(0, rows.size() / 2));
      commit(rows.subList(rows.size() / 2, rows.size()));
    }
  }
}
