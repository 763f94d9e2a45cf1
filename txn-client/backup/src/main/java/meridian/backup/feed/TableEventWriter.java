package meridian.backup.feed;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.backup.BackupException;
import meridian.backup.ClusterRowScanner;
import meridian.backup.ProgressReporter;
import meridian.backup.ReadThrottle;
import meridian.backup.RequestRetrier;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Revision;
import meridian.client.Snapshot;
import meridian.exit.ExitCode;
import meridian.model.Change;
import meridian.model.KeyRange;
import meridian.model.SqlSpace;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.recorded.RowDecoder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Writes one line in Debezium's envelope for each changed row of the selected SQL tables.
///
/// Tables are followed by name. TRUNCATE, DROP, RENAME and some forms of ALTER TABLE change the key
/// range that a name refers to. This class reports such a change as a truncation of the table,
/// followed by an insertion of each row in the new range. It reports the online conversion of a
/// column in the same way, because the converted values become visible without a write to the rows.
public final class TableEventWriter implements EventFormat {
  /// The range to watch: all SQL keys, which includes the table definitions and any keys that a
  /// table may move to.
  public static final KeyRange KEYS = SqlSpace.KEYS;

  /// The lag below which the reader counts as caught up. It then needs no pinned snapshot, because
  /// servers retain more history than that anyway.
  private static final long CAUGHT_UP_MILLIS = 10_000;

  /// Consumers may route by this name, so it is not that of the table's schema.
  private static final String SCHEMA = "main";

  private final Database database;

  /// Table definitions sort before all rows, so they come first in a revision.
  private final KeyRange definitions = SqlKeyLayout.definitions();

  private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private final boolean expandsTruncation;
  private final EventOutput out;
  private Catalog current = Catalog.EMPTY;
  private Catalog previous = Catalog.EMPTY;
  private Timestamp redefinedAt = Timestamp.ZERO;

  /// The followed tables that exist, by number.
  private Map<Long, RowDecoder> tables = Map.of();

  /// The same before `redefinedAt`.
  private Map<Long, RowDecoder> previousTables = Map.of();

  /// The tables whose rows were all written out at `redefinedAt`.
  private final Set<Long> copied = new HashSet<>();

  /// A pinned snapshot that makes the cluster retain the changes committed during a long table
  /// scan.
  private Optional<Snapshot> retained = Optional.empty();

  /// @param expandsTruncation whether to write a deletion for each row instead of a truncation
  public TableEventWriter(
      Database database, List<String> names, boolean expandsTruncation, EventOutput out) {
    this.expandsTruncation = expandsTruncation;
    this.database = database;
    this.names.addAll(names);
    this.out = out;
  }

  /// Reads the definitions as of the start of the watch, and optionally writes all rows.
  public void start(Timestamp at, boolean withRows) throws IOException {
    readDefinitions(at);
    Catalog present = database.read(ReadOptions.STRICT, Catalog::read);
    for (String name : names) {
      if (find(current, name).or(() -> find(present, name)).isEmpty()) {
        throw new BackupException(ExitCode.USAGE, "there is no table " + name + ": check --table");
      }
    }
    if (withRows) {
      for (RowDecoder rows : tables.values()) {
        copy("r", rows.table(), at);
      }
    }
  }

  @Override
  public void write(Revision revision) throws IOException {
    Timestamp at = revision.timestamp();
    if (retained.isPresent() && at.plusMillis(CAUGHT_UP_MILLIS).isAfter(database.now())) {
      retained.get().close();
      retained = Optional.empty();
    }
    for (Change change : revision.changes()) {
      if (definitions.contains(change.key()) && at.isAfter(redefinedAt)) {
        redefine(at);
      }
      Optional<RowDecoder> table =
          SqlKeyLayout.tableOf(change.key())
              .filter(number -> !(at.equals(redefinedAt) && copied.contains(number)))
              .map(tables::get)
              .filter(
                  owner ->
                      owner.table().keys().rows().stream()
                          .anyMatch(rows -> rows.contains(change.key())));
      if (table.isPresent()) {
        writeChange(table.get(), change, at);
      }
    }
  }

  private void writeChange(RowDecoder rows, Change change, Timestamp at) throws IOException {
    TableDefinition table = rows.table();
    RowDecoder earlier =
        at.equals(redefinedAt) ? previousTables.getOrDefault(table.number(), rows) : rows;
    var before = change.oldValue().map(earlier::decode);
    var after = change.value().map(rows::decode);
    // Online schema changes rewrite rows without changing a visible column.
    if (!before.equals(after)) {
      ObjectNode line =
          event(before.isEmpty() ? "c" : after.isEmpty() ? "d" : "u", table.name(), at);
      before.ifPresent(row -> fill(line.putObject("before"), row));
      after.ifPresent(row -> fill(line.putObject("after"), row));
    }
  }

