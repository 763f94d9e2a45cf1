package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.Database;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Steps;
import meridian.txn.Entry;

/// Copies a table's rows and index entries into a filling copy, in many transactions.
///
/// Each transaction validates the keys that it copies, and all writers repeat their writes in the
/// copy. So it equals the original up to the stored position (rule C28).
final class CopyBackfill {
  private static final Value AT_END = Value.EMPTY;

  private final Database kv;
  private final Steps steps;
  private final TableDefinition table;
  private final long tablespace;

  /// The keys per transaction. It shrinks after a conflict, to get past rows that change often.
  private int stepKeys;

  CopyBackfill(Database kv, Steps steps, TableDefinition table, long tablespace) {
    this.kv = kv;
    this.steps = steps;
    this.table = table;
    this.tablespace = tablespace;
    this.stepKeys = steps.rows();
  }

  static Key position(TableDefinition table, long tablespace) {
    return table.keys().primary(SqlKeyLayout.copyPosition(table.number(), tablespace));
  }

  static boolean isComplete(ReadTransaction tx, TableDefinition table, long tablespace) {
    return tx.get(position(table, tablespace)).equals(Optional.of(AT_END));
  }

  /// Returns when the copy is complete, or the table's definition has changed.
  void run(String activity) {
    long done = 0;
    for (int copied = step(); copied > 0; copied = step()) {
      done += copied;
      steps.advance(activity, done);
    }
  }

  /// @return the number of keys that it has passed
  private int step() {
    var isRetry = new AtomicBoolean();
    int copied =
        kv.<Integer, RuntimeException>transact(
            tx -> {
              stepKeys = isRetry.getAndSet(true) ? Math.max(1, stepKeys / 4) : stepKeys;
              return tx.get(table.keys().stamp()).equals(Optional.of(Value.number(table.stamp())))
                      && !isComplete(tx, table, tablespace)
                  ? copy(tx)
                  : 0;
            });
    stepKeys = (int) Math.min(steps.rows(), 2L * stepKeys);
    return copied;
  }

  private int copy(Transaction tx) {
    Key position = position(table, tablespace);
    Key from =
        tx.get(position)
            .map(stored -> Key.wrap(stored.unsafeBytes()))
            .orElse(table.keys().rows().getFirst().start());
    KeyRange left = table.keys().all().getFirst().intersect(KeyRange.from(from));
    int keys = 0;
    long bytes = 0;
    for (List<Entry> page : tx.scan(left).limit(stepKeys).pages()) {
      for (Entry entry : page) {
        int index = SqlKeyLayout.indexOf(entry.key());
        // The entries of a dropped index would stay in the copy for ever.
        if (index == IndexDefinition.ROWS || table.index(index).isPresent()) {
          tx.put(SqlKeyLayout.in(tablespace, entry.key()), entry.value());
        }
        bytes += entry.key().size() + entry.value().size();
      }
      keys += page.size();
      if (keys >= stepKeys || bytes >= Steps.BYTES) {
        tx.put(position, Value.wrap(page.getLast().key().next().unsafeBytes()));
        return keys;
      }
    }
    tx.put(position, AT_END);
    return keys;
  }
}
