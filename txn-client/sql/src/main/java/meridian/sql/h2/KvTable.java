package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.correct.TextCoercion;
import meridian.sql.stats.TableStatistics;
import meridian.sql.syntax.TriggerSource.Event;
import org.h2.api.ErrorCode;
import org.h2.command.ddl.CreateTableData;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintReferential;
import org.h2.constraint.ConstraintUnique;
import org.h2.engine.DbObject;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.result.LocalResult;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.PlanItem;
import org.h2.table.TableBase;
import org.h2.table.TableFilter;
import org.h2.table.TableType;
import org.jspecify.annotations.Nullable;

/// An H2 table whose rows are key-value pairs in the store.
///
/// [RowFormat] encodes the rows, [RowWriter] changes them, and [TableIndexes] manages the indexes.
public final class KvTable extends TableBase {
  private final Engine engine;
  private boolean isListingDependencies;
  private final TableStorageLayout layout;

  /// The run that created the table, if any. Until it ends, no other transaction can have written
  /// to the table.
  private final Optional<StatementRun> creatingRun;

  private final RowFormat format;
  private final RowWriter writer;
  private final TableCopies copies;
  private final TableIndexes indexes;
  private final TableTriggers ownTriggers;

  /// Whether a scan has needed more than one page.
  private boolean hasManyRows;

  /// The catalog version of the table's definition, which must match the version recorded in the
  /// store.
  private long stamp;

  /// Whether ALTER TABLE is replacing this table with a copy that reuses its stored rows.
  private boolean isHidden;

  KvTable(CreateTableData data, Engine engine, TableStorageLayout layout) {
    super(data);
    this.engine = engine;
    this.layout = layout;
    this.stamp = layout.stamp();
    this.creatingRun = layout.isNew() ? engine.run() : Optional.empty();
    this.format = new RowFormat(this, layout);
    this.copies = new TableCopies(this, engine, layout.keys());
    this.writer = new RowWriter(this, format, engine);
    this.ownTriggers = new TableTriggers(this, engine);
    this.indexes = new TableIndexes(this, engine, layout);
  }

  // --- components ---

  Engine engine() {
    return engine;
  }

  public TableStorageLayout layout() {
    return layout;
  }

  public long stamp() {
    return stamp;
  }

  void setStamp(long version) {
    stamp = version;
  }

  /// Returns a column's position in the stored row.
  int place(Column column) {
    return layout.places()[column.getColumnId()];
  }

  public Optional<Column> columnAt(int place) {
    return Arrays.stream(getColumns()).filter(column -> place(column) == place).findFirst();
  }

  public Optional<KvIndex> index(int number) {
    return namedIndexes().stream().filter(index -> index.number() == number).findFirst();
  }

  public RowFormat format() {
    return format;
  }

  TableTriggers triggers() {
    return ownTriggers;
  }

  public TableCopies copies() {
    return copies;
  }

  RowWriter writer() {
    return writer;
  }

  TableStatistics statistics() {
    return engine.statistics().map(all -> all.of(layout.keys())).orElse(TableStatistics.UNKNOWN);
  }

  TableStatistics cachedStatistics() {
    return engine
        .statistics()
        .map(all -> all.cached(layout.number()))
        .orElse(TableStatistics.UNKNOWN);
  }

  /// Notes how many rows a scan has found so far, and whether the table has no others.
  void observe(long rows, boolean isAll) {
    if (isAll || rows >= Limits.PAGE_ROWS_MAX) {
      hasManyRows = rows >= Limits.PAGE_ROWS_MAX;
      engine.statistics().ifPresent(all -> all.observe(layout.keys(), rows, isAll));
    }
  }

  TableIndexes indexes() {
    return indexes;
  }

  KvIndex scan() {
    return indexes.scan();
  }

  public List<KvIndex> namedIndexes() {
    return indexes.named();
  }

  public Optional<KvIndex> primary() {
    return indexes.primary();
  }

  /// Whether the primary key by which its rows are stored has been dropped.
  boolean isPrimaryKeyDropped() {
    return primary().isPresent() && !hasPrimaryKey();
  }

