package meridian.storage.tables;

import java.util.function.BooleanSupplier;
import meridian.model.KeyRange;
import meridian.model.ShardId;

/// Measures the stored size of shards. Thread-safe.

public final class ShardSizeScanner {
  private static final int KEYS_PER_STEP = 2_000;

  private final TableReader store;

  public ShardSizeScanner(TableReader store) {
    this.store = store;
  }

  /// The result of a size measurement.
  ///
  /// @param bytes the size of keys and values, including old versions
  /// @param isAll whether that includes all of the shard
  public record Amount(long bytes, boolean isAll) {}

  /// Estimates the size of all versions of a shard, without a read.
  public long of(ShardId shard) {
    return store.versionBytes(shard);
  }

  /// Measures the live keys of a range, stopping early if `hasTime` becomes false.
  public LiveSizeCounter live(ShardId shard, KeyRange keys, BooleanSupplier hasTime) {
    var counter = new LiveSizeCounter();
    KeyRange rest = keys;
    while (!rest.isEmpty() && hasTime.getAsBoolean()) {
      rest = store.countLive(shard, rest, KEYS_PER_STEP, counter::count);
    }
    return counter;
  }
}
