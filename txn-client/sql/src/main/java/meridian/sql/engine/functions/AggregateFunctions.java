package meridian.sql.engine.functions;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.time.IntervalType.INTERVAL;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.PseudoType.ANYELEMENT;
import static meridian.sql.engine.types.PseudoType.ANYNONARRAY;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.Members;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The aggregates that count, add up or collect values, and those of sorted values.
final class AggregateFunctions {
  private AggregateFunctions() {}

  static void declare(Rows rows) {
    rows.function("count").aggregates(INT8, Count::new);
    rows.function("count", ANY).aggregates(INT8, Count::new);
    for (IntegerType<?> type : List.of(INT2, INT4)) {
      rows.function("sum", type).aggregates(INT8, () -> new Sum<>((sum, _) -> sum.longValue()));
    }
    for (Type<?> type : List.of(INT8, NUMERIC)) {
      rows.function("sum", type).aggregates(NUMERIC, () -> new Sum<>((sum, _) -> sum));
    }
    for (Type<?> type : List.of(INT2, INT4, INT8, NUMERIC)) {
      rows.function("avg", type).aggregates(NUMERIC, () -> new Sum<>(AggregateFunctions::average));
    }
    rows.function("array_agg", ANYNONARRAY)
        .aggregates(
            ANYARRAY, () -> new Collected<>((values, _) -> ArrayValue.of(new ArrayList<>(values))))
        .acceptsNulls();
    rows.function("array_agg", ANYARRAY)
        .aggregates(ANYARRAY, () -> new Collected<>((values, _) -> ArrayShapes.stackRows(values)))
        .acceptsNulls();
    rows.function("string_agg", TEXT, TEXT).aggregates(TEXT, Joined::new).acceptsNulls();

    rows.function("mode", ANYELEMENT)
        .aggregatesSorted(ANYELEMENT, () -> new Collected<>(AggregateFunctions::mode));
    declarePercentile(
        rows,
        "percentile_disc",
        ANYELEMENT,
        ANYARRAY,
        (values, share) -> values.get(Math.max(0, (int) Math.ceil(share * values.size()) - 1)));
    declarePercentile(
        rows, "percentile_cont", FLOAT8, FLOAT8.array(), AggregateFunctions::interpolated);
    declarePercentile(
        rows,
        "percentile_cont",
        INTERVAL,
        INTERVAL.array(),
        AggregateFunctions::interpolatedInterval);
  }

  private static Number average(Number sum, long count) {
    return sum instanceof BigDecimal finite
        ? Decimals.divide(finite, BigDecimal.valueOf(count))
        : sum;
  }

  private static @Nullable Object mode(List<@Nullable Object> sorted, Call call) {
    int best = 0;
    int bestLength = 0;
    for (int start = 0, end = 0; start < sorted.size(); start = end) {
      while (end < sorted.size()
          && Members.equal(call.type(0), sorted.get(start), sorted.get(end))) {
        end++;
      }
      if (end - start > bestLength) {
        best = start;
        bestLength = end - start;
      }
    }
    return sorted.get(best);
  }

  /// Picks a value at a share of the way through sorted values.
  private interface Percentile {
    @Nullable Object of(List<@Nullable Object> sorted, double share);
  }

  private static void declarePercentile(
      Rows rows, String name, Type<?> type, Type<ArrayValue> array, Percentile percentile) {
    rows.function(name, FLOAT8, type)
        .aggregatesSorted(
            type.erased(),
            () ->
                new Collected<>((values, call) -> at(percentile, values, call.value(0))) {
                  // PostgreSQL checks a single share even if there are no values.
                  @Override
                  public @Nullable Object result(Call call) {
                    checkShare(call.value(0));
                    return super.result(call);
                  }
                });
    rows.function(name, FLOAT8.array(), type)
        .aggregatesSorted(
            array,
            () ->
                new Collected<>(
                    (values, call) ->
                        call.get(0, ANYARRAY).map(share -> at(percentile, values, share))));
  }

  private static @Nullable Object at(
      Percentile percentile, List<@Nullable Object> sorted, @Nullable Object share) {
    checkShare(share);
    return share instanceof Double fraction ? percentile.of(sorted, fraction) : null;
  }

  private static void checkShare(@Nullable Object share) {
    if (share instanceof Double fraction && !(fraction >= 0 && fraction <= 1)) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
          "percentile value %s is not between 0 and 1", fraction);
    }
  }

  private static Object interpolatedInterval(List<@Nullable Object> sorted, double share) {
    double place = share * (sorted.size() - 1);
    var below = (Interval) requireNonNull(sorted.get((int) place));
    var above = (Interval) requireNonNull(sorted.get((int) Math.ceil(place)));
    return below.plus(above.minus(below).times(place - Math.floor(place)));
  }

  private static Object interpolated(List<@Nullable Object> sorted, double share) {
    double place = share * (sorted.size() - 1);
    double below = (Double) requireNonNull(sorted.get((int) place));
    double above = (Double) requireNonNull(sorted.get((int) Math.ceil(place)));
    return place == Math.floor(place)
        ? below
        : below + (place - Math.floor(place)) * (above - below);
  }

  static final class Count implements Accumulator<Long> {
    private long count;

    @Override
    public void add(Call row) {
      count++;
    }

    @Override
    public Long result(Call call) {
      return count;
    }
  }

  /// An exact sum. Integers are added in a `long` for as long as it holds them.
  private static final class Sum<R> implements Accumulator<R> {
    private final BiFunction<Number, Long, R> finish;
    private long count;
    private long small;
    private Number large = BigDecimal.ZERO;

    /// @param finish receives the sum as a `numeric`, and the count
    Sum(BiFunction<Number, Long, R> finish) {
      this.finish = finish;
    }

    @Override
    public void add(Call row) {
      count++;
      Number value = row.get(0, NUMERIC);
      if (value instanceof BigDecimal || value instanceof Double) {
        large = NumericFunctions.add(large, value);
        return;
      }
      long n = value.longValue();
      if (((small ^ (small + n)) & (n ^ (small + n))) < 0) {
        large = NumericFunctions.add(large, BigDecimal.valueOf(small));
        small = 0;
      }
      small += n;
    }

    @Override
    public @Nullable R result(Call call) {
      return count == 0
          ? null
          : finish.apply(NumericFunctions.add(large, BigDecimal.valueOf(small)), count);
    }
  }

  private interface Finish<R> {
    @Nullable R apply(List<@Nullable Object> values, Call call);
  }

  /// Keeps the last argument of each row. The result of no rows is NULL.
  private static class Collected<R> implements Accumulator<R> {
    private final Finish<R> finish;
    private final List<@Nullable Object> values = new ArrayList<>();

    Collected(Finish<R> finish) {
      this.finish = finish;
    }

    @Override
    public void add(Call row) {
      values.add(row.value(row.count() - 1));
    }

    @Override
    public boolean keepsArguments() {
      return true;
    }

    @Override
    public @Nullable R result(Call call) {
      return values.isEmpty() ? null : finish.apply(values, call);
    }
  }

  private static final class Joined implements Accumulator<String> {
    private @Nullable StringBuilder text;

    @Override
    public void add(Call row) {
      if (row.isNull(0)) {
        return;
      }
      text =
          text == null ? new StringBuilder() : text.append(row.isNull(1) ? "" : row.get(1, TEXT));
      TextType.checkLength(text.append(row.get(0, TEXT)).length());
    }

    @Override
    public boolean keepsArguments() {
      return true;
    }

    @Override
    public @Nullable String result(Call call) {
      return text == null ? null : text.toString();
    }
  }
}
