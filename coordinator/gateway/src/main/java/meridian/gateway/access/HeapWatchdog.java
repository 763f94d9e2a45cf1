package meridian.gateway.access;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Protects a gateway from its statements. When the heap is nearly full, it cancels the statement
/// that has filled it. When a statement ignores its cancellation, it asks for a restart, because
/// Java cannot stop a thread.
///
/// Java does not tell which thread keeps an object alive. So a statement is to blame if it accounts
/// for many values that cannot spill, or if it has allocated much while the heap has grown. One
/// that spills has shown that it bounds its memory, and is cancelled only to save the process.
public final class HeapWatchdog implements AutoCloseable {
  /// The share of the heap at which it measures the live objects.
  private static final double ALARM_SHARE = 0.6;

  /// This is lower, since a statement could otherwise fill the heap before the next measurement.
  private static final double FULL_SHARE = 0.45;

  private static final double LAST_RESORT_SHARE = 0.8;

  /// The least share by which the heap must have grown during a statement to make it a suspect.
  private static final double GROWTH_MIN = 1.0 / 16;

  private static final Duration GRACE = Duration.ofSeconds(30);
  private static final Duration PERIOD = Duration.ofMillis(50);

  /// The time that a cancelled statement gets to free its memory before another is cancelled.
  private static final Duration RELEASE = Duration.ofSeconds(1);

  /// The least that a statement must have allocated to be cancelled as the cause of a full heap.
  static final int SUSPECT_BYTES_MIN = 4 << 20;

  /// What a statement knows of its own memory. The watchdog's thread asks.
  public interface Usage {
    /// The size of its values that cannot spill.
    long heldBytes();

    boolean hasSpilled();
  }

  /// Holds the thread bean lazily, so that loading it does not slow down startup.
  private static final class Threads {
    static final ThreadMXBean BEAN = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  }

  private final Set<Running> running = ConcurrentHashMap.newKeySet();
  private final HeapGauge heap;
  private final Duration grace;
  private final Consumer<String> restart;
  private final Ticker ticker;

  /// The latest share of the heap that was in use. It is sampled from the first statement on.
  private volatile double share;

  private volatile boolean hasHadStatement;

  /// @param restart receives the reason, once for each statement that ignores its cancellation
  public HeapWatchdog(Consumer<String> restart) {
    this(new HeapGauge.Own(), GRACE, PERIOD, restart);
  }

  HeapWatchdog(HeapGauge heap, Duration grace, Duration period, Consumer<String> restart) {
    this.heap = heap;
    this.grace = grace;
    this.restart = restart;
    this.ticker = new Ticker("meridian-gateway-heap", period, this::check);
  }

  /// Registers a statement that runs on the calling platform thread until the result is closed.
  ///
  /// @param cancel stops the statement from another thread; it must not block
  public Running register(Runnable cancel, Usage usage) {
    hasHadStatement = true;
    var statement = new Running(cancel, usage);
    running.add(statement);
    return statement;
  }

  synchronized void check() {
    if (running.removeIf(statement -> statement.isCancelledFor(grace))) {
      restart.accept(
          "a statement is still running %d s after it was cancelled".formatted(grace.toSeconds()));
    }
    if (running.stream()
        .anyMatch(statement -> statement.isOutOfMemory && !statement.isCancelledFor(RELEASE))) {
      return;
    }
    if (hasHadStatement && observe(heap.survivingShare()) >= ALARM_SHARE && culprit().isPresent()) {
      heap.liveShare()
          .ifPresent(
              live -> {
                if (observe(live) >= FULL_SHARE) {
                  culprit().ifPresent(Running::cancelForMemory);
                }
              });
    }
  }

  private double observe(double present) {
    share = present;
    running.forEach(statement -> statement.leastShare = Math.min(statement.leastShare, present));
    return present;
  }

  private Optional<Running> culprit() {
    return running.stream()
        .filter(Running::isSuspect)
        .max(
            Comparator.comparing(Running::holdsMuch)
                .thenComparing(statement -> !statement.usage.hasSpilled())
                .thenComparingLong(Running::allocatedBytes));
  }

  @Override
  public void close() {
    ticker.close();
  }

  /// A statement in progress.
  public final class Running implements AutoCloseable {
    private final long thread = Thread.currentThread().threadId();
    private final long allocatedBefore = Threads.BEAN.getCurrentThreadAllocatedBytes();
    private final Runnable cancel;
    private volatile Optional<Long> cancelledNanos = Optional.empty();
    private volatile boolean isOutOfMemory;

    private final Usage usage;

    /// The least share of the heap that has been in use since it began.
    private volatile double leastShare = share;

    private Running(Runnable cancel, Usage usage) {
      this.cancel = cancel;
      this.usage = usage;
    }

    /// Cancels the statement unless it has ended. Timeouts and cancel requests must come through
    /// here, so that a statement that ignores them is noticed.
    public synchronized void cancel() {
      if (running.contains(this)) {
        if (cancelledNanos.isEmpty()) {
          cancelledNanos = Optional.of(System.nanoTime());
        }
        cancel.run();
      }
    }

    /// Whether the statement was cancelled because the heap was nearly full.
    public boolean isOutOfMemory() {
      return isOutOfMemory;
    }

    private void cancelForMemory() {
      isOutOfMemory = true;
      cancel();
    }

    private boolean isSuspect() {
      if (isOutOfMemory || allocatedBytes() < SUSPECT_BYTES_MIN) {
        return false;
      }
      return holdsMuch()
          || share >= LAST_RESORT_SHARE
          || (!usage.hasSpilled() && share - leastShare >= GROWTH_MIN);
    }

    private boolean holdsMuch() {
      return usage.heldBytes() >= GROWTH_MIN * Runtime.getRuntime().maxMemory();
    }

    private boolean isCancelledFor(Duration time) {
      return cancelledNanos
          .filter(since -> System.nanoTime() - since >= time.toNanos())
          .isPresent();
    }

    private long allocatedBytes() {
      return Threads.BEAN.getThreadAllocatedBytes(thread) - allocatedBefore;
    }

    @Override
    public synchronized void close() {
      running.remove(this);
    }
  }
}
