package meridian.sql.engine.change;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.sql.engine.change.AfterEvents.Cascade;
import meridian.sql.engine.change.AfterEvents.Check;
import meridian.sql.engine.change.AfterEvents.Deferred;
import meridian.sql.engine.change.AfterEvents.Item;
import meridian.sql.engine.change.AfterEvents.OfKey;
import meridian.sql.engine.change.AfterEvents.OfRow;
import meridian.sql.engine.change.AfterEvents.OfStatement;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.table.ForeignKey;
import meridian.sql.engine.table.KeyDoubt;
import org.jspecify.annotations.Nullable;

/// The queue of [AfterEvents], which moves to a file when memory is full. It stores an item as its
/// values, and the number of a *template*: an equal item without values.
final class EventQueue {
  /// @param row the number of the source's row that has caused it; zero for none
  /// @param place its position in the queue
  record Queued(Item item, long row, long place) {}

  private final RowBuffer rows;
  private final List<Item> templates = new ArrayList<>();
  private final Map<Item, Integer> numbers = new HashMap<>();
  private long taken;

  EventQueue(Memory memory) {
    this.rows = new RowBuffer(memory.open());
  }

  /// Returns the item's place.
  long add(Item item, long row) {
    rows.add(
        switch (item) {
          case OfRow call ->
              stored(
                  new OfRow(call.trigger(), call.event(), null, null), row, call.old(), call.row());
          case OfStatement call -> stored(call, row, null, null);
          case OfKey(var doubt) ->
              stored(withKey(doubt, new Object[0]), row, doubt.values().toArray(), null);
          case Check(var doubt, boolean restricts) ->
              stored(
                  new Check(with(doubt, new Object[0]), restricts),
                  row,
                  doubt.values().toArray(),
                  null);
          case Deferred(var doubt) ->
              stored(new Deferred(with(doubt, new Object[0])), row, doubt.values().toArray(), null);
          case Cascade(var doubt, var action, var parent) ->
              stored(
                  new Cascade(with(doubt, new Object[0]), action, null),
                  row,
                  doubt.values().toArray(),
                  parent);
        });
    return rows.size() - 1;
  }

  /// Removes up to `max` items.
  List<Queued> take(int max) {
    List<Queued> batch = peek(max);
    taken += batch.size();
    return batch;
  }

  List<Queued> peek(int max) {
    var batch = new ArrayList<Queued>();
    for (long place = taken; batch.size() < max && place < rows.size(); place++) {
      @Nullable Object[] stored = rows.get(place);
      batch.add(new Queued(item(stored), (Long) requireNonNull(stored[1]), place));
    }
    return batch;
  }

  private @Nullable Object[] stored(
      Item template,
      long row,
      @Nullable Object @Nullable [] first,
      @Nullable Object @Nullable [] second) {
    Integer number = numbers.putIfAbsent(template, templates.size());
    if (number == null) {
      number = templates.size();
      templates.add(template);
    }
    return new @Nullable Object[] {number, row, first, second};
  }

  private Item item(@Nullable Object[] stored) {
    var first = (Object[]) stored[2];
    var second = (Object[]) stored[3];
    return switch (templates.get((Integer) requireNonNull(stored[0]))) {
      case OfRow call -> new OfRow(call.trigger(), call.event(), first, second);
      case OfStatement call -> call;
      case OfKey(var doubt) -> withKey(doubt, requireNonNull(first));
      case Check(var doubt, boolean restricts) ->
          new Check(with(doubt, requireNonNull(first)), restricts);
      case Deferred(var doubt) -> new Deferred(with(doubt, requireNonNull(first)));
      case Cascade(var doubt, var action, _) ->
          new Cascade(with(doubt, requireNonNull(first)), action, second);
    };
  }

  private static OfKey withKey(KeyDoubt doubt, @Nullable Object[] values) {
    return new OfKey(new KeyDoubt(doubt.table(), doubt.constraint(), Arrays.asList(values)));
  }

  private static ForeignKey.Doubt with(ForeignKey.Doubt doubt, Object[] values) {
    return new ForeignKey.Doubt(doubt.key(), List.of(values), doubt.isOfParent());
  }
}
