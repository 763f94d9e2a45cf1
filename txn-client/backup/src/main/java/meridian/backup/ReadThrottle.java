package meridian.backup;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/// Throttles bulk readers, to leave cluster capacity for other clients. It limits their combined
/// bytes per second, and detects a busy cluster by timing minimal requests (probes). While the
/// cluster is busy, the readers take turns, and pause after each read for seven times as long as
/// the cluster worked on it.
public final class ReadThrottle {
  private static final long PROBE_INTERVAL_NANOS = 250_000_000;

  private static final int REST_FACTOR = 7;

  /// Caps the pause, so that a backup finishes even on an overloaded cluster.
  private static final long REST_NANOS_MAX = 100_000_000;

  /// The number of probes per load measurement, since one late reply may be noise. The cluster
  /// counts as busy once half of the probes are late, and until none is late.
  private static final int PROBES = 6;

  /// A pause before probing lets local threads finish compressing, which would also delay replies.
  private static final long SETTLE_MILLIS = 50;

  /// The minimum extra latency, relative to the fastest probe, at which a probe counts as late. To
  /// allow for high-latency links, the extra latency must also exceed a quarter of the fastest
  /// probe's.
  private static final long LATE_NANOS = 1_000_000;

  private static final int LATE_PART = 4;

  private final double nanosPerByte;

  /// The latency probe; empty if the cluster's load is ignored.
  private final Optional<Runnable> question;

  private final BooleanSupplier isQuiet;

  /// Shared for concurrent reads; exclusive for probes, and for reads while the cluster is busy.
  private final ReentrantReadWriteLock turns = new ReentrantReadWriteLock(true);

  private volatile boolean isBusy;
  private volatile boolean hasProbed;

  // The time until which the rate limit delays readers. Guarded by this object's monitor.

  private long nextNanos = System.nanoTime();
  private long nextProbeNanos = nextNanos;

  /// The lowest probe latency so far. Guarded by the write lock.
  private long quickestNanos = Long.MAX_VALUE;

  /// @param bytesPerSecond 0 for no limit
  /// @param question sends a minimal request as a latency probe
  /// @param isQuiet whether the cluster reports no other work, so that late replies are caused by
  ///   this command
  public ReadThrottle(long bytesPerSecond, Runnable question, BooleanSupplier isQuiet) {
    this(bytesPerSecond, Optional.of(question), isQuiet);
  }

  private ReadThrottle(long bytesPerSecond, Optional<Runnable> question, BooleanSupplier isQuiet) {
    this.isQuiet = isQuiet;
    this.nanosPerByte = bytesPerSecond == 0 ? 0 : 1e9 / bytesPerSecond;
    this.question = question;
  }

  /// Returns a throttle that never delays reads.
  public static ReadThrottle unlimited() {
    return steady(0);
  }

  /// Returns a fixed rate limit that ignores the cluster's load.
  public static ReadThrottle steady(long bytesPerSecond) {
    return new ReadThrottle(bytesPerSecond, Optional.empty(), () -> true);
  }

  /// Runs a read when the throttle permits it.
  <T> T read(Supplier<T> read) throws InterruptedException {
    // Probe at least once, even on an idle cluster, to measure the latency without this command's
    // reads.
    if (hasProbed && isQuiet.getAsBoolean()) {
      isBusy = false;
    } else if (question.isPresent() && isProbeDue()) {
      probeLoad(question.get());
    }
    boolean isAlone = isBusy;
    Lock turn = isAlone ? turns.writeLock() : turns.readLock();
    turn.lockInterruptibly();
    try {
      long begun = System.nanoTime();
      T answer = read.get();
      if (isAlone) {
        long workedNanos = System.nanoTime() - begun - quickestNanos;
        TimeUnit.NANOSECONDS.sleep(Math.min(REST_FACTOR * workedNanos, REST_NANOS_MAX));
      }
      return answer;
    } finally {
      turn.unlock();
    }
  }

  /// Sleeps as long as the rate limit requires after reading `bytes`.
  void spend(long bytes) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanosToWait(bytes));
  }

  private synchronized long nanosToWait(long bytes) {
    long now = System.nanoTime();
    nextNanos = Math.max(nextNanos, now) + (long) (bytes * nanosPerByte);
    return nextNanos - now;
  }

  private synchronized boolean isProbeDue() {
    long now = System.nanoTime();
    boolean isDue = now - nextProbeNanos >= 0;
    nextProbeNanos = isDue ? now + PROBE_INTERVAL_NANOS : nextProbeNanos;
    return isDue;
  }

  /// Probes whether the cluster is busy, with this command's reads paused so that they do not
  /// distort the result.
  private void probeLoad(Runnable small) throws InterruptedException {
    turns.writeLock().lockInterruptibly();
    try {
      if (isBusy || quickestNanos == Long.MAX_VALUE || isLate(timeProbe(small))) {
        Thread.sleep(SETTLE_MILLIS);
        long[] answers = LongStream.generate(() -> timeProbe(small)).limit(PROBES).toArray();
        long late = LongStream.of(answers).filter(this::isLate).count();
        isBusy = isBusy ? late > 0 : 2 * late >= PROBES;
      }
    } finally {
      hasProbed = true;
      scheduleNextProbe();
      turns.writeLock().unlock();
    }
  }

  private synchronized void scheduleNextProbe() {
    nextProbeNanos = System.nanoTime() + PROBE_INTERVAL_NANOS;
  }

  /// @return the probe's latency in nanoseconds
  private long timeProbe(Runnable small) {
    long begun = System.nanoTime();
    small.run();
    long tookNanos = System.nanoTime() - begun;
    quickestNanos = Math.min(quickestNanos, tookNanos);
    return tookNanos;
  }

  private boolean isLate(long tookNanos) {
    return tookNanos - quickestNanos > Math.max(LATE_NANOS, quickestNanos / LATE_PART);
  }
}
