package meridian.storage;

import java.util.ArrayList;
import java.util.List;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Reads keys with all the versions that a transfer would send.

public final class StoredRows {
  private StoredRows() {}

  /// @throws CorruptRecord if any part of the range is damaged
  public static List<SnapshotRow> of(
      StateReader store, ShardId shard, KeyRange range, boolean reverse, int keysMax) {
    List<SnapshotRow> rows = new ArrayList<>();
    for (KeyRange rest = range; !rest.isEmpty(); ) {
      StateChunk chunk = store.piece(shard, rest, Timestamp.MAX, Long.MAX_VALUE);
      rows.addAll(chunk.rows());
      rest =
          chunk.isLast() ? KeyRange.NONE : new KeyRange(rows.getLast().key().next(), range.end());
    }
    return (reverse ? rows.reversed() : rows).stream().limit(keysMax).toList();
  }
}
