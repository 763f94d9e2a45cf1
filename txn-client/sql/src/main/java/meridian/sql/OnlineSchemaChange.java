package meridian.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.SchemaChangeRequirement;
import meridian.sql.catalog.SchemaChangeStage;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.Engine;
import meridian.sql.h2.backfill.ColumnBackfill;
import meridian.sql.h2.backfill.IndexBackfill;
import meridian.sql.h2.snapshot.TableCheck;

/// Runs one schema change on a large table in many transactions, concurrently with writers.
///
/// For each [SchemaChangeRequirement] it adds a guard (a temporary constraint, index or column) and
/// verifies that the stored rows satisfy it. A final transaction replaces the guards with the
/// requested definitions. If the change fails, its guards are removed. If the client dies, they
/// stay, and rerunning the statement resumes the change.
final class OnlineSchemaChange {
  private final Database kv;
  private final Engine engine;

  /// The guards and unfilled indexes to remove if the change fails.
  private final Set<String> temporary = new TreeSet<>();

  private final Set<String> proven = new TreeSet<>();

  /// The identities of the requirements for which this change has used a guard (a temporary
  /// constraint, index or column).
  private final Set<String> guarded = new TreeSet<>();

  /// Whether the last commit that was attempted completes the change.
  private boolean isCompleting;

  /// Computes the catalog that a statement should produce.
  interface Target {
    /// Returns the definitions as if all tables were empty, and writes nothing.
    Catalog wanted(Transaction tx, Catalog stored) throws SQLException;
  }

  OnlineSchemaChange(Database kv, Engine engine) {
    this.kv = kv;
    this.engine = engine;
  }

  /// @return false if the change cannot be divided into steps; nothing has changed then
  boolean run(Target target) throws SQLException {
    return undoingOnFailure(
        () -> {
          while (true) {
            switch (advance(target)) {
              case SchemaChangeStage.Prove stage -> prove(stage);
              case SchemaChangeStage.Build(Catalog catalog, long table, IndexDefinition index) -> {
                build(table, index);
                return true;
              }
              case SchemaChangeStage.Complete complete -> {
                removeObsoleteGuards(complete.catalog());
                return true;
              }
              case SchemaChangeStage.Indivisible() -> {
                return false;
              }
            }
          }
        });
  }

  /// Completes an index that CREATE INDEX has left unfilled. On failure, the index stays unfilled.
  void finish(long table, IndexDefinition index) throws SQLException {
    undoingOnFailure(
        () -> {
          build(table, index);
          return true;
        });
  }

  private SchemaChangeStage advance(Target target) throws SQLException {
    var added = new ArrayList<String>(1);
    SchemaChangeStage stage;
    try {
      stage = kv.<SchemaChangeStage, SQLException>transact(tx -> advance(tx, target, added));
    } catch (UnknownOutcomeException unknown) {
      temporary.addAll(added);
      throw unknown;
    }
    temporary.addAll(added);
    Optional<Catalog> written = catalogOf(stage);
    if (written.isPresent()) {
      engine.install(written.get());
    }
    return stage;
  }

  private SchemaChangeStage advance(Transaction tx, Target target, List<String> added)
      throws SQLException {
    Catalog stored = engine.databaseId().catalog(tx);
    SchemaChangeStage stage =
        SchemaChangeStage.next(stored, target.wanted(tx, stored), proven, engine.timeZone());
    if (stage instanceof SchemaChangeStage.Prove prove
        && prove.isNew()
        && guarded.contains(prove.requirement().identity())) {
      throw dropped("the guard of this change");
    }
    added.clear(); // discard the names from an aborted attempt
    if (stage instanceof SchemaChangeStage.Prove prove) {
      added.add(prove.guard());
    } else if (stage instanceof SchemaChangeStage.Build build) {
      added.add(build.index().name());
    }
    isCompleting = stage instanceof SchemaChangeStage.Complete;
    catalogOf(stage).filter(next -> !next.equals(stored)).ifPresent(next -> next.write(tx, stored));
    catalogOf(stage).ifPresent(next -> GrantTransfers.record(tx, stored, next));
    return stage;
  }

  private static Optional<Catalog> catalogOf(SchemaChangeStage stage) {
    return switch (stage) {
      case SchemaChangeStage.Prove prove -> Optional.of(prove.catalog());
      case SchemaChangeStage.Build build -> Optional.of(build.catalog());
      case SchemaChangeStage.Complete complete -> Optional.of(complete.catalog());
      case SchemaChangeStage.Indivisible indivisible -> Optional.empty();
    };
  }

