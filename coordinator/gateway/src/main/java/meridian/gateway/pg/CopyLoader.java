package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.h2.CopyProgress;
import org.h2.value.Value;

/// Inserts the rows of one COPY in batches. Either all batches belong to the current transaction,
/// or each is committed separately, as a "piece".
final class CopyLoader {
  private static final int ROWS_MAX = 5_000;
  private static final int BYTES_MAX = 4 << 20;

  /// For fewer rows, planning a long INSERT costs more than it saves.
  private static final int GROUPED_ROWS_MIN = 1_000;

  private static final int GROUP_VALUES_MAX = 200;
  private static final String TOO_LARGE = "54000";

  /// The statement up to VALUES.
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
  private final CopyProgress progress = new CopyProgress();
  private int batches;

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
  String position(SQLException failure) {
    // A limit, a conflict or a cancellation is not the fault of the row that meets it.
    boolean isOfRow =
        progress.unfinishedRow().isPresent()
            && !String.valueOf(failure.getSQLState()).matches("(08|40|5.)...");
    return (!isInserting
            ? "row " + (received + 1)
            : isOfRow
                ? "row " + (inserted + progress.unfinishedRow().getAsLong())
                : "rows " + (inserted + 1) + " to " + received)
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
    int number = batches++;
    try {
      count(
          rows,
          transaction.run(
              new ExecutableStatement(
                  () -> insert(rows, number), ExecutableStatement.Effect.CHANGES_ROWS, batchBytes),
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

  /// Inserts rows atomically. If they are many, each execution of INSERT takes an equal group.
  private Result insert(List<List<Value>> rows, int batchNumber) throws SQLException {
    int columns = rows.getFirst().size();
    int size = rows.size() < GROUPED_ROWS_MIN ? 1 : Math.max(1, GROUP_VALUES_MAX / columns);
    while (rows.size() % size != 0) {
      size--;
    }
    var groups = new ArrayList<List<Value>>();
    for (int from = 0; from < rows.size(); from += size) {
      var values = new ArrayList<Value>(size * columns);
      rows.subList(from, from + size).forEach(values::addAll);
      groups.add(values);
    }
    var text = new StringJoiner(", ", insert + " values ", "");
    for (int row = 0; row < size; row++) {
      text.add(
          IntStream.rangeClosed(row * columns + 1, (row + 1) * columns)
              .mapToObj(number -> "$" + number)
              .collect(Collectors.joining(", ", "(", ")")));
    }
    progress.beginBatch(batchNumber);
    return planner.batch(text.toString(), groups, progress);
  }

  private void count(List<List<Value>> rows, Result batchResult) {
    inserted += rows.size();
    skipped += rows.size() - Long.parseLong(batchResult.tag(0));
  }

  private void commit(List<List<Value>> rows) throws SQLException {
    try {
      count(rows, insert(rows, 0));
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
