package meridian.sql.stats;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;

/// @param isComplete whether all rows were seen; otherwise `rows` is a guess
/// @param columns by position in the stored row
public record TableStatistics(
    long rows, boolean isComplete, Timestamp at, List<ColumnStatistics> columns) {
  /// Assumes a large table, for which a wrong plan costs most.
  public static final TableStatistics UNKNOWN =
      new TableStatistics(100_000, false, Timestamp.ZERO, List.of());

  private static final int FORMAT = 1;

  public ColumnStatistics column(int position) {
    return position < columns.size() ? columns.get(position) : ColumnStatistics.UNKNOWN;
  }

  Value encode() {
    var out = new TupleWriter().integer(FORMAT).integer(rows).bool(isComplete).integer(at.packed());
    for (ColumnStatistics column : columns) {
      out.integer(column.distinct());
      column.quantiles().forEach(value -> out.bytes(value.unsafeBytes()));
      out.nullValue();
    }
    return Value.wrap(out.toBytes());
  }

  /// Returns empty for a later format or a damaged value.
  static Optional<TableStatistics> decode(Value stored) {
    var in = new TupleReader(stored.unsafeBytes());
    try {
      return in.integer() == FORMAT
          ? Optional.of(
              new TableStatistics(
                  Math.max(0, in.integer()),
                  in.bool(),
                  new Timestamp(Math.max(0, in.integer())),
                  decodeColumns(in)))
          : Optional.empty();
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  private static List<ColumnStatistics> decodeColumns(TupleReader in) {
    var columns = new ArrayList<ColumnStatistics>();
    while (!in.isAtEnd()) {
      long distinct = Math.max(1, in.integer());
      var quantiles = new ArrayList<Key>();
      while (!in.skipIfNull()) {
        quantiles.add(Key.wrap(in.bytes()));
      }
      columns.add(new ColumnStatistics(distinct, quantiles));
    }
    return columns;
  }
}
