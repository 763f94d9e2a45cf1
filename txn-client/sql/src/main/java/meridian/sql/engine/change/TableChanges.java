package meridian.sql.engine.change;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.engine.table.DeferredChecks;
import meridian.sql.engine.table.ForeignKey;
import meridian.sql.engine.table.KeyDoubt;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.RowWriter;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.TriggerSource.Event;
import org.jspecify.annotations.Nullable;

/// Changes the rows of one table for one command. It fires the BEFORE triggers, and queues what
/// follows each change.
final class TableChanges {
  /// PostgreSQL's foreign keys are triggers, which take their turns under this name.
  private static final String CONSTRAINT_TRIGGERS = "RI_ConstraintTrigger";

  final RowWriter writer;
  private final StorageContext context;
  private final AfterEvents after;
  private final List<Trigger> triggers;
  private final List<ForeignKey> toParents;
  private final List<ConstraintDefinition> doubtedKeys;
  private final int visibleColumns;
  private @Nullable List<ForeignKey> fromChildren;

  TableChanges(KeyValueTable table, Storage storage, StorageContext context, AfterEvents after) {
    this.writer = new RowWriter(table, storage, context);
    this.context = context;
    this.after = after;
    this.triggers = table.rules().triggers();
    this.toParents = ForeignKey.of(table, context.catalog());
    this.doubtedKeys = KeyDoubt.constraintsOf(table.description().definition());
    this.visibleColumns = table.columns().size();
    if (!triggers.isEmpty()) {
      storage.useCatalog(context.catalog().stored().database());
    }
  }

  boolean hasBeforeTriggers() {
    return triggers.stream().anyMatch(one -> one.isBefore() && one.isForEachRow());
  }

  /// Fires the BEFORE triggers of the statement, unless it has fired them for this table.
  void begin(Event event, List<Integer> assigned) {
    if (after.isFirst(writer.table(), event)) {
      matching(true, false, event, assigned).stream()
          .filter(trigger -> isEnabled(trigger, null, null))
          .forEach(trigger -> trigger.body().fire(event, null, null, context));
    }
  }

  /// Queues the AFTER triggers of the statement, in place of any that are still waiting.
  void end(Event event, List<Integer> assigned) {
    matching(false, false, event, assigned).stream()
        .filter(trigger -> isEnabled(trigger, null, null))
        .forEach(trigger -> after.addLast(new AfterEvents.OfStatement(trigger, event)));
  }

  /// Reads the keys that the constraints of some new versions of rows will need.
  void readAhead(List<RowWriter.Proposal> proposals, RowWriter.Expectation expectation) {
    DeferredChecks deferred = context.storage().deferred();
    List<ForeignKey.Doubt> checks =
        toParents.stream()
            .flatMap(
                key ->
                    proposals.stream()
                        .flatMap(one -> key.afterChildChange(one.old(), one.values()).stream()))
            .filter(doubt -> !deferred.defers(doubt))
            .toList();
    writer.readAhead(proposals, expectation, checks);
  }

  /// Returns the complete row to insert, unless a trigger skips it.
  Optional<@Nullable Object[]> prepareInsert(@Nullable Object[] values) {
    return beforeRow(Event.INSERT, List.of(), null, values).map(writer::complete);
  }

  StoredRow insert(@Nullable Object[] complete) {
    StoredRow row = writer.insert(complete);
    afterRow(Event.INSERT, List.of(), Optional.empty(), Optional.of(row));
    return row;
  }

  /// Returns the new row, unless a trigger skips the change.
  Optional<StoredRow> update(StoredRow old, @Nullable Object[] values, List<Integer> assigned) {
    writer.lock(old);
    Optional<StoredRow> row =
        beforeRow(Event.UPDATE, assigned, old.values(), withOnUpdate(old, values, assigned))
            .map(writer::complete)
            .map(complete -> writer.update(unchanged(old), complete));
    row.ifPresent(_ -> afterRow(Event.UPDATE, assigned, Optional.of(old), row));
    return row;
  }

  /// Applies the ON UPDATE of each column that is not assigned, if the row changes.
  private @Nullable Object[] withOnUpdate(
      StoredRow old, @Nullable Object[] values, List<Integer> assigned) {
    TableDescription table = writer.table().description();
    List<TableDescription.OnUpdate> updates = table.rules().get().updates();
    if (updates.isEmpty()
        || assigned.stream()
            .allMatch(i -> areSame(table.columns().get(i).field(), old.values()[i], values[i]))) {
      return values;
    }
    @Nullable Object[] row = values.clone();
    for (TableDescription.OnUpdate update : updates) {
      if (!assigned.contains(update.position())) {
        row[update.position()] = update.value().apply(context);
      }
    }
    return row;
  }

