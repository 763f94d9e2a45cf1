package meridian.runtime;

import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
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

  /// An empty element wakes the thread to stop it. An interrupt would close the store's files.
  private final LinkedBlockingQueue<Optional<StateFlush>> queue = new LinkedBlockingQueue<>();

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
    queue.add(Optional.of(flush));
  }

  /// Stops after the current flush.
  void stop() {
    stopped = true;
    queue.add(Optional.empty());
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
      Optional<StateFlush> flush = Optional.empty();

      while (!stopped) {
        if (flush.isEmpty()) {
          flush = queue.take();
          continue;
        }
        try {
          long startNanos = System.nanoTime();
          store.flush(flush.get());
          meters.flushes().record((System.nanoTime() - startNanos) / 1_000);
          meters.add(Meter.FLUSHES, 1);
          listener.flushed(flush.get());
          flush = Optional.empty();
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
