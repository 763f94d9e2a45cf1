package meridian.sql.engine.session;

import java.util.Optional;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.Snapshot;
import meridian.program.Step;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.engine.Definer;
import meridian.sql.engine.Execution;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.Steps;
import meridian.sql.engine.define.SchemaRunner;
import meridian.sql.engine.table.Storage;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.Statement;

/// Gives a schema change the session's transactions and snapshots.

record Definitions(Environment environment, Utilities.Host host) implements Definer {
  StatementResult run(Statement statement) {
    Catalogs catalogs = environment.catalogs;
    Catalog known =
        environment.block.get().map(open -> open.state.catalog).orElseGet(catalogs::cached);
    // TRUNCATE usually changes no definition, and must then not conflict with those that do.
    if (!host.isNested()
        && !(statement instanceof SchemaStatement.Truncate)
        && catalogs.countChange(known)) {
      var _ = host.run(running -> catalogs.narrow(running.state, running.transaction()));
    }
    try {
      return SchemaRunner.run(statement, this);
    } catch (RuntimeException failed) {
      host.portal().hasCommitted =
          false; // Only the last of its steps gives a statement its effect.
      throw failed;
    }
  }

  @Override
  public Database database() {
    return environment.kv;
  }

  @Override
  public Steps steps() {
    return environment.steps;
  }

  @Override
  public boolean isInTransaction() {
    return host.isInTransaction();
  }

  @Override
  public <T> T step(Function<Step, T> work) {
    return host.run(running -> running.step(work));
  }

  @Override
  public <T> T withKnownDefinitions(Function<Step, T> work) {
    return host.run(running -> work.apply(running.nested()));
  }

  @Override
  public <T> T onSnapshot(Function<Execution, T> work) {
    Database kv = environment.kv;
    Portal portal = host.portal();
    try (Snapshot then = kv.snapshotOfSession()) {
      Catalogs catalogs = environment.catalogs;
      Catalog known = catalogs.confirmed();
      // The work cannot start again, and a function may use any table.
      boolean needsAll = !known.all(Definition.Routine.class).isEmpty();
      Catalog catalog =
          kv.<Catalog>reading(
              then.reads(),
              tx -> needsAll ? catalogs.whole(tx, known) : catalogs.current(tx, known));
      var running =
          new Running(
              environment,
              new TransactionState(portal.time, catalog),
              Storage.of(kv, then, environment.home(catalog), portal.cost),
              Optional.empty(),
              portal);
      return environment.cancellation.interruptibly(() -> work.apply(running));
    }
  }

  @Override
  public void ignoreCancellation() {
    environment.cancellation.resume();
  }
}
