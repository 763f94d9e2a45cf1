package meridian.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.codec.RecordCodec;
import meridian.storage.EarlyCuts;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;

/// Makes writes durable, off the event loop: all batches that have gathered during one commit are
/// the next one. A commit that finds no room is tried again until it succeeds; any other failure
/// ends it.
final class LogThread {
  /// What becomes of writes. Called on the log thread.
  interface Listener {
    /// Everything added up to a number is durable.
    void durable(long through);

    /// The log has run out of room, or has room again.
    void outOfSpace(boolean full);

    /// Nothing more will be written: what is durable is not known any more.
    void failed(Throwable why);
  }

  private static final int WAITING_MAX = 20_000;
  private static final long WAITING_BYTES_MAX = 64L * 1024 * 1024;

  /// About what a write takes besides keys and values.
  private static final int OVERHEAD_BYTES = 64;

  private static final int EXACT_BYTES_MAX = 2 * 1024;

  /// When the store is first told that it is idle, and how often after that.
  private static final long IDLE_FIRST_MILLIS = 50;

  private static final long IDLE_REPEAT_MILLIS = 1_000;
  private static final long STILL_NANOS = 3_000_000_000L;

  private final LogStore store;
  private final Listener listener;
  private final Meters meters;
  private final long retryMillis;
  private final Thread thread;

  // Guarded by this object's monitor.

  private List<LogWrite> gathered = new ArrayList<>();

  /// The number of the last batch in `gathered`.
  private long gatheredThrough;

  /// Writes that were added and are not durable yet, those under way among them, and about how many
  /// bytes they are.
  private int waiting;

  private long waitingBytes;

  /// How many bytes of these are in `gathered`.
  private long gatheredBytes;

  private boolean stopped;

  /// Since when the store has been writing, by `System.nanoTime`; 0 if it is not.
  private volatile long writingSinceNanos;

  /// An injected fault that makes each commit this much slower.
  volatile Duration delay = Duration.ZERO;

