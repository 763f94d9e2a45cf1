package meridian.sql;

import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogIndex;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.ClassifiedStatement.Kind;
import meridian.sql.h2.EffectFunctions;
import meridian.sql.h2.Engine;
import meridian.sql.h2.RowLocks;
import meridian.sql.h2.SearchBounds;
import meridian.sql.h2.Sequences;
import meridian.sql.h2.SpeculativeRun;
import meridian.sql.h2.StatementStats;
import meridian.sql.h2.internals.PassThroughException;
import meridian.sql.h2.lock.LockPolicy;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.StatementText;
import org.h2.api.ErrorCode;
import org.h2.value.ValueNull;

/// Runs one statement in one transaction. It reruns the statement until all speculative reads are
/// confirmed, enough sequence values are reserved, and the catalog is current.
record StatementRunner(Database kv, Engine engine, CatalogCache known) {
  /// The maximum number of catalog reloads per attempt after concurrent schema changes.
  private static final int RELOADS_MAX = 1;

  /// How often a schema change loads the owners of the names that it chose, before it loads all.
  private static final int EXTENSIONS_MAX = 8;

  /// Reruns a statement until its speculative reads are confirmed, and undoes the effects of the
  /// earlier runs.
  <T> T run(ReadTransaction tx, Optional<Transaction> writer, Job<T> job) throws SQLException {
    return run(tx, writer, job, Optional.empty());
  }

  /// Runs a statement, and locks its rows. A schema change locks none, and has all its reads
  /// validated.
  <T> T runLocking(ReadTransaction tx, Optional<Transaction> writer, Job<T> job, LockPolicy policy)
      throws SQLException {
    if (job.plan().kind() == Kind.DEFINITION) {
      return run(tx, writer, job);
    }
    try (var locks = new RowLocks(engine, tx, policy)) {
      if (job.plan().kind() == Kind.QUERY) {
        locks.beforeQuery();
      } else if (job.plan().isKeyedWrite()) {
        locks.beforeKeyedWrite();
      }
      return run(tx, writer, job, Optional.of(locks));
    }
  }

  /// Checks the keys that the transaction has left in violation of deferred constraints.
  ///
  /// @param isFinal whether it is about to commit. Otherwise only immediate constraints fail
  /// @param policy present to check them as a statement of a READ COMMITTED transaction. Otherwise
  ///   the gaps that conceal its searches would answer later reads, and any change in them would
  ///   fail the commit
  void checkDeferred(Transaction tx, boolean isFinal, Optional<LockPolicy> policy)
      throws SQLException {
    if (!engine.deferred().hasViolations()) {
      return;
    }
    StatementText anyQuery = StatementText.of("SELECT 1", engine.environment().profile());
    ClassifiedStatement plan = engine.plan(anyQuery, number -> ValueNull.INSTANCE);
    Job<Runnable> job =
        new Job<>(plan, () -> engine.deferred().recheck(isFinal), new StatementStats());
    if (policy.isEmpty()) {
      run(tx, Optional.of(tx), job).run();
      return;
    }
    try (var locks = new RowLocks(engine, tx, policy.get())) {
      run(tx, Optional.of(tx), job, Optional.of(locks)).run();
    }
  }

