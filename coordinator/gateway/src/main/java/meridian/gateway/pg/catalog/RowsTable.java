package meridian.gateway.pg.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import meridian.sql.types.Kind;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.result.SearchRow;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.TableFilter;
import org.h2.table.VirtualTable;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Presents [Rows] to H2 as a table, for one query.
final class RowsTable extends VirtualTable {
  private static final int ESTIMATED_ROWS = 100;

  private final Supplier<Rows> source;
  private final List<Index> indexes = new ArrayList<>();
  private Optional<Rows> rows = Optional.empty();

  /// @param isDeferred whether the rows may need a request, which planning must not make
  RowsTable(
      SessionLocal session, SystemRelation relation, Supplier<Rows> source, boolean isDeferred) {
    super(session.getDatabase().getMainSchema(), 0, relation.name());
    this.source = source;
    setColumns(
        relation.columns().stream()
            .map(one -> new Column(one.name(), one.stored()))
            .toArray(Column[]::new));
    indexes.add(new Lookup(getColumn("tableoid"))); // H2 offers no conditions to the first index
    if (!isDeferred) {
      rows = Optional.of(source.get());
      relation.declaredColumns().stream()
          .filter(one -> one.type().kind() == Kind.OID || one.type().kind() == Kind.NAME)
          .forEach(one -> indexes.add(new Lookup(getColumn(one.name()))));
    }
  }

  private Rows rows() {
    rows = rows.or(() -> Optional.of(source.get()));
    return rows.orElseThrow();
  }

  /// A hash index, which H2 does not expect to be sorted.
  private final class Lookup extends TransientIndex {
    private final Column column;

    Lookup(Column column) {
      super(RowsTable.this, column.getName(), IndexColumn.wrap(new Column[] {column}), true);
      this.column = column;
    }

    @Override
    public Cursor find(
        SessionLocal session,
        @Nullable SearchRow first,
        @Nullable SearchRow last,
        boolean reverse) {
      Value key = first == null ? null : first.getValue(column.getColumnId());
      boolean isPoint =
          key != null && last != null && key.equals(last.getValue(column.getColumnId()));
      Stream<Row> found = key != null && isPoint ? matches(session, key) : rows().all().stream();
      return SupplierCursor.of(found.map(Row::forH2).iterator());
    }

    private Stream<Row> matches(SessionLocal session, Value key) {
      int type = key.getValueType() == Value.INTEGER ? Value.BIGINT : key.getValueType();
      if (type == column.getType().getValueType()) {
        return rows().with(column.getName(), key.getString());
      }
      return rows().all().stream().filter(row -> session.areEqual(row.get(column.getName()), key));
    }

    @Override
    public double getCost(
        SessionLocal session,
        int @Nullable [] masks,
        TableFilter[] filters,
        int filter,
        @Nullable SortOrder order,
        @Nullable AllColumnsForPlan all,
        boolean isSelect) {
      return masks != null
              && (masks[column.getColumnId()] & IndexCondition.EQUALITY) != 0
              && rows.isPresent()
          ? 1 + rows().rowsPerValue(column.getName())
          : 2 + getRowCountApproximation(session);
    }
  }

  @Override
  public Index getScanIndex(SessionLocal session) {
    return indexes.getFirst();
  }

  @Override
  public List<Index> getIndexes() {
    return indexes;
  }

  @Override
  public long getMaxDataModificationId() {
    return 0;
  }

  @Override
  public boolean isDeterministic() {
    return true;
  }

  @Override
  public boolean canGetRowCount(SessionLocal session) {
    return false;
  }

  @Override
  public long getRowCount(SessionLocal session) {
    return rows().all().size();
  }

  @Override
  public long getRowCountApproximation(SessionLocal session) {
    return rows.map(known -> known.all().size()).orElse(ESTIMATED_ROWS);
  }
}
