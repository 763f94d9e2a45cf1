package meridian.storage.cells;

/// Determines when flushes write [SortedRuns], and how fast they merge them into the base. Stores
/// with different policies have the same format and return the same data.
///
/// @param rowsMin the fewest scattered rows for which a flush writes a run
/// @param denseCellsPerRow rows that are fewer base cells apart share pages, and go to the base
/// @param blockBytes the size of a block's body
/// @param sweptPerVersion how many cells the merge passes for each version added to a run. Runs
///   then hold about one version per `2 * (sweptPerVersion - 1)` base cells
/// @param sweptMin the fewest cells of one merge step, which rewrites a block of every run
/// @param drainedCells how many cells the merge passes in a flush that writes no run
/// @param cachedSegments how many segments of filters the store keeps on the heap
public record RunPolicy(
    int rowsMin,
    int denseCellsPerRow,
    int blockBytes,
    int sweptPerVersion,
    int sweptMin,
    int drainedCells,
    int cachedSegments) {
  /// The production settings. The cache takes about 20 MB when it is full.
  public static final RunPolicy DEFAULT =
      new RunPolicy(64, 6, CellChecksums.PAGE_BODY_BYTES, 4, 16_384, 25_000, 65_536);

  /// Settings with which a few dozen keys produce several runs of several blocks, for simulations.
  public static final RunPolicy TINY = new RunPolicy(1, 0, 256, 2, 12, 2, 2);
}
