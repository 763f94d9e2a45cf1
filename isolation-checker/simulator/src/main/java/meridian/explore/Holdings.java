package meridian.explore;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import meridian.model.ShardId;

/// What a server holds, shard by shard; a coordinator holds nothing. Two of the same are one
/// object, so what was found out about one need not be found out again.
final class Holdings {
  /// All that were met.
  static final class All {
    private final ConcurrentHashMap<List<ReplicaView>, Holdings> known = new ConcurrentHashMap<>();

    Holdings of(List<ReplicaView> shards) {
      return known.computeIfAbsent(List.copyOf(shards), Holdings::new);
    }
  }

  private final List<ReplicaView> shards;

  private Holdings(List<ReplicaView> shards) {
    this.shards = shards;
  }

  Optional<ReplicaView> of(ShardId shard) {
    return shards.stream().filter(held -> held.shard().equals(shard)).findFirst();
  }

  List<ReplicaView> shards() {
    return shards;
  }
}
