package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.TxnId;

/// An atomic update that brings a shard's stored state up to a slot.
///
/// @param rows the versions to add, each key once, in any order; existing versions are unchanged
/// @param outcomes the outcomes to store
/// @param forgotten the outcomes to drop
/// @param tables the shard metadata as of the slot; its `horizonSlot` determines which old versions
///   and deletions may be dropped
/// @param repaired the keys that now have all required versions: a version that is still damaged is
///   dropped, with all older ones
/// @param substitutes replacements for damaged versions; an absent version was collected, and is
///   not added
/// @param erases whether this flush only erases part of the shard; the metadata is erased last
/// @param chain changes to the ledger archive, which an erasure may have too
/// @param options how the store writes the update
/// @param bulkRows more versions to add, of keys that are not in `rows`
public record StateFlush(
    ShardId shard,
    List<SnapshotRow> rows,
    List<TxnRecord> outcomes,
    List<TxnId> forgotten,
    ShardMetadata tables,
    List<Key> repaired,
    List<SnapshotRow> substitutes,
    boolean erases,
    Optional<ChainFlush> chain,
    Options options,
    List<VersionBlock> bulkRows) {
  /// Controls how the store writes a flush.
  ///
  /// @param usesBlocks whether the store may write the layout of [Feature#STATE_BLOCKS]
  /// @param usesRuns whether it may write the layout of [Feature#SORTED_RUNS]
  /// @param forgetsUnder a shard map. If present, the store deletes the outcomes that no
  ///   participant needs according to this map and the metadata (rule G3)
  /// @param listsAllKeys whether [StateReader#listedKeys] must include every row
  /// @param waiting the number of other flushes that wait for this one
  public record Options(
      boolean usesBlocks,
      boolean usesRuns,
      Optional<ShardMap> forgetsUnder,
      boolean listsAllKeys,
      int waiting) {
    static final Options DEFAULT = new Options(false, false, Optional.empty(), false, 0);
    private static final int SHARES_PER_WAITING = 4;
    private static final int SHARES_MAX = 64;

    /// Returns how much earlier garbage this flush may collect. If each shard spent its `full`
    /// allowance on uncached pages, writes would wait for the sum of them all.
    public int backlogAllowance(int full) {
      return full / Math.min(1 + SHARES_PER_WAITING * waiting, SHARES_MAX);
    }
  }

  public StateFlush {
    rows = List.copyOf(rows);
    outcomes = List.copyOf(outcomes);
    forgotten = List.copyOf(forgotten);
    repaired = List.copyOf(repaired);
    substitutes = List.copyOf(substitutes);
    bulkRows = List.copyOf(bulkRows);
  }

  public StateFlush withBulkRows(List<VersionBlock> blocks) {
    return new StateFlush(
        shard,
        rows,
        outcomes,
        forgotten,
        tables,
        repaired,
        substitutes,
        erases,
        chain,
        options,
        blocks);
  }

  public StateFlush with(ChainFlush changes) {
    return copy(Optional.of(changes), options);
  }

  /// The same flush in the layout of [Feature#STATE_BLOCKS].
  public StateFlush inBlocks(Optional<ShardMap> forgetsUnder) {
    return copy(
        chain,
        new Options(
            true, options.usesRuns(), forgetsUnder, options.listsAllKeys(), options.waiting()));
  }

  /// The same flush in the layout of [Feature#SORTED_RUNS].
  public StateFlush inRuns() {
    return copy(
        chain,
        new Options(
            options.usesBlocks(),
            true,
            options.forgetsUnder(),
            options.listsAllKeys(),
            options.waiting()));
  }

  public StateFlush listingAllKeys() {
    return copy(
        chain,
        new Options(
            options.usesBlocks(),
            options.usesRuns(),
            options.forgetsUnder(),
            true,
            options.waiting()));
  }

  public StateFlush aheadOf(int waiting) {
    return copy(
        chain,
        new Options(
            options.usesBlocks(),
            options.usesRuns(),
            options.forgetsUnder(),
            options.listsAllKeys(),
            waiting));
  }

  /// Returns a flush that erases the next part of a shard.
  public static StateFlush erasure(ShardId shard) {
    return new StateFlush(
        shard,
        List.of(),
        List.of(),
        List.of(),
        ShardMetadata.empty(),
        List.of(),
        List.of(),
        true,
        Optional.empty(),
        Options.DEFAULT,
        List.of());
  }

  /// Creates a flush that may repair damaged versions.
  public StateFlush(
      ShardId shard,
      List<SnapshotRow> rows,
      List<TxnRecord> outcomes,
      List<TxnId> forgotten,
      ShardMetadata tables,
      List<Key> repaired,
      List<SnapshotRow> substitutes) {
    this(
        shard,
        rows,
        outcomes,
        forgotten,
        tables,
        repaired,
        substitutes,
        false,
        Optional.empty(),
        Options.DEFAULT,
        List.of());
  }

  /// A flush that repairs nothing.
  public StateFlush(
      ShardId shard,
      List<SnapshotRow> rows,
      List<TxnRecord> outcomes,
      List<TxnId> forgotten,
      ShardMetadata tables) {
    this(shard, rows, outcomes, forgotten, tables, List.of(), List.of());
  }

  private StateFlush copy(Optional<ChainFlush> chain, Options options) {
    return new StateFlush(
        shard,
        rows,
        outcomes,
        forgotten,
        tables,
        repaired,
        substitutes,
        erases,
        chain,
        options,
        bulkRows);
  }
}
