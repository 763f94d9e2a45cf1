package meridian.bench.load;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;

/// Puts records into a store before a run, and adds up balances after one.
public final class Loader {
  private static final int AT_ONCE = 32;

  private Loader() {}

  /// Writes every row as it is to be at the start.
  public static void load(Store store, Rows rows) throws InterruptedException {
    inBatches(rows, numbers -> store.load(LongStream.of(numbers).mapToObj(rows::row).toList()));
  }

  /// Checks that transfers have neither made money nor lost any.
  ///
  /// @throws IllegalStateException if they have
  public static void checkTotal(Store store, Records records) throws InterruptedException {
    var total = new AtomicLong();
    inBatches(
        records,
        numbers -> {
          List<String> keys = LongStream.of(numbers).mapToObj(Records::key).toList();
          store.read(keys).values().forEach(value -> total.addAndGet(Records.amount(value)));
        });
    long expected = records.loaded() * Records.BALANCE;
    if (total.get() != expected) {
      throw new IllegalStateException(
          "transfers changed the total from "
              + expected
              + " to "
              + total
              + ": the store is not serializable");
    }
  }

  private interface Batch {
    void run(long[] numbers);
  }

  private static void inBatches(Rows rows, Batch batch) throws InterruptedException {
    var room = new Semaphore(AT_ONCE);
    var failure = new AtomicReference<Throwable>();
    for (long first = 0; first < rows.loaded() && failure.get() == null; first += Store.LOAD_MAX) {
      long[] numbers =
          LongStream.range(first, Math.min(first + Store.LOAD_MAX, rows.loaded())).toArray();
      room.acquire();
      Thread.ofVirtual()
          .start(
              () -> {
                try {
                  batch.run(numbers);
                } catch (Throwable broken) {
                  failure.compareAndSet(null, broken);
                } finally {
                  room.release();
                }
              });
    }
    room.acquire(AT_ONCE);
    Throwable broken = failure.get();
    if (broken != null) {
      throw new IllegalStateException("loading failed: " + broken, broken);
    }
  }
}
