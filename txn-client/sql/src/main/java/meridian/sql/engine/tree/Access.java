package meridian.sql.engine.tree;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.sql.engine.catalog.Table;

/// The ranges of an index that a scan reads. The expressions are evaluated when the scan starts.
///
/// A range may hold more rows than the query wants, so its conditions are still checked on each.
///
/// @param searches alternatives, which may overlap
/// @param hasNullsHighest whether NULL counts as the highest value in the column after the prefix,
///   although the index has it first. There is then one search, without lists or bounds.
/// @param isHomeFirst whether it gives up the order of the index, to begin with the nearest rows
public record Access(
    Table.Index index,
    List<Search> searches,
    boolean isReversed,
    boolean hasNullsHighest,
    boolean isHomeFirst) {

  /// The rows that have certain values in the first key columns.
  ///
  /// @param low a lower bound of the key column after the prefix
  public record Search(List<Key> prefix, Optional<End> low, Optional<End> high) {
    public static final Search ALL = new Search(List.of(), Optional.empty(), Optional.empty());

    public boolean hasBound() {
      return low.isPresent() || high.isPresent();
    }

    Search map(UnaryOperator<Scalar> change) {
      return new Search(
          prefix.stream().map(key -> new Key(change.apply(key.value), key.kind)).toList(),
          low.map(end -> end.map(change)),
          high.map(end -> end.map(change)));
    }
  }

  /// What a key column must be.
  public record Key(Scalar value, Key.Kind kind) {
    /// How the column relates to the value.
    public enum Kind {
      EQUAL,
      NULL,

      /// It equals any element of an array.
      ANY,

      /// Like [#ANY], but all such arrays have one length, and their elements belong together.
      EACH
    }

    public boolean isList() {
      return kind == Key.Kind.ANY || kind == Key.Kind.EACH;
    }
  }

  /// An end of a range.
  public record End(Scalar value, End.Kind kind) {
    /// How the end follows from the value.
    public enum Kind {
      INCLUSIVE,
      EXCLUSIVE,

      /// It encloses the texts that begin as a pattern of LIKE does.
      PATTERN
    }

    End map(UnaryOperator<Scalar> change) {
      return new End(change.apply(value), kind);
    }
  }

  public Access(Table.Index index, List<Search> searches) {
    this(index, searches, false, false, false);
  }

  public static Access all(Table.Index index) {
    return new Access(index, List.of(Search.ALL));
  }

  /// Whether it reads all entries of its index.
  public boolean isWhole() {
    return searches.contains(Search.ALL);
  }

  public Access with(List<Search> others) {
    return new Access(index, others, isReversed, hasNullsHighest, isHomeFirst);
  }

  public Access homeFirst() {
    return new Access(index, searches, false, false, true);
  }

  Access map(UnaryOperator<Scalar> change) {
    return with(searches.stream().map(search -> search.map(change)).toList());
  }
}
