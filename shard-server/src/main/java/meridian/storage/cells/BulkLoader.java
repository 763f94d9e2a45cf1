package meridian.storage.cells;

import java.util.Arrays;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.WriteBlock;
import meridian.storage.VersionBlock;

/// Inserts a block of versions where a shard has no keys yet. That needs one search, and leaves no
/// garbage.
final class BulkLoader {
  private BulkLoader() {}

  /// Inserts a block unless it has long keys, or the shard has a version within its span. Returns
  /// whether it did.
  static boolean tryInsert(Cells.Writer cells, ShardId shard, VersionBlock block) {
    WriteBlock puts = block.puts();
    int valueBytesMax = 0;
    for (int row = 0; row < puts.size(); row++) {
      if (puts.valueStart(row) - puts.keyStart(row) > KeyTrieLayer.CHUNK_BYTES) {
        return false;
      }
      valueBytesMax = Math.max(valueBytesMax, puts.end(row) - puts.valueStart(row));
    }
    KeyTrieLayer layer = KeyTrieLayer.of(shard, Key.EMPTY);
    // Search the runs too: a key's versions there must be newer than those in the base (rule M21).
    Cells.Cursor stored = SortedRuns.ofShard(cells, shard);
    if (stored.seek(layer.versions(puts.key(0)))
        && Arrays.compareUnsigned(stored.name(), layer.link(puts.key(puts.size() - 1))) < 0) {
      return false;
    }
    byte[] content = new byte[VersionContent.START + valueBytesMax];
    for (int row = 0; row < puts.size(); row++) {
      byte[] name = layer.version(puts, row, block.timed().ts(row));
      if (!cells.putCopyIfAbsent(name, content, VersionContent.encode(name, block, row, content))) {
        throw new CorruptCellIndex("a search among its records has missed one");
      }
    }
    return true;
  }
}
