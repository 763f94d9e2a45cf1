package meridian.sql.engine.define;

import meridian.sql.catalog.Definition;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.routine.Routine;
import meridian.sql.engine.routine.TriggerSite;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.Provider;
import meridian.sql.engine.system.SystemCatalog;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.syntax.TriggerSource;

/// Connects definitions to the rows of the store, and to the code that runs functions.
final class StoredObjects implements Provider {
  static Routine routine(Definition.Routine function, BoundCatalog catalog) {
    return Routine.of(catalog.names().of(function).name(), function.source(), catalog::typeOfText);
  }

  @Override
  public Catalog withSystem(Catalog user, BoundCatalog described) {
    return new SystemCatalog(user, described);
  }

  @Override
  public Table table(TableDescription description) {
    return new KeyValueTable(description);
  }

  @Override
  public Overload function(Definition.Routine function, BoundCatalog catalog) {
    return routine(function, catalog).overload();
  }

  @Override
  public Trigger.Body trigger(
      Definition.Trigger trigger, TableDescription table, BoundCatalog catalog) {
    TriggerSource source = trigger.source();
    return routine((Definition.Routine) catalog.stored().get(trigger.function()), catalog)
        .trigger(
            new TriggerSite(
                source.name(),
                source.isBefore(),
                source.isForEachRow(),
                table.schema(),
                table.rowType(),
                Oids.of(table.definition()),
                source.arguments()));
  }
}
