package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.Definition.Tablespace;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.TableKeys;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.h2.Engine;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SqlError;
import meridian.txn.PlacementRequest;

/// Executes CREATE and DROP TABLESPACE, and the statements that move a table. Each takes several
/// transactions, and continues if it is repeated after an interruption.
record PlacementStatements(Database kv, Engine engine) {
  /// How often a coordinator is asked whether a policy is met. It waits half a second each time.
  private static final int PLACEMENT_REQUESTS_MAX = 240;

  void run(Control.OnPlacement statement) throws SQLException {
    reload();
    switch (statement) {
      case Control.CreateTablespace create -> create(create);
      case Control.DropTablespace drop -> drop(drop);
      case Control.SetTablespace(List<String> table, String name) ->
          move(table, (stored, any) -> Placement.Copies.in(new Tablespaces(stored).number(name)));
      case Control.SetReplicated(List<String> table, boolean isReplicated) ->
          move(
              table,
              (stored, present) ->
                  isReplicated
                      ? new Tablespaces(stored).replicated()
                      : Placement.Copies.in(present.primary()));
    }
  }

  private Catalog reload() throws SQLException {
    Catalog stored = kv.read(ReadOptions.STRICT, engine.databaseId()::catalog);
    CatalogCache.requireDatabase(stored);
    engine.install(stored);
    return stored;
  }

  private void move(List<String> name, TableMover.Target target) throws SQLException {
    Catalog before = engine.catalog();
    String stored = engine.searchPath().relation(name);
    TableDefinition table =
        before
            .table(stored)
            .orElseThrow(() -> new SQLException("there is no table " + stored, "42S02"));
    if (table.isMaterializedView()) {
      throw new SQLException("a materialized view cannot be placed: use a table", "0A000");
    }
    if (table.placement() instanceof Placement.ByColumn) {
      throw new SQLException(
          "the rows of %s are placed by a column: update that, or copy them to a new table"
              .formatted(stored),
          "0A000");
    }
    new TableMover(kv, engine, table.number(), target).run();
    reload();
    new DroppedDataSweeper(kv, engine).sweep(before);
  }

  private void create(Control.CreateTablespace statement) throws SQLException {
    var survival = Tablespace.Survival.valueOf(statement.survive().toUpperCase(Locale.ROOT));
    int regions = statement.regions().size();
    if (survival == Tablespace.Survival.REGION && regions < 3) {
      throw new SQLException(
          "surviving a region takes three regions, not %d: list more, or use survive = 'node'"
              .formatted(regions),
          "22023");
    }
    Tablespace tablespace =
        kv.<Tablespace, SQLException>transact(tx -> add(tx, statement, survival));
    for (int request = 1;
        !asAdministrator(() -> kv.metadata().place(tablespace.policy()));
        request++) {
      engine.steps().advance("placing tablespace " + tablespace.name(), 0);
      if (request == PLACEMENT_REQUESTS_MAX) {
        throw new SQLException(
            "the replicas of tablespace %s are not in place yet: see `meridian admin policy`, and repeat this statement"
                .formatted(tablespace.name()),
            "55000");
      }
    }
    redefine(
        (tx, stored) ->
            stored.definitions().get(tablespace.number()) instanceof Tablespace now
                    && now.state() != Tablespace.State.DROPPING
                ? withAllHomes(stored.with(now.in(Tablespace.State.READY)))
                : fail("55006", "another session has dropped tablespace " + tablespace.name()));
    for (TableDefinition table : reload().all(TableDefinition.class)) {
      if (table.placement() instanceof Placement.Copies copies && copies.isReplicated()) {
        new TableMover(kv, engine, table.number(), PlacementStatements::stillReplicated).run();
      }
    }
    reload();
  }

  private static Placement.Copies stillReplicated(Catalog stored, Placement.Copies present)
      throws SQLException {
    if (!present.isReplicated()) {
      throw new SQLException(
          "another session has moved a replicated table: repeat this statement with IF NOT EXISTS",
          "55006");
    }
    return new Tablespaces(stored).replicated();
  }

