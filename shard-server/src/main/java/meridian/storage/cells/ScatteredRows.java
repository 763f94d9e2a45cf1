package meridian.storage.cells;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.SnapshotRow;
import meridian.storage.Version;

/// Divides a flush's rows into those for a new run and those for the base. Both are in key order.
record ScatteredRows(List<SnapshotRow> forRun, List<SnapshotRow> forBase) {
  /// The largest row in a run. Few larger ones share a page of the base, so a merge would save less
  /// than the run costs.
  private static final int ROW_BYTES_MAX = 400;

  /// The first `SAMPLED_ROWS` of every `GROUP_ROWS` rows decide whether the group is dense.
  private static final int GROUP_ROWS = 256;

  private static final int SAMPLED_ROWS = 32;

  static ScatteredRows none(List<SnapshotRow> rows) {
    return new ScatteredRows(List.of(), rows);
  }

  /// Selects the small rows that lie far apart in the base.
  ///
  /// @param storedTsMax an upper bound for the timestamps of the shard's stored versions
  static ScatteredRows of(
      Cells.Reader base,
      ShardId shard,
      List<SnapshotRow> rows,
      Timestamp storedTsMax,
      RunPolicy policy) {
    var divided = new ScatteredRows(new ArrayList<>(), new ArrayList<>());
    for (int first = 0; first < rows.size(); first += GROUP_ROWS) {
      List<SnapshotRow> group = rows.subList(first, Math.min(rows.size(), first + GROUP_ROWS));
      List<Key> sample =
          group.stream()
              .filter(row -> fitsRun(row, storedTsMax))
              .limit(SAMPLED_ROWS)
              .map(SnapshotRow::key)
              .toList();
      boolean isScattered = !sample.isEmpty() && !isDense(base, shard, sample, policy);
      for (SnapshotRow row : group) {
        (isScattered && fitsRun(row, storedTsMax) ? divided.forRun : divided.forBase).add(row);
      }
    }
    return divided.forRun.size() < policy.rowsMin() ? none(rows) : divided;
  }

  /// Whether a row is small, and newer than all stored versions (rule M21). Deletions go to the
  /// base, so that they free space without waiting for the merge.
  private static boolean fitsRun(SnapshotRow row, Timestamp storedTsMax) {
    Timestamp older = storedTsMax;
    long bytes = 0;
    for (int i = row.versions().size() - 1; i >= 0; i--) {
      Version version = row.versions().get(i);
      bytes += VersionCells.bytes(row.key(), version);
      if (bytes > ROW_BYTES_MAX || version.value().isEmpty() || !version.ts().isAfter(older)) {
        return false;
      }
      older = version.ts();
    }
    return bytes > 0 && KeyTrieLayer.depthOf(row.key()) == 0;
  }

  private static boolean isDense(
      Cells.Reader base, ShardId shard, List<Key> keys, RunPolicy policy) {
    KeyTrieLayer layer = KeyTrieLayer.of(shard, Key.EMPTY);
    byte[] last = layer.versions(keys.getLast());
    boolean more = base.seek(layer.versions(keys.getFirst()));
    for (int left = policy.denseCellsPerRow() * keys.size(); left > 0; left--) {
      if (!more || Arrays.compareUnsigned(base.name(), last) >= 0) {
        return true;
      }
      more = base.next();
    }
    return false;
  }
}