  /// Returns whether a PRIMARY KEY constraint exists. Its index does not show that, since another
  /// constraint may have inherited it.
  boolean hasPrimaryKey() {
    for (Constraint constraint : getConstraints()) {
      if (constraint.getConstraintType() == Constraint.Type.PRIMARY_KEY) {
        return true;
      }
    }
    return false;
  }

  /// Returns the name of a UNIQUE or PRIMARY KEY constraint that an index enforces.
  Optional<String> keyOf(KvIndex index) {
    for (Constraint constraint : getConstraints()) {
      if (constraint instanceof ConstraintUnique && constraint.usesIndex(index)) {
        return Optional.of(constraint.getName());
      }
    }
    return Optional.empty();
  }

  /// Describes a unique index for error messages, by its constraint if it has one. Names that H2
  /// generated are omitted, since they mean nothing to the user.
  String nameOf(KvIndex index) {
    String kind = index.getIndexType().isPrimaryKey() ? "primary key" : "unique constraint";
    return keyOf(index)
        .map(name -> name.matches("CONSTRAINT_\\p{XDigit}+(_\\d+)?") ? kind : kind + " " + name)
        .orElse(index.getName());
  }

  boolean hasManyRows() {
    return hasManyRows;
  }

  // --- the current statement ---

  StatementRun run() {
    // There is no run if another statement has closed this streamed result.
    return engine.run().orElseThrow(() -> DbException.get(ErrorCode.OBJECT_CLOSED));
  }

  /// Returns the current run's footprint, if its statement locks rows.
  Optional<RunFootprint> footprint() {
    return engine.rowLocks().map(RowLocks::footprint);
  }

  int firstPageRows() {
    return engine.rowLocks().map(RowLocks::firstPageRows).orElse(Limits.PAGE_ROWS_MAX);
  }

  /// Whether changes of this table check and cascade along foreign keys at once.
  boolean checksForeignKeys() {
    return engine.checksForeignKeys(layout.number());
  }

  BeforeImages beforeImages() {
    return engine.beforeImages();
  }

  RowOrder order() {
    return engine.order();
  }

  /// Notes the present value of a key that is about to be written.
  void willWrite(Key key, Supplier<Optional<Value>> value) {
    order().write(this, key);
    beforeImages().record(key, value);
  }

  /// Returns whether the table appears empty, because a copy is taking over its rows.
  boolean isHidden() {
    return isHidden;
  }

  /// Returns whether the current run created the table, so that no other transaction can have
  /// written to it.
  boolean isNew() {
    return creatingRun.isPresent() && creatingRun.equals(engine.run());
  }

  /// Returns whether a key exists. Optimized for keys that are expected to be absent.
  boolean isTaken(KvIndex index, Key key) {
    if (order().isNested()) {
      order().read(this, KeyRange.point(key), false);
    }
    return isNew() ? !run().own(Wanted.key(key)).rows().isEmpty() : run().isTaken(index, key);
  }

  /// Hides the rows from H2, so that a copy of the table can reuse them in place.
  void hide() {
    isHidden = true;
  }

  public SessionLocal session() {
    return engine.session();
  }

  /// Called for every table that a statement uses, before it is read.
  @Override
  public boolean lock(SessionLocal session, int lockType) {
    engine.corrections().check();
    boolean isMadeKnown = engine.run().isEmpty(); // loading the catalog needs no version check
    if (!isMadeKnown && !isHidden && !isNew()) {
      useDefinition();
      checkContents(lockType);
      if (lockType != READ_LOCK) {
        footprint().ifPresent(run -> run.addTarget(this));
        if (engine.routines().isNested()) {
          engine.corrections().pieces().ifPresent(pieces -> pieces.refuseChangeOf(this));
        }
      } else {
        footprint().ifPresent(run -> run.addQuery(this));
      }
    }
    return false;
  }

  private void checkContents(int lockType) {
    if (engine.catalog().definitions().get(layout.number()) instanceof TableDefinition table
        && table.isMaterializedView()) {
      if (lockType != READ_LOCK && !engine.isDefining()) {
        throw DbException.fromUser(
            "42809",
            "cannot change materialized view " + getName() + ": use REFRESH MATERIALIZED VIEW");
      }
      if (lockType == READ_LOCK && table.contents() == TableDefinition.Contents.UNPOPULATED) {
        throw DbException.fromUser(
            "55000",
            "materialized view "
                + getName()
                + " has not been populated: use REFRESH MATERIALIZED VIEW");
      }
    }
  }

