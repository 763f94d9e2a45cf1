package meridian.bench.suite;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import meridian.bench.BenchmarkException;
import meridian.client.Database;
import meridian.model.Value;
import org.HdrHistogram.Histogram;

/// A client that puts small values into all shards at a low rate, and measures their latency.
final class PutProbe implements AutoCloseable {
  private static final long INTERVAL_NANOS = Duration.ofMillis(10).toNanos();
  private static final Value VALUE = Value.utf8("x".repeat(100));

  private final Histogram nanos = new Histogram(3);
  private final WorkerThreads thread;
  private volatile boolean isOver;

  /// Starts the client.
  ///
  /// @param row the number of its row under each letter
  PutProbe(Database db, long row) {
    thread = new WorkerThreads(1, () -> putUntilOver(db, row));
  }

  private void putUntilOver(Database db, long row) {
    long puts = 0;
    do {
      long begun = System.nanoTime();
      db.put(FillerRows.key(puts++ % FillerRows.LETTERS, row), VALUE);
      long took = System.nanoTime() - begun;
      // A slow put also counts for those that it has delayed.
      nanos.recordValueWithExpectedInterval(took, INTERVAL_NANOS);
      LockSupport.parkNanos(INTERVAL_NANOS - took);
    } while (!isOver);
  }

  /// Stops the client, and returns the 99th percentile of its latency.
  double p99Millis() throws BenchmarkException, InterruptedException {
    close();
    thread.await();
    return nanos.getValueAtPercentile(99) / 1e6;
  }

  @Override
  public void close() {
    isOver = true;
  }
}
