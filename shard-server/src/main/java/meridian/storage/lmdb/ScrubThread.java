package meridian.storage.lmdb;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import meridian.storage.StoreUnusable;

/// Paces a store's [PageScrub]. A slice delays flushes, so each pause is a multiple of its
/// duration.
final class ScrubThread {
  private static final System.Logger LOG = System.getLogger("meridian.storage");
  private static final int PAGES_PER_SLICE = 512;
  private static final int PAUSE_FACTOR = 49;

  /// At the usual pace, a pass would never reach the end of a busy shard's stream of old versions.
  private static final int OUTPACED_PAUSE_FACTOR = 4;

  private static final Duration BETWEEN_PASSES = Duration.ofHours(1);
  private static final Duration RETRY = Duration.ofMinutes(10);
  private static final Duration SLICE_MAX = Duration.ofSeconds(10);

  private ScrubThread() {}

  /// Starts a thread that ends when it is interrupted, or the store is closed or has failed.
  static Thread start(LmdbCells cells, Duration delay) {
    return Thread.ofPlatform().name("meridian-scrub").daemon().start(() -> run(cells, delay));
  }

  private static void run(LmdbCells cells, Duration delay) {
    try {
      for (var pause = Optional.of(delay); pause.isPresent(); pause = step(cells)) {
        Thread.sleep(pause.get());
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private static Optional<Duration> step(LmdbCells cells) {
    // The wait for a running flush must not count as the slice's duration.
    synchronized (cells) {
      long start = System.nanoTime();
      try {
        return cells
            .scrub(PAGES_PER_SLICE)
            .map(progress -> pause(progress, System.nanoTime() - start));
      } catch (StoreUnusable notDamage) {
        if (!Thread.currentThread().isInterrupted()) {
          LOG.log(
              Level.WARNING, "The check of all pages is postponed: {0}", notDamage.getMessage());
        }
        return Optional.of(RETRY);
      }
    }
  }

  private static Duration pause(PageScrub.Progress progress, long elapsedNanos) {
    // One stall of the disk or the process must not suspend the pass for days.
    long nanos = Math.min(elapsedNanos, SLICE_MAX.toNanos());
    return switch (progress) {
      case ADVANCING -> Duration.ofNanos(PAUSE_FACTOR * nanos);
      case OUTPACED -> Duration.ofNanos(OUTPACED_PAUSE_FACTOR * nanos);
      case COMPLETE, MISCOUNTED -> BETWEEN_PASSES;
    };
  }
}
