package meridian.sql.engine.table;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Folder;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.stats.TableStatistics;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// A table whose rows and index entries are keys of the store.
public final class KeyValueTable implements ChangeableTable {
  /// A way to read the table.
  ///
  /// @param selectsHome whether its first column is not in the keys, but names their tablespace
  record Path(StoredIndex index, List<Field> fields, boolean selectsHome) {}

  /// The partial and expression indexes.
  ///
  /// @param keyTypes the types of the positions beyond the table's columns
  private record Computed(
      Map<Index, TableDescription.ComputedIndex> terms,
      Map<Index, Path> paths,
      List<Type<?>> keyTypes) {
    Computed() {
      this(new LinkedHashMap<>(), new HashMap<>(), new ArrayList<>());
    }
  }

  private final TableDescription description;
  private final Map<Index, Path> paths = new LinkedHashMap<>();
  private final List<Index> readable;
  private final List<Long> readableIn;
  private volatile TableStatistics statistics = TableStatistics.UNKNOWN;
  private volatile @Nullable RowRules rules;
  private volatile Optional<Computed> computed = Optional.empty();

  /// The foreign keys from and to it, under the catalog that was used last. Threads may race to
  /// replace them, which only costs time.
  volatile ForeignKey.@Nullable OfTable foreignKeys;

  /// The tablespaces to which every write is repeated.
  final List<Long> mirrors;

  final RowFormat format;
  final Optional<Homes> homes;
  final StoredIndex rows;

  /// The indexes that have entries, including those that are being filled.
  final List<StoredIndex> secondary;

  public KeyValueTable(TableDescription description) {
    TableDefinition definition = description.definition();
    this.description = description;
    this.mirrors = definition.keys().mirrors();
    this.format = new RowFormat(description);
    this.homes =
        definition.placement() instanceof Placement.ByColumn byColumn
            ? Optional.of(new Homes(description, byColumn))
            : Optional.empty();
    this.readableIn =
        definition.placement() instanceof Placement.Copies copies
            ? copies.complete()
            : definition.placement().holders();
    this.rows =
        StoredIndex.of(description, definition.index(IndexDefinition.ROWS).orElse(numberedRows()));
    this.secondary =
        definition.indexes().stream()
            .filter(index -> index.number() != IndexDefinition.ROWS && !index.isAbandoned())
            .filter(index -> index.computed().stream().allMatch(IndexExpressions::hasEntries))
            .map(index -> StoredIndex.of(description, index))
            .toList();
    if (isPartitioned()) {
      // Only its partitions have entries, so no plan may search it.
      paths.put(new Index("", List.of(), false), new Path(rows, List.of(), false));
    } else {
      addPaths(rows);
    }
    secondary.stream()
        .filter(_ -> !isPartitioned())
        .filter(index -> index.definition().isFilled() && !index.positions().isEmpty())
        .filter(index -> index.positions().stream().allMatch(i -> i < columns().size()))
        .forEach(this::addPaths);
    this.readable = List.copyOf(paths.keySet());
  }

  private static IndexDefinition numberedRows() {
    return new IndexDefinition(
        IndexDefinition.ROWS,
        "",
        IndexDefinition.Kind.PRIMARY,
        List.of(),
        false,
        true,
        Optional.empty(),
        IndexDeclaration.NONE);
  }

  private void addPaths(StoredIndex index) {
    String name = index.definition().name();
    boolean isUnique = index.isUnique() && !index.positions().isEmpty();
    paths.put(
        new Index(name, index.positions(), isUnique),
        new Path(index, fields(index.positions()), false));
    homes
        .filter(all -> !all.isGlobal(index) && !index.positions().contains(all.position()))
        .map(all -> Relation.concat(List.of(all.position()), index.positions()))
        .ifPresent(
            columns ->
                paths.put(
                    new Index(name, columns, false),
                    new Path(index, fields(index.positions()), true)));
  }

  @Override
  public TableDescription description() {
    return description;
  }

  /// Whether its rows are [PartitionedRows].
  public boolean isPartitioned() {
    return description.definition().isPartitioned();
  }

  /// Returns the tables that store its rows.
  public List<KeyValueTable> leaves() {
    return isPartitioned()
        ? new PartitionedRows(this).leaves().stream().map(PartitionedRows::tableOf).toList()
        : List.of(this);
  }

  /// Whether its keys are in [TemporaryRows], where no other session can see or lock them.
  public boolean isTemporary() {
    return description.definition().isTemporary();
  }

  public long number() {
    return description.definition().number();
  }

  @Override
  public String schema() {
    return description.schema();
  }

  @Override
  public RecordType rowType() {
    return description.rowType();
  }

  @Override
  public boolean isNotNull(int column) {
    return !description.columns().get(column).stored().isNullable();
  }

