package meridian.sql.h2.internals;

import java.util.Objects;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.Table;

/// An index that exists only in query plans. It stores nothing, and H2 only reads it.
public abstract class TransientIndex extends ExternalIndex {
  /// Without columns, its rows have no order that H2 could rely on.
  protected TransientIndex(Table table, String name, Column... columns) {
    this(table, name, IndexColumn.wrap(columns), false);
  }

  /// Creates another way to read an index, for which H2 computes the same bounds.
  protected TransientIndex(Index stored) {
    this(
        stored.getTable(),
        stored.getName(),
        Objects.requireNonNullElse(stored.getIndexColumns(), new IndexColumn[0]),
        false);
  }

  protected TransientIndex(Table table, String name, IndexColumn[] columns, boolean isHash) {
    super(table, 0, name, columns, 0, IndexType.createNonUnique(false, isHash, false));
  }

  @Override
  public void add(SessionLocal session, Row row) {
    throw DbException.getInternalError("the index is read-only");
  }

  @Override
  public void remove(SessionLocal session, Row row) {
    throw DbException.getInternalError("the index is read-only");
  }

  @Override
  public void truncate(SessionLocal session) {}
}
