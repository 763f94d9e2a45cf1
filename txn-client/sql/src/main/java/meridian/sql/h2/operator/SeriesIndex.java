package meridian.sql.h2.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.SupplierCursor;
import org.h2.api.ErrorCode;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.index.RangeIndex;
import org.h2.index.SingleRowCursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.IndexColumn;
import org.h2.table.RangeTable;
import org.h2.table.TableFilter;
import org.h2.value.Value;
import org.h2.value.ValueBigint;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// An index that produces the rows of `generate_series`. H2's own returns the end bound for `min`
/// or `max` even if the step skips that value, overflows near the limits of BIGINT, and fails on
/// `IS NULL`.
public final class SeriesIndex extends RangeIndex {
  private static final H2Field<Index> INDEX = H2Field.of(RangeTable.class, "index");

  private static final H2Field<Boolean> OPTIMIZED = H2Field.of(RangeTable.class, "optimized");
  private static final List<H2Field<Expression>> ARGUMENTS =
      Stream.of("min", "max", "step")
          .map(name -> H2Field.<Expression>of(RangeTable.class, name))
          .toList();

  private final RangeTable series;

  private SeriesIndex(RangeTable series) {
    super(series, IndexColumn.wrap(series.getColumns()));
    this.series = series;
  }

  /// Replaces the index of a planned series, both in the plan and in the table, from which `min`
  /// and `max` take it.
  public static void install(TableFilter filter, RangeTable series) {
    if (!(filter.getIndex() instanceof SeriesIndex)) {
      var index = new SeriesIndex(series);
      INDEX.set(series, index);
      filter.setIndex(index, false);
    }
  }

  /// Prepares and returns the start, the end and any step. H2 may defer preparing them until it
  /// reads the series.
  public static List<Expression> arguments(RangeTable series, SessionLocal session) {
    boolean isPrepared = OPTIMIZED.get(series);
    var arguments = new ArrayList<Expression>();
    for (H2Field<Expression> field : ARGUMENTS) {
      Optional<Expression> given = field.find(series);
      if (given.isPresent()) {
        Expression argument = isPrepared ? given.get() : given.get().optimize(session);
        field.set(series, argument);
        arguments.add(argument);
      }
    }
    OPTIMIZED.set(series, true);
    return arguments;
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean reverse) {
    Optional<Span> found =
        span(session, bound(first).orElse(Long.MIN_VALUE), bound(last).orElse(Long.MAX_VALUE));
    return SupplierCursor.of(found.map(SeriesIndex::rows).orElseGet(Stream::empty).iterator());
  }

  @Override
  public Cursor findFirstOrLast(SessionLocal session, boolean first) {
    return new SingleRowCursor(
        span(session, Long.MIN_VALUE, Long.MAX_VALUE)
            .map(all -> row(first == (all.step > 0) ? all.first : all.last))
            .orElse(null));
  }

  /// Part of a series; both ends are members of it.
  private record Span(long first, long last, long step) {}

  /// Returns the part of the series between two bounds, or empty if it has no values there.
  private Optional<Span> span(SessionLocal session, long lower, long upper) {
    long start = series.getMin(session);
    long end = series.getMax(session);
    long step = series.getStep(session);
    if (step == 0) {
      throw DbException.get(ErrorCode.STEP_SIZE_MUST_NOT_BE_ZERO);
    }
    long low = Math.max(lower, step > 0 ? start : end);
    long high = Math.min(upper, step > 0 ? end : start);
    if (low > high) {
      return Optional.empty();
    }
    // Distances from the start, and numbers of steps, are unsigned: they can exceed a long.
    long near = step > 0 ? low - start : start - high;
    long far = step > 0 ? high - start : start - low;
    long stride = step > 0 ? step : -step;
    long from = near == 0 ? 0 : Long.divideUnsigned(near - 1, stride) + 1;
    long to = Long.divideUnsigned(far, stride);
    return Long.compareUnsigned(from, to) > 0
        ? Optional.empty()
        : Optional.of(new Span(start + from * step, start + to * step, step));
  }

  /// Converts a search bound to a long. H2 rechecks each row, so the bound may be rounded or
  /// omitted.
  private static Optional<Long> bound(@Nullable SearchRow row) {
    try {
      return Optional.ofNullable(row)
          .map(present -> present.getValue(0))
          .filter(value -> !value.equals(ValueNull.INSTANCE))
          .map(Value::getLong);
    } catch (DbException noBigint) {
      return Optional.empty();
    }
  }

  private static Row row(long member) {
    return Row.get(new Value[] {ValueBigint.get(member)}, 1);
  }

  private static Stream<Row> rows(Span span) {
    return Stream.iterate(
            Optional.of(span.first),
            Optional::isPresent,
            member -> member.filter(one -> one != span.last).map(one -> one + span.step))
        .map(member -> row(member.orElseThrow()));
  }
}
