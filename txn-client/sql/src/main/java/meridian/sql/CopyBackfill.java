package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.h2.DdlBatching;
import meridian.sql.h2.Engine;
import meridian.txn.Entry;

/// Copies a table's rows and index entries into a filling copy, in many transactions.
///
/// Each transaction validates the keys that it copies, and all writers repeat their writes in the
/// copy. So it equals the original up to the stored position (rule C28).
final class CopyBackfill {
  private static final Value AT_END = Value.EMPTY;

  private final Database kv;
  private final Engine engine;
  private final long number;
  private final long tablespace;

  /// The keys per transaction. It shrinks after a conflict, to get past rows that change often.
  private int stepKeys;

  CopyBackfill(Database kv, Engine engine, long table, long tablespace) {
    this.kv = kv;
    this.engine = engine;
    this.number = table;
    this.tablespace = tablespace;
    this.stepKeys = engine.steps().rows();
  }

  static Key position(TableDefinition table, long tablespace) {
    return table.keys().primary(SqlKeyLayout.copyPosition(table.number(), tablespace));
  }

  static boolean isComplete(ReadTransaction tx, TableDefinition table, long tablespace) {
    return tx.get(position(table, tablespace)).equals(Optional.of(AT_END));
  }

  /// Returns when the copy is complete, or the table's definition has changed.
  void run() throws SQLException {
    Catalog catalog = kv.read(ReadOptions.STRICT, engine.databaseId()::catalog);
    Optional<TableDefinition> found =
        catalog
            .table(number)
            .filter(one -> ((Placement.Copies) one.placement()).filling().contains(tablespace));
    if (found.isEmpty()) {
      return;
    }
    TableDefinition table = found.get();
    String activity =
        "copying %s to %s".formatted(table.name(), new Tablespaces(catalog).name(tablespace));
    long done = 0;
    for (int copied = step(table); copied > 0; copied = step(table)) {
      done += copied;
      engine.steps().advance(activity, done);
    }
  }

  /// @return the number of keys that it has passed
  private int step(TableDefinition table) {
    var isRetry = new AtomicBoolean();
    int copied =
        kv.<Integer, RuntimeException>transact(
            tx -> {
              stepKeys = isRetry.getAndSet(true) ? Math.max(1, stepKeys / 4) : stepKeys;
              return tx.get(table.keys().stamp()).equals(Optional.of(Value.number(table.stamp())))
                      && !isComplete(tx, table, tablespace)
                  ? copy(tx, table)
                  : 0;
            });
    stepKeys = (int) Math.min(engine.steps().rows(), 2L * stepKeys);
    return copied;
  }

  private int copy(Transaction tx, TableDefinition table) {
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
      if (keys >= stepKeys || bytes >= DdlBatching.BYTES) {
        tx.put(position, Value.wrap(page.getLast().key().next().unsafeBytes()));
        return keys;
      }
    }
    tx.put(position, AT_END);
    return keys;
  }
}
