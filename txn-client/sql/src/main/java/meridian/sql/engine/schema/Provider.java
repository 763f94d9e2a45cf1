package meridian.sql.engine.schema;

import meridian.sql.catalog.Definition;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.tree.Trigger;

/// Supplies what definitions only describe: the rows of tables and the code of functions. A
/// [BoundCatalog] asks once for each object.
public interface Provider {
  Table table(TableDescription description);

  Overload function(Definition.Routine function, BoundCatalog catalog);

  Trigger.Body trigger(Definition.Trigger trigger, TableDescription table, BoundCatalog catalog);

  /// Adds the system catalogs to the user's objects.
  default meridian.sql.engine.catalog.Catalog withSystem(
      meridian.sql.engine.catalog.Catalog user, BoundCatalog described) {
    return user;
  }
}
