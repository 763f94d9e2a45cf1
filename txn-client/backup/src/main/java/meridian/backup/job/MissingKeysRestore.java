package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import meridian.backup.KeyMapping;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.format.Backup;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;

/// Puts deleted keys back among live ones. Each batch is a transaction that writes only absent
/// keys, so other clients may write there meanwhile.
public final class MissingKeysRestore {
  private static final int BATCH_ROWS = 500;
  private static final int BATCH_BYTES = 512 * 1024;

  private MissingKeysRestore() {}

  /// Whether a restore is of a prefix, in place. SQL keys are excluded: old rows and index entries
  /// would contradict the live ones.
  public static boolean appliesTo(KeyMapping mapping) {
    return mapping.from().equals(mapping.to())
        && !KeyRange.prefix(mapping.to()).overlaps(KeyRange.prefix(SqlKeyLayout.root()));
  }

  /// @return how many keys were written
  public static long run(Database database, Backup backup, KeyMapping mapping, PrintWriter err)
      throws IOException {
    var progress = new ProgressReporter(err, "compared");
    long written = 0;
    long read = 0;
    try (RowIterator rows = mapping.apply(backup.rows(mapping.from()))) {
      for (List<Row> batch = batch(rows); !batch.isEmpty(); batch = batch(rows)) {
        written += putAbsent(database, batch);
        read += batch.size();
        progress.add(batch.size(), batch.stream().mapToLong(Row::size).sum());
      }
    }
    if (read > written) {
      err.printf(
          Locale.ROOT,
          "note: %,d keys exist, and keep their present values; --as restores the old ones beside them%n",
          read - written);
      err.flush();
    }
    return written;
  }

  private static List<Row> batch(RowIterator rows) throws IOException {
    var batch = new ArrayList<Row>();
    long bytes = 0;
    while (batch.size() < BATCH_ROWS && bytes < BATCH_BYTES) {
      Optional<Row> row = rows.next();
      if (row.isEmpty()) {
        break;
      }
      batch.add(row.get());
      bytes += row.get().size();
    }
    return batch;
  }

  private static int putAbsent(Database database, List<Row> batch) {
    return database.transaction(
        tx -> {
          Map<Key, Value> present = tx.getAll(batch.stream().map(Row::key).toList());
          List<Row> absent = batch.stream().filter(row -> !present.containsKey(row.key())).toList();
          for (Row row : absent) {
            Value value = row.value().orElseThrow();
            row.deadline()
                .ifPresentOrElse(
                    deadline -> tx.putUntil(row.key(), value, deadline),
                    () -> tx.put(row.key(), value));
          }
          return absent.size();
        });
  }
}
