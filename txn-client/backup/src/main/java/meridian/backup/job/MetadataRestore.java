package meridian.backup.job;

import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Metadata;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.MetadataRow;

/// Adds a backup's users, settings and procedures to a cluster. Existing entries of the same name
/// are kept, so that the administrator who restores is not locked out.
public final class MetadataRestore {
  private final Metadata cluster;
  private final List<MetadataRow> rows;
  private final SortedSet<String> kept = new TreeSet<>();

  /// Compares the rows with the cluster's, and asks the cluster to validate them. Writes nothing.
  public MetadataRestore(Metadata cluster, List<MetadataRow> wanted) {
    this.cluster = cluster;
    Map<Key, Value> there =
        wanted.isEmpty()
            ? Map.of()
            : cluster.read().stream()
                .collect(Collectors.toMap(MetadataRow::key, MetadataRow::value));
    for (MetadataRow row : wanted) {
      if (!there.getOrDefault(row.key(), row.value()).equals(row.value())) {
        kept.add(row.name());
      }
    }
    // Also send the rows that the cluster already has. A cluster enables authentication only with
    // the last request that restores users, so an interrupted run may have stored users without
    // enabling it.
    this.rows = wanted.stream().filter(row -> !kept.contains(row.name())).toList();
    cluster.check(rows);
  }

  public void run(PrintWriter out) {
    run(List.of(), out);
  }

  /// @param unreported further rows, which are not from the backup
  public void run(List<MetadataRow> unreported, PrintWriter out) {
    cluster.restore(Stream.concat(rows.stream(), unreported.stream()).toList());
    if (!rows.isEmpty()) {
      out.println("restored " + summary(rows));
    }
    kept.forEach(name -> out.printf("not restored: %s, since the cluster has its own%n", name));
  }

  /// Whether some rows include a user, and not only roles.
  public static boolean hasUser(List<MetadataRow> rows) {
    return rows.stream().anyMatch(row -> row.name().startsWith("user "));
  }

  /// Returns the number of entries of each kind, such as `procedures: 1, users: 12`.
  public static String summary(List<MetadataRow> rows) {
    var names = new TreeMap<String, Set<String>>();
    rows.forEach(
        row ->
            names.computeIfAbsent(Extra.of(row).label(), kind -> new HashSet<>()).add(row.name()));
    return names.entrySet().stream()
        .map(kind -> kind.getKey() + ": " + kind.getValue().size())
        .collect(Collectors.joining(", "));
  }
}