  /// Adds the definition, or returns the one that an earlier statement has added.
  private Tablespace add(
      Transaction tx, Control.CreateTablespace statement, Tablespace.Survival survival)
      throws SQLException {
    CatalogFence.raiseIfEmpty(kv, tx, engine.databaseId());
    Catalog stored = engine.databaseId().catalog(tx);
    CatalogCache.requireDatabase(stored);
    Optional<Tablespace> existing = new Tablespaces(stored).find(statement.name());
    var wanted =
        new Tablespace(
            existing.map(Tablespace::number).orElse(stored.numberLast() + 1),
            statement.name(),
            statement.regions(),
            survival,
            Tablespace.State.CREATING);
    if (existing.isEmpty()) {
      asAdministrator(() -> check(wanted.policy()));
      stored.nextVersion(stored.with(wanted)).write(tx, stored);
      return wanted;
    }
    Tablespace old = existing.get();
    if (old.state() == Tablespace.State.DROPPING) {
      throw new SQLException(
          "tablespace %s is being dropped: repeat DROP TABLESPACE first".formatted(old.name()),
          "55000");
    }
    if (!statement.ifNotExists()
        && !(old.options().equals(wanted.options()) && isUnfinished(stored, old))) {
      throw new SQLException("tablespace \"" + old.name() + "\" already exists", "42710");
    }
    return old;
  }

  private static boolean isUnfinished(Catalog stored, Tablespace tablespace) {
    return !tablespace.isReady()
        || stored.all(TableDefinition.class).stream()
            .anyMatch(
                table ->
                    table.placement() instanceof Placement.Copies copies
                        && copies.isReplicated()
                        && !copies.replicas().contains(tablespace.number()));
  }

  private boolean check(PlacementRequest request) {
    kv.metadata().check(request);
    return true;
  }

  private void drop(Control.DropTablespace statement) throws SQLException {
    Optional<Tablespace> found = new Tablespaces(engine.catalog()).find(statement.name());
    if (found.isEmpty() && statement.ifExists()) {
      return;
    }
    Tablespace tablespace = found.orElseThrow(() -> Tablespaces.unknown(statement.name()));
    long number = tablespace.number();
    asAdministrator(() -> check(tablespace.policy().removal()));
    redefine(
        (tx, stored) ->
            stored.definitions().containsKey(number)
                ? withAllHomes(
                    stored
                        .mapTables(table -> without(tx, table, tablespace))
                        .with(tablespace.in(Tablespace.State.DROPPING)))
                : stored);
    // Without the policy, keys that are left could move to any region.
    new DroppedDataSweeper(kv, engine).sweepAll();
    asAdministrator(() -> kv.metadata().place(tablespace.policy().removal()));
    redefine((tx, stored) -> stored.without(List.of(number)));
    reload();
  }

  /// Lets the tables that are placed by a column use exactly the tablespaces that are ready.
  private static Catalog withAllHomes(Catalog catalog) {
    Placement all = new Tablespaces(catalog).byColumn();
    return catalog.mapTables(
        table -> table.placement() instanceof Placement.ByColumn ? table.placed(all) : table);
  }

  private static TableDefinition without(
      Transaction tx, TableDefinition table, Tablespace tablespace) {
    long number = tablespace.number();
    if (!table.placement().holders().contains(number)) {
      return table;
    }
    return switch (table.placement()) {
      case Placement.Copies copies when copies.isReplicated() ->
          table.placed(
              new Placement.Copies(
                  copies.primary(),
                  true,
                  copies.replicas().stream().filter(one -> one != number).toList(),
                  copies.filling().stream().filter(one -> one != number).toList()));
      case Placement.ByColumn byColumn when hasNoRows(tx, table, number) -> table;
      case Placement other ->
          throw new SqlError(
              "2BP01",
              "tablespace %s holds table %s: move them, or drop the table"
                  .formatted(tablespace.name(), table.name()));
    };
  }

  private static boolean hasNoRows(Transaction tx, TableDefinition table, long tablespace) {
    var part = new TableKeys(table.number(), Placement.Copies.in(tablespace));
    return tx.scan(part.rows().getFirst()).limit(1).list().isEmpty();
  }

  private void redefine(BiFunction<Transaction, Catalog, Catalog> change) {
    kv.transact(
        tx -> {
          Catalog stored = engine.databaseId().catalog(tx);
          Catalog edited = change.apply(tx, stored);
          if (!edited.equals(stored)) {
            stored.nextVersion(edited).write(tx, stored);
          }
        });
  }

  private static Catalog fail(String state, String message) {
    throw new SqlError(state, message);
  }

  private static boolean asAdministrator(BooleanSupplier request) throws SQLException {
    try {
      return request.getAsBoolean();
    } catch (MeridianException failed) {
      if (failed.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw failed;
      }
      throw new SQLException(
          "permission denied to manage tablespaces: ask an administrator", "42501", failed);
    }
  }
}
