package meridian.shard;

import java.util.function.Supplier;
import meridian.model.ShardId;
import meridian.storage.StateReader;
import meridian.storage.Tables;

/// The result of a read of the stored state, with the tables of exactly the flush that it shows. A
/// peer concludes from these tables both how new the rows may be and what their gaps mean, so
/// neither earlier nor later tables will do (rule M5).
record FlushedRead<T>(Tables tables, T result) {
  /// Repeats the read if a flush ended during it. The calling thread starts all flushes, so that
  /// happens once at most.
  static <T> FlushedRead<T> of(StateReader state, ShardId shard, Supplier<T> read) {
    Tables after = state.tables(shard).orElse(Tables.empty());
    Tables before;
    T result;
    do {
      before = after;
      result = read.get();
      after = state.tables(shard).orElse(Tables.empty());
    } while (!after.equals(before));
    return new FlushedRead<>(after, result);
  }
}
