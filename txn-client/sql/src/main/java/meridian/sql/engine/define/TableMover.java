package meridian.sql.engine.define;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.client.Transaction;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.Definer;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Changes the tablespaces that hold a table, while other sessions use it.
///
/// It adds the missing copies as *filling*, so that all writers maintain them. It then copies the
/// stored keys, and finally switches to the new placement in one commit. If it is interrupted, the
/// table works as before, and the same statement continues.
final class TableMover {
  /// Chooses a table's placement, which has no filling copy.
  interface Target {
    Placement.Copies of(Catalog stored, Placement.Copies present);
  }

  private sealed interface Phase {
    /// An earlier copy in one of the new tablespaces has to be deleted first.
    record Sweep(Catalog catalog) implements Phase {}

    record Fill(Catalog catalog, List<Long> tablespaces) implements Phase {}

    record Done() implements Phase {}
  }

  private final Definer definer;
  private final long number;
  private final Target target;

  /// The tablespaces that this statement has begun to fill.
  private final Set<Long> begun = new TreeSet<>();

  TableMover(Definer definer, long table, Target target) {
    this.definer = definer;
    this.number = table;
    this.target = target;
  }

  void run() {
    while (true) {
      switch (definer.step(this::advance)) {
        case Phase.Sweep(Catalog catalog) ->
            new DroppedDataSweeper(definer.database(), definer.steps(), catalog).sweepAll();
        case Phase.Fill(Catalog catalog, List<Long> tablespaces) -> {
          begun.addAll(tablespaces);
          TableDefinition table = catalog.table(number).orElseThrow();
          for (long tablespace : tablespaces) {
            new CopyBackfill(definer.database(), definer.steps(), table, tablespace)
                .run(
                    "copying %s to %s"
                        .formatted(table.name(), new Tablespaces(catalog).name(tablespace)));
          }
        }
        case Phase.Done() -> {
          return;
        }
      }
    }
  }

  private Phase advance(Definer.Step step) {
    Transaction tx = step.transaction();
    Catalog stored = step.catalog().stored();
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
          .anyMatch(
              one ->
                  one.table() == number
                      && one.tablespaces().contains(tablespace)
                      && Catalog.records(tx, one))) {
        return new Phase.Sweep(stored);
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
      step.define(stored.nextVersion(stored.with(table.placed(next))));
    }
    return incomplete.isEmpty()
        ? new Phase.Done()
        : new Phase.Fill(step.catalog().stored(), incomplete);
  }

  /// A recovery can lose the record of a copy. Its keys would come back as rows.
  private static void requireEmpty(
      Transaction tx, Catalog stored, TableDefinition table, long tablespace) {
    var keys = SqlKeyLayout.under(table.keys().prefix(tablespace).unsafeBytes());
    if (!tx.scan(keys).limit(1).list().isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "tablespace %s has keys of %s that a recovery has left: copy the rows to a new table",
          new Tablespaces(stored).name(tablespace), table.name());
    }
  }

  private static SqlError overtaken() {
    return SqlState.OBJECT_IN_USE.error(
        "another session has moved, replaced or dropped the table: run the statement again");
  }
}