  @Override
  public List<Index> indexes() {
    return readable;
  }

  @Override
  public List<Integer> primaryKey() {
    return description
        .definition()
        .immediatePrimaryKey()
        .filter(
            key ->
                description
                    .definition()
                    .index(key.index())
                    .filter(IndexDefinition::isFilled)
                    .isPresent())
        .map(key -> description.positions(key.places()))
        .orElse(List.of());
  }

  @Override
  public double rowCount() {
    return isPartitioned()
        ? new PartitionedRows(this)
            .leaves().stream().mapToDouble(leaf -> leaf.table().rowCount()).sum()
        : (double) statistics.rows();
  }

  @Override
  public Optional<Distribution> distribution(int column) {
    TableStatistics known = statistics;
    if (column >= columns().size()) {
      return Optional.empty();
    }
    int element =
        description.columns().get(column).stored().place() + (format.isNumbered() ? 1 : 0);
    return element < known.columns().size()
        ? Optional.of(new SampledColumn(columns().get(column), known.column(element)))
        : Optional.empty();
  }

  /// Gives later plans the table's present statistics and its computed indexes.
  public void prepareForPlans(StorageContext context) {
    if (isPartitioned()) {
      new PartitionedRows(this)
          .leaves()
          .forEach(leaf -> PartitionedRows.tableOf(leaf).prepareForPlans(context));
      return;
    }
    statistics = context.statistics(description.definition());
    if (computed.isEmpty()) {
      var all = new Computed();
      try {
        secondary.stream()
            .filter(index -> index.definition().isFilled() && index.positions().isEmpty())
            .forEach(index -> addComputed(index, all, new Folder(context)));
      } catch (SqlError unusable) {
        // A table whose rules cannot be bound is read without the indexes that need them.
      }
      computed = Optional.of(all);
    }
  }

  private void addComputed(StoredIndex stored, Computed all, Folder folder) {
    TableDescription.ComputedIndex terms =
        requireNonNull(description.rules().get().indexes().get(stored.number()));
    var positions = new ArrayList<Integer>();
    for (Scalar key : terms.keys()) {
      positions.add(
          key instanceof Scalar.Column column
              ? column.id()
              : columns().size() + all.keyTypes().size());
      all.keyTypes().add(key.type());
    }
    var index =
        new Index(
            stored.definition().name(),
            positions,
            stored.isUnique(),
            terms.predicate().isPresent());
    all.paths().put(index, new Path(stored, rules().keys(stored).fields(), false));
    all.terms()
        .put(
            index,
            new TableDescription.ComputedIndex(
                Scalar.map(terms.keys(), folder::fold), terms.predicate().map(folder::fold)));
  }

  @Override
  public Map<Index, TableDescription.ComputedIndex> computedIndexes() {
    return computed.map(Computed::terms).orElse(Map.of());
  }

  @Override
  public Type<?> keyType(int column) {
    int beyond = column - columns().size();
    return beyond < 0
        ? columns().get(column).type()
        : computed.orElseThrow().keyTypes().get(beyond);
  }

  @Override
  public Batches read(
      Index index, List<Range> ranges, boolean isReversed, List<Integer> columns, Context context) {
    return read(
        index, ranges, columns, context, (reader, path) -> reader.open(path, ranges, isReversed));
  }

  @Override
  public Batches readHomeFirst(
      Index index, List<Range> ranges, List<Integer> columns, Context context) {
    return read(
        index, ranges, columns, context, (reader, path) -> reader.openHomeFirst(path, ranges));
  }

