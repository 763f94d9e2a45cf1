package meridian.sql.engine.exec;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.CallSite;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import org.jspecify.annotations.Nullable;

/// Repeats each input row for the results of set-returning functions.
final class ExpandOperator implements Operator {
  private interface SetEvaluator {
    Iterator<? extends @Nullable Object> evaluate(@Nullable Object[] row, Frame frame);
  }

  private final Operator input;
  private final List<SetEvaluator> calls;
  private final boolean hasOrdinality;

  ExpandOperator(Compiler compiler, Relation.Expand expand) {
    ScalarCompiler scalars = compiler.over(expand.input());
    this.input = compiler.compile(expand.input());
    this.calls = expand.calls().stream().map(one -> compile(scalars, one.value())).toList();
    this.hasOrdinality = expand.ordinality().isPresent();
  }

  private static SetEvaluator compile(ScalarCompiler scalars, Scalar value) {
    if (!(value instanceof Scalar.Call call
        && call.function().body() instanceof Body.SetReturning<?> body)) {
      Evaluator single = scalars.compile(value);
      return (row, frame) -> Collections.singleton(single.evaluate(row, frame)).iterator();
    }
    Evaluator[] arguments = scalars.compile(call.arguments());
    CallSite site = ScalarCompiler.siteOf(call);
    return (row, frame) -> {
      var actual = new Call(site, frame.context(), Evaluator.all(arguments, row, frame));
      return call.function().isStrict() && actual.hasNull()
          ? Collections.emptyIterator()
          : body.apply(actual);
    };
  }

  @Override
  public Batches open(Frame frame) {
    Batches rows = input.open(frame);
    var waiting = new ArrayDeque<@Nullable Object[]>();
    return Streaming.chain(
        max -> {
          if (waiting.isEmpty()) {
            waiting.addAll(rows.next(max));
          }
          return waiting.isEmpty()
              ? Optional.empty()
              : Optional.of(Streaming.checked(Batches.of(expand(waiting.remove(), frame)), frame));
        });
  }

  private Iterator<@Nullable Object[]> expand(@Nullable Object[] row, Frame frame) {
    var sets = new ArrayList<Iterator<? extends @Nullable Object>>();
    calls.forEach(call -> sets.add(call.evaluate(row, frame)));
    return new Iterator<>() {
      private long count;

      @Override
      public boolean hasNext() {
        for (var set : sets) {
          if (set.hasNext()) {
            return true;
          }
        }
        return false;
      }

      @Override
      public @Nullable Object[] next() {
        @Nullable Object[] result =
            Arrays.copyOf(row, row.length + sets.size() + (hasOrdinality ? 1 : 0));
        for (int i = 0; i < sets.size(); i++) {
          result[row.length + i] = sets.get(i).hasNext() ? sets.get(i).next() : null;
        }
        if (hasOrdinality) {
          result[result.length - 1] = ++count;
        }
        return result;
      }
    };
  }
}
