package meridian.sql.engine.exec;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.functions.Accumulator;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.CallSite;
import meridian.sql.engine.tree.Relation.Aggregation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// One call of an aggregate, with its FILTER, DISTINCT and ORDER BY.
final class AggregateCall {
  private final Body.Aggregate<?> body;
  private final boolean isStrict;
  private final boolean isDistinct;
  private final CallSite site;
  private final Evaluator filter;
  private final Evaluator[] arguments;
  private final Evaluator[] sortKeys;
  private final List<Type<Object>> keyTypes;
  private final KeyOrder order;

  AggregateCall(ScalarCompiler scalars, Aggregation aggregation) {
    Scalar.Call call = aggregation.call();
    this.body = (Body.Aggregate<?>) call.function().body();
    this.isStrict = call.function().isStrict();
    this.isDistinct = aggregation.isDistinct();
    this.site = ScalarCompiler.siteOf(call);
    this.filter = scalars.compile(aggregation.filter());
    this.arguments = scalars.compile(call.arguments());
    this.sortKeys = scalars.compile(KeyOrder.keysOf(aggregation.order()));
    this.keyTypes = RowKey.typesOf(KeyOrder.keysOf(aggregation.order()));
    this.order = new KeyOrder(aggregation.order());
  }

  /// Returns what the groups of one run share.
  Run start(Frame frame, Memory.Account memory) {
    return new Run(frame, memory);
  }

  /// The call within one run of its operator.
  final class Run {
    private final Frame frame;
    private final Memory.Account memory;
    private final Call call;

    private Run(Frame frame, Memory.Account memory) {
      this.frame = frame;
      this.memory = memory;
      this.call = new Call(site, frame.context(), new Object[arguments.length]);
    }

    /// Evaluates the arguments for a row, and returns whether the aggregate wants them.
    boolean accept(@Nullable Object[] row) {
      if (!filter.holds(row, frame)) {
        return false;
      }
      for (int i = 0; i < arguments.length; i++) {
        call.arguments()[i] = arguments[i].evaluate(row, frame);
      }
      return !(isStrict && call.hasNull());
    }

    Group newGroup() {
      return new Group(this);
    }
  }

  /// The state for one group.
  final class Group {
    private final Run run;
    private final Accumulator<?> accumulator = body.start();

    /// With DISTINCT or ORDER BY, the sort keys and the arguments of each row.
    private final List<@Nullable Object[]> unsorted =
        sortKeys.length == 0 ? List.of() : new ArrayList<>();

    /// With DISTINCT, the sort keys so far. They determine the arguments.
    private final Set<RowKey> seen = isDistinct ? new HashSet<>() : Set.of();

    private Group(Run run) {
      this.run = run;
    }

    /// Adds the row that was last accepted.
    void add(@Nullable Object[] row) {
      if (sortKeys.length == 0) {
        feed();
        return;
      }
      @Nullable Object[] keys = Evaluator.all(sortKeys, row, run.frame);
      if (!isDistinct || seen.add(new RowKey(keyTypes, keys))) {
        unsorted.add(Streaming.concat(keys, run.call.arguments()));
        run.memory.hold(unsorted.getLast());
      }
    }

    private void feed() {
      if (accumulator.keepsArguments()) {
        run.memory.hold(run.call.arguments());
      }
      accumulator.add(run.call);
    }

    @Nullable Object result() {
      @Nullable Object[] values = run.call.arguments();
      if (!unsorted.isEmpty()) {
        unsorted.sort(order);
        for (@Nullable Object[] entry : unsorted) {
          System.arraycopy(entry, sortKeys.length, values, 0, values.length);
          feed();
        }
        unsorted.clear();
      }
      for (int i = 0; body instanceof Body.OrderedSet && i < values.length - 1; i++) {
        values[i] = arguments[i].evaluate(Frame.NO_ROW, run.frame);
      }
      return accumulator.result(run.call);
    }
  }
}
