package meridian.gateway.pg;

import java.time.Duration;

/// A time limit that one thread sets and another checks. It is set several times for each
/// statement, so it allocates nothing.
final class Deadline {
  private static final long NONE = Long.MIN_VALUE;

  private volatile long dueNanos = NONE;

  /// Sets the deadline to `limit` from now. A limit of zero clears it.
  void start(Duration limit) {
    dueNanos = limit.isZero() ? NONE : System.nanoTime() + limit.toNanos();
  }

  void clear() {
    dueNanos = NONE;
  }

  boolean isSet() {
    return dueNanos != NONE;
  }

  boolean hasPassed() {
    long due = dueNanos;
    return due != NONE && System.nanoTime() - due >= 0;
  }
}
