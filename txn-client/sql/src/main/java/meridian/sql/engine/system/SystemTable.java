package meridian.sql.engine.system;

import java.util.List;
import java.util.Map;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SessionServices;
import org.jspecify.annotations.Nullable;

/// A system table. It has no index, because all its rows are in memory.
record SystemTable(SystemRelation relation, Descriptions descriptions) implements Table {
  private static final List<Index> UNORDERED = List.of(new Index("", List.of(), false));

  @Override
  public String schema() {
    return relation.schema();
  }

  @Override
  public RecordType rowType() {
    return relation.rowType();
  }

  @Override
  public boolean isNotNull(int column) {
    return false;
  }

  @Override
  public List<Index> indexes() {
    return UNORDERED;
  }

  @Override
  public double rowCount() {
    return Math.max(1, descriptions.contents().of(relation.name()).size());
  }

  @Override
  public Batches read(
      Index index, List<Range> ranges, boolean isReversed, List<Integer> columns, Context context) {
    boolean needsCounts =
        relation.name().equals("pg_class")
            && (columns.contains(relation.position("reltuples"))
                || columns.contains(relation.position("relpages")));
    Map<Integer, Long> counts = needsCounts ? SessionServices.of(context).countedRows() : Map.of();
    return Batches.of(
        descriptions.rows(relation.name(), context).stream()
            .map(row -> counts.isEmpty() ? row : counted(row, counts))
            .<@Nullable Object[]>map(
                row -> columns.stream().map(column -> row.values()[column]).toArray())
            .iterator());
  }

  /// There are no pages, and a 0 would make the usual formula for a table's rows yield 0.
  private static Row counted(Row row, Map<Integer, Long> counts) {
    Long rows = counts.get(row.oid());
    return rows == null ? row : row.without("relpages").set("reltuples", rows);
  }
}
