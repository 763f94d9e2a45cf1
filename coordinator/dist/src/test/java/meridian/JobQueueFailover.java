package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.harness.cluster.LocalCluster;
import meridian.harness.cluster.Processes;
import meridian.model.KeyRange;

/// Kills a worker process of the example job queue in the middle of a job, and a region with it.
final class JobQueueFailover {
  private JobQueueFailover() {}

  /// @param application the shell command that starts the example in the folder
  static void check(Path folder, String application) throws Exception {
    try (var cluster = LocalCluster.start(Files.createDirectory(folder.resolve("regions")), 3);
        var processes = new Processes(folder)) {
      String worker =
          "exec %s --meridian.url=meridian://%s --lease-ttl=2s"
              .formatted(application, cluster.endpoints());
      processes.startScript("stuck", Map.of(), worker + " --job-time=1h");
      processes.awaitSaid("stuck", "preparing invoice", 120);
      processes.startScript("survivor", Map.of(), worker + " --invoices=0");
      processes.awaitSaid("survivor", "sent invoice", 120);

      processes.kill("stuck");
      cluster.control().kill(cluster.nodes().getFirst());

      assertEquals(0, processes.exitCode("survivor", 120), processes.said("survivor"));
      try (Database db = Meridian.connect(cluster.endpoints())) {
        assertEquals(
            IntStream.rangeClosed(1, 12).mapToObj(i -> "invoice " + i).toList(),
            db.scan(KeyRange.tuple("job-done")).list().stream()
                .map(done -> done.value().toUtf8())
                .toList());
        assertEquals(List.of(), db.scan(KeyRange.tuple("queue")).list());
      }
    }
  }
}
