package meridian.state;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.storage.RangeTombstone;
import meridian.storage.VersionBlock;

/// Tells background scans where to look for the values that a range deletion hides (rule X17). The
/// *extent* of a deletion omits the keys that an earlier one has left empty. After a restart or a
/// transfer, the first extents are whole ranges.
public final class TombstoneExtents {
  private static final long BYTES_MAX = 4 * 1024 * 1024;

  private record Deletion(KeyRange range, Timestamp ts) {}

  private final EmptyRanges empty = new EmptyRanges();

  /// For each range tombstone that per-key deletions have not yet replaced, the subranges in which
  /// it may hide values.
  private final Map<Deletion, List<KeyRange>> extents = new LinkedHashMap<>();

  private long bytes;

  /// Returns the subranges in which an applied range deletion may hide values, in key order.
  public List<KeyRange> of(KeyRange range, Timestamp ts) {
    return extents.getOrDefault(new Deletion(range, ts), List.of(range));
  }

  /// Returns the subranges in which a range deletion would hide values if it were applied next.
  public List<KeyRange> ofNext(KeyRange range) {
    return empty.occupied(range);
  }

  void deleted(KeyRange range, Timestamp ts) {
    List<KeyRange> extent = empty.occupied(range);
    if (extent.size() > 1 && bytes + sizeBytes(extent) > BYTES_MAX) {
      extent = List.of(new KeyRange(extent.getFirst().start(), extent.getLast().end()));
    }
    // A commit may name one range twice.
    if (extents.putIfAbsent(new Deletion(range, ts), extent) == null) {
      bytes += sizeBytes(extent);
    }
    empty.deleted(range);
  }

  void written(Key key) {
    empty.written(key);
  }

  void written(VersionBlock block) {
    if (empty.hasRanges()) {
      block.keys().forEach(empty::written);
    }
  }

  void swept(KeyRange range, Timestamp ts) {
    bytes -=
        sizeBytes(Objects.requireNonNullElse(extents.remove(new Deletion(range, ts)), List.of()));
  }

  private static long sizeBytes(List<KeyRange> extent) {
    return extent.stream().mapToLong(RangeTombstone::sizeBytes).sum();
  }
}
