package meridian.sql;

import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.Result;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.client.Work;
import meridian.model.Limits;
import meridian.sql.bind.BoundDefinition;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Truncation;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.DdlBatching;
import meridian.sql.h2.DdlScanLimiter;
import meridian.sql.h2.Engine;
import meridian.sql.h2.StatementStats;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.Statement;

/// Runs schema changes and TRUNCATE outside of a user's transaction: in one transaction if the
/// table is small, and otherwise in steps.
record SchemaChanges(Database kv, Engine engine, CatalogCache known, StatementRunner runner) {
  /// The largest table, in batches of rows, that TRUNCATE deletes row by row. It replaces a larger
  /// table, which requires the privilege to change the schema.
  private static final int TRUNCATE_STEPS = 20;

  static boolean isTruncate(ClassifiedStatement plan) {
    return plan.text().verb().equals("TRUNCATE");
  }

  <T> T define(Job<T> job) throws SQLException {
    if (job.plan().hasAction(SchemaAction.Materialize.class)) {
      // In steps, its query would see empty tables.
      return transact(job.cost(), tx -> runner.run(tx, Optional.of(tx), job));
    }
    Catalog before = engine.catalog();
    Optional<T> small = withinBudget(engine.steps().rows(), DdlBatching.BYTES, job);
    T result = small.isPresent() ? small.get() : inSteps(job);
    if (job.plan().createsIndex()) {
      finishExisting(job.plan().translation().definition().orElseThrow());
    }
    new DroppedDataSweeper(kv, engine).sweep(before);
    return result;
  }

  <T> T truncate(Job<T> job) throws SQLException {
    Catalog before = engine.catalog();
    try {
      long rows = (long) TRUNCATE_STEPS * engine.steps().rows();
      Optional<T> small = withinBudget(rows, Limits.TXN_READ_BYTES_MAX, job);
      if (small.isPresent()) {
        GrantTransfers.tryToFinish(
            kv, engine.databaseId()); // finish the grant transfers of an interrupted TRUNCATE
        return small.get();
      }
    } catch (RetriableException failed) {
      if (!engine.existingRows().exceeded(engine.steps().rows(), DdlBatching.BYTES)) {
        // Report the failure only for a small table. Deleting the rows of a large table may time
        // out or conflict with writers on every attempt, so such a table is replaced below.
        throw failed;
      }
    }
    var result = new AtomicReference<T>();
    engine.install(
        kv.<Catalog, SQLException>transact(
            tx -> {
              Catalog stored = engine.databaseId().catalog(tx);
              var ignored = withoutRows(tx, job, result);
              Catalog emptied = Truncation.of(stored, engine.existingRows().tablesScanned());
              emptied.write(tx, stored);
              GrantTransfers.record(tx, stored, emptied);
              return emptied;
            }));
    new DroppedDataSweeper(kv, engine).sweep(before);
    return Objects.requireNonNull(result.get());
  }

  /// Runs a statement in one transaction, unless it scans more than a budget or writes too much.
  private <T> Optional<T> withinBudget(long rows, long bytes, Job<T> job) throws SQLException {
    DdlScanLimiter existing = engine.existingRows();
    var isTooLarge = new AtomicBoolean();
    Work<Optional<T>, SQLException> attempt =
        tx -> {
          // Do not scan again in a retry once the table has proved too large. An attempt that
          // abandons its scan still has its reads validated at commit. On a busy table that
          // validation would fail for every attempt that scans.
          if (isTooLarge.get()) {
            return Optional.empty();
          }
          try {
            return Optional.of(
                existing.limited(rows, bytes, () -> runner.run(tx, Optional.of(tx), job)));
          } catch (SQLException failed) {
            isTooLarge.set(existing.exceeded(rows, bytes));
            if (!isTooLarge.get()) {
              throw failed;
            }
            return Optional.empty();
          }
        };
    try {
      return transact(job.cost(), attempt);
    } catch (PermanentException failed) {
      if (!failed.isTransactionTooLarge()) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  private <T> T inSteps(Job<T> job) throws SQLException {
    known.extend(Extent.WHOLE, Optional.empty()); // each step compares whole catalogs
    var result = new AtomicReference<T>();
    if (new OnlineSchemaChange(kv, engine).run((tx, stored) -> withoutRows(tx, job, result))) {
      return Objects.requireNonNull(result.get());
    }
    try {
      return transact(job.cost(), tx -> runner.run(tx, Optional.of(tx), job));
    } catch (PermanentException tooLarge) {
      if (!tooLarge.isTransactionTooLarge()) {
        throw tooLarge;
      }
      throw new SQLException(
          "this statement processes all rows in one transaction, and they exceed its limit of "
              + Limits.TXN_KEYS_MAX
              + " keys or 10 MiB: add a nullable column or an empty table, fill it in batches, and"
              + " add its constraints afterwards",
          "54000",
          tooLarge);
    }
  }

  /// Returns the catalog that a statement would produce if all tables were empty, and undoes the
  /// statement's effects.
  private <T> Catalog withoutRows(Transaction tx, Job<T> job, AtomicReference<T> result)
      throws SQLException {
    Transaction.Mark mark = tx.mark();
    try {
      known.refresh(tx);
      result.set(engine.existingRows().hidden(() -> runner.run(tx, Optional.of(tx), job)));
      return engine.catalog();
    } finally {
      tx.undoTo(mark);
      known.forgetUncommitted();
    }
  }

  private <T> T transact(StatementStats cost, Work<T, SQLException> work) throws SQLException {
    try {
      Result<T> result =
          kv.<T, SQLException>execute(
              tx -> {
                known.forgetUncommitted();
                T made = work.run(tx);
                engine.advisoryLocks().fence(tx);
                known.finish(tx);
                return made;
              });
      known.markCommitted(result.txn());
      cost.recordResult(result);
      return result.value();
    } finally {
      known.forgetUncommitted();
    }
  }

  /// Finishes building an existing, unfilled index that CREATE INDEX IF NOT EXISTS names, since
  /// that statement promises a usable index.
  private void finishExisting(BoundDefinition bound) throws SQLException {
    Catalog catalog = engine.catalog();
    for (Statement.Index written : bound.statement().parts(Statement.Index.class)) {
      if (written.ifNotExists() && written.name().isPresent()) {
        String name = catalog.sibling(bound.subject(), written.name().get());
        Optional<TableDefinition> table = catalog.tableWithIndex(name);
        Optional<IndexDefinition> index = table.flatMap(one -> one.indexNamed(name));
        if (index.isPresent() && !index.get().isFilled()) {
          new OnlineSchemaChange(kv, engine).finish(table.orElseThrow().number(), index.get());
        }
      }
    }
  }
}
