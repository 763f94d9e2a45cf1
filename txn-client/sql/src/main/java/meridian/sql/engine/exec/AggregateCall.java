package meridian.sql.engine.exec;

import java.util.Arrays;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.functions.Accumulator;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.CallSite;
import meridian.sql.engine.tree.Relation.Aggregation;
import meridian.sql.engine.tree.Scalar;
import org.jspecify.annotations.Nullable;

/// One call of an aggregate, with its FILTER, DISTINCT and ORDER BY.
///
/// What a row contributes is its *input*: the values of the sort keys, and then of the arguments.
final class AggregateCall {
  private final Body.Aggregate<?> body;
  private final boolean isStrict;
  private final boolean isDistinct;
  private final boolean keepsArguments;
  private final CallSite site;
  private final Evaluator filter;
  private final Evaluator[] arguments;
  private final Evaluator[] sortKeys;
  private final KeyOrder order;

  AggregateCall(ScalarCompiler scalars, Aggregation aggregation) {
    Scalar.Call call = aggregation.call();
    this.body = (Body.Aggregate<?>) call.function().body();
    this.isStrict = call.function().isStrict();
    this.isDistinct = aggregation.isDistinct();
    this.keepsArguments = body.start().keepsArguments();
    this.site = ScalarCompiler.siteOf(call);
    this.filter = scalars.compile(aggregation.filter());
    this.arguments = scalars.compile(call.arguments());
    this.sortKeys = scalars.compile(KeyOrder.keysOf(aggregation.order()));
    this.order = new KeyOrder(aggregation.order());
  }

  /// Returns the input of a row, or `null` if the aggregate skips the row.
  @Nullable Object @Nullable [] input(@Nullable Object[] row, Frame frame) {
    if (!filter.holds(row, frame)) {
      return null;
    }
    @Nullable Object[] values = Evaluator.all(arguments, row, frame);
    for (Object value : values) {
      if (isStrict && value == null) {
        return null;
      }
    }
    return sortKeys.length == 0
        ? values
        : Streaming.concat(Evaluator.all(sortKeys, row, frame), values);
  }

  /// Whether the inputs must be collected, and then added one group at a time, in [#order]. That is
  /// also the way to bound the memory of a state that grows with each row.
  boolean needsSortedInputs() {
    return sortKeys.length > 0 || keepsArguments;
  }

  KeyOrder order() {
    return order;
  }

  /// Starts a group.
  ///
  /// @param memory holds the state if that grows with each row
  State start(Frame frame, Memory.Account memory) {
    return new State(frame, memory);
  }

  /// The state for one group.
  final class State {
    private final Frame frame;
    private final Memory.Account memory;
    private final Accumulator<?> accumulator = body.start();
    private @Nullable Object @Nullable [] previous;

    private State(Frame frame, Memory.Account memory) {
      this.frame = frame;
      this.memory = memory;
    }

    void add(@Nullable Object[] input) {
      // With DISTINCT, the sort keys determine the arguments.
      if (isDistinct) {
        if (previous != null && order.compare(previous, input) == 0) {
          return;
        }
        previous = input;
      }
      @Nullable Object[] values =
          sortKeys.length == 0 ? input : Arrays.copyOfRange(input, sortKeys.length, input.length);
      if (keepsArguments) {
        memory.hold(values);
      }
      accumulator.add(new Call(site, frame.context(), values));
    }

    @Nullable Object result() {
      @Nullable Object[] values = new Object[arguments.length];
      for (int i = 0; body instanceof Body.OrderedSet && i < values.length - 1; i++) {
        values[i] = arguments[i].evaluate(Frame.NO_ROW, frame);
      }
      return accumulator.result(new Call(site, frame.context(), values));
    }
  }
}
