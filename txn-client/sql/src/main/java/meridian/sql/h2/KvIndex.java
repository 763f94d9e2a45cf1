package meridian.sql.h2;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.client.Known;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Value;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexDefinition.Kind;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;
import meridian.sql.h2.correct.CharComparisonBounds;
import meridian.sql.h2.internals.ExternalIndex;
import meridian.txn.Entry;
import org.h2.api.ErrorCode;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.IndexCondition;
import org.h2.index.IndexType;
import org.h2.index.SingleRowCursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;
import org.jspecify.annotations.Nullable;

/// An H2 index over a key range of the store. Its entries are either the rows themselves, for full
/// scans and the primary key, or pointers to rows.
public final class KvIndex extends ExternalIndex {
  /// How much larger each page of a scan is than all before it.
  private static final int PAGE_GROWTH = 32;

  private final KvTable kv;
  private final int number;

  /// Whether the index has an entry for every row. Until then, writes maintain it but queries do
  /// not use it.
  private final boolean isFilled;

  /// The key prefix of its entries.
  private final byte[] prefix;

  /// The size of the first page of the next search.
  private int rowsExpected = Limits.PAGE_ROWS_MAX;

  /// Whether this is a copy [for one plan][#forPlan], and the equality on the home that it has.
  private boolean isOfPlan;

  private Optional<IndexCondition> home = Optional.empty();

  /// Present for a partial or expression index, whose columns are merely those that it reads.
  private Optional<IndexTerms> terms = Optional.empty();

  KvIndex(
      KvTable table,
      int number,
      int id,
      @Nullable String name,
      IndexColumn[] columns,
      int uniqueColumns,
      IndexType type,
      boolean isFilled) {
    super(table, id, name, inKeyOrder(columns), uniqueColumns, type);
    this.kv = table;
    this.number = number;
    this.isFilled = isFilled;
    this.prefix = new TupleWriter().raw(table.format().prefix()).integer(number).toBytes();
  }

  KvIndex(KvTable table, int number, String name, IndexTerms terms, Kind kind, boolean isFilled) {
    this(
        table,
        number,
        table.getDatabase().allocateObjectId(),
        name,
        IndexColumn.wrap(terms.columnsRead()),
        0,
        CatalogInstaller.type(kind, terms.keys().size()),
        isFilled);
    this.terms = Optional.of(terms);
  }

  /// Returns the columns with their actual sort order: ascending with NULL first, whatever CREATE
  /// INDEX specified. H2 needs the actual order, because it skips a sort if an index appears to
  /// provide the query's order.
  private static IndexColumn[] inKeyOrder(IndexColumn[] declared) {
    IndexColumn[] columns =
        IndexColumn.wrap(Arrays.stream(declared).map(one -> one.column).toArray(Column[]::new));
    for (IndexColumn column : columns) {
      column.sortType = SortOrder.ASCENDING | SortOrder.NULLS_FIRST;
    }
    return columns;
  }

  public int number() {
    return number;
  }

  public SessionLocal session() {
    return kv.session();
  }

  public byte[] prefix() {
    return prefix;
  }

  public boolean isFilled() {
    return isFilled;
  }

  /// Whether this index stores the rows themselves, rather than pointers to them.
  public boolean isRows() {
    return number == IndexDefinition.ROWS;
  }

  /// Returns whether an index of the given type and stored column positions would have the same
  /// entries.
  boolean isLike(IndexType type, int[] places) {
    int[] own = Arrays.stream(getColumns()).mapToInt(kv::place).toArray();
    return terms.isEmpty()
        && indexType.isPrimaryKey() == type.isPrimaryKey()
        && indexType.getNullsDistinct() == type.getNullsDistinct()
        && Arrays.equals(own, places);
  }

  Optional<IndexTerms> terms() {
    return terms;
  }

  // --- entries ---

  /// Whether a row has an entry in this index.
  public boolean covers(Row row) {
    return terms.isEmpty() || terms.get().covers(row);
  }

  /// Whether no other row may have the same keys as a row.
  boolean isUniqueFor(Row row) {
    if (terms.isEmpty() || !indexType.isUnique()) {
      return needsUniqueCheck(row);
    }
    return covers(row)
        && switch (indexType.getNullsDistinct()) {
          case DISTINCT -> !terms.get().keys(row).contains(ValueNull.INSTANCE);
          case ALL_DISTINCT -> !terms.get().keys(row).stream().allMatch(ValueNull.INSTANCE::equals);
          case NOT_DISTINCT -> true;
        };
  }

  @Override
  public void add(SessionLocal session, Row row) {
    if (!covers(row)) {
      return;
    }
    byte[] suffix = kv.format().suffix(row);
    Key key = entry(row, suffix);
    if (isUniqueFor(row) && kv.isTaken(this, key)) {
      throw duplicate(row);
    }
    kv.willWrite(key, Optional::empty);
    kv.copies().put(key, Value.wrap(suffix));
  }

