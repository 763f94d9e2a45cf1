package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.harness.cluster.LocalCluster;
import meridian.shell.ShellCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `\shards` in a shell that is connected to one server.
@Timeout(120)
class ShardListTest {
  @Test
  void aClusterThatNeverChangedShowsWhatOtherServersLead(@TempDir Path folder) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(folder, 3)) {
      String first = cluster.control().members().getFirst().address().toString();
      Look.await(
          "each shard has a leader, and each server is one",
          () -> leaders(first).equals(Set.of("n1", "n2", "n3")));
    }
  }

  private static Set<String> leaders(String server) {
    var printed = new StringWriter();
    int code =
        new CommandLine(new ShellCommand())
            .setOut(new PrintWriter(printed))
            .execute("--connect", server, "--format", "json", "--execute", "\\shards");
    assertEquals(0, code, printed::toString);
    return new JsonObject(printed.toString())
        .getJsonArray("rows").stream()
            .map(row -> ((JsonObject) row).getString("leader"))
            .collect(Collectors.toSet());
  }
}
