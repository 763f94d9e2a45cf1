package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import meridian.client.MeridianException;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.SchemaChangeRequirement;
import meridian.sql.catalog.SchemaChangeStage;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Definer;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.Backfill;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// Adds constraints and indexes to a large table in many transactions, while others write to it.
///
/// For each [SchemaChangeRequirement] it stores a guard, which all later writers obey, and then
/// checks or indexes the stored rows. A last transaction replaces the guards with what was asked
/// for. If the change fails, its guards are removed. If the client dies, they stay, and repeating
/// the statement resumes the change.
final class OnlineChange {
  /// The rows in one transaction. A table with no more than these is changed at once.
  static final int STEP_ROWS = 5_000;

  private static final long STEP_BYTES = 2 << 20;

  /// What a step does with its rows.
  private interface PageWork extends BiConsumer<Backfill, List<StoredRow>> {}

  private final Statement statement;
  private final Definer definer;

  /// The guards and unfilled indexes to remove if the change fails.
  private final Set<String> temporary = new TreeSet<>();

  private final Set<String> proven = new TreeSet<>();

  /// It shrinks after a conflict, so that the work gets past rows that change often.
  private int stepRows = STEP_ROWS;

  /// Whether the last commit that was attempted completes the change.
  private boolean isCompleting;

  OnlineChange(Statement statement, Definer definer) {
    this.statement = statement;
    this.definer = definer;
  }

  /// Whether all the work of a change can be done in steps, and some of it needs them.
  static boolean suits(SchemaChange change, Definer.Step step) {
    List<OptionalLong> tables =
        change.work().stream()
            .map(
                work ->
                    switch (work) {
                      case RowWork.Build(long table, _) -> OptionalLong.of(table);
                      case RowWork.CheckRows(long table) -> OptionalLong.of(table);
                      case RowWork.CheckParents(long table, _) -> OptionalLong.of(table);
                      default -> OptionalLong.empty();
                    })
            .distinct()
            .toList();
    return tables.stream().allMatch(OptionalLong::isPresent)
        && tables.stream()
            .anyMatch(table -> SchemaRunner.exceeds(step, table.getAsLong(), STEP_ROWS))
        && change.after().all(TableDefinition.class).stream()
            .allMatch(
                table ->
                    step.catalog()
                        .stored()
                        .table(table.number())
                        .filter(old -> !isBeyondStages(old, table))
                        .isPresent())
        && !(stage(step, change, Set.of()) instanceof SchemaChangeStage.Indivisible);
  }

  /// The stages would not check a new column, or a constraint that replaces another of its name.
  private static boolean isBeyondStages(TableDefinition old, TableDefinition table) {
    return old.placesUsed() != table.placesUsed()
        || table.constraints().stream()
            .anyMatch(
                one ->
                    old.constraint(one.name())
                        .filter(was -> !withoutIndex(was).equals(withoutIndex(one)))
                        .isPresent());
  }

  private static ConstraintDefinition withoutIndex(ConstraintDefinition constraint) {
    return constraint instanceof ConstraintDefinition.ForeignKey key
        ? key.linking(Indexes.NONE, key.parent(), key.key())
        : constraint;
  }

  private static SchemaChangeStage stage(
      Definer.Step step, SchemaChange change, Set<String> proven) {
    Catalog stored = step.catalog().stored();
    Catalog wanted =
        change
            .after()
            .mapTables(
                table ->
                    table.mapIndexes(
                        index ->
                            stored
                                    .table(table.number())
                                    .filter(old -> old.index(index.number()).isEmpty())
                                    .isPresent()
                                ? index.unfilled()
                                : index));
    return SchemaChangeStage.next(stored, wanted, proven, step.zone().getId());
  }

  void run() {
    try {
      while (!finishes(definer.step(this::advance))) {
        isCompleting = false;
      }
    } catch (SqlError | MeridianException failed) {
      undo(failed);
      throw failed;
    }
  }

  /// Stores the catalog of the next stage.
  private SchemaChangeStage advance(Definer.Step step) {
    SchemaChangeStage stage = stage(step, SchemaRunner.change(statement, step), proven);
    isCompleting = stage instanceof SchemaChangeStage.Complete;
    Catalog next =
        switch (stage) {
          case SchemaChangeStage.Prove prove -> {
            temporary.add(prove.guard());
            yield prove.catalog();
          }
          case SchemaChangeStage.Build build -> {
            temporary.add(build.index().name());
            yield build.catalog();
          }
          case SchemaChangeStage.Complete complete -> complete.catalog();
          case SchemaChangeStage.Indivisible() -> throw interference();
        };
    if (!next.equals(step.catalog().stored())) {
      step.define(next);
    }
    return stage;
  }

  /// Does the work of a stage, and returns whether that was the last.
  private boolean finishes(SchemaChangeStage stage) {
    if (stage
        instanceof
        SchemaChangeStage.Prove(
            Catalog catalog,
            SchemaChangeRequirement requirement,
            String guard,
            _)) {
      prove(catalog.table(requirement.table()).orElseThrow(), requirement, guard);
      proven.add(guard);
      return false;
    }
    if (stage instanceof SchemaChangeStage.Build(_, long table, IndexDefinition index)) {
      fill(table, index);
      isCompleting = true;
      redefine(
          stored -> {
            TableDefinition now = stored.table(table).orElseThrow(OnlineChange::interference);
            IndexDefinition built =
                now.index(index.number()).orElseThrow(OnlineChange::interference);
            return stored.with(now.replacing(built, built.filled()));
          });
    }
    return true;
  }