  /// Backfills a temporary index or column, or validates a temporary constraint, for all stored
  /// rows. If another session drops it meanwhile, it is not added to `proven`, and the next stage
  /// determines the cause.
  private void prove(SchemaChangeStage.Prove stage) throws SQLException {
    guarded.add(stage.requirement().identity());
    var table = (TableDefinition) stage.catalog().get(stage.requirement().table());
    boolean holds =
        switch (stage.requirement()) {
          case SchemaChangeRequirement.Entries entries ->
              fill(table, table.indexNamed(stage.guard()).orElseThrow());
          case SchemaChangeRequirement.Converted change ->
              ColumnBackfill.fill(
                  kv,
                  engine,
                  table.number(),
                  change.place(),
                  table.columnNamed(stage.guard()).orElseThrow().place(),
                  "converting %s.%s"
                      .formatted(table.name(), table.columnAt(change.place()).name()));
          case SchemaChangeRequirement.Condition condition ->
              validate(table, stage.guard(), condition.subject(), condition.state());
          case SchemaChangeRequirement.Parents parents ->
              validate(table, stage.guard(), "foreign key " + parents.key().name(), "23506");
        };
    if (holds) {
      proven.add(stage.guard());
    }
  }

  private boolean fill(TableDefinition table, IndexDefinition index) throws SQLException {
    String columns = String.join(", ", table.columnNames(index.places()));
    String activity = "indexing %s(%s)".formatted(table.name(), columns);
    return new IndexBackfill(kv, engine, table.number(), index.number(), activity).fill();
  }

  /// Validates all rows against the temporary constraint `guard`, in a snapshot that contains it.
  /// Writers enforce the constraint for later rows.
  private boolean validate(TableDefinition table, String guard, String subject, String state)
      throws SQLException {
    try (Snapshot then = kv.snapshotOfSession();
        var definitions = engine.emptyCopy()) {
      definitions.install(kv.read(then.reads(), engine.databaseId()::catalog));
      Optional<TableDefinition> found =
          definitions.catalog().table(table.number()).filter(t -> t.constraint(guard).isPresent());
      if (found.isEmpty()) {
        return false;
      }
      String activity = "validating " + subject;
      Optional<String> row =
          new TableCheck(definitions, found.get().name(), then)
              .firstViolation(guard, engine.steps(), activity);
      if (row.isPresent()) {
        throw new SQLException(
            "%s of table %s violates %s".formatted(row.get(), table.name(), subject), state);
      }
      return true;
    }
  }

  private void build(long table, IndexDefinition index) throws SQLException {
    if (!fill((TableDefinition) engine.catalog().get(table), index)) {
      throw dropped("index " + index.name());
    }
    isCompleting = true;
    redefine(
        stored -> {
          Optional<TableDefinition> now = stored.table(table);
          IndexDefinition built =
              now.flatMap(one -> one.index(index.number()))
                  .orElseThrow(() -> dropped("index " + index.name()));
          return built.isFilled()
              ? stored
              : stored.nextVersion(now.orElseThrow().replacing(built, built.filled()));
        });
  }

  private static SQLException dropped(String what) {
    return new SQLException(
        "another session has dropped %s, or truncated its table: run the statement again"
            .formatted(what),
        "55006");
  }

  private interface Redefinition {
    Catalog apply(Catalog stored) throws SQLException;
  }

  private void redefine(Redefinition change) throws SQLException {
    engine.install(
        kv.<Catalog, SQLException>transact(
            tx -> {
              Catalog stored = engine.databaseId().catalog(tx);
              Catalog next = change.apply(stored);
              if (!next.equals(stored)) {
                next.write(tx, stored);
              }
              return next;
            }));
  }

  private boolean undoingOnFailure(SqlSession.Work<Boolean> work) throws SQLException {
    try {
      return work.run();
    } catch (UnknownOutcomeException unknown) {
      if (isCompleting) {
        throw unknown;
      }
      // Only one step's outcome is unknown. The statement as a whole has not taken effect.
      undo(unknown);
      throw SqlErrorTranslator.unanswered(
          "the store did not answer during a step: run the statement again");
    } catch (SQLException | MeridianException failed) {
      undo(failed);
      throw failed;
    }
  }

  private void undo(Exception cause) throws SQLException {
    if (temporary.isEmpty()) {
      return;
    }
    boolean wasCancelled = Thread.interrupted(); // an interrupted client refuses to wait
    try {
      redefine(this::withoutTemporary);
    } catch (MeridianException unreachable) {
      throw new SQLException(
          "the change is unfinished (%s): run the statement again to resume it, or drop %s"
              .formatted(cause.getMessage(), String.join(" and ", temporary)),
          "55000",
          unreachable);
    } finally {
      if (wasCancelled) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Drops the temporary constraints, indexes and columns that remain after the change has
  /// completed. Another session can make one obsolete, for example by converting its column.
  private void removeObsoleteGuards(Catalog complete) throws SQLException {
    try {
      if (!withoutTemporary(complete).equals(complete)) {
        redefine(this::withoutTemporary);
      }
    } catch (MeridianException unreachable) {
      // The change has committed, and CHECK TABLE reports any leftover guards.
    }
  }

  private Catalog withoutTemporary(Catalog stored) {
    Catalog left = stored;
    for (TableDefinition table : stored.all(TableDefinition.class)) {
      // Keep an index that another session has finished in the meantime.
      List<String> names = table.unfinished().stream().filter(temporary::contains).toList();
      left = left.with(SchemaChangeGuards.without(table, names));
    }
    return left.equals(stored)
        ? stored
        : stored.nextVersion(left.all(Definition.Named.class), stored.numberLast());
  }
}
