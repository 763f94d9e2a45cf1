package meridian.sql.engine.define;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;

/// The effect of a statement in a form that copies no table, so that it can be reached in stages.
///
/// @param wanted the edited catalog
/// @param columns the columns that get another type, or that are new and have differing values

record InPlace(Catalog wanted, Map<Part.Column, ColumnWork> columns) {
  Optional<ColumnWork> workOn(TableDefinition table, int place) {
    return Optional.ofNullable(columns.get(new Part.Column(table.number(), place)));
  }

  boolean hasWork(TableDefinition table) {
    return columns.keySet().stream().anyMatch(column -> column.owner() == table.number());
  }

  /// Whether guards can establish all that a table requires.
  boolean isReachable(Catalog stored, TableDefinition table) {
    Optional<TableDefinition> old = stored.table(table.number());
    return old.isPresent()
        && old.get()
            .index(IndexDefinition.ROWS)
            .map(IndexDefinition::places)
            .equals(table.index(IndexDefinition.ROWS).map(IndexDefinition::places))
        && table.visibleColumns().stream().allMatch(column -> isReachable(old.get(), table, column))
        && table.constraints(ConstraintDefinition.ForeignKey.class).stream()
            .allMatch(key -> hasParentIndex(stored, key));
  }

  private boolean isReachable(TableDefinition old, TableDefinition table, ColumnDefinition column) {
    int place = column.place();
    if (workOn(table, place).filter(work -> !(work instanceof ColumnWork.Keep)).isEmpty()) {
      // Without a value, the first row refutes NOT NULL, and a guard would only disturb writers.
      return place < old.placesUsed() || column.isNullable() || column.added().isPresent();
    }
    // The keys of the rows and both sides of a foreign key depend on the column's old bytes.
    return table.index(IndexDefinition.ROWS).stream().noneMatch(key -> key.places().contains(place))
        && table.constraints(ConstraintDefinition.ForeignKey.class).stream()
            .noneMatch(key -> key.places().contains(place))
        && wanted.all(TableDefinition.class).stream()
            .noneMatch(child -> child.references(table.number(), place));
  }

  /// The guard of a foreign key searches the referenced key, so that must exist already.
  private boolean hasParentIndex(Catalog stored, ConstraintDefinition.ForeignKey key) {
    return stored.table(key.parent()).stream()
        .flatMap(parent -> parent.indexes().stream())
        .anyMatch(
            index ->
                index.isFilled()
                    && index.kind() != IndexDefinition.Kind.PLAIN
                    && Set.copyOf(index.places()).equals(Set.copyOf(key.parentPlaces())));
  }
}
