package meridian.sql.h2.operator;

import java.util.concurrent.atomic.AtomicLong;

/// The memory budget for the rows that joins cache in a [MemoryIndex]. Thread-safe.
public final class JoinMemoryBudget {
  public static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

  /// The budget shared by all sessions of a gateway, whose joins could otherwise fill its heap
  /// together.
  public static final JoinMemoryBudget SHARED = new JoinMemoryBudget();

  private final AtomicLong used = new AtomicLong();

  public boolean hasCapacity() {
    return used.get() < BYTES_MAX;
  }

  public void reserve(long bytes) {
    used.addAndGet(bytes);
  }

  public void release(long bytes) {
    used.addAndGet(-bytes);
  }
}
