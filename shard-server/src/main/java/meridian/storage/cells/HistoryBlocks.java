package meridian.storage.cells;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import meridian.model.ShardId;
import meridian.storage.StateFlush;

/// A shard's overwritten versions: an append-only byte stream, cut into blocks. A block's name has
/// the position of its end and the horizon slot at which it expires. Blocks are dropped whole and
/// in order, so a key only ever loses its oldest versions. The last dropped block stays as an empty
/// marker, so that no position is used twice.
///
/// An instance appends during one flush.
final class HistoryBlocks {
  /// Limits the blocks that one flush drops after the horizon has jumped. A flush may drop two more
  /// for each block that it adds.
  private static final int DROPPED_MAX = 20_000;

  private static final int BODY_AT = CellChecksums.bytesBeforeBody(0);

  private final Cells.Writer cells;
  private final ShardId shard;
  private final long liveFrom;
  private final ByteBuffer block = ByteBuffer.allocate(CellChecksums.PAGE_BODY_BYTES);
  private long blockPosition;
  private long expirySlot;
  private int added;

  HistoryBlocks(Cells.Writer cells, ShardId shard) {
    this.cells = cells;
    this.shard = shard;
    this.liveFrom = liveFrom(cells, shard);
    this.blockPosition = end(cells, shard);
  }

  /// Returns the stream position before which all blocks have been dropped.
  static long liveFrom(Cells.Cursor cells, ShardId shard) {
    return seek(cells, shard, 0) && cells.contentBytes() == BODY_AT
        ? StateCellNames.endOfHistory(cells.name())
        : 0;
  }

  /// The bytes that are not collected yet.
  static long liveBytes(Cells.Cursor cells, ShardId shard) {
    return end(cells, shard) - liveFrom(cells, shard);
  }

  private static long end(Cells.Cursor cells, ShardId shard) {
    return cells.seekBelow(StateCellNames.history(shard, Long.MAX_VALUE, 0))
            && isAtBlock(cells, shard)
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

  /// Appends a version, and returns the pointers for the version that overwrites it.
  ///
  /// @param neededUntil the horizon slot from which no reader can request the version (rule G5)
  List<VersionPointer> append(byte[] name, byte[] content, long neededUntil) {
    if (content.length > block.remaining()) {
      writeBlock();
    }
    var pointer =
        new VersionPointer(
            KeyTrieLayer.timestampOf(name), blockPosition + block.position(), content.length);
    block.put(content);
    expirySlot = Math.max(expirySlot, neededUntil);
    return pointer.forSuccessor(VersionPointer.in(name, content), liveFrom);
  }

  /// Stores what was appended, and drops the blocks that have expired.
  void finish(long horizonSlot, StateFlush.Options options) {
    if (block.position() > 0) {
      writeBlock();
    }
    long droppedTo = liveFrom;
    for (int left = options.backlogAllowance(DROPPED_MAX) + 2 * added;
        left > 0 && seek(cells, shard, droppedTo);
        left--) {
      if (StateCellNames.expiryOfHistory(cells.name()) > horizonSlot) {
        break;
      }
      droppedTo = StateCellNames.endOfHistory(cells.name());
      cells.deleteHere();
    }
    if (droppedTo > liveFrom) {
      cells.delete(StateCellNames.history(shard, liveFrom, 0));
      put(StateCellNames.history(shard, droppedTo, 0), new byte[0]);
    }
  }

  private void writeBlock() {
    blockPosition += block.position();
    put(
        StateCellNames.history(shard, blockPosition, expirySlot),
        Arrays.copyOf(block.array(), block.position()));
    block.clear();
    added++;
  }

  private void put(byte[] name, byte[] body) {
    cells.put(name, CellChecksums.seal(name, body));
  }
}
