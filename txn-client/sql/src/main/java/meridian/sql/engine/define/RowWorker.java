package meridian.sql.engine.define;

import static java.util.Objects.requireNonNull;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Partitioning;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.Definer;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.schema.RowExpression;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.table.Backfill;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TriggerSource;
import org.jspecify.annotations.Nullable;

/// Stores the catalog of a schema change, and does all its work in the same transaction.
record RowWorker(Definer.Step step) {
  /// Returns the number of rows that a query has inserted, if the change has one.
  OptionalLong apply(SchemaChange change) {

    Schemas before = step.catalog();
    // The new catalog removes the counters of replaced sequences, and the stamps of replaced
    // tables.
    List<RowWork> work = change.work().stream().flatMap(one -> withCounter(one).stream()).toList();
    var originals = new HashMap<Long, Backfill>();
    for (RowWork one : work) {
      if (one instanceof RowWork.Copy copy) {
        originals.put(copy.from(), rowsOf(copy.from()));
      }
    }
    step.storage().checkStamps();
    if (!change.after().equals(before.stored())) {
      step.define(before.stored().nextVersion(change.after()));
    }
    step.storage().deferred().followNames(change.constraintNames());
    change.newNumbers().entrySet().stream()
        // A change that was made in place has not needed the number of the copy.
        .filter(numbers -> change.after().table(numbers.getKey()).isEmpty())
        .forEach(numbers -> step.renumbered(numbers.getKey(), numbers.getValue()));
    OptionalLong filled = OptionalLong.empty();
    try {
      for (RowWork one : work) {
        switch (one) {
          case RowWork.Fill fill -> filled = OptionalLong.of(fill(fill));
          case RowWork.Copy copy ->
              copy(
                  copy,
                  before.table(copy.from()).description(),
                  requireNonNull(originals.get(copy.from())));
          case RowWork.Clear(long table) -> clear(table);
          case RowWork.Finish(long table, int index) ->
              eachPage(table, (rows, page) -> rows.enter(page, index));
          case RowWork.Build(long table, int index) ->
              eachPage(table, (rows, page) -> rows.enter(page, index));
          case RowWork.CheckRows(long table) ->
              eachPage(table, (rows, page) -> page.forEach(rows::check));
          case RowWork.CheckParents(long table, var key) ->
              eachPage(table, (rows, page) -> rows.checkForeignKey(key, page));
          case RowWork.CheckKey(long table, var key) ->
              eachPage(table, (rows, page) -> rows.checkKey(key, page));
          case RowWork.CheckDomain(long table, var places) ->
              eachPage(table, (rows, page) -> rows.checkDomains(places, page));
          case RowWork.CheckSettings(var assignments) -> step.withSettings(assignments, () -> {});
          case RowWork.Restart(var sequence, long taken) -> step.restart(sequence, taken);
          case RowWork.Compile(var function) ->
              StoredObjects.routine(function, SchemaRunner.bound(step)).check(step);
          case RowWork.Continue _ -> throw new IllegalStateException("not prepared: " + one);
        }
      }
    } catch (SqlError failed) {
      throw explained(
          work.stream().anyMatch(one -> one.scanned().isPresent())
              ? RowErrors.ofStoredRow(failed, name -> name)
              : failed,
          change);
    }
    return filled;
  }

  /// PostgreSQL renames a label without looking at the rows, even if they then violate a check.
  private static SqlError explained(SqlError failed, SchemaChange change) {
    if (change.command().equals("ALTER TYPE") && failed.state().matches("2[23].*")) {
      return SqlError.unsupported(
          "a label with which stored rows fail (" + failed.getMessage() + ")",
          "correct them first");
    }
    return failed;
  }

  /// Turns a [RowWork.Continue] into the restart that it needs, if any.
  private Optional<RowWork> withCounter(RowWork work) {
    if (!(work instanceof RowWork.Continue(var old, var sequence))) {
      return Optional.of(work);
    }
    long taken = step.taken(old);
    long next = sequence.counterAfter(old, taken);
    if (BigInteger.valueOf(next - 1).compareTo(sequence.count()) > 0) {
      throw SqlError.unsupported(
          "a bound that the sequence " + old.name() + " may have passed", "add RESTART");
    }
    return Optional.<RowWork>of(new RowWork.Restart(sequence, next))
        .filter(_ -> sequence.number() != old.number() || next != taken);
  }

