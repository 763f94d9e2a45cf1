package meridian.txn;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.RegionId;
import meridian.model.Value;

/// Asks for a placement policy on the keys of a SQL tablespace, unless they have one. It travels as
/// a [MetadataRow], which servers without tablespaces refuse by name.
///
/// @param regions the regions that may hold replicas, of which the first leads; none to remove the
///   policy
public record PlacementRequest(
    String name, Key prefix, List<RegionId> regions, int replicas, boolean survivesRegion) {
  public static final String KIND = "placement";

  public PlacementRequest {
    regions = List.copyOf(regions);
  }

  public PlacementRequest removal() {
    return new PlacementRequest(name, prefix, List.of(), replicas, survivesRegion);
  }

  public MetadataRow toRow() {
    Stream<String> lines =
        Stream.concat(
            Stream.of(String.valueOf(replicas), String.valueOf(survivesRegion)),
            regions.stream().map(RegionId::name));
    return new MetadataRow(KIND, name, prefix, Value.utf8(String.join("\n", lines.toList())));
  }

  /// Returns the request in a row, unless the row is of another kind or malformed.
  public static Optional<PlacementRequest> of(MetadataRow row) {
    List<String> lines =
        row.kind().equals(KIND)
            ? new String(row.value().unsafeBytes(), StandardCharsets.UTF_8).lines().toList()
            : List.of();
    return lines.size() < 2 || !lines.getFirst().matches("\\d{1,2}") || lines.contains("")
        ? Optional.empty()
        : Optional.of(
            new PlacementRequest(
                row.name(),
                row.key(),
                lines.stream().skip(2).map(RegionId::new).toList(),
                Integer.parseInt(lines.getFirst()),
                Boolean.parseBoolean(lines.get(1))));
  }
}
