package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.harness.cluster.Processes;
import meridian.model.Key;
import meridian.model.Value;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Does what the page says of a secured cluster, word for word but for the ports.
@Timeout(120)
class SecureClusterIT {
  private static final Path PAGE = Path.of("../../docs/operate/deploy.md");
  private static final String COMMAND = "    ./meridian ";
  private static final String ADDRESS = "    meridian://";
  private static final int UNAVAILABLE = 69;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Processes processes;

  @AfterEach
  void endWhatRuns() {
    processes.close();
  }

  @Test
  void thePageLeadsToASecuredCluster() throws Exception {
    processes = new Processes(folder);
    String page = Files.readString(PAGE);
    List<Integer> ports = Processes.freePorts(3);
    for (int node = 0; node < ports.size(); node++) {
      page = page.replace("710" + (node + 1), String.valueOf(ports.get(node)));
    }
    Files.writeString(folder.resolve("cluster.yaml"), between(page, "```yaml\n", "```"));
    String section = between(page, "## Secure a cluster\n", "\n## ");
    List<String[]> commands =
        section
            .lines()
            .filter(line -> line.startsWith(COMMAND))
            .map(line -> line.substring(COMMAND.length()).split(" "))
            .toList();
    assertEquals(
        List.of("cert", "cert", "cert", "server", "server", "server", "shell"), names(commands));

    for (String[] cert : commands.subList(0, 3)) {
      String name = cert[0] + cert[1];
      processes.start(name, cert);
      assertEquals(0, processes.exitCode(name), () -> said(name));
    }
    List<String[]> servers = commands.subList(3, 6);
    for (String[] server : servers) {
      processes.start(server[4], server);
    }
    for (String[] server : servers) {
      processes.awaitSaid(server[4], "with TLS as CN=node" + server[4]);
    }
    processes.startWithInput("shell", List.of("put alice 50", "get alice"), commands.getLast());
    assertEquals(0, processes.exitCode("shell"), () -> said("shell"));
    assertTrue(processes.said("shell").contains("50"), processes.said("shell"));

    String address =
        section.lines().filter(line -> line.startsWith(ADDRESS)).findFirst().orElseThrow();
    try (Database db =
        Meridian.connect(address.strip().replace("certs/", folder.resolve("certs") + "/"))) {
      assertEquals(Optional.of(Value.utf8("50")), db.get(Key.utf8("alice")));
    }
    othersCommandsConnectToo("127.0.0.1:" + ports.getFirst());
  }

  private void othersCommandsConnectToo(String address) throws Exception {
    Map<String, String> ana = Map.of("MERIDIAN_TLS", "certs/ana", "MERIDIAN_CONNECT", address);
    processes.start("backup", ana, "backup", "--to", "monday");
    assertEquals(0, processes.exitCode("backup"), () -> said("backup"));
    processes.start(
        "sql", ana, "sql", "-c", "create table city(id int primary key)", "-c", "\\nodes");
    assertEquals(0, processes.exitCode("sql"), () -> said("sql"));
    assertTrue(said("sql").contains(address), said("sql"));

    processes.start("stranger", "shell", "--connect", address, "--timeout", "1", "-e", "get alice");
    assertEquals(UNAVAILABLE, processes.exitCode("stranger"), () -> said("stranger"));
    assertTrue(said("stranger").contains("it may want TLS"), said("stranger"));
  }

  private String said(String name) {
    try {
      return processes.said(name);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static List<String> names(List<String[]> commands) {
    return commands.stream().map(command -> Arrays.asList(command).getFirst()).toList();
  }

  private static String between(String text, String start, String end) {
    int from = text.indexOf(start) + start.length();
    return text.substring(from, text.indexOf(end, from));
  }
}
