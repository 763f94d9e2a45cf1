package meridian.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.ConsoleHandler;
import java.util.logging.FileHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import meridian.config.TelemetryConfig;
import meridian.telemetry.ProcessMetrics;

/// Where log lines go.
public final class Logging {
  // Loggers are forgotten, with what they were told, when nobody holds them.
  private static final Logger ROOT = Logger.getLogger("");

  /// The debug level applies only here: libraries would log the contents of messages.
  private static final Logger OURS = Logger.getLogger("meridian");

  /// Warns of nothing but "Connection evicted" whenever a server was dialled in vain, which others
  /// say once and with a reason.
  private static final Logger DIALS =
      Logger.getLogger("io.vertx.core.http.impl.HttpClientConnectionInternal");

  private static final QueuedHandler STANDARD_ERROR =
      new QueuedHandler(System.err, ProcessMetrics::countDroppedLogLine);

  private Logging() {}

  /// Passes on a line of a child process, without blocking.
  static void relay(String line) {
    STANDARD_ERROR.offer(line + System.lineSeparator());
  }

  /// Waits briefly for queued lines. A shutdown hook must call this before it halts the process.
  static void flush() {
    STANDARD_ERROR.flush();
  }

  /// To standard error.
  public static void toStandardError() {
    toStandardError(TelemetryConfig.DEFAULT);
  }

  /// To standard error, with the configured format and level.
  public static void toStandardError(TelemetryConfig config) {
    for (Handler handler : ROOT.getHandlers()) {
      if (handler instanceof ConsoleHandler) {
        ROOT.removeHandler(handler);
        ROOT.addHandler(STANDARD_ERROR);
      }
    }
    STANDARD_ERROR.setFormatter(new LogFormat(config.logsJson()));
    STANDARD_ERROR.setLevel(config.logLevel());
    OURS.setLevel(config.logLevel());
    DIALS.setLevel(Level.SEVERE);
  }

  /// To a file: a shell's screen is not the place.
  ///
  /// @throws IOException if it cannot be written
  public static void toFile(Path file) throws IOException {

    if (file.getParent() != null) {
      Files.createDirectories(file.getParent());
    }
    LogManager.getLogManager().reset();
    Handler handler = new FileHandler(file.toString().replace("%", "%%"), true);
    handler.setFormatter(new LogFormat(false));
    ROOT.addHandler(handler);
    ROOT.setLevel(Level.INFO);
    DIALS.setLevel(Level.SEVERE);
  }
}
