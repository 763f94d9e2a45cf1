package meridian.server.host;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import meridian.control.PeriodicTask;
import meridian.directory.ChangeRefusedException;
import meridian.identity.DiskHistory;
import meridian.runtime.grpc.NodeServer;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.DataDirectory;

/// Advances a server's [DiskHistory]. It writes on its own thread, so that commits do not wait.
final class ProgressRecorder {
  private static final String FILE = "PROGRESS";

  /// Each mark makes every peer recheck its streams, so large clusters record marks less often.
  private static final int PEERS_PER_SECOND = 8;

  private final Path data;
  private final NodeServer server;
  private long seconds;

  ProgressRecorder(Path data, NodeServer server) {
    this.data = data;
    this.server = server;
  }

  static DiskHistory load(Path data, long run) {
    return DiskHistory.atStart(DataDirectory.readFile(data, FILE), run);
  }

  PeriodicTask task() {
    return new PeriodicTask("progress-recorder", Duration.ofSeconds(1), this::advance);
  }

  private void advance() throws ChangeRefusedException {
    if (!server.features().isConfirmed()
        || seconds++ % (1 + server.peers().size() / PEERS_PER_SECOND) != 0) {
      return;
    }
    try {
      DiskHistory next =
          server
              .ask(gatekeeper -> gatekeeper.copies().next())
              .toCompletionStage()
              .toCompletableFuture()
              .get();
      DataDirectory.writeFile(data, FILE, next.encode());
      var _ =
          server.ask(
              gatekeeper -> {
                gatekeeper.copies().stored(next);
                return true;
              });
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (StoreUnusable | ExecutionException failure) {
      throw ChangeRefusedException.temporary(String.valueOf(failure.getMessage()));
    }
  }
}
