package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.backup.BackupException;
import meridian.backup.KeyMapping;
import meridian.backup.RowIterator;
import meridian.backup.format.Backup;
import meridian.client.Metadata;
import meridian.client.PermanentException;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.MetadataRow;
import meridian.txn.PlacementRequest;

/// Places the tablespaces of a backup before any key is restored, so that no row is written outside
/// its regions.
public record TablespaceRestore(Metadata cluster, Backup backup, KeyMapping mapping) {
  /// How often a coordinator is asked whether a policy is met. It waits half a second each time.
  private static final int REQUESTS_MAX = 600;

  /// @param chosen the metadata that will be restored. Its policies take precedence
  public void run(List<MetadataRow> chosen, PrintWriter err) throws IOException {
    for (Definition.Tablespace tablespace : tablespaces()) {
      PlacementRequest request = tablespace.policy();
      if (!KeyRange.prefix(request.prefix()).overlaps(KeyRange.prefix(mapping.from()))) {
        continue;
      }
      if (!mapping.from().equals(mapping.to())) {
        throw new BackupException(
            ExitCode.CANNOT_CREATE,
            "another prefix would take rows out of %s: use --table, or a full restore"
                .formatted(request.name()));
      }
      String hex = HexFormat.of().formatHex(request.prefix().unsafeBytes());
      err.println("placing " + request.name());
      err.flush();
      try {
        new MetadataRestore(
                cluster, chosen.stream().filter(row -> row.name().equals("policy " + hex)).toList())
            .run(err);
        for (int asked = 1; !cluster.place(request); asked++) {
          if (asked == REQUESTS_MAX) {
            throw unplaced(request, hex, "its policy is not met");
          }
        }
      } catch (PermanentException refused) {
        throw unplaced(request, hex, String.valueOf(refused.getMessage()));
      }
    }
  }

  private static BackupException unplaced(PlacementRequest request, String hex, String why) {
    return new BackupException(
        ExitCode.CANNOT_CREATE,
        "cannot place %s, so no key was written: %s. To use other regions, first run `meridian admin policy 0x%s`"
            .formatted(request.name(), why, hex));
  }

  private List<Definition.Tablespace> tablespaces() throws IOException {
    var databases = new ArrayList<>(List.of(DatabaseId.DEFAULT));
    rows(KeyRange.prefix(SqlKeyLayout.databases())).values().stream()
        .flatMapToLong(value -> value.asNumber().stream())
        .filter(number -> number > 0)
        .distinct()
        .forEach(number -> databases.add(new DatabaseId(number)));
    var all = new ArrayList<Definition.Tablespace>();
    for (DatabaseId database : databases) {
      all.addAll(Catalog.tablespacesIn(database, rows(SqlKeyLayout.definitions(database))));
    }
    return all;
  }

  private Map<Key, Value> rows(KeyRange keys) throws IOException {
    var found = new TreeMap<Key, Value>();
    if (backup.keys().overlaps(keys)) {
      try (RowIterator rows = backup.rows(keys.start())) {
        for (var row = rows.next();
            row.isPresent() && keys.contains(row.get().key());
            row = rows.next()) {
          found.put(row.get().key(), row.get().value().orElseThrow());
        }
      }
    }
    return found;
  }
}
