package meridian.admin;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// An SQL table.
///
/// @param bytes the size of one replica of its rows and indexes, with all copies, by shard; a shard
///   is absent if its leader has not answered
/// @param partial whether a measurement ran out of time
/// @param placement the tablespaces that hold it, in words
public record TableInfo(
    String name,
    List<String> columns,
    List<String> indexes,
    List<String> shards,
    SortedMap<String, Long> bytes,
    boolean partial,
    String placement) {
  public TableInfo plus(TableInfo other) {
    var all = new TreeMap<>(bytes);
    all.putAll(other.bytes);
    return new TableInfo(name, columns, indexes, shards, all, partial || other.partial, placement);
  }
}
