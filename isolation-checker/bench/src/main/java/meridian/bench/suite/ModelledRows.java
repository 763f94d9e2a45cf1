package meridian.bench.suite;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;

/// Rows with random keys, and a model of their values that takes one number for each batch. Several
/// threads insert, overwrite and delete them, each its own batches.
final class ModelledRows {
  static final int WRITERS = 4;
  private static final int KEY_BYTES = key(0).size();
  private static final int BATCH_BYTES = 256 * 1024;
  private static final int BATCH_ROWS_MAX = 1_000;

  /// One of this many commits changes an earlier batch.
  private static final int COMMITS_PER_CHANGE = 8;

  /// One of this many rows is absent in each generation but the first.
  private static final int ROWS_PER_DELETION = 10;

  private static final int ATTEMPTS_MAX = 10;
  private static final long PAUSE_NANOS = 1_000_000_000;

  private final int valueBytes;
  private final int batchRows;

  /// For each batch, how often it was written.
  private final int[] generations;

  private final AtomicInteger loaded = new AtomicInteger();
  private final AtomicLong failures = new AtomicLong();
  private volatile boolean isStopping;

  ModelledRows(long bytes, int valueBytes) {
    this.valueBytes = valueBytes;
    this.batchRows = Math.min(BATCH_ROWS_MAX, Math.ceilDiv(BATCH_BYTES, KEY_BYTES + valueBytes));
    long batches = Math.ceilDiv(bytes, (long) batchRows * (KEY_BYTES + valueBytes));
    this.generations = new int[Math.toIntExact(Math.max(WRITERS, batches))];
  }

  /// Returns the share of the rows that were inserted.
  double progress() {
    return (double) loaded.get() / generations.length;
  }

  /// Returns how many commits have failed, and were repeated.
  long failures() {
    return failures.get();
  }

  /// Inserts one writer's batches, and then keeps changing them slowly until [#stop].
  void write(Database db, int writer) {
    var random = new SplittableRandom(writer);
    int own = Math.ceilDiv(generations.length - writer, WRITERS);
    for (int inserted = 0; !isStopping; ) {
      if (inserted == own) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      if (inserted == own || (inserted > 0 && random.nextInt(COMMITS_PER_CHANGE) == 0)) {
        commit(db, writer + WRITERS * random.nextInt(inserted));
      } else {
        commit(db, writer + WRITERS * inserted++);
        loaded.incrementAndGet();
      }
    }
  }

  void stop() {
    isStopping = true;
  }

  /// The client reports an unknown outcome only at the attempt's deadline. That attempt therefore
  /// cannot overwrite a later generation.
  private void commit(Database db, int number) {
    int generation = generations[number] + 1;
    var batch = new Batch();
    for (long row = (long) number * batchRows; row < (number + 1L) * batchRows; row++) {
      if (exists(row, generation)) {
        batch.put(key(row), value(row, generation));
      } else {
        batch.delete(key(row));
      }
    }
    for (int attempt = 1; generations[number] < generation; attempt++) {
      try {
        db.batch(batch);
        generations[number] = generation;
      } catch (MeridianException failure) {
        failures.incrementAndGet();
        if (attempt == ATTEMPTS_MAX) {
          throw failure;
        }
      }
    }
  }

  /// Compares all stored rows with the model, once the writers have ended.
  ///
  /// @return their number
  /// @throws IllegalStateException if a row is wrong or missing
  long check(Database db) {
    long found = 0;
    for (var entries = db.scanInPieces(KeyRange.prefix(Key.utf8("r/"))).stream().iterator();
        entries.hasNext(); ) {
      var entry = entries.next();
      byte[] key = entry.key().unsafeBytes();
      long row = HexFormat.fromHexDigitsToLong(new String(key, key.length - 16, 16, UTF_8));
      int generation = generations[(int) (row / batchRows)];
      if (!entry.key().equals(key(row))
          || !exists(row, generation)
          || !entry.value().equals(value(row, generation))) {
        throw new IllegalStateException(entry.key() + " differs from what was written last");
      }
      found++;
    }
    long expected =
        LongStream.range(0, (long) generations.length * batchRows)
            .filter(row -> exists(row, generations[(int) (row / batchRows)]))
            .count();
    if (found != expected) {
      throw new IllegalStateException("found %d rows of %d".formatted(found, expected));
    }
    return found;
  }

  private static boolean exists(long row, int generation) {
    return generation == 1 || (generation > 1 && (row + generation) % ROWS_PER_DELETION != 0);
  }

  private static Key key(long row) {
    HexFormat hex = HexFormat.of();
    return Key.utf8(
        "r/" + hex.toHexDigits(new SplittableRandom(row).nextInt()) + hex.toHexDigits(row));
  }

  private Value value(long row, int generation) {
    var bytes = new byte[valueBytes];
    new SplittableRandom(row + ((long) generation << 40)).nextBytes(bytes);
    return Value.wrap(bytes);
  }
}
