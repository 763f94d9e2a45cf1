package meridian.state;

import java.util.Optional;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.storage.RangeTombstone;
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;

/// The keys that a shard owns according to the last `Remap` in its own log.
///
/// @param keys absent if the shard has never taken part in a migration, and so owns its initial
///   range
public record KeyOwnership(ShardId shard, Optional<KeyRange> keys, Optional<ShardMap> map) {
  public static KeyOwnership of(ShardId shard, Optional<ShardMap> map) {
    return new KeyOwnership(
        shard, map.flatMap(any -> any.find(shard)).map(ShardMap.Shard::range), map);
  }

  /// Returns the migrations up to the last one that involves this shard.
  public Migrations migrations() {
    return map.isPresent() ? map.get().migrations() : Migrations.NONE;
  }

  /// Returns whether some of these keys have migrated away, or have not arrived yet.
  public boolean lacks(KeyRange range) {
    return keys.isPresent() && !keys.get().covers(range);
  }

  /// Returns whether a part reads or writes keys that have migrated away, or have not arrived yet.
  public boolean lacks(TxnPart part) {
    return keys.isPresent() && !part.isWithin(keys.get());
  }

  /// Returns whether another shard owned some keys of a part when its transaction, or one of its
  /// programs, began. That shard may have executed it already (rule H6). Strict reads do not count,
  /// since no other shard is responsible for their ids.
  public boolean hasMovedSinceBegin(TxnPart part) {
    if (migrations().areBefore(part.txn().begin())) {
      return false;
    }
    return part.isOfClient()
        ? part.keys().anyMatch(range -> hasMovedSince(range, part.txn()))
        : part.programs().stream().anyMatch(this::hasMovedSinceBegin);
  }

  private boolean hasMovedSinceBegin(BatchedProgram program) {
    try {
      return ProgramCodec.decode(program.code()).footprint().keys().stream()
          .anyMatch(key -> hasMovedSince(KeyRange.point(key), program.txn()));
    } catch (BadMessage unreadable) {
      return false; // Validation will refuse the malformed program.
    }
  }

  private boolean hasMovedSince(KeyRange range, TxnId txn) {
    return !lacks(range) && map.orElseThrow().hasMovedSince(range, txn.begin());
  }

  /// Returns the range of the keys that the shard may have handed off: all keys above its own.
  /// Migrations only add keys below a shard's own range, so the returned range never includes
  /// incoming keys (rule H1).
  public Optional<KeyRange> migratedRange() {
    boolean isTarget = migrations().plan().filter(plan -> plan.target().equals(shard)).isPresent();
    return keys.filter(own -> !(own.isEmpty() && isTarget))
        .flatMap(KeyRange::end)
        .map(KeyRange::from);
  }

  /// Returns the range that may hold copies from a withdrawn merge: all keys below the shard's own
  /// (rule H11).
  public Optional<KeyRange> withdrawnMergeRange() {
    boolean isTarget = migrations().plan().filter(plan -> plan.target().equals(shard)).isPresent();
    return keys.filter(own -> !isTarget && map.orElseThrow().mayHoldStaleCopies(shard))
        .map(own -> KeyRange.of(Key.EMPTY, own.start()));
  }

  /// Whether a tombstone came with a parcel whose keys the shard has not taken over.
  public boolean isIncoming(RangeTombstone tombstone) {
    return tombstone.ordinal() > 0
        && keys.filter(own -> own.isEmpty() || tombstone.range().start().compareTo(own.start()) < 0)
            .isPresent();
  }

  /// Whether a recent migration has brought some of the shard's keys.
  public boolean hasReceivedKeys() {
    return migrations().recent().stream()
        .filter(made -> !made.isWithdrawal())
        .anyMatch(made -> keys.filter(made.keys()::overlaps).isPresent());
  }

  /// Returns whether a part has keys that the shard may have handed off.
  public boolean touchesMigratedKeys(TxnPart part) {
    return migratedRange().filter(gone -> part.keys().anyMatch(gone::overlaps)).isPresent();
  }
}
