package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import org.h2.api.ErrorCode;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.value.TypeInfo;
import org.h2.value.ValueNull;

/// Manages the indexes of a table: readable indexes, and write-only indexes that are still being
/// filled.
final class TableIndexes {
  private final KvTable table;
  private final Engine engine;
  private final TableStorageLayout layout;

  /// The index for full table scans.
  private final KvIndex scan;

  /// The indexes that queries can read.
  private final ArrayList<Index> read = new ArrayList<>();

  /// The indexes that are write-only until they are filled.
  private final List<KvIndex> unfilled = new ArrayList<>();

  /// The partial and expression indexes, which H2 must never take for indexes on their columns.
  private final List<KvIndex> computed = new ArrayList<>();

  /// The primary key by which rows are stored; empty if they are stored by row number.
  private Optional<KvIndex> primary = Optional.empty();

  /// The highest number ever assigned to an index of this table.
  private int numberLast;

  TableIndexes(KvTable table, Engine engine, TableStorageLayout layout) {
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

  /// Returns all indexes that writes must maintain, which excludes the scan index.
  List<KvIndex> named() {
    var named = new ArrayList<KvIndex>(unfilled);
    named.addAll(computed);
    for (Index index : read) { // avoids a stream: this runs for each row
      if (!index.equals(scan)) {
        named.add((KvIndex) index);
      }
    }
    return named;
  }

  /// Returns the indexes that the planner may choose from.
  List<Index> readable() {
    if (!table.isHidden()) {
      return read;
    }
    var all = new ArrayList<Index>(read);
    // ALTER TABLE is copying this table, and H2 gives the copy only the indexes in this list.
    // Include the unfilled indexes, so that they are not lost.
    all.addAll(unfilled);
    return all;
  }

  // --- creating indexes ---

  /// Creates an index, and fills it from the existing rows.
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
    Optional<KvIndex> same =
        layout.source().flatMap(source -> source.indexes().like(this, name, type, places));
    boolean isRows = type.isPrimaryKey() && primary.isEmpty() && same.isEmpty() && isWithoutRows();
    int number =
        same.map(KvIndex::number).orElseGet(() -> isRows ? IndexDefinition.ROWS : ++numberLast);
    boolean isFilled = same.map(KvIndex::isFilled).orElse(!engine.existingRows().isHidden());
    var index = new KvIndex(table, number, id, name, columns, uniqueColumns, type, isFilled);
    if (!index.isRows() && same.isEmpty() && isFilled) {
      for (Cursor rows = scan.all(); rows.next(); ) {
        index.add(session, rows.get());
      }
    }
    table.adopt(session, index);
    return index;
  }

  List<KvIndex> computed() {
    return computed;
  }

  /// Creates a partial or expression index, and fills it from the existing rows.
  void add(String name, IndexExpressions expressions, IndexDefinition.Kind kind) {
    var terms = new IndexTerms(table, expressions);
    for (int key = 0; key < expressions.keys().size(); key++) {
      if (expressions.hasEntries()) {
        requireOrdered(terms.type(key), expressions.keys().get(key).source());
      }
    }
    boolean isFilled = !engine.existingRows().isHidden();
    var index = new KvIndex(table, ++numberLast, name, terms, kind, isFilled);
    table.useDefinition();
    for (Cursor rows = scan.all(); expressions.hasEntries() && rows.next(); ) {
      index.add(engine.session(), rows.get());
    }
    table.adopt(engine.session(), index);
  }

  /// Registers a partial or expression index whose entries are stored.
  void load(IndexDefinition index) {
    var terms = new IndexTerms(table, index.computed().orElseThrow());
    table.adopt(
        engine.session(),
        new KvIndex(table, index.number(), index.name(), terms, index.kind(), index.isFilled()));
  }

  private static void requireOrdered(TypeInfo type, String key) {
    if (!RowCodec.isOrdered(type)) {
      throw DbException.getUnsupportedException(
          "an index on " + key + ", whose type cannot be used in a key");
    }
  }

  private void prepare(IndexColumn one, IndexType type) {
    requireOrdered(one.column.getType(), one.column.getName());
    if (type.isPrimaryKey()) {
      if (one.column.isNullable()) { // as in PostgreSQL, the key makes its columns NOT NULL
        for (Cursor rows = scan.all(); rows.next(); ) {
          if (rows.get().getValue(one.column.getColumnId()).equals(ValueNull.INSTANCE)) {
            throw DbException.get(ErrorCode.NULL_NOT_ALLOWED, one.column.getName());
          }
        }
        one.column.setNullable(false);
      }
      one.column.setPrimaryKey(true);
    }
  }

  private boolean isWithoutRows() {
    return !engine.existingRows().isHidden() && !scan.all().next();
  }

  /// Returns the index whose entries can be reused by an index of ALTER TABLE's copy of this table.
  ///
  /// @param name the new index's name: the copy's name followed by the original index's name,
  ///   unless H2 creates the index for a constraint
  private Optional<KvIndex> like(TableIndexes copy, String name, IndexType type, int[] places) {
    List<KvIndex> alike =
        named().stream()
            .filter(index -> index.isLike(type, places))
            .filter(index -> copy.named().stream().noneMatch(one -> one.number() == index.number()))
            .toList();
    return alike.stream()
        .filter(index -> name.equals(copy.table.getName() + "_" + index.getName()))
        .findFirst()
        .or(() -> alike.stream().filter(KvIndex::isFilled).findFirst());
  }

  /// Registers an index that has been created.
  void adopt(KvIndex index) {
    if (index.isRows()) {
      primary = Optional.of(index);
    }
    if (index.terms().isPresent()) {
      computed.add(index);
    } else if (index.isFilled()) {
      read.add(index);
    } else {
      unfilled.add(index);
    }
  }

  /// Unregisters an index. Its entries stay in the store until the cleanup after a schema change
  /// deletes them.
  void remove(Index index) {
    read.remove(index);
    unfilled.remove(index);
    computed.remove(index);
  }

  /// Drops the unfilled indexes on columns that are not kept. H2 itself does so for filled indexes.
  void dropUnfilledBeyond(List<Column> kept) {
    List<String> names = kept.stream().map(Column::getName).toList();
    for (KvIndex index : List.copyOf(unfilled)) {
      if (!Arrays.stream(index.getColumns()).map(Column::getName).allMatch(names::contains)) {
        engine.database().removeSchemaObject(engine.session(), index);
      }
    }
  }

  void clear() {
    read.clear();
  }
}
