package meridian.ledger.audit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.sql.catalog.StoredTable;
import meridian.sql.catalog.TableDefinition;

/// The definitions of a table, from its creation until it is dropped. `TRUNCATE`, and an `ALTER
/// TABLE` that copies the rows, drop it and create another under the same name.
public final class RecordedTable {
  private final NavigableMap<Timestamp, TableDefinition> versions = new TreeMap<>();

  /// The interval in which the table's number meant no other table. Numbers repeat only if
  /// definitions are written as keys.
  private final Timestamp from;

  private Timestamp until = Timestamp.MAX;

  private Optional<KeyHistory.Change> drop = Optional.empty();

  private RecordedTable(Timestamp from) {
    this.from = from;
  }

  /// Returns all tables that have ever had a name, the oldest first.
  ///
  /// @param catalog the changes of all definitions
  public static List<RecordedTable> named(
      String name, KeyHistory catalog, Consumer<String> warnings) throws IOException {
    List<RecordedTable> found = new ArrayList<>();
    for (Key key : catalog.keys()) {
      List<RecordedTable> tables = new ArrayList<>();
      catalog.forEach(
          key,
          change -> {
            try {
              apply(key, change, tables);
            } catch (IllegalArgumentException malformed) {
              warnings.accept(
                  "shard %s, block %d: ignoring a malformed SQL definition"
                      .formatted(change.shard(), change.height()));
            }
          });
      tables.stream()
          .filter(table -> table.wasNamed(StoredTable.storedName(name)))
          .forEach(found::add);
    }
    found.forEach(table -> table.versions.values().forEach(StoredTable::requireUnplaced));
    found.sort(Comparator.comparing(table -> table.versions.firstKey()));
    return found;
  }

  private static void apply(Key key, KeyHistory.Change change, List<RecordedTable> tables) {
    boolean exists = !tables.isEmpty() && tables.getLast().drop.isEmpty();
    Optional<TableDefinition> next =
        change.value().flatMap(value -> StoredTable.decode(key, value));
    if (next.isPresent()) {
      if (tables.isEmpty()) {
        tables.add(new RecordedTable(Timestamp.ZERO));
      } else if (!exists) {
        tables.getLast().until = change.ts();
        tables.add(new RecordedTable(change.ts()));
      }
      tables.getLast().versions.put(change.ts(), next.get());
    } else if (exists) {
      tables.getLast().drop =
          Optional.of(
              new KeyHistory.Change(
                  change.ts(),
                  change.shard(),
                  change.height(),
                  change.txn(),
                  change.users(),
                  "drop-table",
                  Optional.empty()));
    }
  }

  private boolean wasNamed(String name) {
    return versions.values().stream().anyMatch(table -> table.name().equalsIgnoreCase(name));
  }

  public TableDefinition last() {
    return versions.lastEntry().getValue();
  }

  /// Returns the definition under which a row was written, unless the export lacks it.
  public Optional<TableDefinition> definitionOf(KeyHistory.Change change) {
    // A copied row keeps the time of its last write, which may precede the copied definition.
    Timestamp at =
        change.kind().equals("snapshot")
            ? Timestamp.max(change.ts(), versions.firstKey())
            : change.ts();
    return Optional.ofNullable(versions.floorEntry(at)).map(Map.Entry::getValue);
  }

  /// Passes on the changes of a row, and then the drop of the table. It omits the later deletion of
  /// the dropped rows, which any user's session may perform.
  public void forEachChange(Key row, KeyHistory rows, Consumer<KeyHistory.Change> consumer)
      throws IOException {
    Timestamp end = drop.map(KeyHistory.Change::ts).orElse(Timestamp.MAX);
    rows.forEach(
        row,
        change -> {
          boolean isCleanup =
              change.ts().isAfter(end) && change.value().isEmpty() && until.equals(Timestamp.MAX);
          if (!change.ts().isBefore(from) && change.ts().isBefore(until) && !isCleanup) {
            consumer.accept(change);
          }
        });
    drop.ifPresent(consumer);
  }
}
