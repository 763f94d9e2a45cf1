package meridian.sql.engine.tree;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.sql.engine.catalog.Table;

/// The ranges of an index that a scan reads. The expressions are evaluated when the scan starts.
///
/// A range may hold more rows than the query wants, so its conditions are still checked on each.
///
/// @param prefix what each of the first key columns must equal
/// @param low a lower bound of the next key column
public record Access(
    Table.Index index,
    List<Key> prefix,
    Optional<End> low,
    Optional<End> high,
    boolean isReversed) {

  /// @param isList whether `value` is an array, of which the column must equal any element
  public record Key(Scalar value, boolean isList) {}

  /// An end of a range.
  public record End(Scalar value, boolean isInclusive) {
    End map(UnaryOperator<Scalar> change) {
      return new End(change.apply(value), isInclusive);
    }
  }

  public static Access all(Table.Index index) {
    return new Access(index, List.of(), Optional.empty(), Optional.empty(), false);
  }

  Access map(UnaryOperator<Scalar> change) {
    return new Access(
        index,
        prefix.stream().map(key -> new Key(change.apply(key.value), key.isList)).toList(),
        low.map(end -> end.map(change)),
        high.map(end -> end.map(change)),
        isReversed);
  }
}
