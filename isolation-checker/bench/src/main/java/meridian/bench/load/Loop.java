package meridian.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.ConcurrentHistogram;

/// A load generator. Each client runs on its own virtual thread. In a closed loop, it sends its
/// next request when the previous one completes. At a fixed rate, it takes the next request of an
/// [ArrivalSchedule], and the latency counts from when that was due.
public final class Loop {
  /// Receives progress callbacks on the thread that runs the loop.
  public interface Watcher {
    /// Called when the warm-up ends and the measurement begins.
    void begins();

    /// Called periodically to report progress.
    ///
    /// @param millis the time since the warm-up started
    /// @param ended the operations completed in that time
    void goesOn(long millis, long ended);

    /// Called when the measurement ends, before the clients have stopped.
    void ends();

    /// Whether to end the run early.
    default boolean hasEnough() {
      return false;
    }

    /// Returns a watcher that ignores progress and ends the run once `isOver` is true.
    static Watcher until(BooleanSupplier isOver) {
      return new Watcher() {
        @Override
        public void begins() {}

        @Override
        public void goesOn(long millis, long ended) {}

        @Override
        public void ends() {}

        @Override
        public boolean hasEnough() {
          return isOver.getAsBoolean();
        }
      };
    }
  }

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long LOOK_MILLIS = 500;
  private static final Duration LAST_REPLY_TIMEOUT = Duration.ofMinutes(2);

  private enum Phase {
    WARMING,
    MEASURED,
    OVER
  }

  private final Runner store;
  private final Records records;
  private final Zipf zipf;
  private final Plan plan;
  private final LongAdder ended = new LongAdder();
  private final LongAdder committed = new LongAdder();
  private final LongAdder aborted = new LongAdder();
  private final LongAdder unknown = new LongAdder();
  private final LongAdder retries = new LongAdder();
  private final ConcurrentHistogram latencies =
      new ConcurrentHistogram(Tally.NANOS_MAX, Tally.DIGITS);
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private volatile Phase phase = Phase.WARMING;

  /// When the measurement ended. It is set before the phase becomes `OVER`.
  private volatile long endNanos;

  private Loop(Runner store, Records records, Zipf zipf, Plan plan) {
    this.store = store;
    this.records = records;
    this.zipf = zipf;
    this.plan = plan;
  }

  /// Runs a plan on loaded records. Blocks for the plan's duration and until the last replies
  /// arrive.
  ///
  /// @param zipf a distribution with one rank per initially loaded record
  /// @throws IllegalStateException if a client threw an exception instead of reporting an outcome
  public static Tally run(Runner store, Records records, Zipf zipf, Plan plan, Watcher watcher)
      throws InterruptedException {
    return new Loop(store, records, zipf, plan).run(watcher);
  }

  /// Runs a workload without warm-up or progress reports.
  public static Tally run(
      Runner store, Records records, Workload workload, int clients, Duration time)
      throws InterruptedException {
    var plan = new Plan(workload, clients, 0, time.toMillis(), 1);
    return run(store, records, new Zipf(records.loaded()), plan, Watcher.until(() -> false));
  }

  private Tally run(Watcher watcher) throws InterruptedException {
    Optional<ArrivalSchedule> schedule =
        plan.rate().stream()
            .mapToObj(rate -> new ArrivalSchedule(System.nanoTime(), rate))
            .findAny();
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < plan.clients(); i++) {
      var ops = new Ops(plan, records, zipf, plan.seed() * 1_000_003 + i);
      clients.add(Thread.ofVirtual().name("client-" + i).start(() -> client(ops, schedule)));
    }
    try {
      long start = System.nanoTime();
      watch(start, plan.warmUpMillis(), watcher);
      watcher.begins();
      long measuredFrom = System.nanoTime();
      phase = Phase.MEASURED;
      watch(start, plan.millis(), watcher);
      endNanos = System.nanoTime();
      phase = Phase.OVER;
      clients.forEach(LockSupport::unpark);
      watcher.ends();
      awaitLastReplies(clients, LAST_REPLY_TIMEOUT);
      // Without the requests that were never sent, a stall at the end would hardly show.
      schedule.ifPresent(rest -> rest.takeOverdue(endNanos, this::recordLatency));
      return tally(endNanos - measuredFrom);
    } finally {
      phase = Phase.OVER;
    }
  }

  /// Joins the client threads with a timeout, because another store's client library may block
  /// forever.
  static void awaitLastReplies(List<Thread> clients, Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    for (Thread client : clients) {
      if (!client.join(Duration.ofNanos(end - System.nanoTime()))) {
        clients.forEach(Thread::interrupt);
        throw new IllegalStateException(
            "%s had no reply %d s after the run ended: try fewer --clients"
                .formatted(client.getName(), timeout.toSeconds()));
      }
    }
  }

  private void watch(long start, long millis, Watcher watcher) throws InterruptedException {
    long now = (System.nanoTime() - start) / NANOS_PER_MILLI;
    long untilMillis = now + millis;
    while (now < untilMillis && failure.get() == null && !watcher.hasEnough()) {
      Thread.sleep(Math.min(LOOK_MILLIS, untilMillis - now));
      now = (System.nanoTime() - start) / NANOS_PER_MILLI;
      watcher.goesOn(now, ended.sum());
    }
  }

  private void client(Ops ops, Optional<ArrivalSchedule> schedule) {
    try {
      while (phase != Phase.OVER) {
        Op op = ops.next();
        long asked = schedule.isPresent() ? schedule.get().takeNanos() : System.nanoTime();
        if (schedule.isPresent() && !awaitDue(asked)) {
          return;
        }
        Store.Done done = store.run(op);
        long nanos = System.nanoTime() - asked;
        ended.increment();
        if (phase == Phase.MEASURED) {
          count(done, nanos);
        } else if (phase == Phase.OVER
            && schedule.isPresent()
            && done.ending() == Store.Ending.COMMITTED) {
          recordLatency(nanos);
        }
      }
    } catch (Throwable broken) {
      failure.compareAndSet(null, broken);
    }
  }

  /// Waits until a request is due. Returns false if the run ends before that time.
  private boolean awaitDue(long dueNanos) {
    while (phase != Phase.OVER) {
      long remaining = dueNanos - System.nanoTime();
      if (remaining <= 0) {
        return true;
      }
      LockSupport.parkNanos(remaining);
    }
    return dueNanos - endNanos < 0;
  }

  private void recordLatency(long nanos) {
    latencies.recordValue(Math.min(nanos, Tally.NANOS_MAX));
  }

  private void count(Store.Done done, long nanos) {
    retries.add(done.attempts() - 1);
    switch (done.ending()) {
      case COMMITTED -> {
        committed.increment();
        recordLatency(nanos);
      }
      case ABORTED -> aborted.increment();
      case UNKNOWN -> unknown.increment();
    }
  }

  private Tally tally(long nanos) {
    Throwable broken = failure.get();
    if (broken != null) {
      throw new IllegalStateException("a client failed: " + broken, broken);
    }
    return new Tally(
        plan.clients(),
        committed.sum(),
        aborted.sum(),
        unknown.sum(),
        retries.sum(),
        nanos,
        latencies);
  }
}
