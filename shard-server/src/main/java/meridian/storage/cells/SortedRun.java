package meridian.storage.cells;

import java.util.List;
import java.util.Optional;
import meridian.model.ShardId;

/// One of a shard's [SortedRuns]: a sequence of [RunBlock]s, each named after its last version. A
/// run never grows.
///
/// @param bytes the size of its remaining versions
record SortedRun(ShardId shard, long number, int bytes, RunFilters.Filter filter) {
  /// Stores sorted versions as a new run.
  static SortedRun write(
      Cells.Writer cells, ShardId shard, long number, List<VersionCell> versions, int blockBytes) {
    var run =
        new SortedRun(
            shard,
            number,
            VersionCell.bytesOf(versions),
            RunFilters.write(cells, shard, number, versions));
    int first = 0;
    int used = RunBlock.EMPTY_BYTES;
    for (int i = 0; i < versions.size(); i++) {
      int needed = RunBlock.OFFSETS_BYTES + versions.get(i).bytes();
      if (i > first && used + needed > blockBytes) {
        run.putBlock(cells, versions.subList(first, i));
        first = i;
        used = RunBlock.EMPTY_BYTES;
      }
      used += needed;
    }
    run.putBlock(cells, versions.subList(first, versions.size()));
    return run;
  }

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

  /// Moves the versions with names from `from` up to, but excluding, `to` out of this run and into
  /// `taken`. Returns the rest of the run, or empty if the run is now deleted.
  Optional<SortedRun> take(Cells.Writer cells, byte[] from, byte[] to, List<VersionCell> taken) {
    int left = bytes;
    for (var block = blockFrom(cells, from); block.isPresent(); block = blockFrom(cells, from)) {
      int start = block.get().countBefore(from);
      int end = block.get().countBefore(to);
      if (start == end) {
        break;
      }
      List<VersionCell> kept = block.get().versions();
      List<VersionCell> within = kept.subList(start, end);
      taken.addAll(within);
      left -= VersionCell.bytesOf(within);
      within.clear();
      cells.deleteHere();
      if (!kept.isEmpty()) {
        putBlock(cells, kept);
      }
    }
    if (left == 0) {
      RunFilters.delete(cells, this);
      return Optional.empty();
    }
    if (blockFrom(cells, new byte[0]).isEmpty()) {
      throw new CorruptCellIndex("a block of a sorted run of " + shard + " is missing");
    }
    return Optional.of(new SortedRun(shard, number, left, filter));
  }

  private void putBlock(Cells.Writer cells, List<VersionCell> versions) {
    byte[] name = StateCellNames.runBlock(shard, number, versions.getLast().name());
    cells.put(name, CellChecksums.seal(name, RunBlock.encode(versions)));
  }
}
