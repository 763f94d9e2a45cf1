package meridian.server.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import meridian.runtime.NodeClock;

/// Fault injection for tests: offsets a node's wall clock by the whole number of milliseconds in a
/// file. Replacing the file makes the clock jump; without the file, the offset is zero.
public final class ClockFault {
  private static final Logger LOG = Logger.getLogger(ClockFault.class.getName());
  private static final long POLL_MILLIS = 50;
  private static final long MICROS_PER_MILLI = 1_000;

  private final Path file;
  private final NodeClock clock;
  private String logged = describe(0);

  public ClockFault(Path file, NodeClock clock) {
    this.file = file;
    this.clock = clock;
  }

  /// Returns a clock with the offset applied before its first reading. A node's timestamps never
  /// decrease, so after a single reading of the true time, a negative offset could not set them
  /// back.
  public static NodeClock newClock(Optional<Path> file) {
    var clock = new NodeClock();
    file.ifPresent(path -> new ClockFault(path, clock).apply());
    return clock;
  }

  /// Starts polling the file until the process exits.
  public void startPolling() {
    poll();
    Thread.ofVirtual().name("meridian-clock-fault").start(this::pollForever);
  }

  private void pollForever() {
    try {
      while (true) {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        poll();
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /// Applies the file, and logs each new state of it once.
  void poll() {
    String state = apply();
    if (!state.equals(logged)) {
      logged = state;
      LOG.warning(state + " in " + file);
    }
  }

  /// Applies the file's offset to the clock, and describes the result. An invalid file changes
  /// nothing.
  private String apply() {
    try {
      long offsetMillis = Files.exists(file) ? Long.parseLong(Files.readString(file).strip()) : 0;
      clock.setWallOffsetMicros(Math.multiplyExact(offsetMillis, MICROS_PER_MILLI));
      return describe(offsetMillis);
    } catch (IOException | NumberFormatException | ArithmeticException unreadable) {
      return unreadable.getMessage() + ": expected a number of milliseconds";
    }
  }

  private static String describe(long offsetMillis) {
    return "the wall clock is offset by " + offsetMillis + " ms, as set";
  }
}
