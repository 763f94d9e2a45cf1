package meridian.sql.engine.table;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Lets a schema change read and complete the stored rows of a table, without firing its triggers.
/// Every method sees all earlier writes of the transaction.
public final class Backfill {
  private final KeyValueTable table;
  private final StorageContext context;
  private final Storage storage;
  private final TableReader reader;
  private @Nullable RowWriter writer;

  public Backfill(KeyValueTable table, StorageContext context) {
    this.table = table;
    this.context = context;
    this.storage = context.storage().latest(Storage.Purpose.CONTENTS);
    this.reader = new TableReader(table, storage, true);
  }

  /// Returns up to `limit` rows, part by part in the order of their keys, or none after the last
  /// one.
  ///
  /// @param from the least key to read, such as the successor of a [#key]; empty for the first row
  public List<StoredRow> page(Key from, int limit) {
    List<StoredRow> rows = reader.openAt(from).next(limit, table.format::decode);
    storage.countScanned(rows.size());
    return rows;
  }

  public void forEachPage(int limit, Consumer<List<StoredRow>> action) {
    for (List<StoredRow> page = page(Key.EMPTY, limit);
        !page.isEmpty();
        page = page(key(page.getLast()).next(), limit)) {
      context.checkCanceled();
      action.accept(page);
    }
  }

  public Key key(StoredRow row) {
    return table.rowKey(row.suffix());
  }

  /// Writes the entries of rows into an index, and fails with 23505 for a duplicate.
  public void enter(List<StoredRow> rows, int indexNumber) {
    table.secondary.stream()
        .filter(index -> index.number() == indexNumber)
        .forEach(index -> writer().fill(index, rows));
  }

  /// Writes rows again, with their generated columns computed.
  public void regenerate(List<StoredRow> rows) {
    rows.forEach(row -> writer().update(row, writer().completeStored(row.values())));
  }

  /// Adds rows, as when a table is copied. It computes their generated columns and checks them,
  /// except against foreign keys.
  public void insert(List<@Nullable Object[]> rows) {
    insert(
        rows,
        violation -> {
          throw violation;
        });
  }

  /// Like [#insert(List)], but it goes on to look for duplicates after a row has failed its checks.
  ///
  /// @param onViolation receives each such failure. The caller must undo the rows afterwards.
  public void insert(List<@Nullable Object[]> rows, Consumer<SqlError> onViolation) {
    writer()
        .readAhead(
            rows.stream().map(row -> new RowWriter.Proposal(Optional.empty(), row)).toList(),
            RowWriter.Expectation.FREE_RANGES,
            List.of());
    for (@Nullable Object[] row : rows) {
      @Nullable Object[] complete = row;
      try {
        complete = writer().completeStored(row);
      } catch (SqlError violation) {
        onViolation.accept(violation);
        if (table.rows.positions().stream().anyMatch(position -> row[position] == null)) {
          continue; // A NULL is no duplicate of another.
        }
      }
      writer().insert(complete);
    }
  }

  public void delete(StoredRow row) {
    writer().delete(row);
  }

  /// Checks a row against the NOT NULL and CHECK constraints.
  public void check(StoredRow row) {
    var _ = writer().completeStored(row.values());
  }

  /// Checks rows against a constraint that has [KeyDoubt]s.
  public void checkKey(ConstraintDefinition constraint, List<StoredRow> rows) {
    KeyDoubt.checkAll(KeyDoubt.ofStored(table, constraint, rows), context);
  }

  public void checkDomains(List<Integer> places, List<StoredRow> rows) {
    for (int position : table.description().positions(places)) {
      Type<Object> type = table.description().columns().get(position).field().type().erased();
      rows.forEach(row -> type.check(row.values()[position], context));
    }
  }

  public void checkForeignKey(ConstraintDefinition.ForeignKey definition, List<StoredRow> rows) {
    if (definition.options().matchesFully()) {
      checkKey(definition, rows);
    }
    var key = new ForeignKey(table, definition, context.catalog());
    ForeignKey.checkAll(
        rows.stream()
            .flatMap(row -> key.afterChildChange(Optional.empty(), row.values()).stream())
            .toList(),
        storage,
        context);
  }

  private RowWriter writer() {
    if (writer == null) {
      writer = new RowWriter(table, storage, context);
    }
    return writer;
  }
}
