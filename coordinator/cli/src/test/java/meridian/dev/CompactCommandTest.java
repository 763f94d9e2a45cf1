package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.config.ClusterFile;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Value;
import meridian.paxos.FastPathSettings;
import meridian.runtime.Cluster;
import meridian.storage.lmdb.DiskTableStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("slow")
class CompactCommandTest {
  private static final int VALUE_BYTES = 500_000;
  private static final Key KEY = Key.utf8("logs/1");

  @Test
  @Timeout(120)
  void everyNodeRewritesTheRangeAndADeadOneIsReported(@TempDir Path folder) throws Exception {
    List<Cluster.Member> members =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new Cluster.Member(new NodeId(id), new RegionId("a"), "127.0.0.1", 0))
            .toList();
    var plan =
        new DevPlan(
            ClusterFile.create("compact", members, 1, 3),
            folder,
            Optional.empty(),
            FastPathSettings.always(0));
    try (DevCluster cluster = DevCluster.start(plan, _ -> {})) {
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
      Value value = Value.wrap(new byte[VALUE_BYTES]);
      try (Database db = Meridian.connect(Banner.endpoints(cluster))) {
        db.put(KEY, value);
        while (!timesWritten(cluster).equals(List.of(1L, 1L, 1L))) {
          Thread.sleep(100); // until the periodic flushes
        }

        compact(cluster, ExitCode.OK, "--from", "m", "--to", "n");
        assertEquals(List.of(1L, 1L, 1L), timesWritten(cluster));
        compact(cluster, ExitCode.OK, "--prefix", "logs/");
        assertEquals(List.of(2L, 2L, 2L), timesWritten(cluster));
        assertEquals(Optional.of(value), db.get(KEY));
      }
      compact(cluster, ExitCode.USAGE, "--from", "n", "--to", "m");
      compact(cluster, ExitCode.USAGE, "--from", "n", "--prefix", "m");

      cluster.kill(new NodeId(3));
      String json = compact(cluster, ExitCode.UNAVAILABLE, "--format", "json");
      assertEquals(2, json.split("\"done\"", -1).length - 1, json);
      assertTrue(json.contains("\"n3\""), json);
    }
  }

  /// Returns how often each node has written the value to a table.
  private static List<Long> timesWritten(DevCluster cluster) {
    return cluster.nodes().stream()
        .flatMap(node -> node.telemetry().tables().stream())
        .map(DiskTableStore.Statistics::writtenBytes)
        .map(bytes -> bytes / VALUE_BYTES)
        .toList();
  }

  private static String compact(DevCluster cluster, int exitCode, String... options) {
    var out = new StringWriter();
    String at = "--at=" + cluster.members().getFirst().address();
    int code =
        new CommandLine(new AdminCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(
                Stream.concat(Stream.of("compact", at), Stream.of(options)).toArray(String[]::new));
    assertEquals(exitCode, code, out::toString);
    return out.toString();
  }
}
