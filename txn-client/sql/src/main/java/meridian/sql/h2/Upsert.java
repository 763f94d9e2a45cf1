package meridian.sql.h2;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.h2.internals.PassThroughException;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Write;
import org.h2.api.ErrorCode;
import org.h2.command.dml.DataChangeStatement;
import org.h2.constraint.ConstraintUnique;
import org.h2.expression.Parameter;
import org.h2.index.Index;
import org.h2.message.DbException;
import org.h2.result.ResultTarget;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.table.DataChangeDeltaTable.ResultOption;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// The writes of `INSERT ... ON CONFLICT`: each proposed row is inserted, skipped, or turned into
/// an UPDATE of the row that it conflicts with.
final class Upsert extends WriteStrategy {
  private final Engine engine;
  private final KvTable target;

  /// The unique indexes whose conflicts the ON CONFLICT clause handles.
  private final List<KvIndex> arbiters;

  private final Optional<H2Text> update;

  /// The keys, in the conflict target's unique index, of the rows that this run has inserted or
  /// updated.
  private final Set<Key> written = new HashSet<>();

  private IntFunction<Value> parameters = number -> ValueNull.INSTANCE;
  private final Optional<DataChangeStatement> prepared;

  /// Whether H2 inserts rows as its query returns them. It then fails on a duplicate key.
  private final boolean isDirect;

  private Optional<Row> skipped = Optional.empty();

  Upsert(Engine engine, Write.OnConflict conflict, boolean isDirect) throws SQLException {
    this.engine = engine;
    this.isDirect = isDirect;
    this.target =
        engine
            .table(conflict.table())
            .orElseThrow(() -> new SQLException(conflict.table() + " is not a table", "42809"));
    Optional<String> constraint = conflict.constraint();
    if (constraint.isPresent()
        && engine.catalog().get(target.layout().number()) instanceof TableDefinition table) {
      constraint = ConstraintNames.stored(table, constraint.get()).or(conflict::constraint);
    }
    this.arbiters =
        conflict.expressions().isPresent()
            ? inferred(
                target,
                new IndexTerms(
                    target,
                    IndexTerms.stored(target, conflict.expressions().get(), engine.searchPath())))
            : arbiters(target, conflict.columns(), constraint);
    this.update = conflict.update().map(byKey -> byKey.apply(identifyingColumns()));
    this.prepared = update.map(text -> (DataChangeStatement) target.session().prepare(text.sql()));
  }

  /// The columns by which the UPDATE finds the conflicting row.
  private List<String> identifyingColumns() {
    Stream<Index> indexes =
        arbiters.getFirst().terms().isPresent() && target.findPrimaryKey() != null
            ? Stream.of(target.findPrimaryKey())
            : arbiters.stream().map(Index.class::cast);
    return indexes
        .flatMap(index -> Arrays.stream(index.getColumns()))
        .map(Column::getName)
        .distinct()
        .toList();
  }

  /// Finds the indexes for a target with expressions or a WHERE clause. An index of all rows makes
  /// the partial ones redundant.
  private static List<KvIndex> inferred(KvTable table, IndexTerms target) throws SQLException {
    List<KvIndex> matching =
        table.namedIndexes().stream()
            .filter(index -> index.getIndexType().isUnique() && index.isFilled())
            .filter(
                index ->
                    index
                        .terms()
                        .map(terms -> terms.isInferredBy(target))
                        .orElseGet(() -> target.plainKeys().equals(Set.of(index.getColumns()))))
            .toList();
    if (matching.isEmpty()) {
      throw new SQLException(
          "ON CONFLICT %s matches no unique index of %s: repeat the index's keys and WHERE clause"
              .formatted(target.definition().source(), table.getName()),
          "42P10");
    }
    List<KvIndex> plain = matching.stream().filter(index -> index.terms().isEmpty()).toList();
    return plain.isEmpty() ? matching : plain;
  }

  private static List<KvIndex> arbiters(
      KvTable table, List<String> names, Optional<String> constraint) throws SQLException {
    Set<Column> columns =
        constraint.isPresent()
            ? columnsOf(table, constraint.get())
            : names.stream().map(table::getColumn).collect(Collectors.toSet());
    List<KvIndex> unique =
        table.namedIndexes().stream()
            .filter(index -> index.getIndexType().isUnique() && index.isFilled())
            .filter(
                index ->
                    columns.isEmpty()
                        || (index.terms().isEmpty() && columns.equals(Set.of(index.getColumns()))))
            .toList();
    if (unique.isEmpty() && !columns.isEmpty()) {
      throw new SQLException(
          "ON CONFLICT (%s) matches no primary key or unique index of %s: create one, or use MERGE"
              .formatted(String.join(", ", names), table.getName()),
          "42P10");
    }
    return unique;
  }

