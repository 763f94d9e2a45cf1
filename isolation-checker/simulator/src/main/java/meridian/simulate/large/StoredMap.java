package meridian.simulate.large;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.directory.ClusterMap;
import meridian.directory.MapPages;
import meridian.model.Key;
import meridian.model.Value;

/// The directory's rows of the shard map, with one writer and one reader.
final class StoredMap {
  private final Map<Key, Value> rows = new TreeMap<>();
  private final MapPages writer = new MapPages();
  private final MapPages reader = new MapPages();

  void write(ClusterMap map) {
    rows.putAll(writer.changedRows(Optional.ofNullable(rows.get(MapPages.HEAD)), map));
  }

  /// Returns `earlier` with the stored shards.
  ClusterMap read(ClusterMap earlier) {
    return reader.read(earlier, Objects.requireNonNull(rows.get(MapPages.HEAD)), _ -> rows);
  }

  int largestRowBytes() {
    return rows.values().stream().mapToInt(Value::size).max().orElse(0);
  }
}
