package meridian.model;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;

/// An immutable list of shards that finds a shard by its id in logarithmic time.
final class IndexedShards extends AbstractList<ShardMap.Shard> implements RandomAccess {
  private final List<ShardMap.Shard> shards;

  /// Sorted. Each element has a shard's number in its upper half, and its position in the lower.
  private final long[] byId;

  IndexedShards(List<ShardMap.Shard> shards) {
    this.shards = List.copyOf(shards);
    this.byId = new long[shards.size()];
    Arrays.setAll(byId, i -> (long) this.shards.get(i).id().number() << Integer.SIZE | i);
    Arrays.sort(byId);
  }

  Optional<ShardMap.Shard> find(ShardId id) {
    int found = Arrays.binarySearch(byId, (long) id.number() << Integer.SIZE);
    int next = found < 0 ? -found - 1 : found;
    return next < byId.length && byId[next] >> Integer.SIZE == id.number()
        ? Optional.of(get((int) byId[next]))
        : Optional.empty();
  }

  /// Returns the highest shard number, or 0 if the list is empty.
  int highestNumber() {
    return isEmpty() ? 0 : (int) (byId[byId.length - 1] >> Integer.SIZE);
  }

  @Override
  public ShardMap.Shard get(int position) {
    return shards.get(position);
  }

  @Override
  public int size() {
    return byId.length;
  }
}
