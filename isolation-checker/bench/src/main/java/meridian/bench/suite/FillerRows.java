package meridian.bench.suite;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import meridian.bench.BenchmarkException;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.Value;

/// Rows that fill a cluster to a given size. Their values compress to half.
///
/// @param letters the number of distinct first letters of the keys, starting at `a`
record FillerRows(int valueBytes, int letters) {
  static final int LETTERS = 26;

  private static final long FIRST_ROW = 1_000_000_000_000L;
  private static final int KEY_BYTES = key(0, 0).size();
  private static final int LOADERS = 8;
  private static final int BATCH_BYTES = 256 * 1024;

  static Key key(long letter, long row) {
    return Key.utf8((char) ('a' + letter) + "/" + (FIRST_ROW + row));
  }

  /// Returns the size of a row's key and value.
  int rowBytes() {
    return KEY_BYTES + valueBytes;
  }

  /// Writes rows whose keys and values total `bytes`.
  void write(Database db, long bytes) throws BenchmarkException, InterruptedException {
    Database patient = db.withTimeout(Duration.ofMinutes(1));
    long rows = Math.ceilDiv(bytes, rowBytes());
    int batchRows = Math.ceilDiv(BATCH_BYTES, rowBytes());
    var batches = new AtomicLong();
    Runnable loader =
        () -> {
          for (long n = batches.getAndIncrement();
              n * batchRows < rows;
              n = batches.getAndIncrement()) {
            var random = new SplittableRandom(n);
            var batch = new Batch();
            for (long row = n * batchRows; row < Math.min(rows, (n + 1) * batchRows); row++) {
              batch.put(key(n % letters, row), value(random));
            }
            patient.batch(batch);
          }
        };
    new WorkerThreads(LOADERS, loader).await();
  }

  /// Returns random bytes whose second half repeats the first.
  Value value(SplittableRandom random) {
    var bytes = new byte[valueBytes];
    random.nextBytes(bytes);
    System.arraycopy(bytes, 0, bytes, valueBytes / 2, valueBytes / 2);
    return Value.wrap(bytes);
  }
}
