package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.eval.Sorter;
import org.jspecify.annotations.Nullable;

/// The groups of one grouping set that are in memory, in the order of their first rows.

final class GroupTable {
  /// @param states `null` for each call that needs sorted inputs
  private record Group(int number, AggregateCall.@Nullable State[] states) {}

  private final List<AggregateCall> calls;
  private final Frame frame;
  private final Memory.Account memory;
  private final Map<RowKey, Group> groups = new LinkedHashMap<>();

  /// For each call that needs them sorted, its inputs. Each is followed by its group's number.
  private final @Nullable Sorter[] collected;

  GroupTable(List<AggregateCall> calls, Frame frame, Memory.Account owner) {
    this.calls = calls;
    this.frame = frame;
    this.memory = owner.open();
    this.collected = new Sorter[calls.size()];
    for (int i = 0; i < collected.length; i++) {
      KeyOrder order = calls.get(i).order();
      if (calls.get(i).needsSortedInputs()) {
        collected[i] =
            new Sorter(
                (left, right) -> {
                  int sign = Integer.compare(groupOf(left), groupOf(right));
                  return sign != 0 ? sign : order.compare(left, right);
                },
                memory,
                frame.context());
      }
    }
  }

  private static int groupOf(@Nullable Object[] entry) {
    return (Integer) requireNonNull(entry[entry.length - 1]);
  }

  boolean isFull() {
    return memory.isFull();
  }

  /// Adds a row to its group, and returns whether it has done so.
  ///
  /// @param inputs for each call, its input or `null`
  /// @param mayStart whether the row may be the first of a group
  boolean add(RowKey key, @Nullable Object[] inputs, boolean mayStart) {
    Group group = groups.get(key);
    if (group == null) {
      if (!mayStart) {
        return false;
      }
      group = start(key);
    }
    for (int i = 0; i < inputs.length; i++) {
      if (inputs[i] instanceof Object[] input) {
        AggregateCall.State state = group.states()[i];
        if (state != null) {
          state.add(input);
        } else {
          requireNonNull(collected[i]).add(Streaming.concat(input, new Object[] {group.number()}));
        }
      }
    }
    return true;
  }

  private Group start(RowKey key) {
    var group = new Group(groups.size(), new AggregateCall.State[calls.size()]);
    groups.put(key, group);
    memory.borrow(key.values());
    for (int i = 0; i < collected.length; i++) {
      group.states()[i] = collected[i] == null ? calls.get(i).start(frame, memory) : null;
      // A state consists of a few objects, like a short row.
      memory.borrow(Frame.NO_ROW);
      memory.borrow(Frame.NO_ROW);
    }
    return group;
  }

  /// Returns a row for each group: its keys, `set`, and the results. The table ends with the last.
  Batches results(int set) {
    var sorted = new ArrayList<Lookahead>();
    for (Sorter sorter : collected) {
      sorted.add(new Lookahead(sorter == null ? Collections.emptyIterator() : sorter.sorted()));
    }
    Iterator<Map.Entry<RowKey, Group>> rest = groups.entrySet().iterator();
    return max -> {
      frame.context().checkCanceled();
      var batch = new ArrayList<@Nullable Object[]>();
      while (batch.size() < max && rest.hasNext()) {
        Map.Entry<RowKey, Group> entry = rest.next();
        @Nullable Object[] keys = entry.getKey().values();
        @Nullable Object[] row = Arrays.copyOf(keys, keys.length + 1 + calls.size());
        row[keys.length] = set;
        for (int i = 0; i < calls.size(); i++) {
          row[keys.length + 1 + i] = result(entry.getValue(), i, sorted.get(i));
        }
        batch.add(row);
        rest.remove();
      }
      if (!rest.hasNext()) {
        memory.close();
      }
      return batch;
    };
  }

  private @Nullable Object result(Group group, int call, Lookahead sorted) {
    AggregateCall.State state = group.states()[call];
    if (state != null) {
      return state.result();
    }
    Memory.Account ofState = memory.open();
    state = calls.get(call).start(frame, ofState);
    while (sorted.hasNext() && groupOf(sorted.peek()) == group.number()) {
      @Nullable Object[] entry = sorted.next();
      state.add(Arrays.copyOf(entry, entry.length - 1));
    }
    ofState.close();
    return state.result();
  }
}
