package meridian.sql.h2;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import meridian.model.Key;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.value.Value;

/// The writes of `MERGE ... USING` and `UPDATE ... FROM`. H2 changes each row as soon as it has
/// joined it, so later rows would see the change, and one row could change twice. These writes wait
/// until the join is complete, unless BEFORE triggers or functions must see them.
final class MergeWrites extends WriteStrategy {
  private final List<Runnable> deletes = new ArrayList<>();
  private final List<Runnable> inserts = new ArrayList<>();
  private final List<Runnable> checks = new ArrayList<>();
  private final List<RowWriter.Update> updates = new ArrayList<>();
  private final Set<Key> changed = new HashSet<>();
  private Runnable update = () -> {};
  private boolean isJoining;

  @Override
  void begin(IntFunction<Value> parameters) {
    clear();
    isJoining = true;
  }

  @Override
  void add(KvTable table, Row row) {
    write(table, inserts, () -> super.add(table, row));
  }

  @Override
  void remove(KvTable table, Row row) {
    if (isJoining) {
      claim(table, row);
      write(table, deletes, () -> super.remove(table, row));
    } else {
      super.remove(table, row);
    }
  }

  @Override
  void replace(KvTable table, List<RowWriter.Update> rows, Runnable cancellationCheck) {
    if (isJoining) {
      rows.forEach(row -> claim(table, row.old()));
    }
    if (isJoining && waits(table)) {
      updates.addAll(rows);
      update = () -> super.replace(table, updates, cancellationCheck);
    } else {
      super.replace(table, rows, cancellationCheck);
    }
  }

  @Override
  void afterRow(Runnable constraints) {
    if (isJoining) {
      checks.add(constraints);
    } else {
      constraints.run();
    }
  }

  @Override
  void finish() {
    if (isJoining) {
      isJoining = false; // stop buffering, so that cascaded changes are written immediately
      deletes.forEach(Runnable::run);
      update.run();
      inserts.forEach(Runnable::run);
      checks.forEach(Runnable::run);
      clear();
    }
  }

  private static void write(KvTable table, List<Runnable> waiting, Runnable write) {
    if (waits(table)) {
      waiting.add(write);
    } else {
      write.run();
    }
  }

  /// Returns whether a table's writes wait. Otherwise the join reads their before images.
  private static boolean waits(KvTable table) {
    boolean isWatched = table.triggers().precedeAny();
    if (isWatched) {
      table.beforeImages().keep();
    }
    return !isWatched;
  }

  private void clear() {
    deletes.clear();
    inserts.clear();
    checks.clear();
    updates.clear();
    changed.clear();
    update = () -> {};
  }

  private void claim(KvTable table, Row row) {
    if (!changed.add(Key.wrap(table.format().suffix(row)))) {
      throw DbException.fromUser(
          "21000",
          "a row of %s matches several source rows: make the join condition unique"
              .formatted(table.getName()));
    }
  }
}