  private Batches read(
      Index index,
      List<Range> ranges,
      List<Integer> columns,
      Context context,
      BiFunction<TableReader, Path, RowCursor> open) {
    if (description.definition().contents() == TableDefinition.Contents.UNPOPULATED) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "materialized view \"%s\" has not been populated", description.name());
    }
    if (isPartitioned()) {
      return new PartitionedRows(this).read(columns, context);
    }
    var owner = (StorageContext) context;
    Storage storage = owner.storage();
    boolean mayLock = columns.contains(VERSION);
    if (!mayLock) {
      storage.footprint().queriedTables.add(number());
    }
    var reader = new TableReader(this, storage, mayLock);
    Path path = path(index);
    RowCursor cursor =
        path.index().isInverted()
            ? new GinIndex(this, path.index(), rules().newFrame(context)).open(reader, path, ranges)
            : open.apply(reader, path);
    Optional<EntryDecoder> covering = entryDecoder(index, columns);
    covering.ifPresent(_ -> cursor.skipRows());
    BiFunction<Value, Value, @Nullable Object[]> decoder =
        covering.isPresent() ? covering.get()::decode : format.new Decoder(columns)::decode;
    long[] seen = {0};
    return max -> {
      List<@Nullable Object[]> batch = cursor.next(max, decoder);
      storage.countScanned(batch.size());
      seen[0] += batch.size();
      boolean isAll = batch.isEmpty() && !index.isPartial() && ranges.equals(List.of(Range.ALL));
      if (isAll || seen[0] >= Batches.SIZE) {
        owner.observe(description.definition(), seen[0], isAll);
      }
      return batch;
    };
  }

  @Override
  public boolean isCoveredBy(Index index, List<Integer> columns) {
    return entryDecoder(index, columns).isPresent();
  }

  private Optional<EntryDecoder> entryDecoder(Index index, List<Integer> columns) {
    Path path = path(index);
    if (path.index().isRows() || path.index().isInverted()) {
      return Optional.empty();
    }
    List<Integer> keys = path.selectsHome() ? path.index().positions() : index.columns();
    return EntryDecoder.of(
        new EntryDecoder.Tuple(keys, path.fields()),
        new EntryDecoder.Tuple(rows.positions(), fields(rows.positions())),
        columns);
  }

  @Override
  public OptionalLong count(Index index, List<Range> ranges, Context context) {
    if (description.definition().contents() == TableDefinition.Contents.UNPOPULATED) {
      return OptionalLong.empty(); // A read reports the error.
    }
    if (description.definition().isPartitioned() || path(index).index().isInverted()) {
      return OptionalLong.empty();
    }
    var owner = (StorageContext) context;
    Storage storage = owner.storage();
    storage.footprint().queriedTables.add(number());
    OptionalLong count =
        storage.count(
            new TableReader(this, storage, false)
                .streams(path(index), ranges, false).stream().flatMap(List::stream).toList());
    boolean isAll = !index.isPartial() && ranges.equals(List.of(Range.ALL));
    if (count.isPresent() && (isAll || count.getAsLong() >= Batches.SIZE)) {
      owner.observe(description.definition(), count.getAsLong(), isAll);
    }
    return count;
  }

  /// Reads rows in the order of their keys, for a statement that changes them.
  ///
  /// @param last the [version][#VERSION] of the row after which to begin
  /// @param ranges those of the first index
  public Batches readAfter(
      Optional<byte[]> last, List<Range> ranges, List<Integer> columns, Storage storage) {
    RowCursor cursor =
        new TableReader(this, storage, true).openAfter(last.map(format::suffixOf), ranges);
    RowFormat.Decoder decoder = format.new Decoder(columns);
    return max -> cursor.next(max, decoder::decode);
  }

  /// Returns the key that holds the lock of a row, given its column [#VERSION].
  public Key lockKey(byte[] version) {
    return isPartitioned()
        ? PartitionedRows.tableOf(new PartitionedRows(this).locate(version).leaf()).lockKey(version)
        : rowKey(format.suffixOf(version));
  }

  public Key lockKey(StoredRow row) {
    return rowKey(row.suffix());
  }

  /// Returns the row for a value of the column [#VERSION].
  public StoredRow row(byte[] version) {
    if (isPartitioned()) {
      var all = new PartitionedRows(this);
      PartitionedRows.Located found = all.locate(version);
      return all.lift(found.leaf(), found.row());
    }
    return format.decode(version);
  }

  public RowRules rules() {
    RowRules known = rules;
    if (known == null) {
      known = new RowRules(description);
      rules = known;
    }
    return known;
  }

  Path path(Index index) {
    return requireNonNull(
        (paths.containsKey(index) ? paths : computed.orElseThrow().paths()).get(index));
  }

  boolean isReadableIn(long tablespace) {
    return readableIn.contains(tablespace);
  }

  Key rowKey(Value suffix) {
    var key = new TupleWriter().raw(rows.prefix().unsafeBytes()).raw(suffix.unsafeBytes());
    return locate(rows, Key.wrap(key.toBytes()), suffix);
  }

  Key locate(StoredIndex index, Key key, Value suffix) {
    return homes.isEmpty() ? key : homes.get().locate(index, key, suffix);
  }

  List<Field> fields(List<Integer> positions) {
    return positions.stream().map(i -> description.columns().get(i).field()).toList();
  }

  static @Nullable Object[] pick(@Nullable Object[] row, List<Integer> positions) {
    @Nullable Object[] values = new Object[positions.size()];
    Arrays.setAll(values, i -> row[positions.get(i)]);
    return values;
  }

  /// Returns its size according to a sample, or 0 if none of its rows was seen.
  public long sampledRows() {
    TableStatistics known = statistics;
    return known.columns().isEmpty() ? 0 : known.rows();
  }

  @Override
  public int columnNumber(int position) {
    return description().definition().columnNumber(position);
  }
}
