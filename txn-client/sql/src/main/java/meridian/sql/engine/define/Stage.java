package meridian.sql.engine.define;

import java.util.Optional;
import java.util.Set;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.TableDefinition;

/// The next stage of a change of a large table.
///
/// It follows from the stored catalog, the wanted one, and the guards that this session has proven.
/// There is no other state, so a repeated statement resumes the change.

sealed interface Stage {
  /// The edited catalog that the stage stores.
  Catalog catalog();

  /// A requirement must be established for the stored rows, under a guard that the catalog has.
  ///
  /// @param isNew whether this stage adds the guard
  record Prove(Catalog catalog, long table, Requirement requirement, String guard, boolean isNew)
      implements Stage {}

  /// The catalog completes the change.
  record Complete(Catalog catalog) implements Stage {}

  /// @param proven the names of the guards that hold for all stored rows
  static Stage next(Catalog stored, InPlace change, Set<String> proven) {
    Catalog complete = change.wanted();
    for (TableDefinition wanted : change.wanted().all(TableDefinition.class)) {
      if (!stored.table(wanted.number()).equals(Optional.of(wanted)) || change.hasWork(wanted)) {
        var table = new TableStages(stored, change, wanted, proven);
        Optional<Prove> pending = table.pending();
        if (pending.isPresent()) {
          return pending.get();
        }
        complete = complete.with(table.result());
      }
    }
    return new Complete(complete);
  }
}