  private void redefine(Timestamp at) throws IOException {
    readDefinitions(at);
    copied.clear();
    for (String name : names) {
      Optional<TableDefinition> was = find(previous, name);
      Optional<TableDefinition> is = find(current, name);
      if (!was.map(TableDefinition::number).equals(is.map(TableDefinition::number))
          || (was.isPresent() && is.isPresent() && replacesColumn(was.get(), is.get()))) {
        if (was.isPresent() && expandsTruncation) {
          copy("d", was.get(), at);
        } else if (was.isPresent()) {
          event("t", was.get().name(), at);
        }
        if (is.isPresent()) {
          copy("c", is.get(), at);
          copied.add(is.get().number());
        }
      }
    }
  }

  private static boolean replacesColumn(TableDefinition was, TableDefinition is) {
    return is.columns().stream()
        .filter(column -> !SchemaChangeGuards.isGuard(column.name()))
        .anyMatch(
            column ->
                was.columnNamed(column.name())
                    .filter(old -> old.place() != column.place())
                    .isPresent());
  }

  private void readDefinitions(Timestamp at) {
    Catalog catalog =
        new RequestRetrier().retry(() -> database.read(ReadOptions.at(at), Catalog::read));
    previous = current;
    previousTables = tables;
    current = catalog;
    redefinedAt = at;
    tables = new TreeMap<>();
    names.forEach(
        name ->
            find(catalog, name)
                .ifPresent(table -> tables.put(table.number(), new RowDecoder(table))));
  }

  private static Optional<TableDefinition> find(Catalog catalog, String name) {
    Optional<Definition.Named> named = catalog.named(name);
    if (named.filter(Definition.Unknown.class::isInstance).isPresent()) {
      throw new BackupException(
          ExitCode.DATA, name + " was defined by a later release: use that release");
    }
    return named.flatMap(definition -> catalog.table(definition.number()));
  }

  /// Writes a line for each row of a table. For deletions, the rows are read as of just before
  /// `at`.
  private void copy(String op, TableDefinition table, Timestamp at) throws IOException {
    boolean isDeletion = op.equals("d");
    Timestamp state = isDeletion ? new Timestamp(at.packed() - 1) : at;
    retained = retained.or(() -> Optional.of(database.snapshotAt(state)));
    for (KeyRange keys : table.keys().rows()) {
      copy(op, table, at, keys, state);
    }
  }

  private void copy(String op, TableDefinition table, Timestamp at, KeyRange keys, Timestamp state)
      throws IOException {
    boolean isDeletion = op.equals("d");
    var decoder = new RowDecoder(table);
    try (var rows =
        new ClusterRowScanner(
            database,
            keys,
            ReadOptions.at(state),
            ReadThrottle.unlimited(),
            ProgressReporter.silent())) {
      for (var row = rows.next(); row.isPresent(); row = rows.next()) {
        fill(
            event(op, table.name(), at).putObject(isDeletion ? "before" : "after"),
            decoder.decode(row.get().value().orElseThrow()));
      }
    }
  }

  private ObjectNode event(String op, String table, Timestamp at) throws IOException {
    ObjectNode line = out.add(op).putNull("before").putNull("after");
    line.putObject("source")
        .put("connector", "meridian")
        .put("schema", SCHEMA)
        .put("table", table)
        .put("snapshot", String.valueOf(op.equals("r")))
        .put("ts_ms", at.millis())
        .put("timestamp", String.valueOf(at.packed()));
    return line.put("ts_ms", System.currentTimeMillis());
  }

  private static void fill(ObjectNode json, Map<String, Optional<Object>> row) {
    row.forEach((column, value) -> json.set(column, node(json, value)));
  }

  private static JsonNode node(ObjectNode factory, Optional<?> value) {
    if (value.orElse(null) instanceof List<?> elements) {
      return factory
          .arrayNode()
          .addAll(elements.stream().map(one -> node(factory, (Optional<?>) one)).toList());
    }
    return value.isPresent() ? factory.pojoNode(value.get()) : factory.nullNode();
  }

  @Override
  public void close() {
    retained.ifPresent(Snapshot::close);
  }
}
