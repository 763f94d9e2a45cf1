package meridian.sql.engine.exec;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.Table.Range;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Reads ranges of an index.
final class ScanOperator implements Operator {
  /// Lists for several columns multiply. A list that would exceed this ends the prefix instead.
  private static final int RANGES_MAX = 100_000;

  private final Relation.Scan scan;
  private final Access access;
  private final Evaluator[] prefix;
  private final Optional<Evaluator> low;
  private final Optional<Evaluator> high;
  private final List<Type<Object>> keyTypes;

  ScanOperator(Compiler compiler, Relation.Scan scan) {
    ScalarCompiler scalars = compiler.over(List.of());
    this.scan = scan;
    this.access = scan.access();
    this.prefix = scalars.compile(access.prefix().stream().map(Access.Key::value).toList());
    this.low = access.low().map(end -> scalars.compile(end.value()));
    this.high = access.high().map(end -> scalars.compile(end.value()));
    this.keyTypes =
        access.index().columns().stream()
            .map(i -> scan.table().keyType(i).base().erased())
            .toList();
  }

  @Override
  public Batches open(Frame frame) {
    return Streaming.lazily(() -> read(ranges(frame), frame));
  }

  /// Reads some results of [#ranges], in any order and with any repetitions.
  Batches read(List<Range> ranges, Frame frame) {
    if (ranges.isEmpty()) {
      return _ -> List.of();
    }
    List<Range> ordered = ranges;
    if (ranges.size() > 1) {
      int shortest = ranges.stream().mapToInt(range -> range.prefix().size()).min().orElseThrow();
      var distinct = new TreeSet<Range>(this::compare);
      ranges.forEach(
          range ->
              distinct.add(
                  range.prefix().size() == shortest
                      ? range
                      : open(range.prefix().subList(0, shortest))));
      ordered = List.copyOf(access.isReversed() ? distinct.descendingSet() : distinct);
    }
    return Streaming.checked(
        scan.table()
            .read(access.index(), ordered, access.isReversed(), scan.positions(), frame.context()),
        frame);
  }

  private int compare(Range left, Range right) {
    int order = 0;
    for (int i = 0; order == 0 && i < left.prefix().size(); i++) {
      order = keyTypes.get(i).compare(left.prefix().get(i), right.prefix().get(i));
    }
    return order;
  }

  /// Evaluates the keys. A NULL, or an integer that the column cannot hold, matches no row.
  List<Range> ranges(Frame frame) {
    List<List<Object>> prefixes = List.of(List.of());
    for (int i = 0; i < prefix.length; i++) {
      Object value = prefix[i].evaluate(Frame.NO_ROW, frame);
      List<@Nullable Object> options =
          access.prefix().get(i).isList() && value instanceof ArrayValue list
              ? list.elements()
              : Collections.singletonList(value);
      if (prefixes.size() > 1 && (long) prefixes.size() * options.size() > RANGES_MAX) {
        return prefixes.stream().map(ScanOperator::open).toList();
      }
      var longer = new ArrayList<List<Object>>();
      for (Object option : options) {
        Optional<Object> key = option == null ? Optional.empty() : asKey(i, option);
        for (List<Object> start : key.isEmpty() ? List.<List<Object>>of() : prefixes) {
          longer.add(Relation.concat(start, List.of(key.get())));
        }
      }
      prefixes = longer;
    }
    Optional<Object> from = low.map(end -> end.evaluate(Frame.NO_ROW, frame));
    Optional<Object> to = high.map(end -> end.evaluate(Frame.NO_ROW, frame));
    if (from.isPresent() != low.isPresent() || to.isPresent() != high.isPresent()) {
      return List.of();
    }
    Optional<Table.Bound> lower = from.flatMap(value -> bound(value, access.low().orElseThrow()));
    Optional<Table.Bound> upper = to.flatMap(value -> bound(value, access.high().orElseThrow()));
    return prefixes.stream().map(start -> new Range(start, lower, upper)).toList();
  }

  /// A bound that the column cannot hold is left out. The condition is checked on each row anyway.
  private Optional<Table.Bound> bound(Object value, Access.End end) {
    return asKey(prefix.length, value).map(key -> new Table.Bound(key, end.isInclusive()));
  }

  private Optional<Object> asKey(int index, Object value) {
    Type<?> type = keyTypes.get(index);
    if (!(type instanceof IntegerType<?> integer)) {
      return Optional.of(value);
    }
    long n = ((Number) value).longValue();
    return integer.holds(n) ? Optional.of(integer.wrap(n)) : Optional.empty();
  }

  private static Range open(List<Object> prefix) {
    return new Range(prefix, Optional.empty(), Optional.empty());
  }
}