  @Override
  public void remove(SessionLocal session, Row row) {
    if (!covers(row)) {
      return;
    }
    byte[] suffix = kv.format().suffix(row);
    Key key = entry(row, suffix);
    // Until a unique index is filled, duplicates may exist, and the entry may belong to another
    // row.
    if (isFilled || !isUniqueFor(row) || isEntryOf(key, suffix)) {
      kv.willWrite(key, () -> Optional.of(Value.wrap(suffix)));
      kv.copies().delete(key);
    }
  }

  private boolean isEntryOf(Key key, byte[] rowSuffix) {
    // Validate this read at every level: the backfill may write the entry before the commit.
    kv.footprint().ifPresent(run -> run.checkedRanges.add(KeyRange.point(key)));
    return kv.run().getAll(List.of(key), false).stream()
        .anyMatch(entry -> Arrays.equals(entry.value().unsafeBytes(), rowSuffix));
  }

  /// Returns the key of a row's entry in this index.
  public Key entry(Row row, byte[] rowSuffix) {
    var out = new TupleWriter().raw(prefix);
    if (terms.isPresent()) {
      int key = 0;
      for (var value : terms.get().keys(row)) {
        if (!RowCodec.writeKey(out, value, terms.get().type(key++), kv.session())) {
          throw DbException.fromUser(
              "22000", "index " + getName() + " cannot hold the value " + value.getTraceSQL());
        }
      }
    } else {
      for (Column column : columns) {
        RowCodec.writeKey(out, row.getValue(column.getColumnId()), column.getType(), kv.session());
      }
    }
    Key key = Key.wrap(isUniqueFor(row) ? out.toBytes() : out.raw(rowSuffix).toBytes());
    Optional<RowHomes> homes = kv.format().homes();
    return homes.isEmpty() || homes.get().isGlobal(this)
        ? key
        : homes.get().locate(key, kv.format().suffix(row));
  }

  /// Returns the duplicate-key error for a row.
  public DbException duplicate(Row row) {
    List<String> values =
        terms
            .map(computed -> computed.keys(row).stream())
            .orElseGet(() -> Arrays.stream(columnIds).mapToObj(row::getValue))
            .map(value -> value.getTraceSQL())
            .toList();
    String where = kv.nameOf(this) + " on " + kv.getName() + columnNames();
    DbException e =
        DbException.get(
            ErrorCode.DUPLICATE_KEY_1,
            where + ": (" + String.join(", ", values) + ") already exists");
    e.setSource(this);
    return e;
  }

  private String columnNames() {
    return terms
        .map(computed -> computed.definition().keys().stream().map(IndexExpressions.Term::source))
        .orElseGet(() -> Arrays.stream(columns).map(Column::getName))
        .collect(Collectors.joining(", ", "(", ")"));
  }

  // --- searches ---

  void expectRows(int count) {
    rowsExpected = count;
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow from, @Nullable SearchRow to, boolean reverse) {
    return seeksImpossibleValue(from, to)
        ? new SingleRowCursor(null)
        : scan(range(reverse ? to : from, reverse ? from : to), reverse);
  }

  /// Returns the entries between two search bounds.
  KeyRange range(@Nullable SearchRow from, @Nullable SearchRow to) {
    var low = new TupleWriter().raw(prefix);
    var high = new TupleWriter().raw(prefix);
    int lows = writeBound(low, from, false);
    int highs = writeBound(high, to, true);
    byte[] first = low.toBytes();
    byte[] last = high.toBytes();
    boolean isOneEntry =
        uniqueColumnColumn > 0
            && lows == columns.length
            && highs == lows
            && Arrays.equals(first, last)
            && needsUniqueCheck(from);
    return isOneEntry && first.length <= Limits.KEY_BYTES_MAX
        ? KeyRange.point(Key.wrap(first))
        : between(first, last);
  }

  /// Returns where a unique index stores a key that begins with its [#prefix], unless no row can
  /// have it.
  public Optional<Key> stored(Key key) {
    Optional<RowHomes> homes = kv.format().homes();
    return homes.isEmpty() || homes.get().isGlobal(this)
        ? Optional.of(key)
        : homes
            .get()
            .homeAt(key.unsafeBytes(), prefix.length)
            .map(home -> SqlKeyLayout.in(home, key));
  }

  /// Returns the keys from one prefix up to and including another.
  static KeyRange between(byte[] first, byte[] last) {
    return KeyRange.of(
        Key.wrap(storable(first)),
        Key.wrap(new TupleWriter().raw(storable(last)).beyond().toBytes()));
  }

  /// Returns what is left of a scan after the last key of a page.
  static KeyRange after(Key last, Wanted scanned) {
    return scanned.reverse()
        ? KeyRange.of(scanned.range().start(), last)
        : new KeyRange(last.next(), scanned.range().end());
  }

