package meridian.sql.h2.backfill;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.Transaction;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.Engine;
import meridian.sql.h2.KvTable;
import meridian.sql.h2.correct.TextCoercion;
import meridian.txn.Entry;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Column;

/// Backfills a generated column in the rows that predate it, in many transactions. All clients
/// compute the column for the rows that they write.
public final class ColumnBackfill {
  private ColumnBackfill() {}

  /// Fills a column with the converted values of another. The engine's catalog must contain both.
  ///
  /// @param from the stored position of the source column
  /// @param to the stored position of the column to fill
  /// @return false if either column was dropped concurrently
  /// @throws SQLException if a value cannot be converted
  public static boolean fill(
      Database kv, Engine engine, long table, int from, int to, String activity)
      throws SQLException {
    return new BackfillPass(kv, engine, table, SqlKeyLayout.conversionPosition(table, to), activity)
        .run(true, current -> work(current, from, to));
  }

  private static Optional<BackfillPass.PageWork> work(KvTable table, int from, int to) {
    Optional<Column> source = table.columnAt(from);
    Optional<Column> target = table.columnAt(to);
    if (source.isEmpty() || target.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of((tx, rows) -> write(tx, table, source.get(), target.get(), rows));
  }

  private static long write(
      Transaction tx, KvTable table, Column source, Column target, List<Entry> rows)
      throws SQLException {
    long bytes = 0;
    try {
      for (Entry entry : rows) {
        Row row = table.format().decode(entry.value());
        row.setValue(
            target.getColumnId(),
            TextCoercion.stored(
                row.getValue(source.getColumnId()), target, source.getName(), table.session()));
        Value converted = table.format().encode(row);
        bytes += table.copies().put(tx, entry.key(), converted);
      }
    } catch (DbException unfit) {
      throw DbException.toSQLException(unfit);
    }
    return bytes;
  }
}
