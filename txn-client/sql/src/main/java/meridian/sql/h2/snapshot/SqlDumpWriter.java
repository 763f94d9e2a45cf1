package meridian.sql.h2.snapshot;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Snapshot;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.h2.Engine;
import meridian.sql.h2.KvTable;
import meridian.sql.syntax.StatementText;
import meridian.txn.Entry;
import org.h2.engine.SessionLocal;
import org.h2.result.Row;
import org.h2.schema.Schema;
import org.h2.table.Column;
import org.h2.table.TableView;
import org.h2.util.HasSQL;
import org.h2.value.Value;
import org.h2.value.ValueArray;

/// Writes the SQL statements that recreate a snapshot's tables and rows: first the tables, then the
/// rows, then indexes, views and the remaining constraints. It holds one page at a time, so tables
/// may be of any size.
public final class SqlDumpWriter {
  private static final int ROWS_PER_STATEMENT = 1_000;

  /// The size at which an INSERT statement ends. Each statement is restored as one transaction,
  /// which must write less than 10 MiB.
  private static final int CHARS_PER_STATEMENT = 1_000_000;

  /// A definition with one of the forms in which the binder guards an operation.
  private static final Pattern GUARDED =
      Pattern.compile(
          "(CREATE|ALTER) (TABLE|(FORCE |MATERIALIZED )?VIEW) .*\\b(CASE |COALESCE\\()",
          Pattern.DOTALL);

  private final Engine engine;
  private final Catalog catalog;
  private final Snapshot then;
  private final PrintWriter out;
  private final SchemaPrinter text;
  private final RoutineCatalog routines;

  /// @param engine an engine loaded with the snapshot's catalog
  public SqlDumpWriter(Engine engine, Snapshot then, PrintWriter out) {
    this.engine = engine;
    this.catalog = engine.catalog();
    this.then = then;
    this.out = out;
    this.text = new SchemaPrinter(catalog);
    this.routines = new RoutineCatalog(catalog);
  }

  /// Writes all sequences, tables and views.
  public void all() throws SQLException {
    text.createAuxiliaries().forEach(this::statement);
    List<TableDefinition> tables =
        catalog.all(TableDefinition.class).stream()
            .filter(table -> !MaterializedViews.hasQuery(catalog, table))
            .toList();
    List<Definition.Sequence> sequences =
        catalog.all(Definition.Sequence.class).stream().filter(one -> !one.isOfColumn()).toList();
    sequences.forEach(sequence -> text.create(sequence).forEach(this::statement));
    tables.forEach(this::createTable);
    tables.forEach(table -> text.ownSequences(table).forEach(this::statement));
    for (TableDefinition table : tables) {
      rows(table);
    }
    tables.forEach(table -> text.createIndexes(table).forEach(this::statement));
    var written = new TreeSet<Long>();
    catalog.all(ViewDefinition.class).forEach(view -> view(view, written));
    tables.forEach(table -> text.completeTable(table).forEach(this::statement));
    tables.forEach(table -> routines.createTriggers(table).forEach(this::statement));
    for (Definition.Unknown unknown : catalog.all(Definition.Unknown.class)) {
      text.create(unknown).forEach(out::println);
    }
    sequences.forEach(one -> restart(one, "ALTER SEQUENCE " + SchemaPrinter.name(one.name())));
    tables.forEach(this::confirm);
  }

  /// Writes one table with its rows and indexes.
  public void one(TableDefinition table) throws SQLException {
    List<Definition.UserType> types = catalog.typesOf(table);
    Stream.concat(Stream.of(table.name()), types.stream().map(Definition.UserType::name))
        .flatMap(
            name ->
                catalog.find(Definition.Schema.class, catalog.qualified(name).schema()).stream())
        .distinct()
        .forEach(schema -> statement(SchemaPrinter.create(schema)));
    types.forEach(type -> statement(SchemaPrinter.create(type)));
    text.createTablespaces(table).forEach(this::statement);
    if (!routines.triggersOf(table.name()).isEmpty()
        || table.expressions().anyMatch(sql -> sql.contains(RoutineCatalog.CALL))) {
      routines.createFunctions().forEach(this::statement);
    }
    createTable(table);
    rows(table);
    routines.createTriggers(table).forEach(this::statement);
    text.createIndexes(table).forEach(this::statement);
    text.completeTable(table).forEach(this::statement);
    confirm(table);
  }

  /// Fails if a shard of a table was rebuilt after it was read. The dump could then have part of a
  /// lost transaction (rule N14).
  private void confirm(TableDefinition table) {
    table.keys().all().forEach(then::confirm);
  }

