package meridian.runtime;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.storage.LogStore;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;

/// Writes flushes to the state store in the background, one at a time. A flush that runs out of
/// space is retried until it succeeds; any other failure ends the thread.
final class StateFlushThread {
  /// Receives the results of flushes. Called on the state thread.
  interface Listener {
    void flushed(StateFlush flush);

    void outOfSpace(boolean full);

    void failed(Throwable why);
  }

  private final StateStore store;
  private final Listener listener;
  private final Meters meters;
  private final long retryMillis;
  private final Thread thread;
  private final LinkedBlockingQueue<StateFlush> queue = new LinkedBlockingQueue<>();
  private volatile boolean stopped;

  StateFlushThread(
      String name, StateStore store, Meters meters, long retryMillis, Listener listener) {
    this.store = store;
    this.listener = listener;
    this.meters = meters;
    this.retryMillis = retryMillis;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  void add(StateFlush flush) {
    queue.add(flush);
  }

  /// Stops after the current flush.
  void stop() {
    stopped = true;
  }

  int queued() {
    return queue.size();
  }

  void join() throws InterruptedException {
    thread.join();
  }

  private void run() {
    try {
      boolean full = false;
      StateFlush flush = null;

      while (!stopped) {
        if (flush == null) {
          flush = queue.poll(retryMillis, TimeUnit.MILLISECONDS);
          continue;
        }
        try {
          long startNanos = System.nanoTime();
          store.flush(flush);
          meters.flushes().record((System.nanoTime() - startNanos) / 1_000);
          meters.add(Meter.FLUSHES, 1);
          listener.flushed(flush);
          flush = null;
          full = report(full, false);
        } catch (LogStore.NoSpace noSpace) {
          full = report(full, true);
          Thread.sleep(retryMillis);
        }
      }
    } catch (Throwable failure) {
      listener.failed(failure);
    }
  }

  private boolean report(boolean before, boolean full) {
    if (before != full) {
      listener.outOfSpace(full);
    }
    return full;
  }
}
