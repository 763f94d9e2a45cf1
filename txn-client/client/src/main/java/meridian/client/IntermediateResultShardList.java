package meridian.client;

import java.util.AbstractList;
import java.util.List;
import meridian.model.ShardId;

/// An unmodifiable shard list whose type marks a [Result] as intermediate, meaning that later
/// programs may have written at the same commit timestamp. The flag is encoded in the list's type
/// because adding a component to the `Result` record would break applications that deconstruct it
/// with record patterns.
final class IntermediateResultShardList extends AbstractList<ShardId> {
  private final List<ShardId> shards;

  IntermediateResultShardList(List<ShardId> shards) {
    this.shards = List.copyOf(shards);
  }

  @Override
  public ShardId get(int index) {
    return shards.get(index);
  }

  @Override
  public int size() {
    return shards.size();
  }
}
