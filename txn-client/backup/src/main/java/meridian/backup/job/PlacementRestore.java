package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.backup.BackupException;
import meridian.backup.KeyMapping;
import meridian.backup.RowIterator;
import meridian.backup.format.Backup;
import meridian.client.Metadata;
import meridian.client.PermanentException;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.KeyText;
import meridian.model.RegionId;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.MetadataRow;
import meridian.txn.PlacementRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Puts a backup's placement policies and tablespaces into effect before any key is restored, so
/// that none is written outside its regions. A policy that the cluster has for a prefix stays.
public final class PlacementRestore {
  /// How often a coordinator is asked whether a policy is met. It waits half a second each time.
  private static final int REQUESTS_MAX = 600;

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Backup backup;
  private final List<MetadataRow> policies;

  /// The prefixes that are confined to some regions.
  private final SortedMap<Key, PlacementRequest> confined = new TreeMap<>();

  private final Set<Key> ofTablespaces = new TreeSet<>();

  /// @param policies the policies to restore. They take precedence over a tablespace's definition
  /// @throws BackupException if the mapping would take keys out of their regions
  public PlacementRestore(Backup backup, KeyMapping mapping, List<MetadataRow> policies)
      throws IOException {
    this.backup = backup;
    this.policies = policies.stream().filter(row -> selects(mapping, prefixOf(row))).toList();
    for (Definition.Tablespace tablespace : tablespaces()) {
      PlacementRequest request = tablespace.policy();
      if (selects(mapping, request.prefix())) {
        confined.put(request.prefix(), request);
        ofTablespaces.add(request.prefix());
      }
    }
    for (MetadataRow row : this.policies) {
      PlacementRequest request = requestOf(row);
      confined.remove(request.prefix());
      if (!request.regions().isEmpty()) {
        confined.put(request.prefix(), request);
      }
    }
    confined.values().forEach(request -> refuseEscape(mapping, request));
  }

  /// Throws if the cluster cannot meet one of the policies. Writes nothing.
  public void check(Metadata cluster) {
    for (PlacementRequest request : confined.values()) {
      try {
        cluster.check(request);
      } catch (PermanentException refused) {
        throw unplaced(request, refused);
      }
    }
    var _ = new MetadataRestore(cluster, policies);
  }

  /// Throws unless the cluster has a policy for each prefix that was confined to some regions.
  public void requireExisting(Metadata cluster) {
    List<Key> existing =
        cluster.read().stream()
            .filter(row -> Extra.of(row) == Extra.POLICIES)
            .map(PlacementRestore::prefixOf)
            .toList();
    for (PlacementRequest request : confined.values()) {
      if (!existing.contains(request.prefix()) && !ofTablespaces.contains(request.prefix())) {
        throw unplaced(request, "the cluster does not have it");
      }
    }
  }

  /// Restores the policies, and waits until the shards have moved.
  public void run(Metadata cluster, PrintWriter out) {
    new MetadataRestore(cluster, policies).run(out);
    for (PlacementRequest request : confined.values()) {
      out.println("placing " + request.name());
      out.flush();
      try {
        for (int asked = 1; !cluster.place(request); asked++) {
          if (asked == REQUESTS_MAX) {
            throw unplaced(request, "its policy is not met");
          }
        }
      } catch (PermanentException refused) {
        throw unplaced(request, refused);
      }
    }
  }

  private static boolean selects(KeyMapping mapping, Key prefix) {
    return KeyRange.prefix(prefix).overlaps(KeyRange.prefix(mapping.from()));
  }

  private void refuseEscape(KeyMapping mapping, PlacementRequest request) {
    Key prefix = request.prefix();
    boolean isTablespace = ofTablespaces.contains(prefix);
    boolean staysInside =
        !isTablespace && mapping.from().startsWith(prefix) && mapping.to().startsWith(prefix);
    if (!mapping.from().equals(mapping.to()) && !staysInside) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          isTablespace
              ? "another prefix would take rows out of %s: use --table, or a full restore"
                  .formatted(request.name())
              : "another prefix would take keys out of %s: give the new prefix a policy, and add --without policies"
                  .formatted(request.name()));
    }
  }

  private static Key prefixOf(MetadataRow policy) {
    return Key.wrap(HexFormat.of().parseHex(policy.name().substring("policy ".length())));
  }

  private PlacementRequest requestOf(MetadataRow policy) throws IOException {
    Key prefix = prefixOf(policy);
    JsonNode json = JSON.readTree(policy.value().unsafeBytes());
    return new PlacementRequest(
        confined.containsKey(prefix)
            ? confined.get(prefix).name()
            : "the policy for '" + KeyText.format(prefix) + "'",
        prefix,
        json.path("regions").valueStream().map(name -> new RegionId(name.asString())).toList(),
        json.path("replicas").asInt(),
        json.path("survivesRegion").asBoolean());
  }

  private RuntimeException unplaced(PlacementRequest request, PermanentException refused) {
    return refused.errorReason() == ErrorReason.PERMISSION_DENIED
        ? refused
        : unplaced(request, String.valueOf(refused.getMessage()));
  }

  private BackupException unplaced(PlacementRequest request, String why) {
    return new BackupException(
        ExitCode.CANNOT_CREATE,
        "cannot place %s, so no key was written: %s. To use other regions, %sfirst run `meridian admin policy 0x%s`"
            .formatted(
                request.name(),
                why,
                ofTablespaces.contains(request.prefix()) ? "" : "add --without policies, or ",
                HexFormat.of().formatHex(request.prefix().unsafeBytes())));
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
