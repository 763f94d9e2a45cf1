package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/// Captures the messages of the named loggers.
final class Said extends Handler {
  private static final long PATIENCE_NANOS = 20_000_000_000L;

  // Strong references to the loggers, which would otherwise be garbage-collected with their
  // handlers.
  private final List<Logger> logs = new ArrayList<>();
  private final Collection<String> lines = new ConcurrentLinkedQueue<>();

  Said(String... names) {
    for (String name : names) {
      Logger log = Logger.getLogger(name);
      log.addHandler(this);
      logs.add(log);
    }
  }

  /// Waits for a log line that contains the text.
  void await(String text) {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (lines.stream().noneMatch(line -> line.contains(text))) {
      if (System.nanoTime() > end) {
        fail("nobody says '" + text + "' but\n" + String.join("\n", lines));
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  long count(String text) {
    return lines.stream().filter(line -> line.contains(text)).count();
  }

  @Override
  public void publish(LogRecord line) {
    lines.add(new SimpleFormatter().formatMessage(line));
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logs.forEach(log -> log.removeHandler(this));
  }
}
