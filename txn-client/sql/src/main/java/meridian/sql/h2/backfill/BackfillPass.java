package meridian.sql.h2.backfill;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableKeys;
import meridian.sql.h2.DdlBatching;
import meridian.sql.h2.Engine;
import meridian.sql.h2.KvTable;
import meridian.txn.Entry;

/// Processes all rows of a table in many transactions. Each transaction stores its position, so
/// that a later pass can resume the same backfill.
final class BackfillPass {
  private final Database kv;
  private final Engine engine;
  private final long tableNumber;
  private final Key position;
  private final String activity;

  /// The rows per transaction. It shrinks after a conflict, so that the pass gets past rows that
  /// change often.
  private int stepRows;

  /// Processes one page of rows within a transaction.
  interface PageWork {
    /// @return the approximate number of bytes written
    long write(Transaction tx, List<Entry> rows) throws SQLException;
  }

  /// The outcome of a step.
  ///
  /// @param next where the next step begins; empty after the last row
  private record Step(int rows, Optional<Key> next) {}

  /// @param activity a description of the work, for progress reports
  BackfillPass(Database kv, Engine engine, long table, Key position, String activity) {
    this.kv = kv;
    this.engine = engine;
    this.tableNumber = table;
    this.position = position;
    this.activity = activity;
    this.stepRows = engine.steps().rows();
  }

  /// @param resumes whether to begin where an earlier pass stopped
  /// @param workFor returns the work for the table's current definition, which other sessions may
  ///   change; empty if the index or column to fill was dropped
  /// @return false if the table, index or column was dropped
  boolean run(boolean resumes, Function<KvTable, Optional<PageWork>> workFor) throws SQLException {
    Optional<Key> from = table().filter(any -> resumes).flatMap(this::storedPosition);
    long done = 0;
    while (true) {
      Optional<KvTable> table = table();
      Optional<PageWork> work = table.flatMap(workFor);
      if (work.isEmpty()) {
        return false;
      }
      Optional<Step> step = step(table.orElseThrow(), from, work.get());
      if (step.isEmpty()) {
        engine.install(kv.read(ReadOptions.STRICT, engine.databaseId()::catalog));
        continue;
      }
      done += step.get().rows();
      engine.steps().advance(activity, done);
      from = step.get().next();
      if (from.isEmpty()) {
        return true;
      }
    }
  }

  /// A pass goes through the parts in order, so the last position is the farthest.
  private Optional<Key> storedPosition(KvTable table) {
    return table.layout().keys().parts().reversed().stream()
        .flatMap(part -> kv.get(SqlKeyLayout.in(part, position)).stream())
        .findFirst()
        .map(stored -> Key.wrap(stored.unsafeBytes()));
  }

  /// Returns the rows that are left in each part.
  private static List<KeyRange> left(TableKeys keys, Optional<Key> from) {
    if (from.isEmpty()) {
      return keys.rows();
    }
    // The table may have moved since the last step, or have lost an empty part.
    Key start =
        keys.placement() instanceof Placement.Copies ? keys.primary(from.get()) : from.get();
    List<KeyRange> left = keys.rows().stream().dropWhile(rows -> !rows.contains(start)).toList();
    return left.isEmpty()
        ? keys.rows()
        : Stream.concat(
                Stream.of(new KeyRange(start, left.getFirst().end())), left.stream().skip(1))
            .toList();
  }

  Optional<KvTable> table() {
    return engine.catalog().table(tableNumber).flatMap(table -> engine.table(table.name()));
  }

  /// Returns empty if the table has been redefined.
  private Optional<Step> step(KvTable table, Optional<Key> from, PageWork work)
      throws SQLException {
    TableKeys keys = table.layout().keys();
    List<KeyRange> left = left(keys, from);
    var isRetry = new AtomicBoolean();
    Optional<Step> step =
        kv.<Optional<Step>, SQLException>transact(
            tx -> {
              stepRows = isRetry.getAndSet(true) ? Math.max(1, stepRows / 4) : stepRows;
              Optional<Value> stamp = tx.get(keys.stamp());
              return stamp.equals(Optional.of(Value.number(table.stamp())))
                  ? Optional.of(write(tx, left, work))
                  : Optional.empty();
            });
    stepRows = (int) Math.min(engine.steps().rows(), 2L * stepRows);
    return step;
  }

  private Step write(Transaction tx, List<KeyRange> left, PageWork work) throws SQLException {
    KeyRange range = left.getFirst();
    // A position holds a row's key, so it stays in the row's tablespace.
    Key position = SqlKeyLayout.in(SqlKeyLayout.tablespaceOf(range.start()), this.position);
    int rows = 0;
    long bytes = 0;
    for (List<Entry> page : tx.scan(range).limit(stepRows).pages()) {
      bytes += work.write(tx, page) + page.stream().mapToLong(row -> row.value().size()).sum();
      rows += page.size();
      if (rows >= stepRows || bytes >= DdlBatching.BYTES) {
        Key next = page.getLast().key().next();
        tx.put(position, Value.wrap(next.unsafeBytes()));
        return new Step(rows, Optional.of(next));
      }
    }
    tx.delete(position);
    return new Step(rows, left.stream().skip(1).findFirst().map(KeyRange::start));
  }
}
