package meridian.storage.cells;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.model.Key;
import meridian.model.ShardId;

/// The list of a shard's sorted runs. Scattered writes to the *base*, the cells of single versions,
/// would each rewrite a page. A flush packs them into a run instead, and [RunWriter] later merges
/// all runs into one stretch of the base at a time.
///
/// A version is either in the base or in one run, and a key's versions in runs are newer than those
/// in the base (rule M21). So the union, which [MergingCursor] shows, is a valid base.
///
/// @param position the key at which the merge continues
/// @param owedCells how far the merge must still advance for the versions added so far
record SortedRuns(List<SortedRun> runs, Key position, int owedCells) {
  private static final SortedRuns NONE = new SortedRuns(List.of(), Key.EMPTY, 0);
  private static final int RUN_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

  /// @throws CorruptCellIndex if more than one bit of the list has flipped
  static SortedRuns read(Cells.Reader cells, ShardId shard) {
    byte[] name = StateCellNames.runs(shard);
    if (!cells.seek(name) || !Arrays.equals(cells.name(), name)) {
      return NONE;
    }
    var in =
        ByteBuffer.wrap(
            IndexChecksums.corrected(cells.contentAfter(CellChecksums.bytesBeforeBody(0))));
    List<SortedRun> runs = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      runs.add(
          new SortedRun(
              shard, in.getLong(), in.getInt(), new RunFilters.Filter(in.getInt(), in.getLong())));
    }
    int owedCells = in.getInt();
    byte[] position = new byte[in.remaining() - IndexChecksums.CHECKSUM_BYTES];
    in.get(position);
    return new SortedRuns(runs, Key.wrap(position), owedCells);
  }

  void write(Cells.Writer cells, ShardId shard) {
    byte[] name = StateCellNames.runs(shard);
    if (runs.isEmpty()) {
      cells.delete(name);
      return;
    }
    var out =
        ByteBuffer.allocate(
            2 * Integer.BYTES
                + runs.size() * RUN_BYTES
                + position.size()
                + IndexChecksums.CHECKSUM_BYTES);
    out.putInt(runs.size());
    for (SortedRun run : runs) {
      out.putLong(run.number()).putInt(run.bytes());
      out.putInt(run.filter().segments()).putLong(run.filter().fingerprint());
    }
    IndexChecksums.finish(out.putInt(owedCells).put(position.unsafeBytes()), 0);
    cells.put(name, CellChecksums.seal(name, out.array()));
  }

  long bytes() {
    return runs.stream().mapToLong(SortedRun::bytes).sum();
  }

  /// Returns a cursor over all versions of a shard.
  static Cells.Cursor ofShard(Cells.Reader cells, ShardId shard) {
    return MergingCursor.of(cells, read(cells, shard).runs);
  }

  /// Returns a cursor that shows all versions of one key, but may miss those of others.
  static Cells.Cursor ofKey(Cells.Reader cells, ShardId shard, Key key, RunFilters filters) {
    return MergingCursor.of(cells, filters.select(cells, read(cells, shard).runs, key));
  }
}
