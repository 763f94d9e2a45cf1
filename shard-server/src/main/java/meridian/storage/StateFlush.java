package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.entry.Parcel;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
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
    ///
    /// @param trimmed keys whose versions are discarded, including those of this flush
    /// @param purged tombstones whose hidden versions are discarded in the same way (rule M39)
    record Settles(ShardMap map, List<KeyRange> trimmed, List<RangeTombstone> purged)
        implements Effect {
      public Settles(ShardMap map, List<KeyRange> trimmed) {
        this(map, trimmed, List.of());
      }
    }

    /// Stores a parcel for its target: the shard's stored versions of the keys, and some unflushed
    /// ones. The shard itself does not change.
    record Seals(Parcel parcel, List<SnapshotRow> unflushed) implements Effect {}

    /// Replaces the versions of a stored parcel's keys with those of the parcel, at one slot.
    record Attaches(Parcel parcel, long slot) implements Effect {}

    /// Discards an extent, even if it is damaged. The flush's rows or outcomes lie within it.
    record Replaces(StateExtent extent) implements Effect {}

    /// Turns the damage within an extent into gaps, as of the flush's metadata (rule M32). So it
    /// does with all other damage of that kind that overlaps no earlier gap (rule M37).
    record DeclaresGaps(StateExtent extent) implements Effect {}

    /// Adds the rows that a peer has within its gap to the stored ones.
    ///
    /// @param inherited the gap, unless the stored rows fill it
    record Supplements(Optional<StateGap> inherited) implements Effect {}

    /// Marks the versions of some keys as damaged, up to a timestamp (rule M40).
    record Loses(List<Key> keys, Timestamp ts) implements Effect {}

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

  /// Returns a flush without rows.
  public static StateFlush of(ShardId shard, ShardMetadata metadata, Effect effect) {
    return new StateFlush(shard, List.of(), List.of(), List.of(), metadata).with(effect);
  }

  public static StateFlush erasure(ShardId shard) {
    return of(shard, ShardMetadata.empty(), new Effect.Erases());
  }

  /// Whether stored versions may disappear or change, other than by garbage collection.
  public boolean discardsVersions() {
    return switch (effect) {
      case Effect.Keeps _, Effect.Seals _ -> false;
      case Effect.Settles settles -> !(settles.trimmed().isEmpty() && settles.purged().isEmpty());
      case Effect.Replaces _, Effect.Attaches _, Effect.Erases _ -> true;
      case Effect.DeclaresGaps _, Effect.Supplements _, Effect.Loses _ -> true;
    };
  }

  public boolean erases() {
    return effect instanceof Effect.Erases;
  }

  public StateFlush replacing(StateExtent extent) {
    return with(new Effect.Replaces(extent));
  }

  public StateFlush settlingUnder(ShardMap map) {
    return with(new Effect.Settles(map, List.of()));
  }

  public StateFlush with(Effect other) {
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
