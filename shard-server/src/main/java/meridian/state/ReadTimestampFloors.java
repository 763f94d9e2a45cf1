package meridian.state;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.storage.ShardMetadata;

/// Tracks the *floor* of each key range: the largest timestamp of a committed read of it. A later
/// write needs a timestamp above the floor, so that timestamp order matches conflict order (rule
/// K1). A floor may be dropped only once a chosen `ClosedTimestamp` covers it.
public final class ReadTimestampFloors {
  /// Beyond this number of floors, or this size of their keys, the leader closes a timestamp early
  /// to drop them.
  static final int MANY = 20_000;

  static final long MANY_BYTES = 1024 * 1024;

  /// The size of an encoded floor's timestamp and field headers.
  private static final long FLOOR_OVERHEAD_BYTES = 16;

  private final Map<Key, Timestamp> points = new LinkedHashMap<>();
  private final Map<KeyRange, Timestamp> ranges = new LinkedHashMap<>();

  /// The ranges whose read timestamps have risen since the last lookup, and are not in `maxima`
  /// yet.
  private Map<KeyRange, Timestamp> unindexed = new LinkedHashMap<>();

  /// An index of `ranges`, except for what is in `unindexed`.
  private final RangeMaxima<Timestamp> maxima = new RangeMaxima<>(Timestamp.ZERO);

  /// The size of the keys in `points` and `ranges`.
  private long bytes;

  public void raise(KeyRange range, Timestamp ts) {
    if (range.isPoint()) {
      int before = points.size();
      points.merge(range.start(), ts, Timestamp::max);
      if (points.size() > before) {
        bytes += range.start().size();
      }
    } else {
      if (!ranges.containsKey(range)) {
        bytes += bytesOf(range);
      }
      ranges.merge(range, ts, Timestamp::max);
      unindexed.merge(range, ts, Timestamp::max);
    }
  }

  private static long bytesOf(KeyRange range) {
    return (long) range.start().size() + range.end().map(Key::size).orElse(0);
  }

  /// Returns the largest read timestamp of any range that contains this key.
  public Timestamp at(Key key) {
    if (!unindexed.isEmpty()) {
      maxima.raiseAll(unindexed);
      unindexed = new LinkedHashMap<>();
    }
    return Timestamp.max(points.getOrDefault(key, Timestamp.ZERO), maxima.at(key));
  }

  /// Returns the largest read timestamp of any range.
  public Timestamp max() {
    Timestamp max = Timestamp.ZERO;
    for (Timestamp ts : points.values()) {
      max = Timestamp.max(max, ts);
    }
    for (Timestamp ts : ranges.values()) {
      max = Timestamp.max(max, ts);
    }
    return max;
  }

  /// Returns the approximate size of these read timestamps in the shard's metadata record.
  long sizeBytes() {
    return bytes + FLOOR_OVERHEAD_BYTES * (points.size() + ranges.size());
  }

  /// The most that the reads of a part add to `sizeBytes` when it commits.
  public static long sizeBytes(List<Observed> reads) {
    long bytes = FLOOR_OVERHEAD_BYTES * reads.size();
    for (Observed read : reads) {
      bytes += read.range().isPoint() ? read.range().start().size() : bytesOf(read.range());
    }
    return bytes;
  }

  public boolean areMany() {
    return points.size() + ranges.size() * 16 > MANY || bytes > MANY_BYTES;
  }

  /// Drops the read timestamps up to a closed timestamp, which every write must exceed anyway.
  public void dropThrough(Timestamp limit) {
    points.values().removeIf(ts -> !ts.isAfter(limit));
    if (ranges.values().removeIf(ts -> !ts.isAfter(limit))) {
      maxima.clear();
      unindexed = new LinkedHashMap<>(ranges);
    }
    bytes = 0;
    points.keySet().forEach(key -> bytes += key.size());
    ranges.keySet().forEach(range -> bytes += bytesOf(range));
  }

  public List<ShardMetadata.Floor> toList() {
    List<ShardMetadata.Floor> all = new ArrayList<>();
    ranges.forEach((range, ts) -> all.add(new ShardMetadata.Floor(range, ts)));
    points.forEach((key, ts) -> all.add(new ShardMetadata.Floor(KeyRange.point(key), ts)));
    return all;
  }

  public boolean isEmpty() {
    return points.isEmpty() && ranges.isEmpty();
  }
}
