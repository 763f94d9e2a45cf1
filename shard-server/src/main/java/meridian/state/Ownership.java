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
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;

/// Which keys a shard owns by its own log: what the last `Remap` there says.
///
/// @param keys nothing as long as it has had no part in a migration, and owns what it began with
public record Ownership(ShardId shard, Optional<KeyRange> keys, Optional<ShardMap> map) {
  public static Ownership of(ShardId shard, Optional<ShardMap> map) {
    return new Ownership(
        shard, map.flatMap(any -> any.find(shard)).map(ShardMap.Shard::range), map);
  }

  /// Up to the last one that concerns this shard.
  public Migrations migrations() {
    return map.isPresent() ? map.get().migrations() : Migrations.NONE;
  }

  /// Whether some of these keys have gone to another shard, or have not come yet.
  public boolean lacks(KeyRange range) {
    return keys.isPresent() && !keys.get().covers(range);
  }

  /// The same of what a part reads and writes.
  public boolean lacks(TxnPart part) {
    return keys.isPresent() && !part.isWithin(keys.get());
  }

  /// Whether another shard owned some keys of a part when its transaction, or one of its programs,
  /// began (rule H6). Strict reads do not count, since no other shard answers for their ids.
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
      return false; // Validation refuses it.
    }
  }

  private boolean hasMovedSince(KeyRange range, TxnId txn) {
    return !lacks(range) && map.orElseThrow().hasMovedSince(range, txn.begin());
  }

  /// Where the keys lie that the shard may have ceded: after those that it has. It never gets any
  /// of these (rule H1).
  public Optional<KeyRange> ceded() {
    boolean isTarget = migrations().plan().filter(plan -> plan.target().equals(shard)).isPresent();
    return keys.filter(own -> !(own.isEmpty() && isTarget))
        .flatMap(KeyRange::end)
        .map(KeyRange::from);
  }

  /// Where the copies from a withdrawn merge may lie: before the shard's keys (rule H11).
  public Optional<KeyRange> abandoned() {
    boolean isTarget = migrations().plan().filter(plan -> plan.target().equals(shard)).isPresent();
    return keys.filter(own -> !isTarget && map.orElseThrow().mayHoldStaleCopies(shard))
        .map(own -> KeyRange.of(Key.EMPTY, own.start()));
  }

  /// Whether a recent migration has brought some of the shard's keys.
  public boolean hasReceivedKeys() {
    return migrations().recent().stream()
        .filter(made -> !made.isWithdrawal())
        .anyMatch(made -> keys.filter(made.keys()::overlaps).isPresent());
  }

  /// Whether a part has keys that the shard may have ceded.
  public boolean hasCeded(TxnPart part) {
    return ceded().filter(gone -> part.keys().anyMatch(gone::overlaps)).isPresent();
  }
}
