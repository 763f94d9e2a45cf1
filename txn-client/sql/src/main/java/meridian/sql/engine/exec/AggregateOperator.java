package meridian.sql.engine.exec;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Sorter;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import org.jspecify.annotations.Nullable;

/// Groups rows in a hash table for each grouping set, in one pass over the input.
///
/// Once a table is full, the rows of all further groups are sorted by their keys instead. Those
/// groups then go through new tables, as many at a time as fit.

final class AggregateOperator implements Operator {
  private final Operator input;
  private final Keys keys;
  private final KeyOrder order;
  private final List<List<Integer>> sets;
  private final List<AggregateCall> calls;
  private final int account;

  AggregateOperator(Compiler compiler, Relation.Aggregate aggregate) {
    ScalarCompiler scalars = compiler.over(aggregate.input());
    List<Scalar> values = Compiler.valuesOf(aggregate.keys());
    this.input = compiler.compile(aggregate.input());
    this.keys = Keys.of(scalars, values);
    this.order =
        new KeyOrder(values.stream().map(key -> new Relation.Order(key, false, false)).toList());
    this.sets = aggregate.sets();
    this.calls =
        aggregate.aggregations().stream().map(one -> new AggregateCall(scalars, one)).toList();
    this.account = compiler.slots.reserve(1);
  }

  @Override
  public Batches open(Frame frame) {
    return Streaming.lazily(() -> group(frame));
  }

  private Batches group(Frame frame) {
    Memory.Account memory = frame.account(account);
    List<GroupingSet> all =
        IntStream.range(0, sets.size()).mapToObj(i -> new GroupingSet(i, frame, memory)).toList();
    input
        .open(frame)
        .forEach(
            row -> {
              @Nullable Object[] values = Evaluator.all(keys.values(), row, frame);
              @Nullable Object[] inputs = new Object[calls.size()];
              for (int i = 0; i < inputs.length; i++) {
                inputs[i] = calls.get(i).input(row, frame);
              }
              for (GroupingSet set : all) {
                set.add(values, inputs);
              }
            });
    Iterator<GroupingSet> rest = all.iterator();
    return Streaming.chain(
        _ -> rest.hasNext() ? Optional.of(rest.next().results()) : Optional.empty());
  }

  private final class GroupingSet {
    private final int number;
    private final Frame frame;
    private final Memory.Account memory;
    private final GroupTable table;

    /// The rows whose groups are not in `table`: the values of the keys, and then the inputs.
    private @Nullable Sorter overflow;

    GroupingSet(int number, Frame frame, Memory.Account memory) {
      this.number = number;
      this.frame = frame;
      this.memory = memory;
      this.table = new GroupTable(calls, frame, memory);
      // A set without keys has its one group even if there is no row.
      if (sets.get(number).isEmpty()) {
        table.add(new RowKey(keys.types(), new Object[keys.values().length]), Frame.NO_ROW, true);
      }
    }

    void add(@Nullable Object[] values, @Nullable Object[] inputs) {
      @Nullable Object[] own = within(sets.get(number), values);
      if (!table.add(new RowKey(keys.types(), own), inputs, overflow == null && !table.isFull())) {
        if (overflow == null) {
          overflow = new Sorter(order, memory, frame.context());
        }
        overflow.add(Streaming.concat(own, inputs));
      }
    }

    private static @Nullable Object[] within(List<Integer> set, @Nullable Object[] values) {
      if (set.size() == values.length) {
        return values;
      }
      @Nullable Object[] some = new Object[values.length];
      set.forEach(key -> some[key] = values[key]);
      return some;
    }

    Batches results() {
      Batches first = table.results(number);
      if (overflow == null) {
        return first;
      }
      var rest = new Lookahead(overflow.sorted());
      Iterator<Batches> once = List.of(first).iterator();
      return Streaming.chain(_ -> once.hasNext() ? Optional.of(once.next()) : nextGroups(rest));
    }

    private Optional<Batches> nextGroups(Lookahead rest) {
      if (!rest.hasNext()) {
        return Optional.empty();
      }
      var next = new GroupTable(calls, frame, memory);
      int width = keys.values().length;
      while (rest.hasNext()) {
        @Nullable Object[] entry = rest.peek();
        var key = new RowKey(keys.types(), Arrays.copyOf(entry, width));
        if (!next.add(key, Arrays.copyOfRange(entry, width, entry.length), !next.isFull())) {
          break;
        }
        rest.next();
      }
      return Optional.of(next.results(number));
    }
  }
}
