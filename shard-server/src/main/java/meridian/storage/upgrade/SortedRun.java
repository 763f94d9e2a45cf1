package meridian.storage.upgrade;

import java.util.Optional;
import meridian.model.ShardId;
import meridian.storage.cells.Cells;

/// Versions that are newer than those in single cells: a sequence of [RunBlock]s, each named after
/// its last version.
record SortedRun(ShardId shard, long number) {

  /// Returns the block with the first version at or after a name, and moves the cursor to it.
  Optional<RunBlock> blockFrom(Cells.Reader cells, byte[] name) {
    return cells.seek(StateCellNames.runBlock(shard, number, name))
        ? blockAt(cells)
        : Optional.empty();
  }

  /// Returns the last block whose versions all sort before a name.
  Optional<RunBlock> blockBelow(Cells.Reader cells, byte[] name) {
    return cells.seekBelow(StateCellNames.runBlock(shard, number, name))
        ? blockAt(cells)
        : Optional.empty();
  }

  private Optional<RunBlock> blockAt(Cells.Reader cells) {
    return KeyTrieLayer.startsWith(
            cells.name(), StateCellNames.runBlock(shard, number, new byte[0]))
        ? Optional.of(new RunBlock(cells.content()))
        : Optional.empty();
  }
}