  /// Makes the current run check that the table's definition is the stored one.
  void useDefinition() {
    if (!isNew()) {
      run().use(copies.stamp(), stamp);
      copies.useValues();
    }
  }

  // --- rows ---

  @Override
  public void addRow(SessionLocal session, Row row) {
    engine.writes().add(this, row);
    engine.countRow();
  }

  @Override
  public void removeRow(SessionLocal session, Row row) {
    if (!ownTriggers.precede(Event.DELETE)) {
      engine.writes().remove(this, row);
    }
  }

  @Override
  public void updateRow(SessionLocal session, Row oldRow, Row newRow) {
    newRow.setKey(oldRow.getKey());
    replace(List.of(new RowWriter.Update(oldRow, newRow)), () -> {});
  }

  @Override
  public void updateRows(SessionLocal session, LocalResult rows, Runnable cancellationCheck) {
    var updates = new ArrayList<RowWriter.Update>();
    for (rows.reset(); rows.next(); ) {
      Row old = rows.currentRowForTable();
      rows.next();
      updates.add(new RowWriter.Update(old, rows.currentRowForTable()));
    }
    replace(updates, cancellationCheck);
  }

  private void replace(List<RowWriter.Update> updates, Runnable cancellationCheck) {
    if (!ownTriggers.precede(Event.UPDATE)) {
      engine.writes().replace(this, updates, cancellationCheck);
    }
  }

  @Override
  public void convertInsertRow(SessionLocal session, Row row, @Nullable Boolean overridingSystem) {
    order().received();
    engine.copy().ifPresent(CopyProgress::beginRow);
    TextCoercion.convert(getColumns(), row, session, engine.hasPostgresDefaults());
    engine.declaredTypes().prepare(this, row);
    engine.sequences().supply(getColumns(), row);
    ownTriggers.convert(Event.INSERT, () -> super.convertInsertRow(session, row, overridingSystem));
    TextCoercion.convertGuards(getColumns(), row, session);
    checkDeclaredTypes(row);
  }

  @Override
  public void convertUpdateRow(SessionLocal session, Row row, boolean fromTrigger) {
    TextCoercion.convert(getColumns(), row, session, engine.hasPostgresDefaults());
    engine.declaredTypes().prepare(this, row);
    if (fromTrigger) {
      super.convertUpdateRow(session, row, true);
    } else {
      ownTriggers.convert(Event.UPDATE, () -> super.convertUpdateRow(session, row, false));
    }
    TextCoercion.convertGuards(getColumns(), row, session);
    checkDeclaredTypes(row);
  }

  public void checkDeclaredTypes(Row row) {
    engine.declaredTypes().check(this, row);
  }

  @Override
  public void fire(SessionLocal session, int type, boolean beforeAction) {
    if (!beforeAction) {
      engine.writes().finish();
    }
  }

  @Override
  public boolean fireRow() {
    return super.fireRow() || ownTriggers.exist() || ownTriggers.callsVolatileFunction();
  }

  @Override
  public boolean fireBeforeRow(SessionLocal session, @Nullable Row oldRow, @Nullable Row newRow) {
    return ownTriggers.beforeRow(
        oldRow, newRow, () -> super.fireBeforeRow(session, oldRow, newRow));
  }

  @Override
  public long truncate(SessionLocal session) {
    footprint().ifPresent(run -> run.isIncomplete = true);
    ReferencingRowChecks.checkEmpty(this);
    if (ownTriggers.existFor(Event.DELETE)) {
      // Without such triggers, TRUNCATE does no more than the DELETE that its user may run.
      run().delete(SqlKeyLayout.truncationGuard(engine.databaseId()));
    }
    return writer.removeAll();
  }

  @Override
  public Row lockRow(SessionLocal session, Row row, int timeoutMillis) {
    return row; // RowLocks locks rows between runs
  }

