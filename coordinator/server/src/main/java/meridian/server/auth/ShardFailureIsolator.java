package meridian.server.auth;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.ShardMap;

/// Runs one pass of work over several shards. After a shard's first failure, it skips that shard
/// for the rest of the pass, so an unavailable shard delays the pass by only one timeout.
final class ShardFailureIsolator {
  private final ShardMap map;
  private final SequencedMap<ShardId, MeridianException> failures = new LinkedHashMap<>();

  ShardFailureIsolator(ShardMap map) {
    this.map = map;
  }

  /// Works on each shard's part of a range, and returns whether all parts succeeded.
  boolean attempt(KeyRange keys, Consumer<KeyRange> work) {
    boolean isComplete = true;
    for (ShardMap.Shard shard : map.overlapping(keys)) {
      KeyRange part = keys.intersect(shard.range());
      isComplete &=
          read(
                  part.start(),
                  () -> {
                    work.accept(part);
                    return Optional.of(part);
                  })
              .isPresent();
    }
    return isComplete;
  }

  /// Runs a read on the key's shard. Returns empty if it finds nothing, fails, or the shard has
  /// already failed in this pass.
  <T> Optional<T> read(Key key, Supplier<Optional<T>> read) {
    ShardId shard = map.owner(key).id();
    try {
      return failures.containsKey(shard) ? Optional.empty() : read.get();
    } catch (MeridianException failure) {
      failures.put(shard, failure);
      return Optional.empty();
    }
  }

  /// Throws the first failure, so that the pass is reported and repeated.
  void requireComplete() {
    if (!failures.isEmpty()) {
      throw failures.firstEntry().getValue();
    }
  }
}
