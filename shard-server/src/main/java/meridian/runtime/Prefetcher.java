package meridian.runtime;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.storage.StateReader;

/// Keeps reads that miss the page cache off the event loop. While reads wait for the disk, a
/// message that names keys waits until another thread has read them. To the node this is a delay in
/// the network: it reads the keys again, now from memory.
public final class Prefetcher implements ForwardingNode, AutoCloseable {
  static final long COLD_MICROS = 5_000_000;
  static final long HELD_BYTES_MAX = 32L << 20;
  private static final long SAMPLE_MICROS = 100_000;

  /// The cache misses per sample that enable prefetching.
  private static final long MISSES_MIN = 2;

  private static final int THREADS = 16;

  /// Identifies the queue for one message type and shard, within which messages keep their order.
  private record QueueId(ShardId shard, Class<?> kind) {}

  private record Held(Input input, PrefetchRequest prefetch) {}

  /// The held messages of one type and shard. A queue uses at most one thread, so a slow shard
  /// cannot starve the others.
  private static final class Queue {
    final List<Held> reading = new ArrayList<>();
    final List<Held> waiting = new ArrayList<>();
    volatile boolean isReading;
  }

  private final Node node;
  private final StateReader store;
  private final LongSupplier cacheMisses;
  private final Map<QueueId, Queue> queues = new LinkedHashMap<>();
  private final Executor threads;
  private volatile Runnable wakeUp = () -> {};
  private long heldBytes;
  private long misses;
  private long sampleAtMicros;
  private long coldUntilMicros;

  /// Wraps a node, and prefetches on a thread pool of its own.
  ///
  /// @param store the state store. Several threads read it at once, so it must not be a
  ///   [CachedStateStore]
  public Prefetcher(Node node, StateReader store, LongSupplier cacheMisses) {
    this(node, store, cacheMisses, elasticPool());
  }

  /// Returns a pool whose threads end once reads stop missing the page cache.
  private static Executor elasticPool() {
    var pool =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            COLD_MICROS,
            TimeUnit.MICROSECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("meridian-prefetch-", 1).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /// Wraps a node, and prefetches on the given executor.
  ///
  /// @param threads runs the reads; closed with this prefetcher if it is an `ExecutorService`
  public Prefetcher(Node node, StateReader store, LongSupplier cacheMisses, Executor threads) {
    this.threads = threads;
    this.node = node;
    this.store = store;
    this.cacheMisses = cacheMisses;
    this.misses = cacheMisses.getAsLong();
  }

  /// Sets the callback that wakes the driver after a prefetch. Without it, messages wait for the
  /// next tick.
  public void onReady(Runnable action) {
    wakeUp = action;
  }

  @Override
  public Node node() {
    return node;
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    boolean isCold = now.monotonicMicros() < coldUntilMicros;
    if ((!isCold && queues.isEmpty()) || !hold(input, isCold)) {
      node.step(input, now, out);
    } else if (heldBytes > HELD_BYTES_MAX) {
      // The disk cannot keep up. Reading on the event loop applies backpressure to the senders.
      for (Queue queue : queues.values()) {
        release(queue.reading, now, out);
        release(queue.waiting, now, out);
      }
    }
  }

  private boolean hold(Input input, boolean isCold) {
    if (!(input instanceof Input.Deliver deliver)) {
      return false;
    }
    Optional<PrefetchRequest> found = PrefetchRequest.of(deliver.message());
    if (found.isEmpty()) {
      return false;
    }
    PrefetchRequest prefetch = found.get();
    QueueId id = new QueueId(prefetch.shard(), deliver.message().getClass());
    if (!queues.containsKey(id) && (!isCold || prefetch.ranges().isEmpty())) {
      return false;
    }
    queues.computeIfAbsent(id, _ -> new Queue()).waiting.add(new Held(input, prefetch));
    heldBytes += prefetch.bytes();
    return true;
  }

  @Override
  public void finish(Now now, Effects out) {
    sample(now.monotonicMicros());
    if (!queues.isEmpty()) {
      queues.values().removeIf(queue -> !queue.isReading && !advance(queue, now, out));
    }
    node.finish(now, out);
  }

  private void sample(long nowMicros) {
    if (nowMicros >= sampleAtMicros) {
      sampleAtMicros = nowMicros + SAMPLE_MICROS;
      long before = misses;
      misses = cacheMisses.getAsLong();
      if (misses - before >= MISSES_MIN) {
        coldUntilMicros = nowMicros + COLD_MICROS;
      }
    }
  }

  /// Delivers the messages whose keys have been prefetched, and returns whether the queue has
  /// started another batch.
  private boolean advance(Queue queue, Now now, Effects out) {
    release(queue.reading, now, out);
    if (queue.waiting.isEmpty() || now.monotonicMicros() >= coldUntilMicros) {
      release(queue.waiting, now, out);
      return false;
    }
    List<PrefetchRequest> batch = queue.waiting.stream().map(Held::prefetch).toList();
    queue.reading.addAll(queue.waiting);
    queue.waiting.clear();
    queue.isReading = true;
    threads.execute(
        () -> {
          try {
            batch.forEach(prefetch -> prefetch.run(store));
          } finally {
            queue.isReading = false;
            wakeUp.run();
          }
        });
    return true;
  }

  private void release(List<Held> messages, Now now, Effects out) {
    for (Held held : messages) {
      heldBytes -= held.prefetch().bytes();
      node.step(held.input(), now, out);
    }
    messages.clear();
  }

  /// Waits for the reads under way. The driver must have stopped.
  @Override
  public void close() {
    if (threads instanceof ExecutorService pool) {
      pool.close();
    }
  }
}
