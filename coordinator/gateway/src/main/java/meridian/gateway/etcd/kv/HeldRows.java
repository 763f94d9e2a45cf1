package meridian.gateway.etcd.kv;

import dev.meridian.etcd.KeyValue;
import java.util.function.LongConsumer;

/// Counts the keys and values that a request keeps for its response against the gateway's memory.
final class HeldRows {
  private static final int OVERHEAD_BYTES = 200;

  private final LongConsumer memory;
  private long bytes;

  HeldRows(LongConsumer memory) {
    this.memory = memory;
  }

  KeyValue add(KeyValue kv) {
    change(sizeOf(kv));
    return kv;
  }

  void remove(KeyValue kv) {
    change(-sizeOf(kv));
  }

  /// Gives back the memory of all rows.
  void clear() {
    change(-bytes);
  }

  private void change(long more) {
    memory.accept(more);
    bytes += more;
  }

  private static long sizeOf(KeyValue kv) {
    return (long) OVERHEAD_BYTES + kv.getKey().size() + kv.getValue().size();
  }
}
