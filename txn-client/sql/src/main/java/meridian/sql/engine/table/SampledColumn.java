package meridian.sql.engine.table;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import meridian.sql.stats.ColumnStatistics;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The statistics of a column, for values of its type.
record SampledColumn(Field field, ColumnStatistics sample) implements Table.Distribution {
  private static final Key NULL = Key.wrap(new TupleWriter().nullValue().toBytes());

  @Override
  public double distinct() {
    return (double) sample.distinct();
  }

  @Override
  public double shareOf(@Nullable Object value) {
    return sample.shareOf(value == null ? Optional.of(NULL) : stored(value));
  }

  @Override
  public OptionalDouble shareBetween(Optional<Object> low, Optional<Object> high) {
    return sample.quantiles().isEmpty()
            || !Stream.concat(low.stream(), high.stream()).allMatch(this::isStoredInOrder)
        ? OptionalDouble.empty()
        : OptionalDouble.of(
            sample.shareBetween(
                low.flatMap(this::stored).or(() -> Optional.of(NULL.next())),
                high.flatMap(this::stored)));
  }

  /// The sample is sorted by the bytes in rows, which have no order if those in keys differ.
  private boolean isStoredInOrder(Object value) {
    Optional<Key> inRow = stored(value);
    return inRow.isPresent() && inRow.equals(encoded(value, true));
  }

  private Optional<Key> stored(Object value) {
    return encoded(value, false);
  }

  private Optional<Key> encoded(Object value, boolean isKey) {
    Type<Object> type = field.type().erased();
    var out = new TupleWriter();
    try {
      Object nearest =
          field.modifier() == Type.NO_MODIFIER ? value : type.fit(value, field.modifier(), true);
      if (isKey) {
        type.storeKey(out, nearest, field.modifier());
      } else {
        type.store(out, nearest, field.modifier());
      }
      return Optional.of(ColumnStatistics.shortened(out.toBytes()));
    } catch (SqlError | ArithmeticException cannotBeStored) {
      return Optional.empty();
    }
  }
}
