package meridian.sql.engine.change;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.PartitionedRows;
import meridian.sql.engine.table.RowWriter;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.engine.table.Violations;
import meridian.sql.engine.tree.Partitions;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TriggerSource.Event;
import org.jspecify.annotations.Nullable;

/// Passes each change of a partitioned table to the partition that has the row, or should have it.
/// Only the statement triggers are those of the table itself.
final class PartitionedChanges implements RowChanges {
  private final KeyValueTable table;
  private final PartitionedRows rows;
  private final Storage storage;
  private final StorageContext context;
  private final AfterEvents after;
  private final TableChanges own;
  private final Map<Long, TableChanges> byLeaf = new HashMap<>();

  PartitionedChanges(
      KeyValueTable table, Storage storage, StorageContext context, AfterEvents after) {
    this.table = table;
    this.rows = new PartitionedRows(table);
    this.storage = storage;
    this.context = context;
    this.after = after;
    this.own = new TableChanges(table, storage, context, after);
  }

  private TableChanges of(Partitions.Relative leaf) {
    return byLeaf.computeIfAbsent(
        leaf.number(),
        _ -> new TableChanges(PartitionedRows.tableOf(leaf), storage, context, after));
  }

  private Partitions.Relative leafFor(@Nullable Object[] row) {
    var violations = new Violations(table.description(), context);
    if (!rows.partitions().admits(row, context)) {
      throw violations.outOfBounds(row);
    }
    return rows.partitions().route(row, context).orElseThrow(() -> violations.noPartition(row));
  }

  private @Nullable Object[] lifted(Partitions.Relative leaf, @Nullable Object[] row) {
    return leaf.convertBack(row, table.description().columns().size());
  }

  @Override
  public void begin(Event event, List<Integer> assigned) {
    own.begin(event, assigned);
  }

  @Override
  public void end(Event event, List<Integer> assigned) {
    own.end(event, assigned);
  }

  @Override
  public void readAhead(List<RowWriter.Proposal> proposals, RowWriter.Expectation expectation) {
    var groups = new LinkedHashMap<Partitions.Relative, List<RowWriter.Proposal>>();
    for (RowWriter.Proposal proposal : proposals) {
      try {
        Partitions.Relative leaf = leafFor(proposal.values());
        Optional<StoredRow> old =
            proposal
                .old()
                .map(rows::locate)
                .filter(found -> found.leaf().equals(leaf))
                .map(PartitionedRows.Located::row);
        groups
            .computeIfAbsent(leaf, _ -> new ArrayList<>())
            .add(new RowWriter.Proposal(old, leaf.convert(proposal.values())));
      } catch (SqlError invalid) {
        // The row fails when its turn comes.
      }
    }
    groups.forEach((leaf, group) -> of(leaf).readAhead(group, expectation));
  }

  @Override
  public Optional<@Nullable Object[]> prepareInsert(@Nullable Object[] values) {
    Partitions.Relative leaf = leafFor(values);
    return of(leaf).prepareRouted(leaf.convert(values)).map(row -> lifted(leaf, row));
  }

  @Override
  public Optional<StoredRow> conflicting(@Nullable Object[] complete, List<Integer> indexes) {
    Partitions.Relative leaf = leafFor(complete);
    TableDefinition definition = table.description().definition();
    TableDefinition partition = leaf.table().description().definition();
    List<Integer> copies =
        indexes.isEmpty()
            ? partition.indexes().stream()
                .filter(index -> index.isFilled() && index.kind() != IndexDefinition.Kind.PLAIN)
                .map(IndexDefinition::number)
                .toList()
            : indexes.stream()
                .map(
                    number ->
                        PartitionTree.copyOf(
                                definition, definition.index(number).orElseThrow(), partition)
                            .orElseThrow(
                                () ->
                                    SqlState.INVALID_COLUMN_REFERENCE.error(
                                        "partition \"%s\" lacks the unique index for ON CONFLICT",
                                        partition.name()))
                            .number())
                .toList();
    return of(leaf).conflicting(leaf.convert(complete), copies).map(row -> rows.lift(leaf, row));
  }

  @Override
  public StoredRow insert(@Nullable Object[] complete) {
    Partitions.Relative leaf = leafFor(complete);
    @Nullable Object[] row = leaf.convert(complete);
    boolean hasHiddenColumns = row.length > leaf.positions().size();
    return rows.lift(leaf, of(leaf).insert(hasHiddenColumns ? of(leaf).writer.complete(row) : row));
  }

  @Override
  public Optional<StoredRow> update(
      StoredRow old, @Nullable Object[] values, List<Integer> assigned) {
    return update(old, values, assigned, true);
  }

  @Override
  public Optional<StoredRow> updateInPlace(
      StoredRow old, @Nullable Object[] values, List<Integer> assigned) {
    return update(old, values, assigned, false);
  }

  private Optional<StoredRow> update(
      StoredRow old, @Nullable Object[] values, List<Integer> assigned, boolean mayMove) {
    PartitionedRows.Located found = rows.locate(old);
    Partitions.Relative leaf = found.leaf();
    List<Integer> columns = leaf.convert(assigned);
    return of(leaf)
        .prepareUpdate(found.row(), leaf.over(found.row().values(), values), columns)
        .flatMap(
            row -> {
              if (leaf.table().description().partitions().orElseThrow().admits(row, context)) {
                return Optional.of(
                    rows.lift(leaf, of(leaf).finishUpdate(found.row(), row, columns)));
              }
              if (!mayMove) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "invalid ON UPDATE specification: the row would move to another partition");
              }
              return move(old, found, lifted(leaf, row));
            });
  }

  /// A row that leaves its partition is deleted and inserted, and fires those triggers. For the
  /// foreign keys that reference the whole table, it is still updated.
  private Optional<StoredRow> move(
      StoredRow old, PartitionedRows.Located found, @Nullable Object[] values) {
    if (!rows.partitions().admits(values, context)) {
      throw new Violations(table.description(), context).outOfBounds(values);
    }
    if (!of(found.leaf()).moveOut(found.row(), table)) {
      return Optional.empty();
    }
    Optional<StoredRow> moved = prepareInsert(values).map(this::insert);
    own.queueForChildren(old, moved);
    return moved;
  }

  @Override
  public Optional<StoredRow> delete(StoredRow old) {
    PartitionedRows.Located found = rows.locate(old);
    return of(found.leaf()).delete(found.row()).map(_ -> old);
  }

  @Override
  public void lock(StoredRow row) {
    PartitionedRows.Located found = rows.locate(row);
    of(found.leaf()).lock(found.row());
  }

  @Override
  public Storage.Changer changerOf(StoredRow row) {
    PartitionedRows.Located found = rows.locate(row);
    return of(found.leaf()).changerOf(found.row());
  }

  @Override
  public StoredRow unchanged(StoredRow row) {
    PartitionedRows.Located found = rows.locate(row);
    var _ = of(found.leaf()).unchanged(found.row());
    return row;
  }

  @Override
  public @Nullable Object defaultOf(int position) {
    return own.defaultOf(position);
  }

  @Override
  public boolean hasBeforeTriggers() {
    return byLeaf.values().stream().anyMatch(TableChanges::hasBeforeTriggers);
  }
}
