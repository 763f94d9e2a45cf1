package meridian.sql.define;

import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;

/// Records which foreign keys are deferrable, which H2 does not know.
record TimingEdits(DefinitionChange change) {
  Catalog apply(SchemaAction.OnTiming action, Catalog catalog) {
    TableDefinition table = CatalogNames.table(catalog, change.subject());
    Optional<? extends ConstraintDefinition> target =
        switch (action) {
          case SchemaAction.Defer defer -> added(defer, table, catalog);
          case SchemaAction.AlterTiming alter -> Optional.of(foreignKey(table, alter.constraint()));
        };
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

  private ConstraintDefinition foreignKey(TableDefinition table, String name) {
    ConstraintDefinition found =
        table
            .constraint(change.names().constraint(table.name(), name))
            .orElseThrow(() -> new SqlError("90057", "Constraint \"" + name + "\" not found"));
    if (!(found instanceof ForeignKey)) {
      throw new SqlError("42809", "constraint " + name + " is not a foreign key");
    }
    return found;
  }
}
