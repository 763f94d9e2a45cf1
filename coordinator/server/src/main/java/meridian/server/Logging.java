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
import meridian.server.telemetry.ProcessMetrics;
import meridian.vertx.Channels;

/// Configures the destination, format and level of the process's log.
public final class Logging {
  // The root logger. Held strongly, because an unreferenced logger is garbage collected along with
  // its settings.
  private static final Logger ROOT = Logger.getLogger("");

  /// Meridian's own logger. Only it gets the debug level, at which libraries would log the contents
  /// of messages.
  private static final Logger OURS = Logger.getLogger("meridian");

  private static final AsyncLogHandler STANDARD_ERROR =
      new AsyncLogHandler(System.err, ProcessMetrics::countDroppedLogLine);

  private Logging() {}

  /// Passes on a line of a child process, without blocking.
  public static void relay(String line) {
    STANDARD_ERROR.offer(line + System.lineSeparator());
  }

  /// Waits briefly for queued lines. A shutdown hook must call this before it halts the process.
  public static void flush() {
    STANDARD_ERROR.flush();
  }

  /// Sends the log to standard error, with the default format and level.
  public static void toStandardError() {
    toStandardError(TelemetryConfig.DEFAULT);
  }

  /// Sends the log to standard error, with the configured format and level.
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
    // Meridian logs a failed connection attempt itself, once and with a reason.
    Channels.EVICTION_LOG.setLevel(Level.SEVERE);
  }

  /// Sends the log to a file, to keep it out of an interactive shell.
  ///
  /// @throws IOException if the file cannot be written
  public static void toFile(Path file) throws IOException {

    if (file.getParent() != null) {
      Files.createDirectories(file.getParent());
    }
    LogManager.getLogManager().reset();
    Handler handler = new FileHandler(file.toString().replace("%", "%%"), true);
    handler.setFormatter(new LogFormat(false));
    ROOT.addHandler(handler);
    ROOT.setLevel(Level.INFO);
    Channels.EVICTION_LOG.setLevel(Level.SEVERE);
  }
}
