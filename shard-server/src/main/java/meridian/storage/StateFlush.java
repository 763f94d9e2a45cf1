package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.TxnId;

/// Brings the state store up to a slot, all of it or nothing.
///
/// @param rows versions to add, each key once, in any order; one that is there already stays as it
///   is
/// @param outcomes to remember
/// @param forgotten outcomes to drop
/// @param tables as of the slot; they say how old a version or deletion may be dropped
///   (horizonSlot)
/// @param repaired keys of which every version that ought to be there is there now: one that is
///   damaged is dropped, and so are those below it
/// @param substitutes versions to take the place of damaged ones; one that is not there is not
///   added, for it was collected
/// @param erases whether some of the shard is to be erased, and nothing else done; its tables go
///   last
/// @param chain changes of the ledger archive, which an erasure may have too
/// @param usesBlocks whether the store may write the layout of [Feature#STATE_BLOCKS]
/// @param forgetsUnder if present, the store forgets the outcomes that are settled according to the
///   tables and this map (rule G3)
/// @param listsAllKeys whether [StateReader#listedKeys] is to include every row
public record StateFlush(
    ShardId shard,
    List<SnapshotRow> rows,
    List<TxnRecord> outcomes,
    List<TxnId> forgotten,
    Tables tables,
    List<Key> repaired,
    List<SnapshotRow> substitutes,
    boolean erases,
    Optional<ChainFlush> chain,
    boolean usesBlocks,
    Optional<ShardMap> forgetsUnder,
    boolean listsAllKeys) {
  public StateFlush {
    rows = List.copyOf(rows);
    outcomes = List.copyOf(outcomes);
    forgotten = List.copyOf(forgotten);
    repaired = List.copyOf(repaired);
    substitutes = List.copyOf(substitutes);
  }

  public StateFlush with(ChainFlush changes) {
    return new StateFlush(
        shard,
        rows,
        outcomes,
        forgotten,
        tables,
        repaired,
        substitutes,
        erases,
        Optional.of(changes),
        usesBlocks,
        forgetsUnder,
        listsAllKeys);
  }

  /// The same flush in the layout of [Feature#STATE_BLOCKS].
  public StateFlush inBlocks(Optional<ShardMap> forgetsUnder) {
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
        true,
        forgetsUnder,
        listsAllKeys);
  }

  public StateFlush listingAllKeys() {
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
        usesBlocks,
        forgetsUnder,
        true);
  }

  /// One that erases some of a shard.
  public static StateFlush erasure(ShardId shard) {
    return new StateFlush(
        shard,
        List.of(),
        List.of(),
        List.of(),
        Tables.empty(),
        List.of(),
        List.of(),
        true,
        Optional.empty(),
        false,
        Optional.empty(),
        false);
  }

  /// One that repairs something.
  public StateFlush(
      ShardId shard,
      List<SnapshotRow> rows,
      List<TxnRecord> outcomes,
      List<TxnId> forgotten,
      Tables tables,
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
        false,
        Optional.empty(),
        false);
  }

  /// A flush that repairs nothing.
  public StateFlush(
      ShardId shard,
      List<SnapshotRow> rows,
      List<TxnRecord> outcomes,
      List<TxnId> forgotten,
      Tables tables) {
    this(shard, rows, outcomes, forgotten, tables, List.of(), List.of());
  }
}
