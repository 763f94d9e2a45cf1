package meridian.sql.engine.exec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The simplest operators, and the parts from which others are built.
final class Streaming {
  private static final int BATCH_BYTES_MAX = 8 << 20;

  private Streaming() {}

  static Operator values(Compiler compiler, Relation.Values values) {
    ScalarCompiler scalars = compiler.over(List.of());
    List<Evaluator[]> rows = values.rows().stream().map(scalars::compile).toList();
    boolean isPure = !values.isVolatile();
    return frame -> {
      Iterator<Evaluator[]> rest = rows.iterator();
      return each(
          of(Collections.nCopies(rows.size(), Frame.NO_ROW), frame),
          none -> Evaluator.all(rest.next(), none, frame),
          isPure);
    };
  }

  /// @param isPure whether the condition calls no volatile function
  static Operator filter(Operator input, Evaluator condition, boolean isPure) {
    return frame ->
        each(input.open(frame), row -> condition.holds(row, frame) ? row : null, isPure);
  }

  /// @param isPure whether the values call no volatile function
  static Operator project(Operator input, Evaluator[] values, boolean isPure) {
    return new Operator() {
      @Override
      public Batches open(Frame frame) {
        return projected(input.open(frame), values, isPure, frame);
      }

      @Override
      public Batches first(long count, Frame frame) {
        return projected(input.first(count, frame), values, isPure, frame);
      }
    };
  }

  /// Reads all rows of the input before it returns the first.
  static Operator completed(Operator input) {
    return frame -> {
      var rows = new RowBuffer(frame.memory().open());
      input.open(frame).forEach(rows::add);
      return rows.reader();
    };
  }

  /// Returns batches of one row, so that the input never runs ahead of its reader.
  static Operator rowByRow(Operator input) {
    return new Operator() {
      @Override
      public Batches open(Frame frame) {
        return singly(input.open(frame));
      }

      @Override
      public Batches first(long count, Frame frame) {
        return singly(input.first(count, frame));
      }

      private static Batches singly(Batches rows) {
        return _ -> rows.next(1);
      }
    };
  }

  /// Ends a batch early if its computed texts are long, since no account limits a batch's memory.
  private static Batches projected(Batches input, Evaluator[] values, boolean isPure, Frame frame) {
    var error = new DeferredError(isPure);
    return new Batches() {
      private List<@Nullable Object[]> pending = List.of();
      private int next;

      @Override
      public List<@Nullable Object[]> next(int max) {
        error.check();
        if (next == pending.size()) {
          pending = input.next(max);
          next = 0;
        }
        var rows = new ArrayList<@Nullable Object[]>(Math.min(max, pending.size() - next));
        long bytes = 0;
        while (next < pending.size() && rows.size() < max && bytes < BATCH_BYTES_MAX) {
          try {
            rows.add(Evaluator.all(values, pending.get(next++), frame));
          } catch (SqlError failed) {
            return error.after(rows, failed);
          }
          for (Object value : rows.getLast()) {
            bytes +=
                (value instanceof String || value instanceof byte[]) ? Memory.sizeOf(value) : 0;
          }
        }
        return rows;
      }
    };
  }

  /// Appends to each row the values of some expressions for all rows of its batch.
  static Operator withArrays(Operator input, Evaluator[] values) {
    return frame -> {
      Batches rows = input.open(frame);
      return max -> {
        List<@Nullable Object[]> batch = rows.next(max);
        @Nullable Object[] arrays = new Object[values.length];
        Arrays.setAll(
            arrays,
            i -> ArrayValue.of(batch.stream().map(row -> values[i].evaluate(row, frame)).toList()));
        return batch.stream().map(row -> concat(row, arrays)).toList();
      };
    };
  }

  static Operator append(List<Operator> inputs) {
    return frame -> {
      Iterator<Operator> rest = inputs.iterator();
      return chain(_ -> rest.hasNext() ? Optional.of(rest.next().open(frame)) : Optional.empty());
    };
  }

  static Batches filter(Batches input, Predicate<@Nullable Object[]> test) {
    return each(input, row -> test.test(row) ? row : null, false);
  }

  static Batches map(Batches input, UnaryOperator<@Nullable Object[]> change) {
    return each(input, change::apply, false);
  }

  /// Replaces a row, or returns null to leave it out.
  private interface RowStep {
    @Nullable Object @Nullable [] apply(@Nullable Object[] row);
  }

  private static Batches each(Batches input, RowStep step, boolean isPure) {
    var error = new DeferredError(isPure);
    return max -> {
      error.check();
      var rows = new ArrayList<@Nullable Object[]>();
      while (rows.isEmpty()) {
        List<@Nullable Object[]> batch = input.next(max);
        if (batch.isEmpty()) {
          break;
        }
        try {
          for (@Nullable Object[] row : batch) {
            @Nullable Object @Nullable [] result = step.apply(row);
            if (result != null) {
              rows.add(result);
            }
          }
        } catch (SqlError failed) {
          return error.after(rows, failed);
        }
      }
      return rows;
    };
  }

  /// Returns the rows of several streams. Each is asked for when the one before has ended, with the
  /// number of rows that are wanted.
  static Batches chain(IntFunction<Optional<Batches>> streams) {
    return new Batches() {
      private Optional<Batches> current = Optional.of(_ -> List.of());

      @Override
      public List<@Nullable Object[]> next(int max) {
        while (current.isPresent()) {
          List<@Nullable Object[]> batch = current.get().next(max);
          if (!batch.isEmpty()) {
            return batch;
          }
          current = streams.apply(max);
        }
        return List.of();
      }
    };
  }

  /// Starts a stream only when its first row is asked for.
  static Batches lazily(Supplier<Batches> start) {
    Iterator<Supplier<Batches>> once = List.of(start).iterator();
    return chain(_ -> once.hasNext() ? Optional.of(once.next().get()) : Optional.empty());
  }

  static Batches of(List<@Nullable Object[]> rows, Frame frame) {
    return of(rows.iterator(), frame);
  }

  static Batches of(Iterator<@Nullable Object[]> rows, Frame frame) {
    return checked(Batches.of(rows), frame);
  }

  static Batches checked(Batches source, Frame frame) {
    return max -> {
      frame.context().checkCanceled();
      return source.next(max);
    };
  }

  static List<@Nullable Object[]> collect(Batches input, Memory.Account memory) {
    var rows = new ArrayList<@Nullable Object[]>();
    input.forEach(
        row -> {
          memory.hold(row);
          rows.add(row);
        });
    return rows;
  }

  /// Returns a number of rows for an operator that numbers them with an `int`.
  static int checkedCount(long rows, String place) {
    if (rows >= Integer.MAX_VALUE) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("%s has more than %d rows", place, rows - 1);
    }
    return (int) rows;
  }

  static @Nullable Object[] concat(@Nullable Object[] left, @Nullable Object[] right) {
    @Nullable Object[] both = Arrays.copyOf(left, left.length + right.length);
    System.arraycopy(right, 0, both, left.length, right.length);
    return both;
  }
}
