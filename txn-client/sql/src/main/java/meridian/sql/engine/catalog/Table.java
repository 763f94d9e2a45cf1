package meridian.sql.engine.catalog;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// A table, or another source of rows that a plan can scan.
public interface Table {
  String schema();

  /// The name of the table, and its columns.
  RecordType rowType();

  boolean isNotNull(int column);

  /// The ways to read the table. The first is the one that stores the rows.
  List<Index> indexes();

  /// An estimate, which only influences plans.
  double rowCount();

  /// Returns what a sample has shown of a column's values.
  default Optional<Distribution> distribution(int column) {
    return Optional.empty();
  }

  /// Returns the rows in some ranges of an index, with only the given columns.
  ///
  /// All ranges are fetched together, so their number does not add round trips. They may overlap,
  /// and each row is returned once, in the order of the index.
  ///
  /// @param context supplies the transaction, since a plan can run in any
  Batches read(
      Index index, List<Range> ranges, boolean isReversed, List<Integer> columns, Context context);

  /// Like [#read], in any order. The rows of other regions are fetched only after the nearest.
  default Batches readHomeFirst(
      Index index, List<Range> ranges, List<Integer> columns, Context context) {
    return read(index, ranges, false, columns, context);
  }

  /// Whether [#read] takes some columns from the entries of a secondary index, without the rows.
  default boolean isCoveredBy(Index index, List<Integer> columns) {
    return false;
  }

  /// Returns the number of rows that [#read] would return, if the table can find it more cheaply.
  default OptionalLong count(Index index, List<Range> ranges, Context context) {
    return OptionalLong.empty();
  }

  /// Returns the positions of the primary key's columns. The rows need not be stored by a key that
  /// was added to them.
  default List<Integer> primaryKey() {
    return indexes().getFirst().columns();
  }

  default List<Field> columns() {
    return rowType().fields().orElseThrow();
  }

  /// Returns the type of one of the columns of an index.
  default Type<?> keyType(int column) {
    return columns().get(column).type();
  }

  /// An order of the rows: by each of `columns` in turn, ascending as by [Type#compare], with NULL
  /// first. A type without [Type#hasOrderedKeys] is only searched for equal values.
  ///
  /// A table without a primary key is stored in an index that has no columns.
  ///
  /// @param columns positions in the table. One beyond its columns stands for an expression.
  /// @param isPartial whether it has only the rows that pass a condition
  record Index(String name, List<Integer> columns, boolean isUnique, boolean isPartial) {
    public Index(String name, List<Integer> columns, boolean isUnique) {
      this(name, columns, isUnique, false);
    }
  }

  /// The rows whose first key columns equal `prefix`, and whose next one is within the bounds. A
  /// value has the type of its column, but need not obey its modifier. A bound excludes NULL, and a
  /// NULL in the prefix finds it.
  record Range(List<? extends @Nullable Object> prefix, Optional<Bound> low, Optional<Bound> high) {
    public static final Range ALL = new Range(List.of(), Optional.empty(), Optional.empty());
  }

  /// An end of a range.
  record Bound(@Nullable Object value, boolean isInclusive) {
    /// The lower bound that excludes only NULL.
    public static final Bound ABOVE_NULL = new Bound(null, false);
  }

  /// Estimates shares of a table's rows by the value of one column.
  interface Distribution {
    /// The number of different values.
    double distinct();

    double shareOf(@Nullable Object value);

    /// It is empty if the sample does not tell.
    OptionalDouble shareBetween(Optional<Object> low, Optional<Object> high);
  }

  /// Returns the `attnum` of the column at a position.
  default int columnNumber(int position) {
    return position + 1;
  }
}
