package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// Reads a store that holds nothing.
public class EmptyStateReader implements StateReader {
  @Override
  public Optional<Version> version(ShardId shard, Key key, Timestamp atMost) {
    return Optional.empty();
  }

  @Override
  public StateChunk page(
      ShardId shard, KeyRange range, boolean reverse, Timestamp at, int keysMax, long bytesMax) {
    return new StateChunk(List.of(), true);
  }

  @Override
  public List<Version> versionsSince(ShardId shard, Key key, Timestamp atLeast, int versionsMax) {
    return List.of();
  }

  @Override
  public StateChunk piece(ShardId shard, KeyRange range, Timestamp atMost, long bytesMax) {
    return new StateChunk(List.of(), true);
  }

  @Override
  public Optional<TxnRecord> outcome(ShardId shard, TxnId txn) {
    return Optional.empty();
  }

  @Override
  public List<TxnRecord> outcomesAfter(
      ShardId shard, Optional<TxnId> after, int most, long bytesMax) {
    return List.of();
  }

  @Override
  public Optional<TxnId> newestOutcome(ShardId shard) {
    return Optional.empty();
  }

  @Override
  public Optional<ShardMetadata> tables(ShardId shard) {
    return Optional.empty();
  }
}
