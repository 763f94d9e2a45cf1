package meridian.sql.engine.define;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition.Tablespace;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.TableKeys;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.Definer;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SqlError;
import meridian.txn.PlacementRequest;

/// Executes CREATE and DROP TABLESPACE, and the statements that move a table. Each takes several
/// transactions, and continues if it is repeated after an interruption.
record PlacementStatements(Definer definer) {
  /// How often a coordinator is asked whether a policy is met. It waits half a second each time.
  private static final int PLACEMENT_REQUESTS_MAX = 240;

  StatementResult run(Control.OnPlacement statement) {
    if (definer.isInTransaction()) {
      throw SqlState.ACTIVE_SQL_TRANSACTION.error(
          "a change of tablespaces or placement runs its own transactions: send it alone, outside a transaction block");
    }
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
    return StatementResult.of(
        switch (statement) {
          case Control.CreateTablespace _ -> "CREATE TABLESPACE";
          case Control.DropTablespace _ -> "DROP TABLESPACE";
          case Control.SetTablespace _, Control.SetReplicated _ -> "ALTER TABLE";
        });
  }

  private Catalog reload() {
    return definer.step(PlacementStatements::whole);
  }

  private static Catalog whole(Definer.Step step) {
    step.catalog().stored().require(Extent.WHOLE);
    return step.catalog().stored();
  }

  private void move(List<String> name, TableMover.Target target) {
    TableDefinition table =
        definer.step(
            step ->
                new Draft(SchemaRunner.bound(step), step, (_, _) -> true)
                    .lookup()
                    .table(name, "placing a view"));
    if (table.isMaterializedView()) {
      throw SqlError.unsupported("placing a materialized view", "use a table");
    }
    if (table.placement() instanceof Placement.ByColumn) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "the rows of %s are placed by a column: update that, or copy them to a new table",
          table.name());
    }
    new TableMover(definer, table.number(), target).run();
  }

  private void create(Control.CreateTablespace statement) {
    var survival = Tablespace.Survival.valueOf(statement.survive().toUpperCase(Locale.ROOT));
    int regions = statement.regions().size();
    if (survival == Tablespace.Survival.REGION && regions < 3) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "surviving a region takes three regions, not %d: list more, or use survive = 'node'",
          regions);
    }
    Tablespace tablespace = definer.step(step -> add(step, statement, survival));
    for (int request = 1;
        !asAdministrator(() -> definer.database().metadata().place(tablespace.policy()));
        request++) {
      definer.steps().advance("placing tablespace " + tablespace.name(), 0);
      if (request == PLACEMENT_REQUESTS_MAX) {
        throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
            "the replicas of tablespace %s are not in place yet: see `meridian admin policy`, and repeat this statement",
            tablespace.name());
      }
    }
    definer.redefine(
        (tx, stored) ->
            stored.definitions().get(tablespace.number()) instanceof Tablespace now
                    && now.state() != Tablespace.State.DROPPING
                ? withAllHomes(stored.with(now.in(Tablespace.State.READY)))
                : fail("55006", "another session has dropped tablespace " + tablespace.name()));
    for (TableDefinition table : reload().all(TableDefinition.class)) {
      if (table.placement() instanceof Placement.Copies copies && copies.isReplicated()) {
        new TableMover(definer, table.number(), PlacementStatements::stillReplicated).run();
      }
    }
  }

  private static Placement.Copies stillReplicated(Catalog stored, Placement.Copies present) {
    if (!present.isReplicated()) {
      throw SqlState.OBJECT_IN_USE.error(
          "another session has moved a replicated table: repeat this statement with IF NOT EXISTS");
    }
    return new Tablespaces(stored).replicated();
  }

  /// Adds the definition, or returns the one that an earlier statement has added.
  private Tablespace add(
      Definer.Step step, Control.CreateTablespace statement, Tablespace.Survival survival) {
    Catalog stored = whole(step);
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
      step.define(stored.nextVersion(stored.with(wanted)));
      return wanted;
    }
    Tablespace old = existing.get();
    if (old.state() == Tablespace.State.DROPPING) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "tablespace %s is being dropped: repeat DROP TABLESPACE first", old.name());
    }
    if (!statement.ifNotExists()
        && !(old.options().equals(wanted.options()) && isUnfinished(stored, old))) {
      throw SqlState.DUPLICATE_OBJECT.error("tablespace \"%s\" already exists", old.name());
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
    definer.database().metadata().check(request);
    return true;
  }

  private void drop(Control.DropTablespace statement) {
    Optional<Tablespace> found = new Tablespaces(reload()).find(statement.name());
    if (found.isEmpty() && statement.ifExists()) {
      return;
    }
    Tablespace tablespace = found.orElseThrow(() -> Tablespaces.unknown(statement.name()));
    long number = tablespace.number();
    asAdministrator(() -> check(tablespace.policy().removal()));
    definer.redefine(
        (tx, stored) ->
            stored.definitions().containsKey(number)
                ? withAllHomes(
                    stored
                        .mapTables(table -> without(tx, table, tablespace))
                        .with(tablespace.in(Tablespace.State.DROPPING)))
                : stored);
    // Without the policy, keys that are left could move to any region.
    new DroppedDataSweeper(definer.database(), definer.steps(), reload()).sweepAll();
    asAdministrator(() -> definer.database().metadata().place(tablespace.policy().removal()));
    definer.redefine((tx, stored) -> stored.without(List.of(number)));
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

  private static Catalog fail(String state, String message) {
    throw new SqlError(state, message);
  }

  private static boolean asAdministrator(BooleanSupplier request) {
    try {
      return request.getAsBoolean();
    } catch (MeridianException failed) {
      if (failed.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw failed;
      }
      throw new SqlError("42501", "permission denied to manage tablespaces: ask an administrator");
    }
  }
}
