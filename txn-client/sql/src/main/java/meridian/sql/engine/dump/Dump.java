package meridian.sql.engine.dump;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.Snapshot;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.define.SessionCatalog;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Token;

/// Writes the statements that recreate a database or a table, from one snapshot. As in the scripts
/// of `pg_dump`, the definitions come first, then the rows, and then whatever rows would have to
/// wait for: indexes, foreign keys and triggers.
///
/// It throws the store's errors as they are.
public final class Dump {
  private final Snapshot snapshot;
  private final BoundCatalog catalog;
  private final SchemaPrinter printer;
  private final PrintWriter out;

  private Dump(Snapshot snapshot, BoundCatalog catalog, PrintWriter out) {
    this.snapshot = snapshot;
    this.catalog = catalog;
    this.printer = new SchemaPrinter(catalog);
    this.out = out;
  }

  /// Writes all definitions and rows.
  public static void all(Database connection, DatabaseId database, PrintWriter out) {
    write(connection, database, out, CreationOrder::ofAll);
  }

  /// Writes one table, and the schemas, types, sequences and functions that it needs.
  ///
  /// @param table its stored name
  public static void one(Database connection, DatabaseId database, String table, PrintWriter out) {
    write(
        connection,
        database,
        out,
        catalog ->
            CreationOrder.of(
                catalog,
                catalog
                    .names()
                    .relation(catalog.names().split(table))
                    .flatMap(entry -> catalog.stored().table(entry.definition().number()))
                    .orElseThrow(
                        () ->
                            SqlState.UNDEFINED_TABLE.error("table \"%s\" does not exist", table))));
  }

  /// Returns the dump of a database that is small enough for memory.
  public static String text(Database connection, DatabaseId database) {
    var text = new StringWriter();
    all(connection, database, new PrintWriter(text));
    return text.toString();
  }

  private static void write(
      Database connection,
      DatabaseId database,
      PrintWriter out,
      Function<BoundCatalog, List<Definition>> selection) {
    Database kv = connection.withReservedKeys();
    try (Snapshot snapshot = kv.snapshotAt(kv.afterAllCommits(SqlKeyLayout.keysOf(database)))) {
      Catalog stored = kv.<Catalog>reading(snapshot.reads(), database::catalog);
      // Without a search path, every name has its schema, and so means the same in any session.
      BoundCatalog catalog = SessionCatalog.of(stored, List.of()).bound();
      new Dump(snapshot, catalog, out).write(selection.apply(catalog));
    }
  }

  private void write(List<Definition> definitions) {
    statement("SET client_encoding = 'UTF8'");
    boolean hasFunctions = definitions.stream().anyMatch(Definition.Routine.class::isInstance);
    if (hasFunctions) {
      statement("SET check_function_bodies = false");
    }
    // Definitions use the operators of citext without naming their schema.
    Optional<String> searched =
        definitions.stream()
            .filter(Definition.Citext.class::isInstance)
            .findFirst()
            .map(type -> catalog.names().of(type).schema());
    searched.ifPresent(schema -> statement("SET search_path = " + Identifiers.quoteIdent(schema)));

    var tables = new ArrayList<TablePrinter>();
    for (Definition definition : definitions) {
      if (definition instanceof TableDefinition table) {
        tables.add(new TablePrinter(catalog, table));
        create(tables.getLast());
      } else {
        printer.statements(definition).forEach(this::statement);
      }
    }
    if (hasFunctions) {
      statement("RESET check_function_bodies");
    }
    for (TablePrinter table : tables) {
      if (!printer.isMaterialized(table.table())) {
        new Inserts(catalog, table.table(), this::statement).write(snapshot);
      }
      table.table().identitySequences().stream()
          .map(catalog.stored()::get)
          .filter(sequence -> !definitions.contains(sequence))
          .forEach(this::advance);
    }
    definitions.forEach(this::advance);
    // A partitioned table takes over what its partitions have already, and so keeps their names.
    var tree = new PartitionTree(catalog.stored());
    List<TablePrinter> upwards =
        tables.stream()
            .sorted(Comparator.comparingInt(one -> -tree.ancestors(one.table()).size()))
            .toList();
    upwards.forEach(table -> table.createIndexes().forEach(this::statement));
    tables.forEach(this::refresh);
    // A foreign key may need a key of a later table.
    for (boolean areForeign : List.of(false, true)) {
      for (TablePrinter table : upwards) {
        table
            .addConstraints(
                one ->
                    table.followsRows(one)
                        && one instanceof ConstraintDefinition.ForeignKey == areForeign)
            .forEach(this::statement);
      }
    }
    tables.forEach(table -> table.createTriggers().forEach(this::statement));
    var comments = new CommentPrinter(catalog);
    comments.of(definitions).forEach(this::statement);
    comments.ofDefaultSchema().forEach(this::statement);
    searched.ifPresent(_ -> statement("RESET search_path"));
    tables.forEach(table -> confirm(table.table()));
  }

  private void create(TablePrinter table) {
    statement(
        printer.isMaterialized(table.table())
            ? printer.materializedView(table.table(), false)
            : table.create(constraint -> !table.followsRows(constraint)));
    table.ownSequences().forEach(this::statement);
    table.attach().forEach(this::statement);
    printer.comments(table.table()).forEach(this::statement);
    table.remarks().forEach(this::statement);
  }

  private void refresh(TablePrinter view) {
    if (printer.isMaterialized(view.table())
        && view.table().contents() == TableDefinition.Contents.MATERIALIZED) {
      statement("REFRESH MATERIALIZED VIEW " + view.name());
    }
  }

  /// Moves a sequence past the values that sessions have reserved.
  private void advance(Definition definition) {
    if (!(definition instanceof Definition.Sequence sequence)) {
      return;
    }
    long taken =
        snapshot
            .get(SqlKeyLayout.counter(sequence.number()))
            .map(value -> value.asNumber().orElse(0))
            .orElse(0L);
    if (taken == 0) {
      return;
    }
    // After a restart at or before its first value, a sequence has no last value to name.
    boolean isCalled = taken > 0;
    BigInteger position =
        BigInteger.valueOf(taken)
            .min(sequence.count())
            .subtract(BigInteger.valueOf(isCalled ? 1 : 0));
    statement(
        "SELECT pg_catalog.setval(%s, %d, %b)"
            .formatted(
                Token.literal(catalog.printer().name(sequence)),
                position
                    .multiply(BigInteger.valueOf(sequence.step()))
                    .add(BigInteger.valueOf(sequence.first())),
                isCalled));
  }

  /// Fails if a shard of a table was rebuilt after it was read. The dump could then have part of a
  /// lost transaction (rule N14).
  private void confirm(TableDefinition table) {
    table.keys().all().forEach(snapshot::confirm);
  }

  private void statement(String sql) {
    out.println(SchemaPrinter.terminated(sql));
    if (out.checkError()) {
      throw SqlState.IO_ERROR.error("the output cannot be written");
    }
  }
}