  private static Set<Column> columnsOf(KvTable table, String constraint) throws SQLException {
    for (var one : table.getConstraints()) {
      if (one instanceof ConstraintUnique && one.getName().equalsIgnoreCase(constraint)) {
        return one.getReferencedColumns(table);
      }
    }
    throw new SQLException(
        "table %s has no unique constraint %s".formatted(table.getName(), constraint), "42704");
  }

  @Override
  void begin(IntFunction<Value> values) {
    parameters = values;
    written.clear();
  }

  @Override
  void add(KvTable table, Row row) {
    for (KvIndex index : arbiters) {
      if (index.isUniqueFor(row) && table.isTaken(index, entry(index, row))) {
        if (update.isEmpty() || !update(index, row)) {
          if (!isDirect) {
            throw DbException.get(ErrorCode.DUPLICATE_KEY_1, ""); // H2 skips the row
          }
          engine.triggers().skip(row.getValueList());
        }
        skipped = Optional.of(row);
        return;
      }
    }
    failOnDuplicate(() -> table.writer().add(row));
    remember(row);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // another row may have the same values
  boolean hasSkipped(@Nullable Row row) {
    return skipped.isPresent() && skipped.get() == row;
  }

  /// Updates the conflicting row, and copies its new values into `proposed` for RETURNING.
  ///
  /// @return whether the WHERE condition allowed the update
  private boolean update(KvIndex index, Row proposed) {
    if (written.contains(entry(index, proposed))) {
      throw DbException.fromUser(
          "21000",
          "ON CONFLICT DO UPDATE would change a row of %s twice: remove the duplicates from the statement"
              .formatted(target.getName()));
    }
    H2Text text = update.orElseThrow();
    Optional<Row> sameKey =
        index.terms().isEmpty() ? Optional.of(proposed) : storedRow(index, entry(index, proposed));
    if (sameKey.isEmpty()) {
      return false; // this run's reads are speculative or outdated, so it will be repeated
    }
    int width = proposed.getColumnCount();
    IntFunction<Value> values =
        n ->
            n > 0
                ? parameters.apply(n)
                : -n <= width ? proposed.getValue(-1 - n) : sameKey.get().getValue(-1 - n - width);
    DataChangeStatement statement = prepared.orElseThrow();
    engine.corrections().apply(statement);
    for (Parameter parameter : statement.getParameters()) {
      parameter.setValue(values.apply(text.parameters().get(parameter.getIndex())));
    }
    var changed = new ChangedRow();
    // A trigger may have written the conflicting row.
    target.beforeImages().revealWrittenWithin(() -> rowKeys(index, entry(index, proposed)));
    int before = engine.triggers().rowsSkipped();
    failOnDuplicate(() -> statement.update(changed, ResultOption.FINAL));
    if (engine.triggers().rowsSkipped() > before) {
      changed.row = changed.row.filter(row -> !engine.triggers().takeSkipped(row));
    }
    changed.row.ifPresent(
        row -> {
          System.arraycopy(row, 0, proposed.getValueList(), 0, row.length);
          remember(proposed);
        });
    if (changed.row.isEmpty()) {
      // The WHERE condition has rejected the row, but its holder may be about to change that.
      List<Key> rows = rowKeys(index, entry(index, proposed));
      target.footprint().ifPresent(run -> run.changedRows.addAll(rows));
    }
    return changed.row.isPresent();
  }

  private Optional<Row> storedRow(KvIndex index, Key entry) {
    return target.run().getAll(rowKeys(index, entry), false).stream()
        .findFirst()
        .map(found -> target.format().decode(found.value()));
  }

  /// Returns the key of the row that has an entry, if any.
  private List<Key> rowKeys(KvIndex index, Key entry) {
    return target.run().getAll(List.of(entry), false).stream()
        .map(found -> index.isRows() ? entry : target.format().key(found.value().unsafeBytes()))
        .toList();
  }

  private void remember(Row row) {
    for (KvIndex index : arbiters) {
      if (update.isPresent() && index.isUniqueFor(row)) {
        written.add(entry(index, row));
      }
    }
  }

  /// Returns a row's key in a unique index. That key does not depend on the row's primary key, so
  /// none is passed.
  private static Key entry(KvIndex index, Row row) {
    return index.entry(row, new byte[0]);
  }

  /// Runs a write, and makes a duplicate key fail the statement. H2 would skip every duplicate,
  /// even outside the target of ON CONFLICT.
  private static void failOnDuplicate(Runnable write) {
    try {
      write.run();
    } catch (DbException failed) {
      throw failed.getErrorCode() == ErrorCode.DUPLICATE_KEY_1
          ? new PassThroughException(failed)
          : failed;
    }
  }

  /// Receives the row that an UPDATE by a unique key has changed.
  private static final class ChangedRow implements ResultTarget {
    private Optional<Value[]> row = Optional.empty();

    @Override
    public void addRow(Value... values) {
      row = Optional.of(values);
    }

    @Override
    public long getRowCount() {
      return row.isPresent() ? 1 : 0;
    }

    @Override
    public void limitsWereApplied() {}
  }
}
