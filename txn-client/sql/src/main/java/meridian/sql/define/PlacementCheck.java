package meridian.sql.define;

import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;

/// Refuses a schema change whose result would not be where the statement says.
record PlacementCheck(DefinitionChange change) {
  void run(Catalog after) {
    if (change.bound().statement().createsSubject()) {
      return;
    }
    for (SchemaAction action : change.bound().statement().actions()) {
      if (action instanceof SchemaAction.InTablespace(String name)) {
        TableDefinition table = CatalogNames.table(after, change.subject());
        var tablespaces = new Tablespaces(after);
        if (tablespaces.number(name) != table.placement().primary()) {
          throw SqlError.unsupported(
              "an index outside its table's tablespace (%s)".formatted(tablespaces.describe(table)),
              "omit TABLESPACE");
        }
      }
    }
  }
}
