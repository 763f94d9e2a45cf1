package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import meridian.client.PermanentException;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Definer;
import meridian.sql.engine.Steps;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.table.Backfill;
import meridian.sql.engine.table.StoredRow;

/// Goes through all rows of a table in many transactions. Each stores its position, so that a later
/// pass can resume the work.
final class RowPass {
  /// What a step does with its rows.
  interface PageWork extends BiConsumer<Backfill, List<StoredRow>> {}

  /// @param next where the next step begins; empty after the last row
  private record Outcome(int rows, Optional<Key> next) {}

  private final Definer definer;
  private final long table;
  private final Predicate<TableDefinition> isWanted;

  /// It shrinks after a conflict, so that the pass gets past rows that change often.
  private int stepRows;

  /// @param isWanted whether the table still has what the pass fills, which others may drop
  RowPass(Definer definer, long table, Predicate<TableDefinition> isWanted) {
    this.definer = definer;
    this.table = table;
    this.isWanted = isWanted;
    this.stepRows = definer.steps().rows();
  }

  /// Returns false if the work is no longer wanted.
  ///
  /// @param note where the position is stored. Without one, the pass begins with the first row.
  boolean run(String activity, Optional<Key> note, PageWork work) {
    Key from = note.flatMap(key -> definer.step(step -> position(step, key))).orElse(Key.EMPTY);
    for (long done = 0; ; ) {
      Optional<Outcome> outcome = commitStep(from, note, work);
      if (outcome.isEmpty()) {
        return false;
      }
      done += outcome.get().rows();
      definer.steps().advance(activity, done);
      if (outcome.get().next().isEmpty()) {
        return true;
      }
      from = outcome.get().next().get();
      stepRows = (int) Math.min(definer.steps().rows(), 2L * stepRows);
    }
  }

  private Optional<Outcome> commitStep(Key from, Optional<Key> note, PageWork work) {
    var isRetry = new AtomicBoolean();
    while (true) {
      try {
        return definer.step(
            step -> {
              stepRows = isRetry.getAndSet(true) ? Math.max(1, stepRows / 4) : stepRows;
              return definition(step)
                  .map(
                      definition -> {
                        Outcome outcome =
                            step(new Backfill(step.catalog().table(table), step), from, work);
                        note.ifPresent(key -> record(step, definition, key, outcome.next()));
                        return outcome;
                      });
            });
      } catch (PermanentException refused) {
        // Each row of a table with many copies or indexes takes many keys.
        if (!refused.isTransactionTooLarge() || stepRows == 1) {
          throw refused;
        }
      }
    }
  }

  private Optional<TableDefinition> definition(Definer.Step step) {
    return step.catalog().stored().table(table).filter(isWanted);
  }

  private Outcome step(Backfill rows, Key start, PageWork work) {
    Key from = start;
    int count = 0;
    for (long bytes = 0; count < stepRows && bytes < Steps.BYTES; ) {
      List<StoredRow> page = rows.page(from, Math.min(Batches.SIZE, stepRows - count));
      if (page.isEmpty()) {
        return new Outcome(count, Optional.empty());
      }
      work.accept(rows, page);
      count += page.size();
      bytes += page.stream().mapToLong(row -> row.bytes().size()).sum();
      from = rows.key(page.getLast()).next();
    }
    return new Outcome(count, Optional.of(from));
  }

  /// A pass goes through the parts in order, so the last position is the farthest.
  private Optional<Key> position(Definer.Step step, Key note) {
    return definition(step).stream()
        .flatMap(definition -> definition.keys().parts().reversed().stream())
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
}
