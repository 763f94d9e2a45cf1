package meridian.backup.format;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.store.ReadAhead;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;

/// Follows the SQL schema through a backup and its log, to find when a table last existed.
public final class TableHistory {
  /// A table and the whole schema at one time.
  public record Sighting(Timestamp at, Catalog catalog, TableDefinition table) {}

  private static final int REPLACED_MAX = 20;

  private final String name;

  private final Map<Key, Value> definitions = new TreeMap<>();
  private final SortedSet<String> names = new TreeSet<>();
  private Optional<Sighting> current = Optional.empty();
  private final Deque<Sighting> replaced = new ArrayDeque<>();
  private final Optional<Long> firstNumber;
  private boolean wasRecreated;

  /// @param end where the history ends; not beyond the backup's log
  public TableHistory(Backup backup, String name, Timestamp end) throws IOException {
    this.name = name;
    KeyRange keys = SqlKeyLayout.definitions();
    Backup schema = backup.only(List.of(keys));
    schema.verify(ProgressReporter.silent());
    try (RowIterator rows = schema.rows(keys.start())) {
      for (var row = rows.next();
          row.isPresent() && keys.contains(row.get().key());
          row = rows.next()) {
        apply(row.get());
      }
    }
    look(backup.timestamp());
    firstNumber = number(current);
    var log = new ChangeLog(backup.folder(), backup.manifest());
    Timestamp changed = backup.timestamp();
    Timestamp reached = changed;
    try (ReadAhead files = log.files()) {
      for (long number = 1; reached.isBefore(end); number++) {
        ChangeLogSegment segment = log.read(number, files.next());
        for (ChangeLogSegment.Version version : segment.versions()) {
          if (keys.contains(version.row().key()) && !version.at().isAfter(end)) {
            if (version.at().isAfter(changed)) {
              changed = version.at();
              look(new Timestamp(changed.packed() - 1));
            }
            apply(version.row());
          }
        }
        reached = segment.through();
      }
    }
    look(end);
  }

  private void apply(Row row) {
    row.value()
        .ifPresentOrElse(
            value -> definitions.put(row.key(), value), () -> definitions.remove(row.key()));
  }

  private void look(Timestamp at) {
    Catalog catalog = Catalog.decodeOf(DatabaseId.DEFAULT, definitions);
    catalog.all(TableDefinition.class).forEach(table -> names.add(table.name()));
    Optional<Sighting> next =
        catalog
            .named(name)
            .flatMap(named -> catalog.table(named.number()))
            .map(table -> new Sighting(at, catalog, table));
    if (current.isPresent() && !number(next).equals(number(current))) {
      replaced.addFirst(current.get());
      if (replaced.size() > REPLACED_MAX) {
        replaced.removeLast();
      }
    }
    wasRecreated |= current.isEmpty() && next.isPresent() && !replaced.isEmpty();
    current = next;
  }

  /// Whether the name was unused for a time between two tables.
  public boolean wasRecreated() {
    return wasRecreated;
  }

  private static Optional<Long> number(Optional<Sighting> sighting) {
    return sighting.map(one -> one.table().number());
  }

  /// The table's number in the snapshot.
  public Optional<Long> firstNumber() {
    return firstNumber;
  }

  public Optional<Sighting> atEnd() {
    return current;
  }

  /// The last state of each recent table of that name, newest first. A table ends when it is
  /// dropped or renamed, or gets a new number from `TRUNCATE` or `ALTER TABLE`.
  public List<Sighting> lastStates() {
    return Stream.concat(current.stream(), replaced.stream()).toList();
  }

  /// The names of all tables that existed at any time.
  public SortedSet<String> names() {
    return names;
  }
}
