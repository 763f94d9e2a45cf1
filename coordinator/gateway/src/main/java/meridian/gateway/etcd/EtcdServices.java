package meridian.gateway.etcd;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import meridian.gateway.access.Ticker;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.kv.KeyValueService;
import meridian.gateway.etcd.lease.LeaseService;
import meridian.gateway.etcd.lock.ElectionService;
import meridian.gateway.etcd.lock.LockService;
import meridian.gateway.etcd.watch.WatchService;

/// The services of one gateway that work on etcd's keys.
final class EtcdServices implements AutoCloseable {
  private static final Executor THREADS =
      task -> Thread.ofVirtual().name("meridian-etcd-stream").start(task);

  private final KeyValueService keyValues = new KeyValueService();
  private final LeaseService leases =
      new LeaseService(THREADS, () -> ThreadLocalRandom.current().nextLong());
  private final WatchService watches = new WatchService(THREADS, () -> System.nanoTime() / 1_000);
  private final Ticker ticker =
      new Ticker("meridian-etcd-watches", Duration.ofSeconds(1), watches::tick);

  void register(Methods methods) {
    keyValues.register(methods);
    leases.register(methods);
    watches.register(methods);
    new LockService(keyValues, leases).register(methods);
    new ElectionService(keyValues, leases).register(methods);
  }

  @Override
  public void close() {
    ticker.close();
    watches.close();
  }
}
