package meridian.federation.validate;

import meridian.federation.membership.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.state.ReadTimestampFloors;

/// A shard's read floors: the timestamps of committed reads, which later writes must exceed. They
/// are limited to a fixed share of the server's memory, so that a faulty member's reads cannot
/// exhaust the heap (rule J7).
final class BoundedReadTimestamps {
  private static final long SERVER_BYTES_MAX = 32L * 1024 * 1024;
  private static final long POINT_BYTES = 160;
  private static final long RANGE_BYTES = 4 * POINT_BYTES;

  private final ReadTimestampFloors floors = new ReadTimestampFloors();

  /// An upper bound on the floors' heap size. It differs between replicas, which must all agree on
  /// whether the limit is exceeded. It therefore only decides when to compute the exact size.
  private long bytesBound;

  ReadTimestampFloors floors() {
    return floors;
  }

  void raise(KeyRange range, Timestamp ts) {
    floors.raise(range, ts);
    bytesBound += heapBytes(range);
  }

  boolean exceedsLimit(Configuration configuration) {
    long share = SERVER_BYTES_MAX / configuration.shardsPerServer();
    if (bytesBound > share) {
      bytesBound = floors.toList().stream().mapToLong(floor -> heapBytes(floor.range())).sum();
    }
    return floors.areMany() || bytesBound > share;
  }

  private static long heapBytes(KeyRange range) {
    return range.start().size()
        + (range.isPoint() ? POINT_BYTES : RANGE_BYTES + range.end().map(Key::size).orElse(0));
  }
}
