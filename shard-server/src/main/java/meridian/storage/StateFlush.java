package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.TxnId;

/// An atomic update that brings a shard's stored state up to a slot.
///
/// @param rows the versions to add, each key once, in any order
/// @param bulkRows more versions to add, of keys that are not in `rows`
/// @param outcomes the outcomes to store
/// @param forgotten the outcomes to drop
/// @param tables the shard metadata as of the slot; its `horizonSlot` determines which old versions
///   and deletions may be dropped
/// @param chain changes to the ledger archive, which an erasure may have too
/// @param listsAllKeys whether [StateReader#listedKeys] must include every row
public record StateFlush(
    ShardId shard,
    List<SnapshotRow> rows,
    List<VersionBlock> bulkRows,
    List<TxnRecord> outcomes,
    List<TxnId> forgotten,
    ShardMetadata tables,
    Effect effect,
    Optional<ChainFlush> chain,
    boolean listsAllKeys) {
  /// What a flush does to the data that is already stored.
  public sealed interface Effect {
    record Keeps() implements Effect {}

    /// Lets the store drop the outcomes that no participant needs, according to the flush's
    /// metadata and to a map that identifies dissolved shards (rule G3).
    record Settles(ShardMap map) implements Effect {}

    /// Discards an extent, even if it is damaged. The flush's rows or outcomes lie within it.
    record Replaces(StateExtent extent) implements Effect {}

    /// Discards the whole shard, except for its ledger archive.
    record Erases() implements Effect {}
  }

  public StateFlush {
    rows = List.copyOf(rows);
    bulkRows = List.copyOf(bulkRows);
    outcomes = List.copyOf(outcomes);
    forgotten = List.copyOf(forgotten);
  }

  public StateFlush(
      ShardId shard,
      List<SnapshotRow> rows,
      List<TxnRecord> outcomes,
      List<TxnId> forgotten,
      ShardMetadata tables) {
    this(
        shard,
        rows,
        List.of(),
        outcomes,
        forgotten,
        tables,
        new Effect.Keeps(),
        Optional.empty(),
        false);
  }

  public static StateFlush erasure(ShardId shard) {
    return new StateFlush(shard, List.of(), List.of(), List.of(), ShardMetadata.empty())
        .with(new Effect.Erases());
  }

  public boolean erases() {
    return effect instanceof Effect.Erases;
  }

  public StateFlush replacing(StateExtent extent) {
    return with(new Effect.Replaces(extent));
  }

  public StateFlush settlingUnder(ShardMap map) {
    return with(new Effect.Settles(map));
  }

  private StateFlush with(Effect other) {
    return new StateFlush(
        shard, rows, bulkRows, outcomes, forgotten, tables, other, chain, listsAllKeys);
  }

  public StateFlush with(ChainFlush changes) {
    return new StateFlush(
        shard,
        rows,
        bulkRows,
        outcomes,
        forgotten,
        tables,
        effect,
        Optional.of(changes),
        listsAllKeys);
  }

  public StateFlush withBulkRows(List<VersionBlock> blocks) {
    return new StateFlush(
        shard, rows, blocks, outcomes, forgotten, tables, effect, chain, listsAllKeys);
  }

  public StateFlush listingAllKeys() {
    return new StateFlush(shard, rows, bulkRows, outcomes, forgotten, tables, effect, chain, true);
  }
}
