package meridian.shard.transfer;

import java.util.function.Supplier;
import meridian.model.ShardId;
import meridian.storage.ShardMetadata;
import meridian.storage.StateReader;

/// The result of a read of the stored state, with the shard metadata of exactly the flush that was
/// read. A peer infers from the metadata both how new the rows may be and whether missing versions
/// were collected, so another flush's metadata would mislead it (rule M5).
record ConsistentStateRead<T>(ShardMetadata tables, T result) {
  /// Runs a read, and repeats it if a flush completed meanwhile. Only the calling thread starts
  /// flushes, so no second flush can begin during this call, and one repetition is enough.
  static <T> ConsistentStateRead<T> of(StateReader state, ShardId shard, Supplier<T> read) {
    ShardMetadata after = state.tables(shard).orElse(ShardMetadata.empty());
    ShardMetadata before;
    T result;
    do {
      before = after;
      result = read.get();
      after = state.tables(shard).orElse(ShardMetadata.empty());
    } while (!after.equals(before));
    return new ConsistentStateRead<>(after, result);
  }
}