  private <T> T run(
      ReadTransaction tx, Optional<Transaction> writer, Job<T> job, Optional<RowLocks> locks)
      throws SQLException {
    boolean defines = job.plan().kind() == Kind.DEFINITION;
    known.reloadUnconfirmed(tx);
    if (defines) {
      tx.requirePresent(); // It may read a sequence that an earlier statement has advanced.
      known.beginChange(writer.orElseThrow());
      checkDeferred(writer.orElseThrow(), false, Optional.empty());
    }
    Runnable forgetViolations = engine.deferred().savepoint();
    Runnable undoWrites = writer.map(StatementRunner::savepoint).orElse(() -> {});
    Catalog atFirst = engine.catalog();
    var bounds = new SearchBounds(kv);
    int reloads = 0;
    int extensions = 0;
    Optional<Catalog> rehearsed = Optional.empty();
    Sequences.StatementAllocation numbers = engine.sequences().draw();
    try {
      for (int number = 1; ; numbers.rewind()) {
        Catalog before = engine.catalog();
        forgetViolations.run();
        SpeculativeRun run = engine.begin(job.plan(), tx, writer, number, job.cost(), bounds);
        boolean isRehearsal =
            defines && changesPlacedRows(job.plan()) && !rehearsed.equals(Optional.of(before));
        Outcome<T> outcome =
            isRehearsal
                ? engine.existingRows().hidden(() -> run(job.work(), true))
                : run(job.work(), defines);
        if (isRehearsal && outcome.error().isEmpty()) {
          undo(undoWrites, before, true);
          rehearsed = Optional.of(before);
          continue;
        }
        if (outcome.error().orElse(null) instanceof EffectFunctions.LockBusy busy) {
          undo(undoWrites, before, defines); // and read nothing that the wait would outdate
          throw busy;
        }
        boolean wantsNumbers = outcome.error().filter(error -> borrows(error, numbers)).isPresent();
        if (numbers.isTrial()) {
          if (!wantsNumbers) {
            numbers.reserve(kv);
          }
          undo(undoWrites, before, defines);
          continue;
        }
        number++;
        if (!run.confirm()) {
          undo(undoWrites, before, defines);
          continue;
        }
        boolean isOutdated =
            run.isOutdated()
                || ((outcome.error().filter(error -> !isOfKeys(error)).isPresent()
                        || (!defines && engine.hasReadCatalog()))
                    && engine.databaseId().version(tx) != engine.catalog().version());
        boolean mayStand =
            !isOutdated && outcome.error().stream().allMatch(SqlErrorTranslator::mayDependOnRows);
        if (mayStand
            && locks.isPresent()
            && !isFinal(locks.get(), outcome.error().isPresent(), undoWrites)) {
          number = 1;
          continue;
        }
        if (!isOutdated && outcome.error().isEmpty()) {
          if (outcome.changed().isPresent()) {
            Catalog after = outcome.changed().get();
            Catalog required = required(tx, before, after, extensions);
            if (!required.definitions().equals(before.definitions())) {
              undo(undoWrites, before, defines);
              known.install(tx, required);
              extensions++;
              number = 1;
              continue;
            }
            accept(job.plan(), after.covering(required.extent()), before, writer.orElseThrow());
          }
          locks.ifPresent(RowLocks::succeed);
          return outcome.result().orElseThrow();
        }
        undo(undoWrites, before, defines);
        if (!isOutdated) {
          throw outcome.error().orElseThrow();
        }
        if (reloads == RELOADS_MAX) {
          // Nearby replicas returned table definitions that do not match their stored versions,
          // and this attempt would read the same values again. Commit validation fails, and the
          // client retries.
          throw CatalogCache.concurrentChangeError(Optional.empty());
        }
        reloads++;
        known.load(tx);
      }
    } catch (UnknownOutcomeException ofNumbers) {
      // The unknown outcome is that of a separate transaction, which reserves sequence values. Do
      // not pass its outcome token on: the caller could query it, and wrongly conclude that this
      // statement has committed.
      undo(undoWrites, atFirst, defines);
      throw SqlErrorTranslator.unanswered("timed out reserving sequence values: try again");
    } catch (MeridianException failed) {
      undo(undoWrites, atFirst, defines); // the transaction may continue
      throw failed;
    } catch (H2OutOfMemory full) {
      engine.restart(); // H2 closes a database that has run out of memory
      undo(undoWrites, atFirst, true);
      throw SqlErrorTranslator.outOfMemory(full);
    } finally {
      numbers.end();
      engine.end();
    }
  }

  /// Whether a schema change must first pass its checks without seeing a row (rule C30). Filling a
  /// unique index searches for its values, and even a failed statement's searches are logged.
  private boolean changesPlacedRows(ClassifiedStatement plan) {
    return !engine.existingRows().isHidden()
        && plan.translation()
            .definition()
            .flatMap(bound -> engine.catalog().table(bound.subject()))
            .filter(table -> table.placement() instanceof Placement.ByColumn)
            .isPresent();
  }

  /// Whether an error is a duplicate or the violation of a foreign key. The stamps cover all that
  /// it depends on, so it needs no read of the catalog, which may be in another region.
  private static boolean isOfKeys(SQLException error) {
    return String.valueOf(error.getSQLState()).matches("2350[356]");
  }

  /// Returns the catalog that a schema change should have started from. If that has more
  /// definitions than `before`, the change may have taken one of their names, and must run again.
  private static Catalog required(
      ReadTransaction tx, Catalog before, Catalog after, int extensions) {
    Extent extent =
        before.extent().isWhole() || extensions == EXTENSIONS_MAX
            ? Extent.WHOLE
            : CatalogIndex.requiredBy(before, after);
    return before.extent().covers(extent) ? before : CatalogIndex.extend(tx, before, extent);
  }

