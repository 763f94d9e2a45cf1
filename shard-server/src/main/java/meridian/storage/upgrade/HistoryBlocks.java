package meridian.storage.upgrade;

import meridian.model.ShardId;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;

/// A shard's overwritten versions: an append-only byte stream, cut into blocks. A block's name has
/// the position of its end and the horizon slot at which it expires. Blocks are dropped whole and
/// in order, so a key only ever loses its oldest versions. The last dropped block stays as an empty
/// marker, so that no position is used twice.
final class HistoryBlocks {

  private static final int BODY_AT = CellChecksums.bytesBeforeBody(0);

  private HistoryBlocks() {}

  /// Returns the stream position before which all blocks have been dropped.
  static long liveFrom(Cells.Cursor cells, ShardId shard) {
    return seek(cells, shard, 0) && cells.contentBytes() == BODY_AT
        ? StateCellNames.endOfHistory(cells.name())
        : 0;
  }

  /// Moves to the first block that ends after a position.
  private static boolean seek(Cells.Cursor cells, ShardId shard, long position) {
    return cells.seek(StateCellNames.history(shard, position + 1, 0)) && isAtBlock(cells, shard);
  }

  private static boolean isAtBlock(Cells.Cursor cells, ShardId shard) {
    return KeyTrieLayer.startsWith(cells.name(), StateCellNames.historyOf(shard));
  }

  /// Reads the encoded version at a pointer, which must not have been collected. The result carries
  /// its own checksums.
  static byte[] read(Cells.Cursor cells, ShardId shard, VersionPointer pointer) {
    if (seek(cells, shard, pointer.position())) {
      long fromEnd = StateCellNames.endOfHistory(cells.name()) - pointer.position();
      long offset = cells.contentBytes() - fromEnd;
      if (offset >= BODY_AT) {
        return cells.contentSlice((int) offset, pointer.length());
      }
    }
    throw new CorruptCellIndex("a block of old versions of " + shard + " is missing");
  }
}
