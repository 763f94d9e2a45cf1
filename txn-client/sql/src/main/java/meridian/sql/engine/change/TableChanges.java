package meridian.sql.engine.change;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.DeferredChecks;
import meridian.sql.engine.table.ForeignKey;
import meridian.sql.engine.table.KeyDoubt;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.PartitionedRows;
import meridian.sql.engine.table.RowWriter;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.engine.tree.Partitions;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.TriggerSource.Event;
import org.jspecify.annotations.Nullable;

/// Changes the rows of a table that stores them itself.
final class TableChanges implements RowChanges {
  /// PostgreSQL's foreign keys are triggers, which take their turns under this name.
  private static final String CONSTRAINT_TRIGGERS = "RI_ConstraintTrigger";

  final RowWriter writer;
  private final StorageContext context;
  private final AfterEvents after;
  private final List<Trigger> triggers;
  private final List<ForeignKey> toParents;
  private final List<ConstraintDefinition> doubtedKeys;
  private final int visibleColumns;
  private @Nullable List<Reference> fromChildren;

  /// A foreign key to the table, or to a partitioned table above it.
  private record Reference(ForeignKey key, Optional<Partitions.Relative> ancestor) {
    StoredRow convert(StoredRow row) {
      return ancestor
          .map(one -> new StoredRow(row.suffix(), row.bytes(), one.convert(row.values())))
          .orElse(row);
    }
  }

  TableChanges(KeyValueTable table, Storage storage, StorageContext context, AfterEvents after) {
    this.writer = new RowWriter(table, storage, context);
    this.context = context;
    this.after = after;
    this.triggers = table.rules().triggers();
    this.toParents = ForeignKey.of(table, context.catalog());
    this.doubtedKeys = KeyDoubt.constraintsOf(table.description().definition());
    this.visibleColumns = table.columns().size();
    if (!triggers.isEmpty()
        || table.description().partitions().isPresent()
        || toParents.stream().anyMatch(ForeignKey::involvesPartitions)) {
      storage.useCatalog(context.catalog().stored().database());
    }
  }

  @Override
  public Optional<StoredRow> conflicting(@Nullable Object[] complete, List<Integer> indexes) {
    return writer.conflicting(complete, indexes);
  }

  @Override
  public void lock(StoredRow row) {
    writer.lock(row);
  }

  @Override
  public Storage.Changer changerOf(StoredRow row) {
    return writer.changerOf(row);
  }

  @Override
  public @Nullable Object defaultOf(int position) {
    return writer.defaultOf(position);
  }

  @Override
  public boolean hasBeforeTriggers() {
    return triggers.stream().anyMatch(one -> one.isBefore() && one.isForEachRow());
  }

  @Override
  public void begin(Event event, List<Integer> assigned) {
    if (after.isFirst(writer.table(), event)) {
      matching(true, false, event, assigned).stream()
          .filter(trigger -> isEnabled(trigger, null, null))
          .forEach(trigger -> trigger.body().fire(event, null, null, context));
    }
  }

  @Override
  public void end(Event event, List<Integer> assigned) {
    matching(false, false, event, assigned).stream()
        .filter(trigger -> isEnabled(trigger, null, null))
        .forEach(trigger -> after.addLast(new AfterEvents.OfStatement(trigger, event)));
  }

