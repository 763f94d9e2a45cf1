package meridian.sql.define;

import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;

/// Records which constraints are deferrable, which H2 does not know.
record TimingEdits(DefinitionChange change) {
  Catalog apply(SchemaAction.OnTiming action, Catalog catalog) {
    TableDefinition table = CatalogNames.table(catalog, change.subject());
    Optional<ConstraintDefinition> target =
        switch (action) {
          case SchemaAction.Defer defer -> added(defer, table, catalog);
          case SchemaAction.AlterTiming alter -> Optional.of(foreignKey(table, alter.constraint()));
        };
    return catalog.with(
        table.mapConstraints(
            one -> target.equals(Optional.of(one)) ? one.timed(action.timing()) : one));
  }

  /// Finds the constraint that H2 has made of a clause. IF NOT EXISTS may have skipped it.
  private Optional<ConstraintDefinition> added(
      SchemaAction.Defer defer, TableDefinition table, Catalog catalog) {
    Optional<TableDefinition> old = change.before().table(change.subject());
    List<Integer> places =
        defer.columns().stream().map(name -> CatalogNames.column(table, name).place()).toList();
    return table.constraints().stream()
        .filter(one -> old.flatMap(was -> was.constraint(one.name())).isEmpty())
        .filter(one -> !one.timing().isDeferrable())
        .filter(
            one ->
                switch (one) {
                  case Unique key ->
                      defer.parent().isEmpty() && !key.isPrimary() && key.places().equals(places);
                  case ForeignKey key ->
                      key.places().equals(places)
                          && defer
                              .parent()
                              .filter(name -> isParent(name, key, catalog))
                              .isPresent();
                  case ConstraintDefinition.Check check -> false;
                })
        .findFirst();
  }

  private boolean isParent(List<String> name, ForeignKey key, Catalog catalog) {
    String parent = catalog.table(key.parent()).orElseThrow().name();
    return change.names().path().in(catalog).candidates(name).stream()
        .anyMatch(parent::equalsIgnoreCase);
  }

  private ConstraintDefinition foreignKey(TableDefinition table, String name) {
    ConstraintDefinition found =
        table
            .constraint(change.names().constraint(table.name(), name))
            .orElseThrow(() -> new SqlError("90057", "Constraint \"" + name + "\" not found"));
    if (!(found instanceof ForeignKey)) {
      throw new SqlError(
          "42809", "constraint " + name + " is not a foreign key: drop it, and add it again");
    }
    return found;
  }

  /// A foreign key needs a single parent row at all times.
  static void checkReferencedKeys(Catalog catalog) {
    for (TableDefinition child : catalog.all(TableDefinition.class)) {
      for (ForeignKey key : child.constraints(ForeignKey.class)) {
        for (TableDefinition parent : catalog.table(key.parent()).stream().toList()) {
          if (parent.constraint(key.key()).orElse(null) instanceof Unique referenced
              && !parent.deferrableKeys(referenced.index()).isEmpty()) {
            throw new SqlError(
                "55000",
                "cannot use a deferrable unique constraint for referenced table " + parent.name());
          }
        }
      }
    }
  }
}
