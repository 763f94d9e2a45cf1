package meridian.sql.engine.dump;

import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.client.Snapshot;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.table.SnapshotRows;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.upgrade.kept.FormerJson;
import meridian.sql.syntax.Identifiers;
import org.jspecify.annotations.Nullable;

/// Writes the rows of a table as INSERT statements. Each fits into a transaction, so any client can
/// restore a table of any size.
final class Inserts {
  private static final int ROWS_MAX = 1_000;
  private static final int CHARS_MAX = 500_000;

  private final TableDescription table;
  private final List<Integer> positions;
  private final String head;
  private final boolean keepsJson;
  private final Consumer<String> statements;
  private final StringBuilder pending = new StringBuilder();
  private int rows;

  Inserts(BoundCatalog catalog, TableDefinition definition, Consumer<String> statements) {
    this.table = catalog.description(definition);
    this.statements = statements;
    this.keepsJson = FormerJson.isUsedBy(definition);
    List<ColumnDefinition> columns = definition.visibleColumns();
    this.positions =
        IntStream.range(0, columns.size())
            .filter(i -> !new TablePrinter(catalog, definition).isComputed(columns.get(i)))
            .boxed()
            .toList();
    String names =
        positions.stream()
            .map(i -> Identifiers.quoteIdent(columns.get(i).name()))
            .collect(Collectors.joining(", "));
    boolean overrides =
        columns.stream()
            .anyMatch(
                one -> one.filling() instanceof Filling.Identity identity && identity.isAlways());
    this.head =
        "INSERT INTO "
            + catalog.printer().name(definition)
            + (positions.isEmpty()
                ? " DEFAULT VALUES"
                : " (" + names + ")" + (overrides ? " OVERRIDING SYSTEM VALUE" : "") + " VALUES");
  }

  void write(Snapshot snapshot) {
    new SnapshotRows(snapshot, table).forEach(positions, this::add);
    flush();
  }

  private void add(@Nullable Object[] row) {
    if (positions.isEmpty()) {
      statements.accept(head);
      return;
    }
    var values = new StringJoiner(", ", rows == 0 ? "\n(" : ",\n(", ")");
    for (int i = 0; i < row.length; i++) {
      Type<?> type = table.columns().get(positions.get(i)).field().type();
      values.add(keepsJson ? Literals.keepingJson(row[i], type) : Literals.of(row[i], type));
    }
    pending.append(values);
    if (++rows == ROWS_MAX || pending.length() > CHARS_MAX) {
      flush();
    }
  }

  private void flush() {
    if (rows > 0) {
      statements.accept(head + pending);
      pending.setLength(0);
      rows = 0;
    }
  }
}