  private Backfill rowsOf(long table) {
    return new Backfill(step.catalog().table(table), step);
  }

  private void eachPage(long table, BiConsumer<Backfill, List<StoredRow>> action) {
    Backfill rows = rowsOf(table);
    rows.forEachPage(Batches.SIZE, page -> action.accept(rows, page));
  }

  private void clear(long number) {
    step.truncated(number);
    Catalog catalog = step.catalog().stored();
    String table = catalog.table(number).orElseThrow().name();
    if (!catalog.table(number).orElseThrow().partitioning().equals(Partitioning.NONE)) {
      step.storage().useCatalog(catalog.database());
    }
    // Without such triggers, TRUNCATE does no more than the DELETE that its user may run.
    if (!Temporary.has(number)
        && catalog.all(Definition.Trigger.class).stream()
            .anyMatch(
                one ->
                    one.table().equals(table)
                        && one.isEnabled()
                        && one.source().events().contains(TriggerSource.Event.DELETE))) {
      step.transaction().delete(SqlKeyLayout.truncationGuard(catalog.database()));
    }
    eachPage(number, (rows, page) -> page.forEach(rows::delete));
  }

  private void copy(RowWork.Copy copy, TableDescription old, Backfill original) {
    List<Field> fields = TableRules.row(old).fields().orElseThrow();
    List<RowExpression> values =
        step.catalog().table(copy.table()).description().columns().stream()
            .map(
                column -> {
                  int place = column.stored().place();
                  Scalar kept =
                      place < old.definition().placesUsed()
                          ? old.reference(old.position(place))
                          : new Scalar.Constant(column.field().type(), null);
                  return new RowExpression(copy.values().getOrDefault(place, kept), fields);
                })
            .toList();
    Backfill target = rowsOf(copy.table());
    // Unless it rewrites the rows, PostgreSQL builds the indexes before it checks anything else.
    var violations = new ArrayList<SqlError>(1);
    Consumer<SqlError> onViolation =
        violation -> {
          if (!copy.values().isEmpty()) {
            throw violation;
          }
          if (violations.isEmpty()) {
            violations.add(violation);
          }
        };
    original.forEachPage(
        Batches.SIZE,
        page ->
            target.insert(page.stream().map(row -> converted(row, values)).toList(), onViolation));
    if (!violations.isEmpty()) {
      throw violations.getFirst();
    }
  }

  private @Nullable Object[] converted(StoredRow row, List<RowExpression> values) {
    @Nullable Object[] converted = new Object[values.size()];
    for (int i = 0; i < converted.length; i++) {
      converted[i] = values.get(i).evaluate(row.values(), step);
    }
    return converted;
  }

  private long fill(RowWork.Fill fill) {
    Optional<TableDefinition> table = step.catalog().stored().table(fill.table());
    Batches rows = run(fill, fill.query().sql());
    Backfill target = rowsOf(fill.table());
    long count = 0;
    try {
      for (var batch = rows.next(Batches.SIZE); !batch.isEmpty(); batch = rows.next(Batches.SIZE)) {
        if (!step.catalog().stored().table(fill.table()).equals(table)) {
          throw SqlError.unsupported(
              "a query that changes the definition of the table that it fills",
              "change it in a statement of its own");
        }
        target.insert(batch);
        count += batch.size();
      }
    } catch (SqlError failed) {
      if (fill.isConcurrent()
          && failed.state().equals(SqlState.UNIQUE_VIOLATION.code())
          && hasEqualRows(fill)) {
        throw SqlState.CARDINALITY_VIOLATION.error(
            "new data for the materialized view contains duplicate rows without any null columns");
      }
      throw failed;
    }
    return count;
  }

  private boolean hasEqualRows(RowWork.Fill fill) {
    String sql =
        "SELECT FROM (%s) AS q WHERE q.* IS NOT NULL GROUP BY CAST(q.* AS text) HAVING count(*) > 1"
            .formatted(fill.query().sql());
    return !run(fill, sql).next(1).isEmpty();
  }

  private Batches run(RowWork.Fill fill, String sql) {
    var scope = SchemaRunner.bound(step).scope(fill.query().relations());
    return PreparedQuery.of(sql, List.of(), scope, step).run(List.of(), step, step.memory());
  }
}
