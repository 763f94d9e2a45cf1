package meridian.sql.engine.define;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import meridian.client.MeridianException;
import meridian.client.UnknownOutcomeException;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Definer;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Changes a large table in many transactions, while others write to it.
///
/// For each [Requirement] it stores a guard, which all later writers obey, and then establishes the
/// requirement for the stored rows. A last transaction replaces the guards with what was asked for.
/// If the change fails, its guards are removed. If the client dies, they stay, and repeating the
/// statement resumes the change.
final class OnlineChange {
  private final Definer definer;
  private final Function<Definer.Step, SchemaChange> statement;

  /// The guards and unfilled indexes to remove if the change fails.
  private final Set<String> temporary = new TreeSet<>();

  private final Set<String> proven = new TreeSet<>();

  /// The identities of the requirements that have had a guard.
  private final Set<String> guarded = new TreeSet<>();

  /// What the last attempt of a transaction has added. It is this change's only if that commits.
  private Optional<String> added = Optional.empty();

  /// Whether the last commit that was attempted completes the change.
  private boolean isCompleting;

  /// @param statement gives the effect of the statement on a step's catalog
  OnlineChange(Definer definer, Function<Definer.Step, SchemaChange> statement) {
    this.definer = definer;
    this.statement = statement;
  }

  void run() {
    undoingOnFailure(
        () -> {
          while (definer.step(this::advance) instanceof Stage.Prove stage) {
            temporary.add(stage.guard());
            guarded.add(stage.table() + stage.requirement().identity());
            // If its guard has been dropped, the next stage finds out why.
            if (new Proofs(
                    definer, stage.catalog(), stage.catalog().table(stage.table()).orElseThrow())
                .prove(stage.requirement(), stage.guard())) {
              proven.add(stage.guard());
            }
          }
        });
  }

  private Stage advance(Definer.Step step) {
    added = Optional.empty();
    isCompleting = false;
    Catalog stored = step.catalog().stored();
    SchemaChange change = statement.apply(step);
    Stage stage =
        Stage.next(stored, change.inPlace().orElseThrow(OnlineChange::interference), proven);
    switch (stage) {
      case Stage.Prove prove when prove.isNew() -> {
        if (guarded.contains(prove.table() + prove.requirement().identity())) {
          throw interference();
        }
        added = Optional.of(prove.guard());
        step.define(stored.nextVersion(prove.catalog()));
      }
      case Stage.Prove _ -> {}
      case Stage.Complete(Catalog complete) -> {
        // Another session can have made a guard obsolete, for example by converting its column.
        var _ = new RowWorker(step).apply(change.completedAs(withoutTemporary(complete)));
        isCompleting = true;
      }
    }
    return stage;
  }

  /// Creates an index under its own name, so that it can be finished or dropped by that name.
  void createIndex() {
    undoingOnFailure(
        () -> {
          Optional<Part.Index> index = definer.step(this::addUnfilled);
          added.ifPresent(temporary::add);
          index.ifPresent(this::fill);
        });
  }

  private Optional<Part.Index> addUnfilled(Definer.Step step) {
    added = Optional.empty();
    Optional<AddedIndex> index = addIndex(step, statement.apply(step), IndexDefinition::unfilled);
    added = index.map(AddedIndex::name);
    return index.map(AddedIndex::part);
  }

  /// An index that has been stored without its entries.
  record AddedIndex(Part.Index part, String name) {}

  /// Stores the index that a change would build, if there is one.
  static Optional<AddedIndex> addIndex(
      Definer.Step step, SchemaChange change, UnaryOperator<IndexDefinition> marking) {
    for (RowWork work : change.work()) {
      if (work instanceof RowWork.Build(long number, int built)) {
        TableDefinition table = change.after().table(number).orElseThrow();
        IndexDefinition index = table.index(built).orElseThrow();

        step.define(
            step.catalog()
                .stored()
                .nextVersion(change.after().with(table.replacing(index, marking.apply(index)))));
        return Optional.of(new AddedIndex(new Part.Index(number, built), index.name()));
      }
    }
    return Optional.empty();
  }

  /// Completes an index that CREATE INDEX has left unfilled. After a failure it stays unfilled.
  void finish(Part.Index index) {
    undoingOnFailure(() -> fill(index));
  }

  private void fill(Part.Index part) {
    Catalog catalog = definer.step(step -> step.catalog().stored());
    TableDefinition table = catalog.table(part.owner()).orElseThrow(OnlineChange::interference);
    IndexDefinition index = table.index(part.number()).orElseThrow(OnlineChange::interference);
    if (!new Proofs(definer, catalog, table).fill(index, index.name())) {
      throw interference();
    }
    isCompleting = true;
    definer.redefine(
        (_, stored) -> {
          TableDefinition now = stored.table(part.owner()).orElseThrow(OnlineChange::interference);
          IndexDefinition built = now.index(part.number()).orElseThrow(OnlineChange::interference);
          return stored.with(now.replacing(built, built.filled()));
        });
  }

  private static SqlError interference() {
    return SqlState.OBJECT_IN_USE.error(
        "another session has changed the table, or dropped the guard of this change: run the statement again");
  }

  private void undoingOnFailure(Runnable work) {
    try {
      work.run();
    } catch (UnknownOutcomeException unknown) {
      if (isCompleting) {
        throw unknown;
      }
      // Only one step's outcome is unknown. The statement as a whole has not taken effect.
      added.ifPresent(temporary::add);
      undo(unknown);
      throw SqlState.SERIALIZATION_FAILURE.error(
          "the store did not answer during a step: run the statement again");
    } catch (SqlError | MeridianException failed) {
      undo(failed);
      throw failed;
    }
  }

  private void undo(RuntimeException cause) {
    if (temporary.isEmpty()) {
      return;
    }
    try {
      definer.ignoreCancellation();
      definer.redefine((_, stored) -> withoutTemporary(stored));
    } catch (SqlError | MeridianException failed) {
      SqlError unfinished =
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
              "the change is unfinished (%s): run the statement again to resume it, or drop %s",
              cause.getMessage(), String.join(" and ", temporary));
      unfinished.addSuppressed(failed);
      throw unfinished;
    }
  }

  /// An index that another session has finished in the meantime stays.
  private Catalog withoutTemporary(Catalog catalog) {
    return catalog.mapTables(
        table ->
            Guards.without(
                table, table.unfinished().stream().filter(temporary::contains).toList()));
  }
}
