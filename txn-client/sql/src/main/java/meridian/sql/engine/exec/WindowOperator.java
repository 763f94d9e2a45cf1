package meridian.sql.engine.exec;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Partition;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Aggregation;
import meridian.sql.engine.tree.WindowSpec;
import org.jspecify.annotations.Nullable;

/// Computes window functions. Its input is sorted, so it holds one partition at a time.
final class WindowOperator implements Operator {
  /// Starts a function on a partition, and returns what computes it for the cursor's current row.
  private interface WindowCall {
    Supplier<@Nullable Object> start(WindowCursor cursor, Frame frame);
  }

  private final Operator input;
  private final WindowSpec spec;
  private final Keys partition;
  private final Keys order;
  private final Evaluator[] offsets;
  private final List<WindowCall> functions;
  private final int account;

  WindowOperator(Compiler compiler, Relation.Window window) {
    ScalarCompiler scalars = compiler.over(window.input());
    this.input = compiler.compile(window.input());
    this.spec = window.spec();
    this.partition = Keys.of(scalars, spec.partition());
    this.order = Keys.of(scalars, KeyOrder.keysOf(spec.order()));
    this.offsets = compiler.over(List.of()).compile(spec.offsets());
    this.functions =
        window.functions().stream().map(one -> compile(compiler, scalars, one)).toList();
    this.account = compiler.slots.reserve(1);
  }

  private static WindowCall compile(Compiler compiler, ScalarCompiler scalars, Aggregation call) {
    if (call.call().function().body() instanceof Body.Window<?> body) {
      Evaluator[] arguments = scalars.compile(call.call().arguments());
      return (cursor, frame) -> {
        Partition view = cursor.withArguments(arguments, frame);
        return () -> body.apply(view);
      };
    }
    var aggregate = new AggregateCall(scalars, call);
    int account = compiler.slots.reserve(1);
    return (cursor, frame) -> new FrameAggregate(aggregate, cursor, frame, frame.account(account));
  }

  @Override
  public Batches open(Frame frame) {
    return Streaming.lazily(
        () -> {
          List<Object> distances =
              WindowCursor.checked(spec, Evaluator.all(offsets, Frame.NO_ROW, frame));
          Batches rows = input.open(frame);
          var waiting = new ArrayDeque<@Nullable Object[]>();
          return Streaming.chain(
              _ -> {
                PartitionRows next = nextPartition(rows, waiting, frame);
                return next.size() == 0
                    ? Optional.empty()
                    : Optional.of(results(next, distances, frame));
              });
        });
  }

  private PartitionRows nextPartition(
      Batches rows, Deque<@Nullable Object[]> waiting, Frame frame) {
    var found = new PartitionRows(frame.account(account));
    RowKey first = null;
    while (!waiting.isEmpty() || waiting.addAll(rows.next(Batches.SIZE))) {
      RowKey key = partition.of(waiting.getFirst(), frame);
      if (first != null && !key.equals(first)) {
        break;
      }
      first = key;
      @Nullable Object[] row = waiting.removeFirst();
      found.add(row, order.of(row, frame));
    }
    return found;
  }

  private Batches results(PartitionRows rows, List<Object> distances, Frame frame) {
    var cursor = new WindowCursor(spec, distances, rows, frame.context());
    List<Supplier<@Nullable Object>> started =
        functions.stream().map(one -> one.start(cursor, frame)).toList();
    return Streaming.map(
        Streaming.of(Collections.nCopies(rows.size(), Frame.NO_ROW), frame),
        _ -> {
          @Nullable Object[] row = cursor.advance();
          @Nullable Object[] result = Arrays.copyOf(row, row.length + started.size());
          for (int i = 0; i < started.size(); i++) {
            result[row.length + i] = started.get(i).get();
          }
          return result;
        });
  }

  /// An aggregate over each row's frame. While the frame only grows, its new rows are added to the
  /// same state, so that a running total takes linear time.
  private static final class FrameAggregate implements Supplier<@Nullable Object> {
    private final WindowCursor cursor;
    private final AggregateCall call;
    private final Frame frame;
    private final Memory.Account memory;
    private AggregateCall.State state;
    private @Nullable Object result;
    private int start = -1;
    private int added;

    FrameAggregate(AggregateCall call, WindowCursor cursor, Frame frame, Memory.Account memory) {
      this.cursor = cursor;
      this.call = call;
      this.frame = frame;
      this.memory = memory;
      this.state = call.start(frame, memory);
    }

    @Override
    public @Nullable Object get() {
      int size = cursor.frameSize();
      if (cursor.frameStart() != start || size < added || cursor.hasExclusion()) {
        frame.context().checkCanceled();
        memory.release();
        state = call.start(frame, memory);
        start = cursor.frameStart();
        added = 0;
      } else if (size == added) {
        return result;
      }
      for (; added < size; added++) {
        @Nullable Object[] input = call.input(cursor.row(cursor.framePosition(added)), frame);
        if (input != null) {
          state.add(input);
        }
      }
      result = state.result();
      return result;
    }
  }
}
