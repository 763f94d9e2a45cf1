package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.Snapshot;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.TableCheck;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Runs CHECK TABLE on a current snapshot, without a transaction or its limits.
record TableChecks(Environment environment, Portal portal) {
  /// Returns a row for each problem, and one for each table that has none.
  List<List<String>> run(List<List<String>> names) {
    return environment.cancellation.interruptibly(() -> onSnapshot(names));
  }

  private List<List<String>> onSnapshot(List<List<String>> names) {
    Database kv = environment.store();
    var keys = SqlKeyLayout.keysOf(environment.options.database());
    try (Snapshot then = kv.snapshotAt(kv.afterAllCommits(keys))) {
      Catalog catalog =
          kv.<Catalog>reading(
              then.reads(), tx -> environment.catalogs.whole(tx, environment.catalogs.confirmed()));
      environment.catalogs.confirm(catalog);
      // The function of a CHECK constraint may read other tables.
      Temporaries temporary =
          environment.block.get().map(open -> open.state.temporary).orElse(environment.temporary);
      var running =
          new Running(
              environment,
              new TransactionState(portal.time, catalog, temporary),
              Storage.of(kv, then, temporary.rows, environment.home(catalog), portal.cost),
              Optional.empty(),
              portal);
      var findings = new ArrayList<List<String>>();
      var tree = new PartitionTree(running.catalog().stored());
      for (TableDefinition table :
          names.stream().flatMap(name -> tree.leaves(table(name, running)).stream()).toList()) {
        var check = new TableCheck(running.catalog().table(table.number()), then, running);
        List<TableCheck.Problem> problems = check.run();
        problems.forEach(problem -> findings.add(List.of(problem.where(), problem.what())));
        if (problems.isEmpty()) {
          findings.add(List.of(table.name(), check.rows() + " rows, all well"));
        }
      }
      return findings;
    }
  }

  private static TableDefinition table(List<String> name, Planning context) {
    Names.Entry found = Relations.require(name, context);
    if (Temporary.has(found.name())) {
      throw SqlError.unsupported("CHECK TABLE of a temporary table", "check only stored tables");
    }
    if (found.index().isEmpty() && found.definition() instanceof TableDefinition table) {
      return table;
    }
    throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is not a table", name.getLast());
  }
}