  LogThread(String name, LogStore store, Meters meters, long retryMillis, Listener listener) {
    this.store = store;
    this.listener = listener;
    this.meters = meters;
    this.retryMillis = retryMillis;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /// Adds a batch under a number, above all before it.
  synchronized void add(List<LogWrite> batch, long number) {
    long bytes = sizeEstimate(batch);
    gathered.addAll(batch);
    gatheredThrough = number;
    gatheredBytes += bytes;
    waiting += batch.size();
    waitingBytes += bytes;
    notifyAll();
  }

  /// Whether so much waits to become durable that it had better not become more.
  synchronized boolean isBehind() {
    return waiting > WAITING_MAX || waitingBytes > WAITING_BYTES_MAX;
  }

  /// Whether a write has been under way for so long that it may never end.
  boolean isStill() {
    long since = writingSinceNanos;
    return since != 0 && System.nanoTime() - since > STILL_NANOS;
  }

  /// Lets a commit that is under way end, and begins no more. What was gathered is lost, like in a
  /// crash.
  synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  synchronized int queued() {
    return waiting;
  }

  void join() throws InterruptedException {
    thread.join();
  }

  private record Batch(List<LogWrite> writes, long bytes, long through) {
    Batch followedBy(Batch next) {
      List<LogWrite> both = new ArrayList<>(writes);
      both.addAll(next.writes);
      return new Batch(both, bytes + next.bytes, next.through);
    }
  }

  private void run() {
    try {
      long idleMillis = IDLE_REPEAT_MILLIS;
      while (awaitWrites(idleMillis)) {
        Batch batch = take();
        if (batch.writes.isEmpty()) {
          idle();
          idleMillis = IDLE_REPEAT_MILLIS;
        } else {
          commit(batch).ifPresent(this::acknowledge);
          idleMillis = IDLE_FIRST_MILLIS;
        }
      }
    } catch (Throwable failure) {
      listener.failed(failure);
    }
  }

  private void idle() {
    writingSinceNanos = System.nanoTime() | 1;
    store.idle();
    writingSinceNanos = 0;
  }

  private void acknowledge(Batch batch) {
    count(batch.writes);
    done(batch);
    listener.durable(batch.through);
  }

  /// Returns false when it is time to end.
  @SuppressWarnings("WaitNotInLoop") // A spurious wake-up only starts maintenance early.
  private synchronized boolean awaitWrites(long millisMax) throws InterruptedException {
    if (gathered.isEmpty() && !stopped) {
      wait(millisMax);
    }
    return !stopped;
  }

  private synchronized Batch take() {
    Batch batch = new Batch(gathered, gatheredBytes, gatheredThrough);
    gathered = new ArrayList<>();
    gatheredBytes = 0;
    return batch;
  }

  private synchronized void done(Batch batch) {
    waiting -= batch.writes.size();
    waitingBytes -= batch.bytes;
  }

  /// Returns what became durable; nothing if it was time to end before there was room. A retry
  /// includes later writes, since a cut among them may be what frees space (rule M19).
  private Optional<Batch> commit(Batch first) throws InterruptedException {
    Batch batch = first;
    List<LogWrite> earlyCuts = List.of();
    boolean full = false;
    while (true) {
      try {
        writingSinceNanos = System.nanoTime() | 1;
        if (delay.isPositive()) {
          Thread.sleep(delay);
        }
        store.commit(batch.writes);
        meters.syncs().record((System.nanoTime() - writingSinceNanos) / 1_000);
        writingSinceNanos = 0;
        if (full) {
          listener.outOfSpace(false);
        }
        return Optional.of(batch);
      } catch (LogStore.NoSpace noSpace) {
        meters.add(Meter.SYNCS_WITHOUT_SPACE, 1);
        if (!full) {
          full = true;
          listener.outOfSpace(true);
        }
        writingSinceNanos = 0;
        if (!pauseBeforeRetry()) {
          return Optional.empty();
        }
        batch = batch.followedBy(take());
        earlyCuts = reclaimSpace(EarlyCuts.of(batch.writes), earlyCuts);
      }
    }
  }

  /// Lets the store compact itself, and commits the cuts if they are new. Returns the durable ones.
  private List<LogWrite> reclaimSpace(List<LogWrite> cuts, List<LogWrite> committed) {
    writingSinceNanos = System.nanoTime() | 1;
    try {
      store.idle();
      if (!cuts.equals(committed)) {
        store.commit(cuts);
      }
      return cuts;
    } catch (LogStore.NoSpace stillFull) {
      return committed;
    }
  }

  private synchronized boolean pauseBeforeRetry() throws InterruptedException {
    long end = System.nanoTime() + retryMillis * 1_000_000;
    for (long left = retryMillis;
        left > 0 && !stopped;
        left = (end - System.nanoTime()) / 1_000_000) {
      wait(left);
    }
    return !stopped;
  }

  private void count(List<LogWrite> batch) {
    long bytes = 0;
    long records = 0;
    for (LogWrite write : batch) {
      records += write instanceof LogWrite.Append || write instanceof LogWrite.Vote ? 1 : 0;
      bytes +=
          switch (write) {
            case LogWrite.Append append -> sizeOf(append);
            case LogWrite.Vote vote -> OVERHEAD_BYTES + vote.tentative().part().sizeBytes();
            case LogWrite.Put put -> put.sizeBytes();
            default -> OVERHEAD_BYTES;
          };
    }
    meters.add(Meter.SYNCS, 1);
    meters.add(Meter.LOG_WRITES, batch.size());
    meters.add(Meter.LOG_RECORDS, records);
    meters.add(Meter.LOG_BYTES, bytes);
  }

  /// Exact where the encoding of the entry is still at hand, as that of a small one is.
  private static long sizeOf(LogWrite.Append append) {
    long estimate = sizeEstimate(List.of(append));
    return estimate > EXACT_BYTES_MAX ? estimate : RecordCodec.encode(append.entry()).length;
  }

  /// Good enough to bound memory, without encoding anything.
  private static long sizeEstimate(List<LogWrite> batch) {
    long bytes = (long) OVERHEAD_BYTES * batch.size();
    for (LogWrite write : batch) {
      if (write instanceof LogWrite.Vote vote) {
        bytes += vote.tentative().part().sizeBytes();
      } else if (write instanceof LogWrite.Append append) {
        bytes += append.entry().sizeBytes();
      } else if (write instanceof LogWrite.Put put) {
        bytes += put.sizeBytes();
      }
    }
    return bytes;
  }
}