  private void prove(TableDefinition table, SchemaChangeRequirement requirement, String guard) {
    switch (requirement) {
      case SchemaChangeRequirement.Entries _ ->
          fill(table.number(), table.indexNamed(guard).orElseThrow());
      case SchemaChangeRequirement.Parents _ ->
          eachPage(
              table.number(),
              guard,
              Optional.empty(),
              (rows, page) ->
                  rows.checkForeignKey(
                      (ConstraintDefinition.ForeignKey) table.constraint(guard).orElseThrow(),
                      page));
      case SchemaChangeRequirement.Condition condition ->
          eachPage(
              table.number(),
              guard,
              Optional.empty(),
              (rows, page) -> check(rows, page, condition));
      case SchemaChangeRequirement.Converted _ -> throw interference();
    }
  }

  /// Names what was asked for, in place of its guard.
  private static void check(
      Backfill rows, List<StoredRow> page, SchemaChangeRequirement.Condition condition) {
    try {
      page.forEach(rows::check);
    } catch (SqlError failed) {
      SqlState state =
          condition.state().equals(SqlState.NOT_NULL_VIOLATION.code())
              ? SqlState.NOT_NULL_VIOLATION
              : SqlState.CHECK_VIOLATION;
      throw failed.state().equals(SqlState.CHECK_VIOLATION.code())
          ? state.error("%s is violated by some row", condition.subject())
          : failed;
    }
  }

  private void fill(long table, IndexDefinition index) {
    eachPage(
        table,
        index.name(),
        Optional.of(SqlKeyLayout.fillPosition(table, index.number())),
        (rows, page) -> rows.enter(page, index.number()));
  }

  /// Goes through a table's rows for as long as it has a guard.
  ///
  /// @param note where each step records its position, from which a later run resumes
  private void eachPage(long table, String guard, Optional<Key> note, PageWork work) {
    Optional<Key> from =
        Optional.of(
            definer.step(
                step -> note.flatMap(key -> position(step, table, key)).orElse(Key.EMPTY)));
    while (from.isPresent()) {
      Key start = from.get();
      var attempts = new int[1];
      from =
          definer.step(
              step -> {
                stepRows =
                    attempts[0]++ > 0
                        ? Math.max(1, stepRows / 4)
                        : Math.min(STEP_ROWS, 2 * stepRows);
                TableDefinition definition =
                    step.catalog()
                        .stored()
                        .table(table)
                        .filter(one -> one.unfinished().contains(guard))
                        .orElseThrow(OnlineChange::interference);
                Optional<Key> next =
                    step(new Backfill(step.catalog().table(table), step), start, work);
                note.ifPresent(key -> record(step, definition, key, next));
                return next;
              });
    }
  }

  /// Does the work of one transaction, and returns where the next begins unless no rows are left.
  private Optional<Key> step(Backfill rows, Key start, PageWork work) {
    Key from = start;
    long bytes = 0;
    for (int count = 0; count < stepRows && bytes < STEP_BYTES; ) {
      List<StoredRow> page = rows.page(from, Math.min(Batches.SIZE, stepRows - count));
      if (page.isEmpty()) {
        return Optional.empty();
      }
      work.accept(rows, page);
      count += page.size();
      bytes += page.stream().mapToLong(row -> Memory.sizeOf(row.values())).sum();
      from = rows.key(page.getLast()).next();
    }
    return Optional.of(from);
  }

  private static Optional<Key> position(Definer.Step step, long table, Key note) {
    return step
        .catalog()
        .stored()
        .table(table)
        .orElseThrow(OnlineChange::interference)
        .keys()
        .parts()
        .stream()
        .flatMap(part -> step.transaction().get(SqlKeyLayout.in(part, note)).stream())
        .findFirst()
        .map(stored -> Key.wrap(stored.unsafeBytes()));
  }

  /// A position holds a row's key, so it stays in that row's tablespace.
  private static void record(
      Definer.Step step, TableDefinition table, Key note, Optional<Key> next) {
    table.keys().parts().forEach(part -> step.transaction().delete(SqlKeyLayout.in(part, note)));
    next.ifPresent(
        key ->
            step.transaction()
                .put(
                    SqlKeyLayout.in(SqlKeyLayout.tablespaceOf(key), note),
                    Value.wrap(key.unsafeBytes())));
  }

  private static SqlError interference() {
    return SqlState.OBJECT_IN_USE.error(
        "another session has changed the table, or dropped the guard of this change: run the statement again");
  }

  /// Removes the guards, unless the change may have been completed.
  private void undo(RuntimeException cause) {
    if (isCompleting && !(cause instanceof SqlError)) {
      return;
    }
    try {
      redefine(
          stored ->
              stored.mapTables(
                  table ->
                      SchemaChangeGuards.without(
                          table,
                          table.unfinished().stream().filter(temporary::contains).toList())));
    } catch (SqlError | MeridianException failed) {
      SqlError unfinished =
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
              "the change is unfinished (%s): run the statement again to resume it, or drop %s",
              cause.getMessage(), String.join(" and ", temporary));
      unfinished.addSuppressed(failed);
      throw unfinished;
    }
  }

  private void redefine(UnaryOperator<Catalog> change) {
    var _ =
        definer.step(
            step -> {
              Catalog stored = step.catalog().stored();
              Catalog edited = change.apply(stored);
              if (!edited.equals(stored)) {
                step.define(stored.nextVersion(edited));
              }
              return edited;
            });
  }
}