  @Override
  public void readAhead(List<RowWriter.Proposal> proposals, RowWriter.Expectation expectation) {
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

  /// Reads what the foreign keys of other tables will need after some rows have been deleted.
  void readChildren(List<StoredRow> deleted, Memory memory) {
    if (deleted.isEmpty()) {
      return;
    }
    var events = new AfterEvents(context, memory);
    for (Reference child : fromChildren()) {
      deleted.stream()
          .flatMap(
              row -> child.key().afterParentChange(child.convert(row), Optional.empty()).stream())
          .filter(doubt -> !context.storage().deferred().defers(doubt))
          .forEach(doubt -> events.addOfParent(doubt, Optional.empty()));
    }
    events.readAhead();
  }

  @Override
  public Optional<@Nullable Object[]> prepareInsert(@Nullable Object[] values) {
    return beforeRow(Event.INSERT, List.of(), null, values).map(writer::complete);
  }

  /// Like [#prepareInsert], for a row that a partitioned table has passed on to this partition.
  Optional<@Nullable Object[]> prepareRouted(@Nullable Object[] values) {
    Optional<@Nullable Object[]> row = beforeRow(Event.INSERT, List.of(), null, values);
    if (!triggers.isEmpty()
        && row.isPresent()
        && !writer.table().description().partitions().orElseThrow().admits(row.get(), context)) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "moving row to another partition during a BEFORE FOR EACH ROW trigger is not supported");
    }
    return row.map(writer::complete);
  }

  @Override
  public StoredRow insert(@Nullable Object[] complete) {
    StoredRow row = writer.insert(complete);
    afterRow(Event.INSERT, List.of(), Optional.empty(), Optional.of(row), List.of());
    return row;
  }

  @Override
  public Optional<StoredRow> update(
      StoredRow old, @Nullable Object[] values, List<Integer> assigned) {
    return prepareUpdate(old, values, assigned).map(row -> finishUpdate(old, row, assigned));
  }

  /// Returns the new values after the BEFORE triggers, unless one skips the change.
  Optional<@Nullable Object[]> prepareUpdate(
      StoredRow old, @Nullable Object[] values, List<Integer> assigned) {
    writer.lock(old);
    return beforeRow(Event.UPDATE, assigned, old.values(), withOnUpdate(old, values, assigned));
  }

  StoredRow finishUpdate(StoredRow old, @Nullable Object[] values, List<Integer> assigned) {
    @Nullable Object[] complete = writer.complete(values);
    StoredRow row = writer.update(unchanged(old), complete);
    afterRow(Event.UPDATE, assigned, Optional.of(old), Optional.of(row), fromChildren());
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

  @Override
  public Optional<StoredRow> delete(StoredRow old) {
    return delete(old, fromChildren());
  }

  /// Deletes a row that an update of a partitioned table moves, and returns whether no trigger has
  /// kept it.
  boolean moveOut(StoredRow old, KeyValueTable updated) {
    List<Long> between =
        writer.table().description().partitions().orElseThrow().ancestors().stream()
            .map(Partitions.Relative::number)
            .takeWhile(number -> number != updated.number())
            .toList();
    if (fromChildren().stream()
        .anyMatch(one -> between.contains(one.key().definition().parent()))) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot move tuple across partitions when a non-root ancestor of the source partition is directly referenced in a foreign key");
    }
    return delete(old, fromChildren().stream().filter(one -> one.ancestor().isEmpty()).toList())
        .isPresent();
  }

  /// Queues what follows the change of a row for the foreign keys that reference it.
  void queueForChildren(StoredRow old, Optional<StoredRow> row) {
    fromChildren().forEach(one -> queue(one, old, row));
  }

  private void queue(Reference reference, StoredRow old, Optional<StoredRow> row) {
    Optional<StoredRow> now = row.map(reference::convert);
    reference
        .key()
        .afterParentChange(reference.convert(old), now)
        .ifPresent(doubt -> after.addOfParent(doubt, now));
  }

  private Optional<StoredRow> delete(StoredRow old, List<Reference> references) {
    writer.lock(old);
    if (beforeRow(Event.DELETE, List.of(), old.values(), old.values()).isEmpty()) {
      return Optional.empty();
    }
    writer.delete(unchanged(old));
    afterRow(Event.DELETE, List.of(), Optional.of(old), Optional.empty(), references);
    return Optional.of(old);
  }

  @Override
  public StoredRow unchanged(StoredRow row) {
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
      Event event,
      List<Integer> assigned,
      Optional<StoredRow> old,
      Optional<StoredRow> row,
      List<Reference> references) {
    @Nullable Object @Nullable [] before = old.isPresent() ? old.get().values() : null;
    @Nullable Object @Nullable [] now = row.isPresent() ? row.get().values() : null;
    old.ifPresent(changed -> context.observeChange(() -> writer.table().lockKey(changed)));
    List<Trigger> fired = matching(false, true, event, assigned);
    int first = 0;
    for (;
        first < fired.size() && fired.get(first).name().compareTo(CONSTRAINT_TRIGGERS) < 0;
        first++) {
      queue(fired.get(first), event, before, now);
    }
    for (Reference reference : references) {
      queue(reference, old.orElseThrow(), row);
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

  private List<Reference> fromChildren() {
    if (fromChildren == null) {
      var all = new ArrayList<Reference>();
      ForeignKey.to(writer.table(), context.catalog())
          .forEach(key -> all.add(new Reference(key, Optional.empty())));
      for (Partitions.Relative ancestor :
          writer.table().description().partitions().map(Partitions::ancestors).orElse(List.of())) {
        ForeignKey.to(PartitionedRows.tableOf(ancestor), context.catalog())
            .forEach(key -> all.add(new Reference(key, Optional.of(ancestor))));
      }
      fromChildren = all;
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
