package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Optional;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Sorter;
import meridian.sql.engine.tree.Relation;
import org.jspecify.annotations.Nullable;

/// Sorts each group of rows that are equal in the keys by which the input is already sorted.
final class IncrementalSortOperator implements Operator {
  private final Operator input;
  private final Evaluator[] keys;
  private final KeyOrder order;
  private final KeyOrder presorted;
  private final int account;

  IncrementalSortOperator(Compiler compiler, Relation.IncrementalSort sort) {
    this.input = compiler.compile(sort.input());
    this.keys = compiler.over(sort.input()).compile(KeyOrder.keysOf(sort.order()));
    this.order = new KeyOrder(sort.order());
    this.presorted = new KeyOrder(sort.order().subList(0, sort.presorted()));
    this.account = compiler.slots.reserve(1);
  }

  @Override
  public Batches open(Frame frame) {
    return first(Long.MAX_VALUE, frame);
  }

  @Override
  public Batches first(long count, Frame frame) {
    var run = new Run(count, frame);
    return Streaming.map(
        Streaming.chain(run::nextGroup), entry -> (Object[]) requireNonNull(entry[keys.length]));
  }

  /// Each entry has the values of the keys, and then the row.
  private final class Run {
    private final long count;
    private final Frame frame;
    private final Batches rows;
    private final ArrayDeque<@Nullable Object[]> entries = new ArrayDeque<>();
    private boolean hasEnded;

    Run(long count, Frame frame) {
      this.count = count;
      this.frame = frame;
      this.rows = input.open(frame);
    }

    Optional<Batches> nextGroup(int wanted) {
      if (!hasEntry(wanted)) {
        return Optional.empty();
      }
      var sorter = new Sorter(order, count, frame.account(account), frame.context());
      @Nullable Object[] first = entries.getFirst();
      for (int size = 1; hasEntry(size) && presorted.compare(first, entries.getFirst()) == 0; ) {
        sorter.add(entries.removeFirst());
        size = Math.min(size + 1, Batches.SIZE);
      }
      return Optional.of(Streaming.of(sorter.sorted(), frame));
    }

    /// It reads one row more than is wanted, because only that shows the end of a group.
    private boolean hasEntry(int wanted) {
      if (entries.isEmpty() && !hasEnded) {
        for (@Nullable Object[] row : rows.next(Math.min(wanted, Batches.SIZE - 1) + 1)) {
          entries.add(Arrays.copyOf(Evaluator.all(keys, row, frame), keys.length + 1));
          entries.getLast()[keys.length] = row;
        }
        hasEnded = entries.isEmpty();
      }
      return !entries.isEmpty();
    }
  }
}
