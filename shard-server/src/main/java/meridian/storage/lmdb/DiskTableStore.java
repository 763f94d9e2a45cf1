package meridian.storage.lmdb;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import meridian.model.KeyRange;
import meridian.storage.LogStore;
import meridian.storage.StateFlush;
import meridian.storage.StateGap;
import meridian.storage.cells.StorageCipher;
import meridian.storage.tables.Block;
import meridian.storage.tables.BlockCache;
import meridian.storage.tables.EncryptingCodec;
import meridian.storage.tables.GarbageSurvey;
import meridian.storage.tables.Merge;
import meridian.storage.tables.Scrub;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;

/// A [TableStore] on a disk, with a thread that merges, surveys and scrubs it.
public final class DiskTableStore extends TableStore {
  private static final System.Logger LOG = System.getLogger("meridian.storage");

  /// The scrub reads this much per interval, which is 5 MB/s.
  private static final long SCRUB_BYTES = 1 << 20;

  private static final long SCRUB_INTERVAL_NANOS = 200_000_000;

  /// The pause before the first pass, and the shortest between two.
  private static final long SCRUB_REST_NANOS = 10_000_000_000L;

  private static final long FULL_DISK_RETRY_NANOS = 1_000_000_000;
  private static final long RESERVE_INTERVAL_NANOS = 10_000_000_000L;

  /// With more runs than this in a shard, merges no longer leave half of the time to commits.
  private static final int PACED_RUNS_MAX = 12;

  private final LmdbCells catalogCells;
  private final DiskTableFiles files;
  private final ZstdCodec codec;
  private final StorageCipher cipher;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Thread thread =
      Thread.ofPlatform().name("meridian-merge").daemon().unstarted(this::maintain);
  private final AtomicLong scrubbedBytes = new AtomicLong();
  private final AtomicLong scrubPasses = new AtomicLong();
  private volatile boolean isClosed;

  /// Whether merges are making progress, so that a flush may wait for them. Guarded by `lock`.
  private boolean isMerging;

  private Optional<Throwable> failure = Optional.empty();
  private long pacedAtNanos;

  DiskTableStore(
      LmdbCells catalog,
      DiskTableFiles files,
      ZstdCodec codec,
      StorageCipher cipher,
      long cacheBytes,
      TableOptions options) {
    super(
        catalog,
        files,
        EncryptingCodec.of(codec, cipher),
        cache(cacheBytes),
        new WireRecordFormat(),
        options);
    this.catalogCells = catalog;
    this.files = files;
    this.codec = codec;
    this.cipher = cipher;
  }

  private static BlockCache cache(long bytes) {
    record Place(long file, long position) {}
    Cache<Place, Block> blocks =
        Caffeine.newBuilder()
            .maximumWeight(bytes)
            .weigher((Place _, Block block) -> block.sizeBytes() + 200)
            .executor(Runnable::run)
            .build();
    return (file, position, load) -> {
      var place = new Place(file, position);
      Block block = blocks.getIfPresent(place);
      if (block == null) {
        block = load.get(); // Outside the cache's locks, since it may wait for the disk.
        blocks.put(place, block);
      }
      return block;
    };
  }

  /// Deletes leftover files, and starts merging and scrubbing.
  DiskTableStore start() {
    deleteUnlistedFiles();
    files.spares().start();
    thread.start();
    return this;
  }

  /// Whether the store has used spare files that it cannot replace, because the volume has no free
  /// inodes. It tries to replace them, and so may block. Thread-safe.
  public boolean lacksFiles() {
    return !files.spares().replenish();
  }

  /// The store's totals. The counters start at zero with each process.
  ///
  /// @param writtenBytes what flushes and merges have written
  public record Statistics(
      Usage usage, long fileBytes, long writtenBytes, long scrubbedBytes, long scrubPasses) {}

  public Statistics statistics() {
    return new Statistics(
        usage(), files.sizeBytes(), files.writtenBytes(), scrubbedBytes.get(), scrubPasses.get());
  }

  /// Counts the reads that have probably missed the page cache.
  public long cacheMisses() {
    return files.misses();
  }

