package meridian.sql.h2;

import meridian.sql.syntax.SchemaAction;
import org.h2.message.DbException;
import org.h2.schema.Sequence;
import org.h2.table.Column;

/// Makes SET DEFAULT and DROP DEFAULT work on a SERIAL, which is an identity column here. H2
/// ignores both on identity columns and on generated columns.
final class SerialDefaultChange {

  private SerialDefaultChange() {}

  /// Before a statement: detaches the sequence from the column whose default it replaces. The
  /// sequence stays and keeps its counter, as in PostgreSQL.
  static void prepare(Engine engine, Sequences sequences, ClassifiedStatement plan) {
    for (SchemaAction action : plan.translation().actions()) {
      if (action instanceof SchemaAction.ChangeDefault(String name)) {
        engine
            .table(plan.translation().definition().orElseThrow().subject())
            .filter(table -> table.doesColumnExist(name))
            .ifPresent(table -> detach(engine, sequences, table.getColumn(name)));
      }
    }
  }

  private static void detach(Engine engine, Sequences sequences, Column column) {
    if (column.isGeneratedAlways()) {
      throw DbException.fromUser(
          "42601", "column " + column.getName() + " is GENERATED ALWAYS, and has no default");
    }
    Sequence sequence = column.getSequence();
    if (sequence == null) {
      return;
    }
    engine.withMeta(
        () -> {
          column.setSequence(null, false);
          column.getTable().removeSequence(sequence);
          sequences.detach(sequence);
          engine.database().getNextModificationMetaId();
        });
  }
}
