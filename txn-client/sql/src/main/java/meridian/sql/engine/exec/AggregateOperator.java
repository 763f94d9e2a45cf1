package meridian.sql.engine.exec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.tree.Relation;
import org.jspecify.annotations.Nullable;

/// Groups rows in a hash table for each grouping set, in one pass over the input.
final class AggregateOperator implements Operator {
  private final Operator input;
  private final Keys keys;
  private final List<List<Integer>> sets;
  private final List<AggregateCall> calls;
  private final int account;

  AggregateOperator(Compiler compiler, Relation.Aggregate aggregate) {
    ScalarCompiler scalars = compiler.over(aggregate.input());
    this.input = compiler.compile(aggregate.input());
    this.keys = Keys.of(scalars, Compiler.valuesOf(aggregate.keys()));
    this.sets = aggregate.sets();
    this.calls =
        aggregate.aggregations().stream().map(one -> new AggregateCall(scalars, one)).toList();
    this.account = compiler.slots.reserve(1);
  }

  @Override
  public Batches open(Frame frame) {
    return Streaming.lazily(() -> new Run(frame).results());
  }

  private final class Run {
    private final Frame frame;
    private final Memory.Account memory;
    private final AggregateCall.Run[] runs;
    private final List<Map<RowKey, AggregateCall.Group[]>> tables = new ArrayList<>();

    /// For each set, the groups of the current row.
    private final AggregateCall.Group[][] current = new AggregateCall.Group[sets.size()][];

    Run(Frame frame) {
      this.frame = frame;
      this.memory = frame.account(account);
      this.runs =
          calls.stream().map(call -> call.start(frame, memory)).toArray(AggregateCall.Run[]::new);
      for (int set = 0; set < sets.size(); set++) {
        tables.add(new LinkedHashMap<>());
        // A set without keys has its one group even if there is no row.
        if (sets.get(set).isEmpty()) {
          current[set] = groups(set, new Object[keys.values().length]);
        }
      }
    }

    Batches results() {
      input.open(frame).forEach(this::add);
      Iterator<Integer> rest = IntStream.range(0, sets.size()).iterator();
      return Streaming.chain(
          _ -> rest.hasNext() ? Optional.of(results(rest.next())) : Optional.empty());
    }

    private void add(@Nullable Object[] row) {
      @Nullable Object[] values = Evaluator.all(keys.values(), row, frame);
      for (int set = 0; set < current.length; set++) {
        if (!sets.get(set).isEmpty()) {
          current[set] = groups(set, within(sets.get(set), values));
        }
      }
      for (int i = 0; i < runs.length; i++) {
        if (runs[i].accept(row)) {
          for (AggregateCall.Group[] groups : current) {
            groups[i].add(row);
          }
        }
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

    private AggregateCall.Group[] groups(int set, @Nullable Object[] values) {
      var key = new RowKey(keys.types(), values);
      AggregateCall.Group[] groups = tables.get(set).get(key);
      if (groups == null) {
        groups =
            Stream.of(runs).map(AggregateCall.Run::newGroup).toArray(AggregateCall.Group[]::new);
        tables.get(set).put(key, groups);
        memory.hold(values);
        memory.hold(groups);
      }
      return groups;
    }

    private Batches results(int set) {
      var entries = tables.get(set).entrySet().iterator();
      return Streaming.checked(
          max -> {
            var batch = new ArrayList<@Nullable Object[]>();
            while (batch.size() < max && entries.hasNext()) {
              var entry = entries.next();
              batch.add(row(entry.getKey().values(), set, entry.getValue()));
            }
            return batch;
          },
          frame);
    }

    private static @Nullable Object[] row(
        @Nullable Object[] values, int set, AggregateCall.Group[] groups) {
      @Nullable Object[] row = Arrays.copyOf(values, values.length + 1 + groups.length);
      row[values.length] = set;
      for (int i = 0; i < groups.length; i++) {
        row[values.length + 1 + i] = groups[i].result();
      }
      return row;
    }
  }
}
