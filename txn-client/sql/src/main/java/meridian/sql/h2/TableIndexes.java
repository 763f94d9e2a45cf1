package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.sql.catalog.IndexDefinition;
import org.h2.api.ErrorCode;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.jspecify.annotations.Nullable;

/// The indexes of a table: those that are read, those that are only written until they are filled,
/// and those in memory that the planner is offered.
final class TableIndexes {
  private final KvTable table;
  private final Engine engine;
  private final Layout layout;

  /// Walks over all rows.
  private final KvIndex scan;

  /// Those that are read.
  private final ArrayList<Index> read = new ArrayList<>();

  /// Those that are written and not yet read.
  private final List<KvIndex> unfilled = new ArrayList<>();

  /// Those in memory, while the planner compares their costs.
  private final List<Index> offered = new ArrayList<>();

  /// What the key of a row is made of; nothing for its number.
  private Optional<KvIndex> primary = Optional.empty();

  /// The highest number that was ever given to one.
  private int numberLast;

  TableIndexes(KvTable table, Engine engine, Layout layout) {
    this.table = table;
    this.engine = engine;
    this.layout = layout;
    this.numberLast = layout.indexesUsed();
    this.scan =
        new KvIndex(
            table,
            IndexDefinition.ROWS,
            table.getId(),
            null,
            IndexColumn.wrap(table.getColumns()),
            0,
            IndexType.createScan(false),
            true);
    read.add(scan);
  }

  KvIndex scan() {
    return scan;
  }

  Optional<KvIndex> primary() {
    return primary;
  }

  int numberLast() {
    return numberLast;
  }

  /// All that have to be written, but for the one that walks over all rows.
  List<KvIndex> named() {
    var named = new ArrayList<KvIndex>(unfilled);
    for (Index index : read) { // no stream, since this is asked for each row
      if (!index.equals(scan)) {
        named.add((KvIndex) index);
      }
    }
    return named;
  }

  /// All that the planner may choose from.
  List<Index> readable() {
    if (offered.isEmpty()) {
      return read;
    }
    var all = new ArrayList<Index>(read);
    all.addAll(offered);
    return all;
  }

  // --- making them ---

  /// Makes an index, and fills it from the rows that there are.
  KvIndex add(
      SessionLocal session,
      String name,
      int id,
      IndexColumn[] columns,
      int uniqueColumns,
      IndexType type) {
    for (IndexColumn column : columns) {
      prepare(column, type);
    }
    int[] places = Arrays.stream(columns).mapToInt(c -> table.place(c.column)).toArray();
    Optional<Integer> same =
        layout.source().flatMap(source -> source.indexes().like(this, type, places));
    boolean isRows = type.isPrimaryKey() && primary.isEmpty() && same.isEmpty() && isWithoutRows();
    int number = same.orElseGet(() -> isRows ? IndexDefinition.ROWS : ++numberLast);
    boolean isFilled = !engine.fillsLater();
    var index = new KvIndex(table, number, id, name, columns, uniqueColumns, type, isFilled);
    if (!index.isRows() && same.isEmpty() && isFilled) {
      for (Cursor rows = scan.all(); rows.next(); ) {
        index.add(session, rows.get());
      }
    }
    table.adopt(session, index);
    return index;
  }

  private static void prepare(IndexColumn one, IndexType type) {
    if (!RowCodec.isOrdered(one.column.getType())) {
      throw DbException.getUnsupportedException(
          "an index on " + one.column.getName() + ", whose type has no order in keys");
    }
    if (type.isPrimaryKey()) {
      if (one.column.isNullable()) {
        throw DbException.get(ErrorCode.COLUMN_MUST_NOT_BE_NULLABLE_1, one.column.getName());
      }
      one.column.setPrimaryKey(true);
    }
  }

  private boolean isWithoutRows() {
    return !scan.all().next();
  }

  /// The number of an index that has the same entries as one of a copy of this table.
  private Optional<Integer> like(TableIndexes copy, IndexType type, int[] places) {
    return named().stream()
        .filter(index -> index.isLike(type, places))
        .map(KvIndex::number)
        .filter(number -> copy.named().stream().noneMatch(taken -> taken.number() == number))
        .findFirst();
  }

  /// Takes in one that is made.
  void adopt(KvIndex index) {
    if (index.isRows()) {
      primary = Optional.of(index);
    }
    if (index.isFilled()) {
      read.add(index);
    } else {
      unfilled.add(index);
    }
  }

  /// Forgets one. The store keeps its entries until somebody sweeps.
  void remove(Index index) {
    read.remove(index);
    unfilled.remove(index);
  }

  void clear() {
    read.clear();
  }

  // --- for the planner ---

  /// Offers an index in memory where a join would otherwise walk over the whole table for each row
  /// of another.
  <T> T withOffers(int @Nullable [] masks, Supplier<T> plan) {
    if (masks != null) {
      for (Column column : table.getColumns()) {
        if ((masks[column.getColumnId()] & IndexCondition.EQUALITY) != 0) {
          offered.add(new MemoryIndex(table, column));
        }
      }
    }
    try {
      return plan.get();
    } finally {
      offered.clear();
    }
  }
}
