package meridian.gateway.etcd;

import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.kv.KeyValueService;

/// The services of one gateway that work on etcd's keys.
final class EtcdServices implements AutoCloseable {
  private final KeyValueService keyValues = new KeyValueService();

  void register(Methods methods) {
    keyValues.register(methods);
  }

  @Override
  public void close() {}
}
