package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.Iterator;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Sorter;
import meridian.sql.engine.tree.Relation;
import org.jspecify.annotations.Nullable;

/// Sorts rows, and keeps the order of those with equal keys.
final class SortOperator implements Operator {
  private final Operator input;
  private final Evaluator[] keys;
  private final KeyOrder order;
  private final int account;

  SortOperator(Compiler compiler, Relation.Sort sort) {
    this.input = compiler.compile(sort.input());
    this.keys = compiler.over(sort.input()).compile(KeyOrder.keysOf(sort.order()));
    this.order = new KeyOrder(sort.order());
    this.account = compiler.slots.reserve(1);
  }

  @Override
  public Batches open(Frame frame) {
    return first(Long.MAX_VALUE, frame);
  }

  /// Returns at least the first `count` rows, and holds only about twice as many.
  @Override
  public Batches first(long count, Frame frame) {
    return Streaming.lazily(
        () -> Streaming.map(Streaming.of(sorted(count, frame), frame), this::rowOf));
  }

  /// Each entry has the values of the keys, and then the row.
  private Iterator<@Nullable Object[]> sorted(long count, Frame frame) {
    var sorter = new Sorter(order, count, frame.account(account), frame.context());
    input
        .open(frame)
        .forEach(
            row -> {
              @Nullable Object[] entry =
                  Arrays.copyOf(Evaluator.all(keys, row, frame), keys.length + 1);
              entry[keys.length] = row;
              sorter.add(entry);
            });
    return sorter.sorted();
  }

  private @Nullable Object[] rowOf(@Nullable Object[] entry) {
    return (Object[]) requireNonNull(entry[keys.length]);
  }
}
