package meridian.sql;

import java.sql.SQLException;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.Engine;
import meridian.sql.syntax.Control;

/// Implements `REINDEX INDEX name` and `REINDEX TABLE name`: rebuilds indexes from the rows,
/// concurrently with writers. Queries use the old index until the new one is complete.
record Reindex(Database kv, Engine engine) {
  void run(Control.Reindex statement) throws SQLException {
    Catalog before = kv.read(ReadOptions.STRICT, engine.databaseId()::catalog);
    engine.install(before);
    String name = engine.searchPath().relation(statement.name());
    if (statement.isIndex()) {
      rebuild(name);
    } else if (before.named(name).orElse(null) instanceof TableDefinition table) {
      for (IndexDefinition index : table.indexes()) {
        if (!SchemaChangeGuards.isGuard(index.name())) {
          rebuild(index.name());
        }
      }
    } else {
      throw new SQLException("there is no table " + name, "42S02");
    }
    new DroppedDataSweeper(kv, engine).sweep(before);
  }

  private void rebuild(String name) throws SQLException {
    TableDefinition table = owner(engine.catalog(), name);
    IndexDefinition index = table.indexNamed(name).orElseThrow();
    if (SchemaChangeGuards.isGuard(index.name())) {
      throw new SQLException(
          name + " belongs to an unfinished statement: run that statement again", "55000");
    }
    if (!index.isFilled()) {
      new OnlineSchemaChange(kv, engine).finish(table.number(), index);
    } else if (index.number() != IndexDefinition.ROWS) { // rebuild secondary indexes only
      new OnlineSchemaChange(kv, engine).run((tx, stored) -> renumbered(stored, name));
    }
  }

  /// Returns a catalog in which the index has a new number, and therefore no entries.
  private static Catalog renumbered(Catalog stored, String name) throws SQLException {
    TableDefinition table = owner(stored, name);
    IndexDefinition index = table.indexNamed(name).orElseThrow();
    return stored.with(table.replacing(index, index.filledAs(table.indexesUsed() + 1)));
  }

  private static TableDefinition owner(Catalog catalog, String index) throws SQLException {
    return catalog
        .tableWithIndex(index)
        .orElseThrow(() -> new SQLException("there is no index " + index, "42S12"));
  }
}
