package meridian.federation.validate;

import java.util.List;
import java.util.SortedMap;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.Tables;

/// How far transactions are settled in this shard and the others (rule Z5).
public record Settlement(
    ShardId shard, Timestamp watermark, SortedMap<ShardId, Timestamp> elsewhere) {
  public static Settlement of(ShardId shard, Tables tables) {
    return new Settlement(shard, tables.watermark(), tables.resolved());
  }

  /// Whether no participant can still vote on a transaction or wait for this shard's vote.
  public boolean covers(TxnId txn, List<ShardId> participants) {
    return !txn.begin().isAfter(watermark)
        && participants.stream().allMatch(other -> other.equals(shard) || isSettledAt(other, txn));
  }

  boolean isSettledAt(ShardId other, TxnId txn) {
    return !txn.begin().isAfter(elsewhere.getOrDefault(other, Timestamp.ZERO));
  }
}
