package meridian.sql.engine.change;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.Action;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.change.EventQueue.Queued;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.ForeignKey;
import meridian.sql.engine.table.KeyDoubt;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.RowWriter;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.engine.types.TriggerDepth;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TriggerSource.Event;
import org.jspecify.annotations.Nullable;

/// What follows the changes of one statement: its foreign keys and AFTER triggers, in the order of
/// its rows. The events of a referential action join the end of the queue.
final class AfterEvents {
  sealed interface Item {}

  /// A call of a row trigger.
  record OfRow(
      Trigger trigger,
      Event event,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] row)
      implements Item {}

  /// A call of a statement trigger.
  record OfStatement(Trigger trigger, Event event) implements Item {}

  /// The check of a deferrable key, or of MATCH FULL.
  record OfKey(KeyDoubt doubt) implements Item {}

  record Check(ForeignKey.Doubt doubt, boolean restricts) implements Item {}

  /// A check that waits for the commit.
  record Deferred(ForeignKey.Doubt doubt) implements Item {}

  /// CASCADE, SET NULL or SET DEFAULT.
  ///
  /// @param parent its new values, unless it was deleted
  record Cascade(ForeignKey.Doubt doubt, Action action, @Nullable Object @Nullable [] parent)
      implements Item {}

  private record Begun(long table, Event event) {}

  private final StorageContext context;
  private final EventQueue queue;
  private final Set<Begun> begun = new HashSet<>();

  /// The latest place in the queue of each call of a statement trigger. Only that one fires.
  private final Map<OfStatement, Long> latest = new HashMap<>();

  /// The number of the source's row to which new items belong; zero for none.
  private long row;

  AfterEvents(StorageContext context, Memory memory) {
    this.queue = new EventQueue(memory);
    this.context = context;
  }

  /// Whether the statement had not yet begun this kind of change of a table.
  boolean isFirst(KeyValueTable table, Event event) {
    return begun.add(new Begun(table.number(), event));
  }

  /// Does some work for a row of the source, which the errors of the work and its items then name.
  <T> T forRow(long number, Supplier<T> work) {
    row = number;
    try {
      return work.get();
    } catch (SqlError failed) {
      throw failed.inRow(number);
    } finally {
      row = 0;
    }
  }

  void add(Item item) {
    var _ = queue.add(item, row);
  }

  void addLast(OfStatement call) {
    latest.put(call, queue.add(call, row));
  }

  void addCheck(ForeignKey.Doubt doubt) {
    add(context.storage().deferred().defers(doubt) ? new Deferred(doubt) : new Check(doubt, false));
  }

  void addOfParent(ForeignKey.Doubt doubt, Optional<StoredRow> parent) {
    ConstraintDefinition.ForeignKey key = doubt.key().definition();
    Action action = parent.isPresent() ? key.onUpdate() : key.onDelete();
    switch (context.storage().deferred().isSuspended(doubt) ? Action.NO_ACTION : action) {
      case NO_ACTION -> addCheck(doubt);
      case RESTRICT -> add(new Check(doubt, true));
      case CASCADE, SET_NULL, SET_DEFAULT ->
          add(new Cascade(doubt, action, parent.isPresent() ? parent.get().values() : null));
    }
  }

  void fire() {
    for (List<Queued> batch = queue.take(Batches.SIZE);
        !batch.isEmpty();
        batch = queue.take(Batches.SIZE)) {
      readAhead(batch.stream().map(Queued::item).toList());
      for (Queued next : batch) {
        context.checkCanceled();
        var _ =
            forRow(
                next.row(),
                () -> {
                  fire(next);
                  return next;
                });
      }
    }
  }

  /// Reads what the queued items need, without firing them.
  void readAhead() {
    readAhead(queue.peek(Integer.MAX_VALUE).stream().map(Queued::item).toList());
  }

  private void readAhead(List<Item> batch) {
    var checks = new ArrayList<ForeignKey.Doubt>();
    var keys = new ArrayList<KeyDoubt>();
    var parents = new LinkedHashMap<ForeignKey, List<List<Object>>>();
    for (Item item : batch) {
      if (item instanceof Check(var doubt, _)) {
        checks.add(doubt);
      } else if (item instanceof OfKey(var doubt)) {
        keys.add(doubt);
      } else if (item instanceof Cascade(var doubt, _, _)) {
        parents.computeIfAbsent(doubt.key(), _ -> new ArrayList<>()).add(doubt.values());
      }
    }
    var _ = KeyDoubt.violated(keys, context);
    ForeignKey.readAhead(checks, context.storage(), context);
    parents.forEach(
        (key, values) -> key.childrenOf(values, context.storage().forAction(), context));
  }

  private void fire(Queued next) {
    switch (next.item()) {
      case OfRow call -> call.trigger().body().fire(call.event(), call.old(), call.row(), context);
      case OfStatement call -> {
        if (requireNonNull(latest.get(call)) == next.place()) {
          call.trigger().body().fire(call.event(), null, null, context);
        }
      }
      case Check(var doubt, boolean restricts) ->
          doubt.key().check(doubt, restricts, context.storage(), context);
      case Deferred(var doubt) -> context.storage().deferred().add(doubt, context);
      case OfKey(var doubt) -> context.storage().deferred().settle(doubt, context);
      case Cascade cascade -> TriggerDepth.deeper(() -> cascade(cascade));
    }
  }

  private void cascade(Cascade cascade) {
    ForeignKey key = cascade.doubt().key();
    Storage storage = context.storage().forAction();
    var changes = RowChanges.of(key.child(), storage, context, this);
    boolean deletes = cascade.action() == Action.CASCADE && cascade.parent() == null;
    Event event = deletes ? Event.DELETE : Event.UPDATE;
    List<Integer> positions = assigned(cascade);
    changes.begin(event, positions);
    List<StoredRow> children = key.childrenOf(List.of(cascade.doubt().values()), storage, context);
    if (deletes) {
      children.forEach(changes::delete);
    } else {
      List<RowWriter.Proposal> updates =
          children.stream()
              .map(
                  child ->
                      new RowWriter.Proposal(Optional.of(child), detached(child, cascade, changes)))
              .toList();
      changes.readAhead(updates, RowWriter.Expectation.FREE_KEYS);
      updates.forEach(one -> changes.update(one.old().orElseThrow(), one.values(), positions));
    }
    changes.end(event, positions);
    if (cascade.action() == Action.SET_DEFAULT) {
      // The default may be the very key that is gone.
      key.check(cascade.doubt(), false, storage, context);
    } else if (changes.hasBeforeTriggers()
        && !key.childrenOf(
                List.of(cascade.doubt().values()), context.storage().forAction(), context)
            .isEmpty()) {
      // PostgreSQL would keep these rows without their parent.
      throw SqlError.unsupported(
          "a trigger of %s that keeps a row which foreign key %s must change"
              .formatted(key.child().description().name(), key.name()),
          "change or delete the row before its parent");
    }
  }

  private static List<Integer> assigned(Cascade cascade) {
    ForeignKey key = cascade.doubt().key();
    return cascade.parent() == null ? key.clearedPositions() : key.childPositions();
  }

  /// Returns the values of a child that no longer references the old key of its parent.
  private @Nullable Object[] detached(StoredRow child, Cascade cascade, RowChanges changes) {
    ForeignKey key = cascade.doubt().key();
    List<@Nullable Object> values =
        cascade.action() == Action.CASCADE
            ? key.childValues(requireNonNull(cascade.parent()), context)
            : List.of();
    @Nullable Object[] row = child.values().clone();
    List<Integer> positions = assigned(cascade);
    for (int i = 0; i < positions.size(); i++) {
      int position = positions.get(i);
      row[position] =
          switch (cascade.action()) {
            case CASCADE -> values.get(i);
            case SET_DEFAULT -> changes.defaultOf(position);
            default -> null;
          };
      key.child()
          .description()
          .columns()
          .get(position)
          .field()
          .type()
          .erased()
          .check(row[position], context);
    }
    return row;
  }
}
