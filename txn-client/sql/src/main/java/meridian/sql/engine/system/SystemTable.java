package meridian.sql.engine.system;

import java.util.List;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.RecordType;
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
    return Batches.of(
        descriptions.rows(relation.name(), context).stream()
            .<@Nullable Object[]>map(
                row -> columns.stream().map(column -> row.values()[column]).toArray())
            .iterator());
  }
}