  @Override
  public void fireAfterRow(
      SessionLocal session, @Nullable Row oldRow, @Nullable Row newRow, boolean rollback) {
    if (engine.writes().hasSkipped(newRow)) {
      return;
    }
    ownTriggers.afterRow(oldRow, newRow);
    for (Constraint constraint : getConstraints()) {
      if (!constraint.isBefore()) {
        Runnable check =
            () -> {
              if (constraint instanceof ConstraintReferential key
                  && (!checksForeignKeys() || engine.deferred().isDeferred(key))) {
                Violation.of(this, key, oldRow, newRow).forEach(engine.deferred()::add);
              } else {
                MixedTypeForeignKeys.checkRow(this, constraint, oldRow, newRow);
              }
              if (oldRow != null && checksForeignKeys()) {
                ReferencingRowChecks.checkDefaults(this, constraint, newRow == null);
              }
            };
        engine.writes().afterRow(() -> beforeImages().withCurrentState(() -> run().check(check)));
      }
    }
  }

  // --- indexes ---

  @Override
  public Index addIndex(
      SessionLocal session,
      String indexName,
      int indexId,
      IndexColumn[] cols,
      int uniqueColumnCount,
      IndexType indexType,
      boolean create,
      @Nullable String indexComment) {
    return indexes.add(session, indexName, indexId, cols, uniqueColumnCount, indexType);
  }

  /// Registers an index without writing any entries.
  void adopt(SessionLocal session, KvIndex index) {
    database.addSchemaObject(session, index);
    indexes.adopt(index);
    setModified();
  }

  @Override
  public void removeIndex(Index index) {
    super.removeIndex(index);
    indexes.remove(index);
  }

  @Override
  public Index getScanIndex(SessionLocal session) {
    return scan();
  }

  @Override
  public List<Index> getIndexes() {
    return indexes.readable();
  }

  @Override
  public PlanItem getBestPlanItem(
      SessionLocal session,
      int @Nullable [] masks,
      TableFilter[] filters,
      int filter,
      @Nullable SortOrder sortOrder,
      AllColumnsForPlan allColumnsSet,
      boolean isSelectCommand) {
    // There are no masks if a condition is always false.
    PlanItem best =
        masks == null ? AccessPlanner.item(scan(), 1) : engine.planner().plan(filters, filter);
    if (masks != null && filter == 0 && best.getIndex().equals(scan())) {
      IndexConditions.keepScan(filters[0], best, engine);
    }
    return best;
  }

  // --- table properties for H2 ---

  @Override
  public int getMainIndexColumn() {
    return primary()
        .map(index -> getMainIndexColumn(index.getIndexType(), index.getIndexColumns()))
        .orElse(SearchRow.ROWID_INDEX);
  }

  /// H2 reuses a cached query result as long as this ID is unchanged.
  @Override
  public long getMaxDataModificationId() {
    return engine.executionId();
  }

  /// Adds this table's dependencies, except for other tables. A view on this table depends on its
  /// rows, but not on the tables that its foreign keys reference.
  @Override
  @SuppressWarnings("NonApiType") // H2's signature requires a HashSet.
  public void addDependencies(HashSet<DbObject> dependencies) {
    if (isListingDependencies) {
      return; // an expression of this table references the table itself
    }
    if (engine.run().isPresent() && !engine.isDefining()) {
      dependencies.add(this); // H2 asks at each execution, only to find its own kind of tables
      return;
    }
    var all = new HashSet<DbObject>();
    isListingDependencies = true;
    try {
      super.addDependencies(all);
    } finally {
      isListingDependencies = false;
    }
    all.removeIf(one -> one instanceof KvTable other && !other.equals(this));
    dependencies.addAll(all);
  }

  @Override
  public void removeChildrenAndResources(SessionLocal session) {
    super.removeChildrenAndResources(session);
    for (KvIndex index : namedIndexes()) {
      database.removeSchemaObject(session, index);
    }
    indexes.clear();
    invalidate();
  }

  @Override
  public void close(SessionLocal session) {}

  @Override
  public void checkSupportAlter() {}

  @Override
  public TableType getTableType() {
    return TableType.TABLE;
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
  public boolean canDrop() {
    return true;
  }

  @Override
  public boolean canTruncate() {
    return true;
  }

  @Override
  public long getRowCount(SessionLocal session) {
    return cachedStatistics().rows();
  }

  @Override
  public long getRowCountApproximation(SessionLocal session) {
    return cachedStatistics().rows();
  }
}
