package meridian.sql.engine.session;

import java.util.Optional;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.Snapshot;
import meridian.program.Step;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.Definer;
import meridian.sql.engine.Execution;
import meridian.sql.engine.Steps;
import meridian.sql.engine.table.Storage;

/// Gives a schema change the session's transactions and snapshots.

record Definitions(Environment environment, Utilities.Host host) implements Definer {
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
  public <T> T onSnapshot(Function<Execution, T> work) {
    Database kv = environment.kv;
    Portal portal = host.portal();
    try (Snapshot then = kv.snapshotOfSession()) {
      Catalogs catalogs = environment.catalogs;
      Catalog catalog =
          kv.<Catalog>reading(then.reads(), tx -> catalogs.current(tx, catalogs.confirmed()));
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
