package meridian.sql.h2;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Keys;
import meridian.txn.Entry;
import org.h2.message.DbException;
import org.h2.result.Row;

/// Fills an index in many transactions. All clients write the index already and none reads it, so
/// each row gets its entry from the filler or from its next writer, and both write the same.
///
/// Each step records its position in the store, where a later filler of the index continues.
public final class IndexFiller {
  /// A pass fails only if a duplicate row was deleted during it, so few are needed.
  private static final int PASSES_MAX = 5;

  private final Database kv;
  private final Engine engine;
  private final long tableNumber;
  private final int indexNumber;
  private final String activity;
  private final Key position;

  /// Shrinks after a conflict, so that the filler gets past rows that change often.
  private int stepRows;

  /// @param activity for progress reports
  public IndexFiller(Database kv, Engine engine, long table, int index, String activity) {
    this.kv = kv;
    this.engine = engine;
    this.tableNumber = table;
    this.indexNumber = index;
    this.activity = activity;
    this.position = Keys.fillPosition(table, index);
    this.stepRows = engine.steps().rows();
  }

  /// The outcome of a step.
  private sealed interface Step {
    record Filled(Key next, int rows) implements Step {}

    record AtEnd(int rows) implements Step {}

    record Redefined() implements Step {}
  }

  /// Fills the index. The engine's definitions must contain it.
  ///
  /// @return false if the index was dropped meanwhile
  /// @throws SQLException if the index is unique and two rows have the same values
  public boolean fill() throws SQLException {
    for (int pass = 1; pass <= PASSES_MAX; pass++) {
      // The first pass does not look for duplicates, which would cost a read for each row. It
      // overwrites their entries, and then the index has fewer entries than the table has rows.
      if (!pass(pass > 1)) {
        return false;
      }
      KvIndex index = index().orElseThrow();
      if (!index.getIndexType().isUnique() || hasAllEntries(index)) {
        return true;
      }
    }
    throw new SQLTransactionRollbackException(
        "other sessions kept writing duplicates while " + activity + ": try again", "40001");
  }

  private boolean pass(boolean findsDuplicates) throws SQLException {
    Optional<Key> from =
        findsDuplicates
            ? Optional.empty()
            : kv.get(position).map(stored -> Key.wrap(stored.unsafeBytes()));
    long done = 0;
    for (Optional<KvIndex> index = index(); index.isPresent(); index = index()) {
      switch (step(index.get(), from, findsDuplicates)) {
        case Step.Filled(Key next, int rows) -> {
          from = Optional.of(next);
          done += rows;
          engine.steps().advance(activity, done);
        }
        case Step.AtEnd(int rows) -> {
          engine.steps().advance(activity, done + rows);
          return true;
        }
        case Step.Redefined() -> engine.install(kv.read(ReadOptions.STRICT, Catalog::read));
      }
    }
    return false;
  }

  private Optional<KvIndex> index() {
    return engine.catalog().table(tableNumber).flatMap(one -> engine.table(one.name())).stream()
        .flatMap(table -> table.namedIndexes().stream())
        .filter(index -> index.number() == indexNumber)
        .findFirst();
  }

  private Step step(KvIndex index, Optional<Key> from, boolean findsDuplicates)
      throws SQLException {
    var table = (KvTable) index.getTable();
    KeyRange all = Keys.under(table.scan().prefix());
    KeyRange range = new KeyRange(from.orElse(all.start()), all.end());
    var isRetry = new AtomicBoolean();
    Step step =
        kv.<Step, SQLException>transact(
            tx -> {
              stepRows = isRetry.getAndSet(true) ? Math.max(1, stepRows / 4) : stepRows;
              Optional<Value> stamp = tx.get(Keys.stamp(tableNumber));
              return stamp.equals(Optional.of(Value.number(table.stamp())))
                  ? write(tx, index, range, findsDuplicates)
                  : new Step.Redefined();
            });
    stepRows = Math.min(engine.steps().rows(), 2 * stepRows);
    return step;
  }

  private Step write(Transaction tx, KvIndex index, KeyRange range, boolean findsDuplicates)
      throws SQLException {
    RowFormat format = ((KvTable) index.getTable()).format();
    int rows = 0;
    long bytes = 0;
    for (List<Entry> page : tx.scan(range).limit(stepRows).pages()) {
      List<Row> decoded = page.stream().map(row -> format.decode(row.value())).toList();
      List<Key> keys = decoded.stream().map(row -> index.entry(row, format.suffix(row))).toList();
      Map<Key, Value> taken = findsDuplicates ? tx.getAll(keys) : new HashMap<>();
      for (int i = 0; i < keys.size(); i++) {
        Value suffix = Value.wrap(format.suffix(decoded.get(i)));
        Optional<Value> held = Optional.ofNullable(taken.put(keys.get(i), suffix));
        if (held.isEmpty()) {
          tx.put(keys.get(i), suffix);
        } else if (!held.get().equals(suffix)) {
          throw DbException.toSQLException(index.duplicate(decoded.get(i)));
        }
        bytes += keys.get(i).size() + page.get(i).value().size();
      }
      rows += page.size();
      if (rows >= stepRows || bytes >= Steps.BYTES) {
        Key next = page.getLast().key().next();
        tx.put(position, Value.wrap(next.unsafeBytes()));
        return new Step.Filled(next, rows);
      }
    }
    tx.delete(position);
    return new Step.AtEnd(rows);
  }

  /// Whether a unique index is complete. An entry always names an existing row, so equal counts
  /// prove that. It also rules out what a client of release 0.1.0 does when it deletes one of two
  /// duplicates: it removes the entry even if that names the other row.
  private boolean hasAllEntries(KvIndex index) throws SQLException {
    try (Snapshot then = kv.snapshotAt(Collections.max(List.of(kv.now(), kv.seen())))) {
      return count(then, ((KvTable) index.getTable()).scan(), "counting rows")
          == count(then, index, "counting entries");
    }
  }

  private long count(Snapshot then, KvIndex index, String what) throws SQLException {
    long count = 0;
    for (List<Entry> page : then.scan(Keys.under(index.prefix())).pages()) {
      count += page.size();
      engine.steps().advance(activity + ", " + what, count);
    }
    return count;
  }
}