  /// Writes a view after the views that it reads, which may have been created later.
  private void view(ViewDefinition view, Set<Long> written) {
    if (written.add(view.number())) {
      catalog.viewsReadBy(view).forEach(read -> view(read, written));
      for (ViewDefinition other : catalog.all(ViewDefinition.class)) {
        if (MaterializedViews.owner(catalog, other)
            .filter(table -> view.tables().contains(table.number()))
            .isPresent()) {
          view(other, written);
        }
      }
      MaterializedViews.owner(catalog, view)
          .ifPresent(table -> text.create(table).forEach(this::statement));
      // A view's dependencies may have been dropped, or may not exist yet.
      String create = isValid(view) ? "CREATE VIEW" : "CREATE FORCE VIEW";
      text.create(view).forEach(sql -> statement(sql.replaceFirst("^CREATE VIEW", create)));
    }
  }

  private boolean isValid(ViewDefinition view) {
    SessionLocal session = engine.session();
    Schema schema = engine.database().getSchema(Engine.SCHEMA);
    return schema.findTableOrView(session, view.name()) instanceof TableView made
        && !made.isInvalid();
  }

  private void statement(String sql) {
    out.println(sql + (GUARDED.matcher(sql).lookingAt() ? StatementText.STORED_MARK : "") + ";");
  }

  private void createTable(TableDefinition table) {
    statement(text.createTable(table, false));
    text.comments(table).forEach(this::statement);
    text.unfinished(table).forEach(out::println);
  }

  /// Writes the statement that restarts a sequence after the values already allocated.
  private void restart(Definition.Sequence sequence, String alter) {
    long given =
        then.get(SqlKeyLayout.counter(sequence.number()))
            .map(value -> value.asNumber().orElse(0))
            .orElse(0L);
    if (given > 0) {
      BigInteger next =
          BigInteger.valueOf(given)
              .min(sequence.count())
              .multiply(BigInteger.valueOf(sequence.step()))
              .add(BigInteger.valueOf(sequence.first()));
      statement(alter + " RESTART WITH " + next);
    }
  }

  private void rows(TableDefinition definition) throws SQLException {
    KvTable table = engine.table(definition.name()).orElseThrow();
    List<Column> columns =
        Arrays.stream(table.getColumns()).filter(column -> !column.isGenerated()).toList();
    boolean isForced =
        columns.stream().anyMatch(column -> column.isIdentity() && column.isGeneratedAlways());
    String insert =
        "INSERT INTO %s(%s)%s VALUES"
            .formatted(
                SchemaPrinter.name(table.getName()),
                columns.stream()
                    .map(column -> SchemaPrinter.name(column.getName()))
                    .collect(Collectors.joining(", ")),
                isForced ? " OVERRIDING SYSTEM VALUE" : "");
    var rows = new ArrayList<String>();
    long chars = 0;
    for (List<Entry> page : TablePages.ofRows(then, table)) {
      for (Entry entry : page) {
        String row = row(table.format().decode(entry.value()), columns);
        rows.add(row);
        chars += row.length();
        if (rows.size() == ROWS_PER_STATEMENT || chars > CHARS_PER_STATEMENT) {
          insert(insert, rows);
          chars = 0;
        }
      }
      if (out.checkError()) {
        throw new SQLException("the output cannot be written", "58030");
      }
    }
    if (!rows.isEmpty()) {
      insert(insert, rows);
    }
    for (ColumnDefinition column : definition.columns()) {
      if (column.filling() instanceof Filling.Identity(long number, boolean isAlways)) {
        restart(
            (Definition.Sequence) catalog.get(number),
            "ALTER TABLE %s ALTER COLUMN %s"
                .formatted(
                    SchemaPrinter.name(definition.name()), SchemaPrinter.name(column.name())));
      }
    }
  }

  private void insert(String insert, List<String> rows) {
    statement(insert + "\n" + String.join(",\n", rows));
    rows.clear();
  }

  private static String row(Row row, List<Column> columns) {
    return columns.stream()
        .map(column -> literal(row.getValue(column.getColumnId())))
        .collect(Collectors.joining(",", "(", ")"));
  }

  private static String literal(Value value) {
    return switch (value.getValueType()) {
      case Value.ARRAY ->
          Stream.of(((ValueArray) value).getList())
              .map(SqlDumpWriter::literal)
              .collect(Collectors.joining(",", "ARRAY[", "]"));
      case Value.CHAR, Value.VARCHAR -> SchemaPrinter.literal(value.getString());
      default ->
          value.getSQL(new StringBuilder(), HasSQL.DEFAULT_SQL_FLAGS | HasSQL.NO_CASTS).toString();
    };
  }
}
