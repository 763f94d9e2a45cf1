package meridian.backup;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/// Has threads that read much leave the cluster to others. Together they read so many bytes a
/// second at most. While even a small question has to wait there, they take turns, and rest after
/// each read for seven times as long as the cluster worked on it.
final class Pace {
  private static final long LOOK_NANOS = 250_000_000;

  private static final int REST_FACTOR = 7;

  /// A backup has to end some time, even on a cluster that is overloaded.
  private static final long REST_NANOS_MAX = 100_000_000;

  /// One late answer may be chance. The cluster is busy when half of so many come late, and until
  /// none of them does.
  private static final int QUESTIONS = 6;

  /// Before those questions our own threads get time to compress what they have read, since they
  /// delay answers, too.
  private static final long SETTLE_MILLIS = 50;

  /// So much later than the quickest an answer may come before others are taken to wait, too; over
  /// a long way, so great a part of what the quickest took.
  private static final long LATE_NANOS = 1_000_000;

  private static final int LATE_PART = 4;

  private final double nanosPerByte;

  /// Nothing for whoever need not care how busy the cluster is.
  private final Optional<Runnable> question;

  private final BooleanSupplier isQuiet;

  /// For whoever reads beside others, or alone.
  private final ReentrantReadWriteLock turns = new ReentrantReadWriteLock(true);

  private volatile boolean isBusy;
  private volatile boolean hasLooked;

  // Guarded by this object's monitor.

  private long nextNanos = System.nanoTime();
  private long nextLookNanos = nextNanos;

  /// Guarded by the turn of whoever reads alone.
  private long quickestNanos = Long.MAX_VALUE;

  /// @param bytesPerSecond 0 for as much as there is
  /// @param question asks the cluster for very little
  /// @param isQuiet whether the cluster says that it has nothing else to do: then late answers are
  ///   our own fault
  Pace(long bytesPerSecond, Runnable question, BooleanSupplier isQuiet) {
    this(bytesPerSecond, Optional.of(question), isQuiet);
  }

  private Pace(long bytesPerSecond, Optional<Runnable> question, BooleanSupplier isQuiet) {
    this.isQuiet = isQuiet;
    this.nanosPerByte = bytesPerSecond == 0 ? 0 : 1e9 / bytesPerSecond;
    this.question = question;
  }

  /// As fast as the cluster answers.
  static Pace free() {
    return steady(0);
  }

  /// At a rate, however busy the cluster is.
  static Pace steady(long bytesPerSecond) {
    return new Pace(bytesPerSecond, Optional.empty(), () -> true);
  }

  /// Reads when its turn has come.
  <T> T read(Supplier<T> read) throws InterruptedException {
    // The first look learns how long an answer takes while nobody is in the way.
    if (hasLooked && isQuiet.getAsBoolean()) {
      isBusy = false;
    } else if (question.isPresent() && isLookDue()) {
      look(question.get());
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

  /// Waits after something was read, for as long as that was to take.
  void spend(long bytes) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanosToWait(bytes));
  }

  private synchronized long nanosToWait(long bytes) {
    long now = System.nanoTime();
    nextNanos = Math.max(nextNanos, now) + (long) (bytes * nanosPerByte);
    return nextNanos - now;
  }

  private synchronized boolean isLookDue() {
    long now = System.nanoTime();
    boolean isDue = now - nextLookNanos >= 0;
    nextLookNanos = isDue ? now + LOOK_NANOS : nextLookNanos;
    return isDue;
  }

  /// Finds out whether others are waiting. None of our own reads is to be in the way of that.
  private void look(Runnable small) throws InterruptedException {
    turns.writeLock().lockInterruptibly();
    try {
      if (isBusy || quickestNanos == Long.MAX_VALUE || isLate(ask(small))) {
        Thread.sleep(SETTLE_MILLIS);
        long[] answers = LongStream.generate(() -> ask(small)).limit(QUESTIONS).toArray();
        long late = LongStream.of(answers).filter(this::isLate).count();
        isBusy = isBusy ? late > 0 : 2 * late >= QUESTIONS;
      }
    } finally {
      hasLooked = true;
      lookAgainLater();
      turns.writeLock().unlock();
    }
  }

  private synchronized void lookAgainLater() {
    nextLookNanos = System.nanoTime() + LOOK_NANOS;
  }

  /// @return how long the answer took
  private long ask(Runnable small) {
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