  /// Locks the rows of a run, and returns whether its result stands. Otherwise undoes its writes.
  private static boolean isFinal(RowLocks locks, boolean hasFailed, Runnable undo)
      throws SQLException {
    RowLocks.Verdict verdict;
    try {
      verdict = locks.acquire(hasFailed);
    } catch (SQLException notLocked) {
      undo.run();
      throw notLocked;
    }
    switch (verdict) {
      case FINAL -> {}
      case RERUN -> undo.run();
      case RESTART -> {
        undo.run();
        locks.restart();
      }
    }
    return verdict == RowLocks.Verdict.FINAL;
  }

  /// H2 has run out of memory.
  private static final class H2OutOfMemory extends RuntimeException {
    private static final long serialVersionUID = 1;

    H2OutOfMemory(SQLException cause) {
      super(cause);
    }
  }

  /// The result of one run.
  ///
  /// @param changed the new catalog, if the statement is a schema change
  private record Outcome<T>(
      Optional<T> result, Optional<SQLException> error, Optional<Catalog> changed) {}

  private <T> Outcome<T> run(SqlSession.Work<T> work, boolean defines) {
    try {
      T result = work.run();
      return new Outcome<>(
          Optional.of(result),
          Optional.empty(),
          defines ? Optional.of(engine.changed()) : Optional.empty());
    } catch (SQLException thrown) {
      SQLException error = PassThroughException.unwrap(thrown);
      Optional<MeridianException> ofStore = SqlErrorTranslator.store(error);
      if (ofStore.isPresent()) {
        throw ofStore.get();
      }
      if (error.getCause() instanceof StackOverflowError) {
        return new Outcome<>(
            Optional.empty(), Optional.of(SqlErrorTranslator.tooDeep()), Optional.empty());
      }
      if (error.getErrorCode() == ErrorCode.OUT_OF_MEMORY
          || error.getCause() instanceof OutOfMemoryError) { // wrapped if thrown in a SQL function
        throw new H2OutOfMemory(error);
      }
      return new Outcome<>(
          Optional.empty(), Optional.of(SqlErrorTranslator.explained(error)), Optional.empty());
    }
  }

  private void accept(ClassifiedStatement plan, Catalog after, Catalog before, Transaction tx)
      throws SQLException {
    if (!after.definitions().equals(before.definitions())) {
      Map<Definition.Sequence, Long> counters =
          plan.hasAction(SchemaAction.SetIncrement.class)
                  && !plan.hasAction(SchemaAction.Restart.class)
              ? continuedCounters(after, before, tx)
              : Map.of();
      after.write(tx, before);
      GrantTransfers.record(tx, before, after);
      engine.adopt(after);
      counters.forEach(engine.sequences()::restart);
    }
  }

  /// Returns the counter of each sequence that has replaced one with another step. The transaction
  /// reads the old counter, and so conflicts with any later reservation from it.
  private Map<Definition.Sequence, Long> continuedCounters(
      Catalog after, Catalog before, Transaction tx) {
    var counters = new LinkedHashMap<Definition.Sequence, Long>();
    for (Definition.Sequence next : after.all(Definition.Sequence.class)) {
      if (before.named(next.name()).orElse(null) instanceof Definition.Sequence old
          && old.number() != next.number()) {
        long taken =
            engine
                .sequences()
                .uncommittedCount(old)
                .orElseGet(
                    () ->
                        tx.get(SqlKeyLayout.counter(old.number()))
                            .map(value -> value.asNumber().orElse(0))
                            .orElse(0L));
        counters.put(next, next.counterAfter(old, taken));
      }
    }
    return counters;
  }

  /// Returns an action that undoes a transaction's later writes.
  private static Runnable savepoint(Transaction tx) {
    Transaction.Mark mark = tx.mark();
    return () -> tx.undoTo(mark);
  }

  private void undo(Runnable undoWrites, Catalog before, boolean hasDefined) throws SQLException {
    undoWrites.run();
    if (hasDefined) {
      engine.install(before);
    }
  }

  private static boolean borrows(SQLException error, Sequences.StatementAllocation numbers) {
    return error.getErrorCode() == ErrorCode.SEQUENCE_EXHAUSTED
        && numbers.borrow(String.valueOf(error.getMessage()));
  }
}
