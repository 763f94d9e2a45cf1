package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.Table.Range;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.SearchedValues;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Evaluates a search of an index to ranges of values.
final class SearchRanges {
  /// Lists for several columns multiply. A list that would exceed this ends the prefix instead.
  private static final int RANGES_MAX = 100_000;

  private final Access.Search search;
  private final List<Type<?>> keyTypes;
  private final Evaluator[] prefix;
  private final Optional<Evaluator> low;
  private final Optional<Evaluator> high;

  SearchRanges(Access.Search search, List<Type<?>> keyTypes, ScalarCompiler scalars) {
    this.search = search;
    this.keyTypes = keyTypes;
    this.prefix = scalars.compile(search.prefix().stream().map(Access.Key::value).toList());
    this.low = search.low().map(end -> scalars.compile(end.value()));
    this.high = search.high().map(end -> scalars.compile(end.value()));
  }

  /// A NULL, or an integer that the column cannot hold, matches no row.
  void addTo(List<Range> ranges, Frame frame) {
    @Nullable Object[] values = Evaluator.all(prefix, Frame.NO_ROW, frame);
    Optional<Object> from = low.map(end -> end.evaluate(Frame.NO_ROW, frame));
    Optional<Object> to = high.map(end -> end.evaluate(Frame.NO_ROW, frame));
    if (from.isPresent() != low.isPresent() || to.isPresent() != high.isPresent()) {
      return;
    }
    Optional<Table.Bound> lower = from.flatMap(value -> bound(value, false, frame));
    Optional<Table.Bound> upper = to.flatMap(value -> bound(value, true, frame));
    for (int row = 0, count = rowsInBatch(values); row < count; row++) {
      for (List<@Nullable Object> start : prefixes(values, row)) {
        ranges.add(
            start.size() == values.length
                ? new Range(start, lower, upper)
                : new Range(start, Optional.empty(), Optional.empty()));
      }
    }
  }

  private int rowsInBatch(@Nullable Object[] values) {
    for (int i = 0; i < values.length; i++) {
      if (search.prefix().get(i).kind() == Access.Key.Kind.EACH) {
        return ((ArrayValue) requireNonNull(values[i])).size();
      }
    }
    return 1;
  }

  private List<List<@Nullable Object>> prefixes(@Nullable Object[] values, int row) {
    List<List<@Nullable Object>> prefixes = List.of(new ArrayList<>());
    for (int i = 0; i < values.length; i++) {
      List<@Nullable Object> options = options(i, values[i], row);
      if (prefixes.size() > 1 && (long) prefixes.size() * options.size() > RANGES_MAX) {
        break;
      }
      var longer = new ArrayList<List<@Nullable Object>>();
      for (List<@Nullable Object> start : prefixes) {
        for (Object option : options) {
          longer.add(new ArrayList<>(start));
          longer.getLast().add(option);
        }
      }
      prefixes = longer;
    }
    return prefixes;
  }

  /// Returns the values that a key column may have.
  private List<@Nullable Object> options(int column, @Nullable Object value, int row) {
    Access.Key key = search.prefix().get(column);
    var options = new ArrayList<@Nullable Object>();
    if (key.kind() == Access.Key.Kind.NULL) {
      options.add(null);
    } else if (value != null) {
      List<@Nullable Object> all =
          key.isList() ? ((ArrayValue) value).elements() : Collections.singletonList(value);
      for (Object one : key.kind() == Access.Key.Kind.EACH ? all.subList(row, row + 1) : all) {
        if (one != null) {
          SearchedValues.of(one, keyTypes.get(column)).ifPresent(options::add);
        }
      }
    }
    return options;
  }

  /// A bound that the column cannot hold is left out. The condition is checked on each row anyway.
  private Optional<Table.Bound> bound(Object value, boolean isHigh, Frame frame) {
    Access.End end = (isHigh ? search.high() : search.low()).orElseThrow();
    return SearchedValues.bound(
        value, end, isHigh, keyTypes.get(prefix.length), frame.context().zone());
  }
}
