package meridian.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import meridian.txn.SessionConfig;

/// A running clock that a test can advance instead of sleeping.
public final class SkippingClock {
  private final AtomicLong skippedNanos = new AtomicLong();

  /// Returns a client whose session follows this clock. Its coordinators must follow [#millis].
  public Database connect(Transport transport) {
    return Meridian.connect(
        transport, Options.defaults(), SessionConfig.of(transport.endpoints()), this::nanos);
  }

  public void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
  }

  /// Returns the monotonic time.
  public long nanos() {
    return System.nanoTime() + skippedNanos.get();
  }

  /// Returns the time since the epoch.
  public long millis() {
    return System.currentTimeMillis() + skippedNanos.get() / 1_000_000;
  }
}
