package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import meridian.harness.cluster.ServerCluster;
import meridian.launch.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// etcd's own clients: etcdctl, clientv3 and jetcd.
@Tag("extended")
@Timeout(900)
class EtcdClientsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final Path CLIENTS = Path.of("src/test/etcd-clients");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void etcdctlPrintsWhatItPrintsForEtcd() throws Exception {
    Programs.find("etcdctl");
    try (var etcd = new EtcdProcess(folder.resolve("etcd"));
        var cluster = new EtcdApiCluster(folder, 1)) {
      String urls = String.join(",", cluster.serve());
      List<String> script = List.of("bash", CLIENTS.resolve("use_etcdctl.sh").toString());
      assertEquals(run(script, List.of(etcd.url())), run(script, List.of(urls)));
    }
  }

  @Test
  void jetcdGetsWhatItGetsFromEtcd() throws Exception {
    Path jars = Path.of(System.getenv().getOrDefault("CLIENT_JARS", ""), "jetcd");
    assumeTrue(Files.exists(jars.resolve("jetcd-core.jar")), "jetcd is not in $CLIENT_JARS/jetcd");
    try (var etcd = new EtcdProcess(folder.resolve("etcd"));
        var cluster = new EtcdApiCluster(folder, 1)) {
      List<String> program =
          List.of(
              ChildProcess.java().getFirst(),
              "-XX:TieredStopAtLevel=1",
              "--sun-misc-unsafe-memory-access=allow",
              "--enable-native-access=ALL-UNNAMED",
              "-cp",
              jars + "/*",
              CLIENTS.resolve("use_jetcd.java").toString());
      assertEquals(run(program, List.of(etcd.url())), run(program, cluster.serve()));
    }
  }

  @Test
  void theRecipesOfClientv3HoldWhileServersAndAGatewayAreKilled() throws Exception {
    Path program = buildGo();
    try (var cluster = new EtcdApiCluster(folder, 3);
        var recipes =
            ChildProcess.start(join(List.of(program.toString()), cluster.serve()), log())) {
      ServerCluster servers = cluster.servers;
      awaitRounds(recipes);
      for (int node = 1; node <= 2; node++) {
        servers.processes().kill(ServerCluster.name(node));
        awaitRounds(recipes);
        servers.startNode(node);
      }
      servers.processes().kill(EtcdApiCluster.gateway(0));
      awaitRounds(recipes);
      recipes.process().getOutputStream().close();
      recipes.awaitOutput("all recipes held", TIMEOUT);
    }
  }

  private Path log() {
    return folder.resolve("recipes.log");
  }

  /// Waits for two reports, so that the second is of work that began after this call.
  private void awaitRounds(ChildProcess recipes) throws Exception {
    long rounds =
        Files.readAllLines(log()).stream().filter(line -> line.startsWith("round")).count();
    recipes.awaitOutput("round " + (rounds + 2) + "\n", TIMEOUT);
  }

  private Path buildGo() throws Exception {
    Path go = Programs.find("go");
    Path library = Path.of(System.getenv().getOrDefault("GOPATH", ""), "src/go.etcd.io/etcd");
    assumeTrue(Files.exists(library), "needs Debian's golang-etcd-server-dev in $GOPATH");
    Path source = Files.copy(CLIENTS.resolve("use_clientv3.go"), folder.resolve("main.go"));
    if (Files.exists(library.resolve("client/v3"))) { // since etcd 3.5
      Files.writeString(
          source, Files.readString(source).replace("etcd/clientv3", "etcd/client/v3"));
    }
    Path program = folder.resolve("use_clientv3");
    ChildProcess.run(
        List.of(go.toString(), "build", "-o", program.toString(), source.toString()), folder);
    return program;
  }

  /// Runs a client to its successful end, and returns its standard output.
  private String run(List<String> program, List<String> urls) throws Exception {
    try (var client = ChildProcess.interactive(join(program, urls), folder.resolve("client.log"))) {
      String output =
          assertTimeoutPreemptively(
              TIMEOUT,
              () ->
                  new String(
                      client.process().getInputStream().readAllBytes(), StandardCharsets.UTF_8),
              client::logTail);
      assertEquals(0, client.process().waitFor(), () -> output + client.logTail());
      return output;
    }
  }

  private static List<String> join(List<String> program, List<String> arguments) {
    return Stream.concat(program.stream(), arguments.stream()).toList();
  }
}
