package meridian.backup;

import java.io.IOException;
import java.util.Optional;
import meridian.model.Timestamp;
import meridian.model.UserSpace;

/// A backup's rows without their deadlines. It omits the keys that were overdue at the backup's
/// time, and the stored results of requests, which nothing else would ever delete.
///
/// @param backupTime used instead of the clock, so that a resumed restore selects the same keys
public record PermanentRows(RowIterator rows, Timestamp backupTime) implements RowIterator {
  @Override
  public Optional<Row> next() throws IOException {
    Optional<Row> row = rows.next();
    while (row.filter(this::isOmitted).isPresent()) {
      row = rows.next();
    }
    return row.map(kept -> new Row(kept.key(), kept.value()));
  }

  private boolean isOmitted(Row row) {
    return row.key().startsWith(UserSpace.RECEIPTS.root())
        || row.deadline().filter(deadline -> !deadline.isAfter(backupTime)).isPresent();
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
