package meridian.server.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Version;
import meridian.directory.ClusterEventLog;
import meridian.model.NodeId;

/// Records a server's restart in the cluster's event log, and whether it followed a crash. A file
/// exists while the server runs; it is only a hint, so failures to write it are ignored.
final class RestartReporter implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Path marker;
  private final Thread reporter;

  RestartReporter(Path folder, NodeId self, boolean isRestart, Supplier<Database> directory) {
    this.marker = folder.resolve("RUNNING");
    String what =
        "%s has restarted after %s, with release %s"
            .formatted(self, Files.exists(marker) ? "a crash" : "a stop", Version.CURRENT);
    Instant at = Instant.now();
    // Each attempt writes the same key, so an unknown outcome leaves no duplicate.
    this.reporter =
        Thread.ofVirtual()
            .unstarted(
                () ->
                    repeatUntilDone(
                        () -> new ClusterEventLog(self, directory).append(at, List.of(what))));
    try {
      Files.write(marker, new byte[0]);
    } catch (IOException fullDisk) {
      // A crash will be reported as a stop.
    }
    if (isRestart) {
      reporter.start();
    }
  }

  private static void repeatUntilDone(Runnable append) {
    while (true) {
      try {
        Thread.sleep(PAUSE);
        append.run();
        return;
      } catch (MeridianException notYet) {
        // The directory may need more servers to restart.
      } catch (InterruptedException closed) {
        return;
      }
    }
  }

  void markOrderlyStop() {
    try {
      Files.deleteIfExists(marker);
    } catch (IOException failedDisk) {
      // The stop will be reported as a crash.
    }
  }

  @Override
  public void close() {
    reporter.interrupt();
  }
}