  @Override
  public void flush(StateFlush flush) {
    lock.lock();
    try {
      while (isMerging && isBehind(flush.shard())) {
        changed.awaitUninterruptibly();
      }
      requireMerges();
      int gaps = gaps(flush.shard()).size();
      super.flush(flush);
      reportGaps(flush, gaps);
      if (flush.effect() instanceof StateFlush.Effect.Loses loses) {
        LOG.log(
            Level.WARNING,
            "No replica of {0} has an intact value of the keys {1}, to which a transaction has added. They cannot be read until they are written or deleted.",
            flush.shard(),
            loses.keys());
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Thread-safe.
  @Override
  public void compact(KeyRange keys) {
    lock.lock();
    try {
      super.compact(keys);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Thread-safe.
  @Override
  public Compactions compactions() {
    lock.lock();
    try {
      requireMerges();
      return super.compactions();
    } finally {
      lock.unlock();
    }
  }

  /// Logs each declaration, but only the first of the gaps that a transfer brings.
  private void reportGaps(StateFlush flush, int before) {
    List<StateGap> gaps = gaps(flush.shard());
    boolean isDeclaration = flush.effect() instanceof StateFlush.Effect.DeclaresGaps;
    if (gaps.size() > before && (before == 0 || isDeclaration)) {
      LOG.log(
          Level.WARNING,
          "No reachable replica of %s has an intact copy of %s (damaged ranges: %d). The shard continues without that data. Start the servers that are down."
              .formatted(flush.shard(), gaps.getFirst().extent(), gaps.size()));
    } else if (gaps.isEmpty() && before > 0 && !flush.erases()) {
      LOG.log(Level.INFO, "The data that {0} lacked is repaired or deleted.", flush.shard());
    }
  }

  private void requireMerges() {
    if (failure.isPresent()) {
      throw new UncheckedIOException(
          new IOException("A merge or the scrub has failed: " + failure.get(), failure.get()));
    }
  }

  private static long nowMicros() {
    return System.nanoTime() / 1_000;
  }

  private void maintain() {
    Scrub scrub = newScrub();
    GarbageSurvey survey = newSurvey(nowMicros());
    long scrubAtNanos = System.nanoTime() + SCRUB_REST_NANOS;
    long passBegunNanos = scrubAtNanos;
    long reserveAtNanos = System.nanoTime() + RESERVE_INTERVAL_NANOS;
    lock.lock();
    try {
      Optional<Reencryption> reencryption = unlocked(this::reencryption);
      reencryption.ifPresent(Reencryption::advance);
      while (!isClosed) {
        try {
          if (System.nanoTime() - scrubAtNanos >= 0) {
            if (scrub.isBetweenPasses()) {
              files.reopen();
            }
            unlocked(() -> scrub.step(SCRUB_BYTES, scrubbedBytes::addAndGet))
                .filter(this::record)
                .ifPresent(DiskTableStore::report);
            scrubAtNanos = System.nanoTime() + SCRUB_INTERVAL_NANOS;
            if (scrub.isBetweenPasses()) {
              scrubCatalog();
              scrubPasses.incrementAndGet();
              scrubAtNanos += Math.max(SCRUB_REST_NANOS, scrubAtNanos - passBegunNanos);
              passBegunNanos = scrubAtNanos;
            }
          }
          if (System.nanoTime() - reserveAtNanos >= 0) {
            reencryption.ifPresent(Reencryption::advance);
            reserveAtNanos =
                unlocked(
                    () -> {
                      replenishReserve();
                      return System.nanoTime() + RESERVE_INTERVAL_NANOS;
                    });
          }
          if (survey.isDue(nowMicros())) {
            unlocked(() -> survey.step(nowMicros())).forEach(this::reclaim);
          }
          if (!merge() && !survey.isDue(nowMicros())) {
            rest(Math.min(scrubAtNanos - System.nanoTime(), RESERVE_INTERVAL_NANOS));
          }
        } catch (LogStore.NoSpace full) {
          rest(FULL_DISK_RETRY_NANOS);
        }
      }
    } catch (CancellationException closed) {
      // The unfinished table is already deleted.
    } catch (Throwable unexpected) {
      failure = Optional.of(unexpected);
    } finally {
      isMerging = false;
      changed.signalAll();
      lock.unlock();
    }
  }

  /// No commit may run meanwhile, so the caller holds the lock.
  ///
  /// @throws meridian.storage.StoreUnusable if no intact copy of the catalog is left
  void scrubCatalog() {
    try {
      catalogCells.scrub(this::verifyCatalog);
    } catch (IOException failure) {
      LOG.log(Level.WARNING, "Cannot check the catalog ({0}). Check the disk.", failure);
    }
  }

  private Optional<Reencryption> reencryption() {
    return cipher instanceof KeyRing keys && keys.hasRetiredKeys()
        ? Optional.of(new Reencryption(this, keys, files.location()))
        : Optional.empty();
  }

  @SuppressWarnings("WaitNotInLoop") // The thread's main loop checks for work after every wake-up.
  private void rest(long nanos) throws InterruptedException {
    isMerging = false;
    changed.signalAll();
    if (!isClosed) {
      var _ = changed.await(nanos, TimeUnit.NANOSECONDS);
    }
  }

  /// Runs one step of a merge, and returns whether one was due.
  private boolean merge() {
    Optional<Merge> step = beginMerge();
    if (step.isPresent()) {
      isMerging = true;
      pacedAtNanos = System.nanoTime();
      try {
        unlocked(
            () -> {
              step.get().write(this::pace);
              return step;
            });
      } finally {
        endMerge().ifPresent(DiskTableStore::report);
        changed.signalAll();
      }
    }
    return step.isPresent();
  }

  private void pace() {
    if (isClosed) {
      throw new CancellationException();
    }
    if (usage().runsMax() <= PACED_RUNS_MAX) {
      LockSupport.parkNanos(System.nanoTime() - pacedAtNanos);
    }
    pacedAtNanos = System.nanoTime();
  }

  private <T> T unlocked(Supplier<T> work) {
    lock.unlock();
    try {
      return work.get();
    } finally {
      lock.lock();
    }
  }

  private static void report(Scrub.Finding finding) {
    LOG.log(Level.WARNING, "In the state store, {0}. Check the disk.", finding.describe());
  }

  @Override
  public void close() {
    isClosed = true;
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    boolean wasInterrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException later) {
        wasInterrupted = true;
      }
    }
    super.close();
    codec.close();
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
