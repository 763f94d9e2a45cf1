package meridian.gateway.etcd.kv;

import dev.meridian.etcd.KeyValue;
import meridian.gateway.etcd.call.Call;

/// Counts the keys and values that a request keeps for its response against the gateway's memory.
final class HeldRows {
  private static final int OVERHEAD_BYTES = 200;

  private final Call call;
  private long bytes;

  HeldRows(Call call) {
    this.call = call;
  }

  KeyValue add(KeyValue kv) {
    change(sizeOf(kv));
    return kv;
  }

  void remove(KeyValue kv) {
    change(-sizeOf(kv));
  }

  /// Forgets the rows of an attempt that has failed.
  void clear() {
    change(-bytes);
  }

  private void change(long more) {
    call.charge(more);
    bytes += more;
  }

  private static long sizeOf(KeyValue kv) {
    return (long) OVERHEAD_BYTES + kv.getKey().size() + kv.getValue().size();
  }
}
