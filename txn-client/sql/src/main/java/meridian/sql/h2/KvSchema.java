package meridian.sql.h2;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnTypeChange;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.h2.correct.PostgresImplicitConversions;
import meridian.sql.h2.correct.TextCoercion;
import meridian.sql.h2.function.Functions;
import meridian.sql.h2.internals.PlanTree;
import org.h2.api.ErrorCode;
import org.h2.command.ddl.CreateTableData;
import org.h2.engine.SessionLocal;
import org.h2.engine.User;
import org.h2.expression.Expression;
import org.h2.expression.IntervalOperation;
import org.h2.expression.TimeZoneOperation;
import org.h2.expression.function.CastSpecification;
import org.h2.expression.function.CurrentDateTimeValueFunction;
import org.h2.message.DbException;
import org.h2.schema.Schema;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.table.TableView;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// The H2 schema that holds all user objects. It creates each table as a [KvTable].
final class KvSchema extends Schema {
  /// Matches the temporary name of the table copy that H2 makes during ALTER TABLE.
  private static final Pattern COPY = Pattern.compile("(.+)_COPY_\\d+_\\d+", Pattern.DOTALL);

  private final Engine engine;

  /// The stored table that is being loaded into H2; empty while a user's statement creates a table.
  private Optional<TableDefinition> known = Optional.empty();

  /// The catalog number of each view, keyed by object because a view may be renamed.
  private final Map<TableView, Long> views = new HashMap<>();

  KvSchema(Engine engine, int id, String name, User owner) {
    super(engine.database(), id, name, owner, false);
    this.engine = engine;
  }

  Engine engine() {
    return engine;
  }

  /// Sets the stored definition of the next table to be created.
  void expect(Optional<TableDefinition> table) {
    known = table;
  }

  /// Records the catalog number of a view.
  void number(TableView view, long number) {
    views.put(view, number);
  }

  /// The number of a view, if it had one before.
  Optional<Long> number(TableView view) {
    return Optional.ofNullable(views.get(view));
  }

  @Override
  public @Nullable Table resolveTableOrView(
      SessionLocal session, String name, boolean resolvesMaterialized) {
    Table table = super.resolveTableOrView(session, name, resolvesMaterialized);
    return table != null ? table : engine.operators().table(name).orElse(null);
  }

  @Override
  public Table createTable(CreateTableData data) {
    if (data.temporary) {
      throw DbException.getUnsupportedException("temporary tables");
    }
    data.schema = this;
    data.columns.forEach(KvSchema::prepare);
    return new KvTable(data, engine, layout(data));
  }

  private static void prepare(Column column) {
    // H2 treats TEXT and BLOB as large objects, which cannot be compared.
    switch (column.getType().getValueType()) {
      case Value.CLOB -> column.setType(TypeInfo.TYPE_VARCHAR);
      case Value.BLOB -> column.setType(TypeInfo.TYPE_VARBINARY);
      default -> {}
    }
    String name = column.getName();
    if (!RowCodec.isStorable(column.getType())) {
      throw DbException.getUnsupportedException(
          "column " + name + " of type " + column.getType().getTraceSQL());
    }
    boolean isInvisible = !column.getVisible() && !SchemaChangeGuards.isGuard(name);
    if (column.getDomain() != null || isInvisible || column.isDefaultOnNull()) {
      throw DbException.getUnsupportedException(
          "column " + name + " with a domain, INVISIBLE or DEFAULT ON NULL");
    }
  }

  private TableStorageLayout layout(CreateTableData data) {
    if (known.isPresent()) {
      return asDefined(known.get(), data.columns);
    }
    Optional<KvTable> source = source(data);
    if (engine.hasPostgresDefaults() && !engine.isConverting()) {
      source.ifPresent(table -> PostgresImplicitConversions.checkTypeChanges(table, data.columns));
    }
    if (source.isPresent() && canReuseRows(source.get(), data.columns)) {
      source.get().indexes().dropUnfilledBeyond(data.columns);
      source.get().hide();
      return inheritedLayout(source.get(), data.columns);
    }
    if (source.isPresent() && source.get().format().homes().isPresent()) {
      // H2 adds the copy's primary key after its rows, which need that key to find their homes.
      engine.existingRows().exhaust();
      throw DbException.fromUser(
          "0A000",
          "a change that rewrites %s in one transaction is not supported, since its rows are placed by a column: send it alone, or add a nullable column and fill it with UPDATE"
              .formatted(source.get().getName()));
    }
    int[] places = new int[data.columns.size()];
    Arrays.setAll(places, i -> i);
    Value[] added = new Value[places.length];
    Arrays.fill(added, ValueNull.INSTANCE);
    return new TableStorageLayout(
        engine.nextNumber(),
        0,
        places,
        places.length,
        IndexDefinition.ROWS,
        added,
        true,
        Optional.empty(),
        source.map(table -> table.layout().placement()).orElseGet(this::placementOfNewTable));
  }

