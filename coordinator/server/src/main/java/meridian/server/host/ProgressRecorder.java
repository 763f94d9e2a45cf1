package meridian.server.host;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import meridian.control.PeriodicTask;
import meridian.directory.ChangeRefusedException;
import meridian.identity.DiskHistory;
import meridian.identity.Gatekeeper;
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

  static void supersede(Path data) {
    DataDirectory.writeFile(data, FILE, DiskHistory.accepted(System.currentTimeMillis()).encode());
  }

  PeriodicTask task() {
    return new PeriodicTask("progress-recorder", Duration.ofSeconds(1), this::advance);
  }

  private void advance() throws ChangeRefusedException {
    int interval = 1 + server.peers().size() / PEERS_PER_SECOND;
    if (!server.features().isConfirmed() || seconds++ % interval != 0) {
      return;
    }
    try {
      Optional<DiskHistory> due = ask(gatekeeper -> gatekeeper.nextHistory(interval));
      if (due.isEmpty()) {
        return;
      }
      DiskHistory next = due.get();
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

  private <T> T ask(Function<Gatekeeper, T> call) throws InterruptedException, ExecutionException {
    return server.ask(call).toCompletionStage().toCompletableFuture().get();
  }
}
