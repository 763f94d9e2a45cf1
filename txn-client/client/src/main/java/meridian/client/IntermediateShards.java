package meridian.client;

import java.util.AbstractList;
import java.util.List;
import meridian.model.ShardId;

/// The unmodifiable shards of a [Result], which mark it as intermediate. A further record component
/// for that would break applications' record patterns.
final class IntermediateShards extends AbstractList<ShardId> {
  private final List<ShardId> shards;

  IntermediateShards(List<ShardId> shards) {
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