  private static boolean areSame(Field column, @Nullable Object old, @Nullable Object value) {
    return (old != null && value != null && column.type().isComparable())
        ? column.type().erased().equal(old, value)
        : Objects.equals(old, value);
  }

  /// Returns the old row, unless a trigger skips the change.
  Optional<StoredRow> delete(StoredRow old) {
    writer.lock(old);
    if (beforeRow(Event.DELETE, List.of(), old.values(), old.values()).isEmpty()) {
      return Optional.empty();
    }
    writer.delete(unchanged(old));
    afterRow(Event.DELETE, List.of(), Optional.of(old), Optional.empty());
    return Optional.of(old);
  }

  /// Writing a row that was read before a trigger changed it would undo that change.
  StoredRow unchanged(StoredRow row) {
    if (writer.changerOf(row) != Storage.Changer.NOBODY) {
      throw SqlState.TRIGGERED_DATA_CHANGE_VIOLATION.error(
          "a row of %s was already changed by a trigger or a function of the same statement: use an AFTER trigger to change other rows",
          writer.table().description().name());
    }
    return row;
  }

  private Optional<@Nullable Object[]> beforeRow(
      Event event,
      List<Integer> assigned,
      @Nullable Object @Nullable [] old,
      @Nullable Object[] values) {
    @Nullable Object[] row = values;
    for (Trigger trigger : matching(true, true, event, assigned)) {
      @Nullable Object @Nullable [] proposed = event == Event.DELETE ? null : row;
      if (isEnabled(trigger, old, proposed)) {
        @Nullable Object @Nullable [] result =
            trigger.body().fire(event, visible(old), visible(proposed), context);
        if (result == null) {
          return Optional.empty();
        }
        if (proposed != null) {
          row = row.clone();
          System.arraycopy(result, 0, row, 0, visibleColumns);
        }
      }
    }
    return Optional.of(row);
  }

  private void afterRow(
      Event event, List<Integer> assigned, Optional<StoredRow> old, Optional<StoredRow> row) {
    @Nullable Object @Nullable [] before = old.isPresent() ? old.get().values() : null;
    @Nullable Object @Nullable [] now = row.isPresent() ? row.get().values() : null;
    List<Trigger> fired = matching(false, true, event, assigned);
    int first = 0;
    for (;
        first < fired.size() && fired.get(first).name().compareTo(CONSTRAINT_TRIGGERS) < 0;
        first++) {
      queue(fired.get(first), event, before, now);
    }
    if (old.isPresent()) {
      for (ForeignKey key : fromChildren()) {
        key.afterParentChange(old.get(), row).ifPresent(doubt -> after.addOfParent(doubt, row));
      }
    }
    if (row.isPresent()) {
      for (ConstraintDefinition key : doubtedKeys) {
        KeyDoubt.of(writer.table(), key, old, row.get())
            .map(AfterEvents.OfKey::new)
            .ifPresent(after::add);
      }
      for (ForeignKey key : toParents) {
        key.afterChildChange(old, row.get().values()).ifPresent(after::addCheck);
      }
    }
    for (int i = first; i < fired.size(); i++) {
      queue(fired.get(i), event, before, now);
    }
  }

  private void queue(
      Trigger trigger,
      Event event,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] row) {
    if (isEnabled(trigger, old, row)) {
      after.add(new AfterEvents.OfRow(trigger, event, visible(old), visible(row)));
    }
  }

  private List<ForeignKey> fromChildren() {
    if (fromChildren == null) {
      fromChildren = ForeignKey.to(writer.table(), context.catalog());
    }
    return fromChildren;
  }

  /// Returns some triggers, in the order of their names.
  private List<Trigger> matching(
      boolean isBefore, boolean isForEachRow, Event event, List<Integer> assigned) {
    if (triggers.isEmpty()) {
      return triggers; // This runs twice for each row.
    }
    return triggers.stream()
        .filter(one -> one.isBefore() == isBefore && one.isForEachRow() == isForEachRow)
        .filter(one -> one.events().contains(event))
        .filter(
            one ->
                event != Event.UPDATE
                    || one.columns().isEmpty()
                    || one.columns().stream()
                        .anyMatch(column -> writer.table().rules().isSetBy(column, assigned)))
        .toList();
  }

  private boolean isEnabled(
      Trigger trigger, @Nullable Object @Nullable [] old, @Nullable Object @Nullable [] row) {
    return writer.isEnabled(
        trigger,
        () -> {
          @Nullable Object[] both = new Object[2 * visibleColumns];
          if (old != null) {
            System.arraycopy(old, 0, both, 0, visibleColumns);
          }
          if (row != null) {
            System.arraycopy(row, 0, both, visibleColumns, visibleColumns);
          }
          return both;
        });
  }

  private @Nullable Object @Nullable [] visible(@Nullable Object @Nullable [] row) {
    return row == null ? null : Arrays.copyOf(row, visibleColumns);
  }
}