  Cursor scan(KeyRange range, boolean reverse) {
    return scan(List.of(range), reverse).getFirst();
  }

  /// Returns a cursor for each of the ranges that make up one search.
  List<Cursor> scan(List<KeyRange> ranges, boolean reverse) {
    if (isHidden()) {
      return Loops.map(ranges, any -> new SingleRowCursor(null));
    }
    kv.useDefinition(); // H2 does not lock the source of a MERGE, or a nested join.
    boolean waits = kv.run().isFirst(this);
    int expected = rowsExpected;
    return Loops.map(ranges, range -> open(range, reverse, waits, expected));
  }

  private Cursor open(KeyRange range, boolean reverse, boolean waits, int expected) {
    rowsExpected = Limits.PAGE_ROWS_MAX;
    if (kv.format().homes().isEmpty()) {
      return new Rows(range, reverse, waits, expected);
    }
    RowHomes homes = kv.format().homes().get();
    List<KeyRange> ranges = homes.parts(this, range, soughtHome());
    if (ranges.size() > 1) { // The searched values may belong to any of them.
      ranges.forEach(part -> kv.run().useValuesOf(SqlKeyLayout.tablespaceOf(part.start())));
    }
    List<Cursor> parts = Loops.map(ranges, part -> new Rows(part, reverse, waits, expected));
    return homes.merged(this, parts, reverse);
  }

  /// Other types of text ignore blanks or letter case.
  private Optional<String> soughtHome() {
    return home.map(equality -> equality.getCurrentValue(kv.session()))
        .filter(ValueVarchar.class::isInstance)
        .map(name -> name.getString());
  }

  /// Returns whether a search is for one value that is more precise than its column, such as 1.2
  /// for an integer. Rounding it would make IN find the same row for several of its values.
  private boolean seeksImpossibleValue(@Nullable SearchRow from, @Nullable SearchRow to) {
    if (from == null || to == null || indexType.isScan()) {
      return false;
    }
    org.h2.value.Value value = from.getValue(columnIds[0]);
    return value != null
        && value.equals(to.getValue(columnIds[0]))
        && RowCodec.isFiner(value, columns[0].getType(), kv.session());
  }

  /// Truncates a bound to the maximum key length. This excludes no row, and H2 rechecks the
  /// condition on each row.
  private static byte[] storable(byte[] bound) {
    return Arrays.copyOf(bound, Math.min(bound.length, Limits.KEY_BYTES_MAX));
  }

  /// Returns a cursor over all rows that always waits for the store instead of speculating.
  Cursor all() {
    if (kv.engine().existingRows().isHidden()) {
      kv.engine().existingRows().scanned(kv.layout().number());
    }
    return isHidden()
        ? new SingleRowCursor(null)
        : open(SqlKeyLayout.under(prefix), false, true, rowsExpected);
  }

  /// Returns a cursor over the rows from a key on, of which about `count` are needed.
  Cursor from(Key start, int count) {
    // The table may have moved since the key was chosen.
    Key first = start.isEmpty() ? start : kv.layout().keys().primary(start);
    return open(SqlKeyLayout.under(prefix).intersect(KeyRange.from(first)), false, true, count);
  }

  private boolean isHidden() {
    return kv.isHidden() || kv.engine().existingRows().isHidden();
  }

  /// Appends the column values of a search bound, up to the first unconstrained column.
  private int writeBound(TupleWriter out, @Nullable SearchRow row, boolean isUpper) {
    if (row == null || indexType.isScan()) {
      return 0;
    }
    for (int i = 0; i < columns.length; i++) {
      org.h2.value.Value value = row.getValue(columnIds[i]);
      if (isUpper
          && value != null
          && CharComparisonBounds.areIgnored(columns[i], value.getValueType())) {
        out.text(CharComparisonBounds.upperBound(value).getString());
        return i;
      }
      if (value == null || !RowCodec.writeKey(out, value, columns[i].getType(), kv.session())) {
        return i;
      }
    }
    return columns.length;
  }

  /// Iterates over the rows of a key range, one page at a time.
  private final class Rows implements Cursor {
    private final boolean reverse;

    /// Whether reads wait for the store instead of speculating.
    private final boolean waits;

    /// Whether this is a full scan. If it waits, its row count updates the table's estimate.
    private final boolean isUnbounded;

    private KeyRange left;
    private List<Row> page = List.of();
    private int at = -1;
    private long seen;
    private final int firstPageRows;

    Rows(KeyRange range, boolean reverse, boolean waits, int expected) {
      this.firstPageRows = Math.min(expected, kv.firstPageRows());
      this.left = range;
      this.reverse = reverse;
      this.waits = waits;
      this.isUnbounded =
          isRows() && kv.format().homes().isEmpty() && range.equals(SqlKeyLayout.under(prefix));
    }

