package meridian.sql.engine.session;

import java.util.Optional;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.Snapshot;
import meridian.program.Step;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.Definer;
import meridian.sql.engine.Execution;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.Steps;
import meridian.sql.engine.define.SchemaRunner;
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
  public <T> T read(Snapshot then, Function<Execution, T> work) {
    return environment.kv.<T>reading(
        then.reads(),
        tx -> {
          var state =
              new TransactionState(
                  host.portal().time, environment.catalogs.confirmed(), environment.temporary);
          return new StatementRunner(environment, state, tx, Optional.empty(), Optional.empty())
              .run(host.portal(), true, work::apply);
        });
  }

  @Override
  public void ignoreCancellation() {
    environment.cancellation.resume();
  }
}
