package meridian.backup.format;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.store.ReadAhead;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;

/// Follows the SQL schema through a backup and its log, to find when a table last existed.
public final class TableHistory {
  /// A table and the whole schema at one time.
  public record Sighting(Timestamp at, Catalog catalog, TableDefinition table) {}

  private final String name;
  private final Map<Key, Value> definitions = new TreeMap<>();
  private final SortedSet<String> names = new TreeSet<>();
  private Optional<Sighting> current = Optional.empty();
  private Optional<Sighting> beforeDrop = Optional.empty();
  private final List<Timestamp> drops = new ArrayList<>();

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
    Catalog catalog = Catalog.decode(definitions);
    catalog.all(TableDefinition.class).forEach(table -> names.add(table.name()));
    Optional<Sighting> next =
        catalog
            .named(name)
            .flatMap(named -> catalog.table(named.number()))
            .map(table -> new Sighting(at, catalog, table));
    if (next.isEmpty() && current.isPresent()) {
      beforeDrop = current;
      drops.add(current.get().at());
    }
    current = next;
  }

  public Optional<Sighting> atEnd() {
    return current;
  }

  /// The table just before it was last dropped or renamed.
  public Optional<Sighting> beforeDrop() {
    return beforeDrop;
  }

  /// The last moment of each dropped or renamed table of this name, oldest first.
  public List<Timestamp> drops() {
    return drops;
  }

  /// The names of all tables that existed at any time.
  public SortedSet<String> names() {
    return names;
  }
}
