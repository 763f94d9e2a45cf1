package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Sorter;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.SearchedValues;
import org.jspecify.annotations.Nullable;

/// Sorts each group of adjacent rows in an input whose groups are already in order.
final class IncrementalSortOperator implements Operator {
  /// Tells which rows belong together, by the values of their keys.
  private interface Groups {
    /// Returns the test for the further rows of a group, or empty if its first row is the only one.
    Optional<Predicate<@Nullable Object[]>> after(@Nullable Object[] first);
  }

  private final Operator input;
  private final Evaluator[] keys;
  private final KeyOrder order;
  private final Groups groups;
  private final int account;

  private IncrementalSortOperator(
      Compiler compiler, Relation input, List<Relation.Order> order, Groups groups) {
    this.input = compiler.compile(input);
    this.keys = compiler.over(input).compile(KeyOrder.keysOf(order));
    this.order = new KeyOrder(order);
    this.groups = groups;
    this.account = compiler.slots.reserve(1);
  }

  static Operator of(Compiler compiler, Relation.IncrementalSort sort) {
    var presorted = new KeyOrder(sort.order().subList(0, sort.presorted()));
    return new IncrementalSortOperator(
        compiler,
        sort.input(),
        sort.order(),
        first -> Optional.of(next -> presorted.compare(first, next) == 0));
  }

  /// A group has the rows whose keys agree up to a high character.
  static Operator of(Compiler compiler, Relation.TextOrder texts) {
    List<Relation.Order> order = texts.order();
    return new IncrementalSortOperator(
        compiler,
        texts.input(),
        order,
        first -> {
          for (int i = 0; i < order.size(); i++) {
            int key = i;
            Optional<String> start = startOf(first[key]);
            if (start.isPresent()) {
              var earlier = new KeyOrder(order.subList(0, key));
              return Optional.of(
                  next -> earlier.compare(first, next) == 0 && start.equals(startOf(next[key])));
            }
          }
          return Optional.empty();
        });
  }

  private static Optional<String> startOf(@Nullable Object value) {
    return value instanceof String text && SearchedValues.firstHighCharacter(text) >= 0
        ? Optional.of(text.substring(0, SearchedValues.firstHighCharacter(text)))
        : Optional.empty();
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
      Optional<Predicate<@Nullable Object[]>> belongs = groups.after(entries.getFirst());
      if (belongs.isEmpty()) {
        var single = new ArrayList<@Nullable Object[]>();
        while (!entries.isEmpty() && groups.after(entries.getFirst()).isEmpty()) {
          single.add(entries.removeFirst());
        }
        return Optional.of(Streaming.of(single, frame));
      }
      var sorter = new Sorter(order, count, frame.account(account), frame.context());
      for (int size = 1; hasEntry(size) && belongs.get().test(entries.getFirst()); ) {
        sorter.add(entries.removeFirst());
        size = Math.min(size + 1, Batches.SIZE);
      }
      return Optional.of(Streaming.of(sorter.sorted(), frame));
    }

    private boolean hasEntry(int wanted) {
      if (entries.isEmpty() && !hasEnded) {
        for (@Nullable Object[] row : rows.next(wanted)) {
          entries.add(Arrays.copyOf(Evaluator.all(keys, row, frame), keys.length + 1));
          entries.getLast()[keys.length] = row;
        }
        hasEnded = entries.isEmpty();
      }
      return !entries.isEmpty();
    }
  }
}
