package meridian.sql.define;

import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.SchemaAction;

/// Records which foreign keys are deferrable, which H2 does not know.
record TimingEdits(DefinitionChange change) {
  Catalog apply(SchemaAction.Defer action, Catalog catalog) {
    TableDefinition table = CatalogNames.table(catalog, change.subject());
    Optional<ForeignKey> target = added(action, table, catalog);
    return catalog.with(
        table.mapConstraints(
            one -> target.equals(Optional.of(one)) ? one.timed(action.timing()) : one));
  }

  /// Finds the constraint that H2 has made of a clause. IF NOT EXISTS may have skipped it.
  private Optional<ForeignKey> added(
      SchemaAction.Defer defer, TableDefinition table, Catalog catalog) {
    Optional<TableDefinition> old = change.before().table(change.subject());
    List<Integer> places =
        defer.columns().stream().map(name -> CatalogNames.column(table, name).place()).toList();
    List<String> parents = change.names().path().in(catalog).candidates(defer.parent());
    return table.constraints(ForeignKey.class).stream()
        .filter(key -> old.flatMap(was -> was.constraint(key.name())).isEmpty())
        .filter(key -> !key.timing().isDeferrable() && key.places().equals(places))
        .filter(
            key ->
                parents.stream()
                    .anyMatch(catalog.table(key.parent()).orElseThrow().name()::equalsIgnoreCase))
        .findFirst();
  }
}
