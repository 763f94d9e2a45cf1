package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.client.Database;
import meridian.client.Transaction;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.h2.Engine;

/// Changes the tablespaces that hold a table, while other sessions use it.
///
/// It adds the missing copies as *filling*, so that all writers maintain them. It then copies the
/// stored keys, and finally switches to the new placement in one commit. If it is interrupted, the
/// table works as before, and the same statement continues.
final class TableMover {
  /// Chooses a table's placement, which has no filling copy.
  interface Target {
    Placement.Copies of(Catalog stored, Placement.Copies present) throws SQLException;
  }

  private sealed interface Step {
    /// An earlier copy in one of the new tablespaces has to be deleted first.
    record Sweep() implements Step {}

    record Fill(List<Long> tablespaces) implements Step {}

    record Done() implements Step {}
  }

  private final Database kv;
  private final Engine engine;
  private final long number;
  private final Target target;

  /// The tablespaces that this statement has begun to fill.
  private final Set<Long> begun = new TreeSet<>();

  TableMover(Database kv, Engine engine, long table, Target target) {
    this.kv = kv;
    this.engine = engine;
    this.number = table;
    this.target = target;
  }

  void run() throws SQLException {
    while (true) {
      switch (kv.<Step, SQLException>transact(this::advance)) {
        case Step.Sweep() -> {
          new DroppedDataSweeper(kv, engine).sweepAll();
        }
        case Step.Fill(List<Long> tablespaces) -> {
          begun.addAll(tablespaces);
          for (long tablespace : tablespaces) {
            new CopyBackfill(kv, engine, number, tablespace).run();
          }
        }
        case Step.Done() -> {
          return;
        }
      }
    }
  }

  private Step advance(Transaction tx) throws SQLException {
    Catalog stored = engine.databaseId().catalog(tx);
    TableDefinition table = stored.table(number).orElseThrow(TableMover::overtaken);
    var present = (Placement.Copies) table.placement();
    Placement.Copies wanted = target.of(stored, present);
    List<Long> missing =
        wanted.complete().stream().filter(one -> !present.complete().contains(one)).toList();
    List<Long> added = missing.stream().filter(one -> !present.filling().contains(one)).toList();
    if (added.stream().anyMatch(begun::contains)) {
      throw overtaken();
    }
    for (long tablespace : added) {
      if (stored.all(Definition.Dropped.class).stream()
          .anyMatch(one -> one.table() == number && one.tablespaces().contains(tablespace))) {
        return new Step.Sweep();
      }
      requireEmpty(tx, stored, table, tablespace);
    }
    // The positions of an abandoned copy must not let a new one skip keys.
    added.forEach(one -> tx.delete(CopyBackfill.position(table, one)));
    List<Long> incomplete =
        missing.stream().filter(one -> !CopyBackfill.isComplete(tx, table, one)).toList();
    if (incomplete.isEmpty()) {
      present.filling().forEach(one -> tx.delete(CopyBackfill.position(table, one)));
    }
    Placement next = incomplete.isEmpty() ? wanted : present.filling(missing);
    if (!next.equals(present)) {
      stored.nextVersion(table.placed(next)).write(tx, stored);
    }
    return incomplete.isEmpty() ? new Step.Done() : new Step.Fill(incomplete);
  }

  /// A recovery can lose the record of a copy. Its keys would come back as rows.
  private static void requireEmpty(
      Transaction tx, Catalog stored, TableDefinition table, long tablespace) throws SQLException {
    var keys = SqlKeyLayout.under(table.keys().prefix(tablespace).unsafeBytes());
    if (!tx.scan(keys).limit(1).list().isEmpty()) {
      throw new SQLException(
          "tablespace %s has keys of %s that a recovery has left: copy the rows to a new table"
              .formatted(new Tablespaces(stored).name(tablespace), table.name()),
          "55000");
    }
  }

  private static SQLException overtaken() {
    return new SQLException(
        "another session has moved, replaced or dropped the table: run the statement again",
        "55006");
  }
}