  private Placement placementOfNewTable() {
    return Functions.forH2(() -> engine.placement().ofNewTable(engine.catalog()));
  }

  private static TableStorageLayout asDefined(TableDefinition table, List<Column> columns) {
    int[] places = table.columns().stream().mapToInt(ColumnDefinition::place).toArray();
    Value[] added = new Value[places.length];
    for (int i = 0; i < added.length; i++) {
      TypeInfo type = columns.get(i).getType();
      added[i] =
          table
              .columns()
              .get(i)
              .added()
              .map(value -> RowCodec.readRow(new TupleReader(value.unsafeBytes()), type))
              .orElse(ValueNull.INSTANCE);
    }
    return new TableStorageLayout(
        table.number(),
        table.stamp(),
        places,
        table.placesUsed(),
        table.indexesUsed(),
        added,
        false,
        Optional.empty(),
        table.placement());
  }

  // --- ALTER TABLE, which makes a copy and drops the table ---

  /// Returns the original table, if the new table is a copy made by ALTER TABLE.
  private Optional<KvTable> source(CreateTableData data) {
    Matcher copy = COPY.matcher(data.tableName);
    return engine.isAltering() && copy.matches()
        ? Optional.of((KvTable) getTableOrView(data.session, copy.group(1)))
        : Optional.empty();
  }

  /// Returns whether the stored rows can be reused: existing columns keep their encoding, and each
  /// new column has the same value in all old rows. Otherwise H2 copies every row, in this
  /// transaction.
  private boolean canReuseRows(KvTable source, List<Column> columns) {
    return !source.isPrimaryKeyDropped()
        && columns.stream()
            .allMatch(
                column ->
                    source.doesColumnExist(column.getName())
                        ? hasSameBytes(source.getColumn(column.getName()), column)
                        : isSameForAll(column));
  }

  private boolean hasSameBytes(Column old, Column column) {
    // Accept any type change during the dry run of an online schema change, which hides the rows
    // from H2 and validates or converts them later.
    boolean fits =
        engine.existingRows().isHidden()
            || ColumnTypeChange.of(CatalogExtractor.type(old), CatalogExtractor.type(column))
                instanceof ColumnTypeChange.Widening;
    return fits && !engine.isConverting() && old.isGenerated() == column.isGenerated();
  }

  private boolean isSameForAll(Column column) {
    if (engine.isConverting() || column.isIdentity() || column.isGeneratedAlways()) {
      return false;
    }
    Expression given = column.getEffectiveDefaultExpression();
    return given == null ? column.isNullable() : isStable(given);
  }

  /// Whether an expression depends at most on the transaction's time.
  private static boolean isStable(Expression value) {
    return value.isConstant()
        || value instanceof CurrentDateTimeValueFunction
        || ((value instanceof CastSpecification
                || value instanceof IntervalOperation
                || value instanceof TimeZoneOperation)
            && PlanTree.operands(value).stream().allMatch(KvSchema::isStable));
  }

  private TableStorageLayout inheritedLayout(KvTable source, List<Column> columns) {
    TableStorageLayout old = source.layout();
    int[] places = new int[columns.size()];
    Value[] added = new Value[places.length];
    int placesUsed = old.placesUsed();
    for (int i = 0; i < places.length; i++) {
      Column column = columns.get(i);
      if (source.doesColumnExist(column.getName())) {
        int before = source.getColumn(column.getName()).getColumnId();
        places[i] = old.places()[before];
        added[i] = retyped(old.added()[before], column);
      } else {
        places[i] = placesUsed;
        placesUsed++;
        added[i] = defaultOf(column);
      }
    }
    return new TableStorageLayout(
        old.number(),
        source.stamp(),
        places,
        placesUsed,
        source.indexes().numberLast(),
        added,
        false,
        Optional.of(source),
        old.placement());
  }

  /// Converts `added`, the column's value in rows written before the column existed, to the new
  /// type. Returns NULL if it does not fit. That is safe, because the online schema change fails if
  /// any row still has that value.
  private Value retyped(Value added, Column column) {
    try {
      return added.convertTo(column.getType(), engine.session());
    } catch (DbException unfit) {
      return ValueNull.INSTANCE;
    }
  }

  private Value defaultOf(Column column) {
    Expression given = column.getEffectiveDefaultExpression();
    Value value =
        given == null
            ? ValueNull.INSTANCE
            : TextCoercion.stored(
                given.getValue(engine.session()), column, column.getName(), engine.session());
    if (value.equals(ValueNull.INSTANCE) && !column.isNullable()) {
      throw DbException.get(ErrorCode.NULL_NOT_ALLOWED, column.getName());
    }
    return value;
  }
}
