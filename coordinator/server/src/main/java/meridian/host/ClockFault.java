package meridian.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import meridian.runtime.NodeClock;

/// A fault for tests: a node's wall clock is as wrong as a file says, which holds a whole number of
/// milliseconds. Whoever wants the clock to jump puts another file in its place; no file, no fault.
public final class ClockFault {
  private static final Logger LOG = Logger.getLogger(ClockFault.class.getName());
  private static final long LOOK_MILLIS = 50;
  private static final long MICROS_PER_MILLI = 1_000;

  private final Path file;
  private final NodeClock clock;

  public ClockFault(Path file, NodeClock clock) {
    this.file = file;
    this.clock = clock;
  }

  /// A clock that is wrong from its first reading. Timestamps never go back, so one true reading
  /// would undo a negative offset.
  public static NodeClock newClock(Optional<Path> file) {
    var clock = new NodeClock();
    file.ifPresent(path -> new ClockFault(path, clock).look());
    return clock;
  }

  /// Looks at the file again and again, for as long as the process runs.
  public void follow() {
    look();
    Thread.ofVirtual().name("meridian-clock-fault").start(this::lookForEver);
  }

  private void lookForEver() {
    try {
      while (true) {
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        look();
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /// Makes the clock as wrong as the file says. What is no number changes nothing.
  void look() {
    try {
      String text = Files.exists(file) ? Files.readString(file).strip() : "0";
      long offsetMicros = Math.multiplyExact(Long.parseLong(text), MICROS_PER_MILLI);
      if (offsetMicros != clock.wallOffsetMicros()) {
        clock.setWallOffsetMicros(offsetMicros);
        LOG.warning("the wall clock is offset by " + text + " ms, as set in " + file);
      }
    } catch (IOException | NumberFormatException | ArithmeticException unreadable) {
      LOG.warning("expected a number of milliseconds in " + file + ": " + unreadable.getMessage());
    }
  }
}
