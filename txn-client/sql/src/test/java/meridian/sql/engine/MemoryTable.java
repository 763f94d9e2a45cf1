package meridian.sql.engine;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;

/// A table in a list, which counts what is read from it.
final class MemoryTable implements Table {
  private final RecordType rowType;
  private final List<Index> indexes;
  private final List<Object[]> rows;
  private final double rowCount;

  /// The calls of [#read], each of which would be a round trip.
  int reads;

  int rowsRead;

  /// @param rowCount what the planner is told, which need not be true
  MemoryTable(RecordType rowType, List<Index> indexes, List<Object[]> rows, double rowCount) {
    this.rowType = rowType;
    this.indexes = indexes;
    this.rows = rows;
    this.rowCount = rowCount;
  }

  @Override
  public String schema() {
    return "public";
  }

  @Override
  public RecordType rowType() {
    return rowType;
  }

  @Override
  public boolean isNotNull(int column) {
    return indexes.getFirst().columns().contains(column);
  }

  @Override
  public List<Index> indexes() {
    return indexes;
  }

  @Override
  public double rowCount() {
    return rowCount;
  }

  @Override
  public Batches read(
      Index index, List<Range> ranges, boolean isReversed, List<Integer> columns, Context context) {
    reads++;
    Comparator<Object[]> order = (_, _) -> 0;
    for (int column : Relation.concat(index.columns(), indexes.getFirst().columns())) {
      order = order.thenComparing(row -> row[column], Comparator.nullsFirst(type(column)));
    }
    List<Object[]> sorted = rows.stream().sorted(isReversed ? order.reversed() : order).toList();
    return Batches.of(
        sorted.stream()
            .filter(row -> ranges.stream().anyMatch(range -> contains(index, range, row)))
            .toList()
            .stream()
            .map(
                row -> {
                  rowsRead++;
                  return columns.stream().map(column -> row[column]).toArray();
                })
            .iterator());
  }

  private boolean contains(Index index, Range range, Object[] row) {
    int next = range.prefix().size();
    return IntStream.range(0, next)
            .allMatch(i -> passes(row, index.columns().get(i), range.prefix().get(i), 0, true))
        && range.low().stream()
            .allMatch(
                end -> passes(row, index.columns().get(next), end.value(), 1, end.isInclusive()))
        && range.high().stream()
            .allMatch(
                end -> passes(row, index.columns().get(next), end.value(), -1, end.isInclusive()));
  }

  private boolean passes(Object[] row, int column, Object value, int sign, boolean orEqual) {
    if (row[column] == null || value == null) {
      return row[column] == null ? value == null && sign == 0 : sign > 0;
    }
    int order = Integer.signum(type(column).compare(row[column], value));
    return order == sign || (order == 0 && orEqual);
  }

  private Type<Object> type(int column) {
    return columns().get(column).type().erased();
  }
}
