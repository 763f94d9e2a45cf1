package meridian.shard.transfer;

import java.util.List;
import java.util.Optional;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateReader;
import meridian.storage.TxnRecord;

/// Answers the requests of release 0.4.0, which repairs single records (rule M3).
public record RecordSender(ShardId shard, StateReader state, long chunkBytes) {
  /// The size limit of a reply, in chunks. If a key's versions exceed it, the newest are sent.
  private static final int CHUNKS_MAX = 4;

  /// Sends a peer this replica's stored versions of a key.
  ///
  /// @throws CorruptRecord if the local copy is damaged too
  public void onRepairFetch(
      StateMessage.RepairFetch m, NodeId from, Configuration newest, Effects out) {
    out.send(from, stored(m.key(), m.version(), newest));
  }

  private StateMessage.RepairRow stored(Key key, Timestamp damaged, Configuration newest) {
    KeyRange point = KeyRange.point(key);
    ConsistentStateRead<StateChunk> read =
        ConsistentStateRead.of(
            state, shard, () -> state.piece(shard, point, Timestamp.MAX, CHUNKS_MAX * chunkBytes));
    StateChunk piece = read.result();
    ShardMetadata flushed = read.tables();
    if (!piece.isLast() && isRetained(key, damaged, flushed.horizon())) {
      // The key's versions do not fit in one reply, so start at the damaged one. Sending only the
      // newest would raise the receiver's horizon past history that change feeds need (rule G5).
      return new StateMessage.RepairRow(
          shard,
          0,
          rowOf(key, state.piece(shard, point, damaged, CHUNKS_MAX * chunkBytes)),
          Timestamp.ZERO,
          Optional.of(newest));
    }
    SnapshotRow row = rowOf(key, piece);
    Timestamp cutOff = piece.isLast() ? Timestamp.ZERO : row.versions().getLast().ts();
    long slot = flushed.isComplete() ? flushed.slot() : 0;
    return new StateMessage.RepairRow(
        shard, slot, row, Timestamp.max(flushed.horizon(), cutOff), Optional.of(newest));
  }

  /// Whether a reader can still request a version. If so, every replica stores or will store an
  /// identical copy.
  private boolean isRetained(Key key, Timestamp version, Timestamp horizon) {
    return version.isAfter(horizon)
        || state
            .version(shard, key, horizon)
            .filter(base -> base.ts().equals(version) && base.value().isPresent())
            .isPresent();
  }

  private static SnapshotRow rowOf(Key key, StateChunk piece) {
    return piece.rows().isEmpty() ? new SnapshotRow(key, List.of()) : piece.rows().getFirst();
  }

  /// Sends a peer this replica's outcome of a transaction, if it has one.
  ///
  /// @throws CorruptRecord if the local copy is damaged too
  public void onOutcomeFetch(
      StateMessage.OutcomeFetch m,
      NodeId from,
      Configuration newest,
      ShardState shardState,
      Effects out) {
    Optional<TxnRecord> outcome = shardState.versions().outcome(m.txn());
    long slot = shardState.isComplete() ? shardState.slot() : 0;
    // Fill the reply's `watermark` field with the begin time up to which all transactions are
    // decided here. The real watermark can pass undecided transactions. A receiver that runs an
    // earlier release checks only this field, so it would mistake such a transaction for a
    // forgotten one and drop its outcome.
    Timestamp settled = shardState.resolvedThrough();
    out.send(
        from,
        new StateMessage.OutcomeRepair(
            shard, m.txn(), outcome, settled, slot, Optional.of(newest)));
  }
}
