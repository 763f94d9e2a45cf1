package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SchemaStatement.Kind;

/// Rebuilds indexes from the rows. An index gets a new number, under which it has no entries, so
/// queries use the old one until the new one is complete.
record Reindex(Draft draft) {
  void apply(Control.Reindex statement) {
    Names.Entry entry = draft.lookup().relation(statement.name());
    Kind kind = Lookup.kindOf(entry);
    if (statement.isIndex()
        ? kind != Kind.INDEX
        : kind != Kind.TABLE && kind != Kind.MATERIALIZED_VIEW) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "\"%s\" is not %s",
          entry.name().name(), statement.isIndex() ? "an index" : "a table or materialized view");
    }
    var table = (TableDefinition) entry.definition();
    if (entry.index().filter(index -> SchemaChangeGuards.isGuard(index.name())).isPresent()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "%s belongs to an unfinished statement: run that statement again", entry.name().name());
    }
    if (finish(entry)) {
      return;
    }
    for (TableDefinition one : draft.tree().leaves(table)) {
      rebuild(
          one,
          entry
              .index()
              .map(
                  index ->
                      one.equals(table)
                          ? List.of(index)
                          : PartitionTree.copyOf(table, index, one).stream().toList())
              .orElse(one.indexes()));
    }
  }

  private void rebuild(TableDefinition table, List<IndexDefinition> indexes) {
    for (IndexDefinition index : indexes) {
      if (index.number() != IndexDefinition.ROWS && !SchemaChangeGuards.isGuard(index.name())) {
        draft.edit(
            table.number(), old -> old.replacing(index, index.filledAs(old.indexesUsed() + 1)));
      }
    }
  }

  /// Completes a relation if it is an index that CREATE INDEX has left unfilled, and returns
  /// whether it is.
  boolean finish(Names.Entry entry) {
    Optional<IndexDefinition> unfilled =
        entry.index().filter(index -> !index.isFilled() && !index.isAbandoned());
    unfilled.ifPresent(
        index -> {
          long table = entry.definition().number();
          draft.edit(table, old -> old.replacing(index, index.filled()));
          draft.work.add(new RowWork.Finish(table, index.number()));
        });
    return unfilled.isPresent();
  }
}