    @Override
    public boolean next() {
      kv.session().checkCanceled(); // H2 itself checks only every few hundred rows, however slow
      at++;
      while (at >= page.size()) {
        if (left.isEmpty()) {
          return false;
        }
        page = nextPage();
        at = 0;
      }
      return true;
    }

    private List<Row> nextPage() {
      int pageRows =
          seen == 0
              ? firstPageRows
              : Math.clamp(seen * PAGE_GROWTH, firstPageRows, Limits.PAGE_ROWS_MAX);
      int limit = left.isPoint() ? 0 : pageRows;
      var wanted = new Wanted(left, limit, reverse);
      // A guess that a full scan ends here would cost a run of the statement for each page.
      Known known =
          kv.isNew()
              ? kv.run().own(wanted)
              : kv.copies().rows(wanted, waits || (isUnbounded && seen > 0));
      List<Entry> entries = known.rows();
      seen += entries.size();
      kv.engine().existingRows().charge(entries);
      KeyRange covered = KeyRange.NONE;
      if (known.isWhole() && (limit == 0 || entries.size() < limit || kv.isNew())) {
        covered = left;
        left = KeyRange.NONE;

      } else if (!entries.isEmpty()) {
        Key last = entries.getLast().key();
        covered = reverse ? new KeyRange(last, left.end()) : KeyRange.of(left.start(), last.next());
        left = after(last, wanted);
      }
      kv.order().read(kv, covered, true);
      kv.observe(seen, isUnbounded && waits && left.isEmpty());
      RowFormat format = kv.format();
      // The only row of a search is usually read whole.
      return Loops.map(
          rows(kv.beforeImages().ofRange(covered, entries, reverse)),
          row ->
              left.isEmpty() && seen == 1
                  ? format.decode(row.value())
                  : format.decodeLazily(row.value()));
    }

    private List<Entry> rows(List<Entry> entries) {
      if (isRows()) {
        return entries;
      }
      List<Key> keys =
          entries.stream().map(one -> kv.format().key(one.value().unsafeBytes())).toList();
      if (kv.order().isNested()) {
        keys.forEach(key -> kv.order().read(kv, KeyRange.point(key), true));
      }
      List<Entry> current =
          kv.isNew()
              ? keys.stream().flatMap(key -> kv.run().own(Wanted.key(key)).rows().stream()).toList()
              : kv.copies().getAll(keys, waits);
      return kv.beforeImages().ofKeys(keys, current);
    }

    @Override
    public Row get() {
      return page.get(at);
    }

    @Override
    public SearchRow getSearchRow() {
      return page.get(at);
    }

    @Override
    public boolean previous() {
      throw DbException.getUnsupportedException("previous");
    }
  }

  @Override
  public boolean canGetFirstOrLast() {
    return !indexType.isScan();
  }

  @Override
  public Cursor findFirstOrLast(SessionLocal session, boolean first) {
    expectRows(1);
    Cursor cursor = find(session, null, null, !first);
    while (cursor.next()) {
      if (!ValueNull.INSTANCE.equals(cursor.getSearchRow().getValue(columnIds[0]))) {
        return new SingleRowCursor(cursor.get());
      }
    }
    return new SingleRowCursor(null);
  }

  // --- for the planner ---

  /// Returns null for the scan index: the planner treats an index without CREATE SQL as unordered.
  @Override
  public @Nullable String getCreateSQL() {
    return indexType.isScan() ? null : super.getCreateSQL();
  }

  @Override
  public boolean isFirstColumn(Column column) {
    return terms.isEmpty() && !indexType.isScan() && super.isFirstColumn(column);
  }

  /// Returns the column whose value only selects the tablespace to search, if any.
  Optional<Column> selector() {
    return kv.format().homes().flatMap(homes -> homes.selector(this));
  }

  /// Returns a copy for one plan. It claims to have the [#selector], so that H2 keeps the
  /// conditions on it. A new constraint would mistake such an index for its own.
  KvIndex forPlan(Optional<IndexCondition> equalityOnHome) {
    var copy =
        new KvIndex(
            kv, number, getId(), getName(), indexColumns, uniqueColumnColumn, indexType, isFilled);
    copy.isOfPlan = true;
    copy.home = equalityOnHome;
    return copy;
  }

  boolean isOfPlan() {
    return isOfPlan;
  }

  @Override
  public int getColumnIndex(Column column) {
    int position = indexType.isScan() ? -1 : super.getColumnIndex(column);
    return position < 0 && isOfPlan && selector().equals(Optional.of(column))
        ? columns.length - 1
        : position;
  }

  // --- H2's storage hook, unused here ---

  @Override
  public void truncate(SessionLocal session) {
    throw DbException.getInternalError("tables truncate themselves");
  }
}
