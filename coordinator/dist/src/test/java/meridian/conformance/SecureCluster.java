package meridian.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.cli.CertCommand;
import meridian.cli.admin.InitUsersCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.conformance.Driver.Handle;
import meridian.harness.cluster.Processes;
import meridian.launch.ChildProcess;
import meridian.launch.ClusterLauncher;
import meridian.launch.ClusterSpec;
import picocli.CommandLine;

/// Three servers and two gateways as processes, with TLS and a password.
final class SecureCluster implements AutoCloseable {
  private static final String USER = "root";
  private static final String PASSWORD = UUID.randomUUID().toString();
  private static final Pattern HTTP_PORT = Pattern.compile(":(\\d+) \\(HTTP");

  final Processes processes;
  final List<Link> links = List.of(new Link(0), new Link(0));
  private final ClusterLauncher launcher;
  private final Path folder;

  SecureCluster(Path folder) throws IOException {
    this.folder = folder;
    launcher = new ClusterLauncher(folder, ClusterSpec.of("clients", 3, "b", "load/2"));
    processes = new Processes(launcher.processes());
  }

  /// Starts the servers, and creates the user.
  void start() throws IOException, InterruptedException {
    certify("ca", "--cluster=" + launcher.clusterFile());
    certify("node", "--cluster=" + launcher.clusterFile());
    certify("gateway", "--host=localhost", "gateway");
    certify("client", "test");
    startServers();
    launcher.createCluster(Tasks.PATIENCE);

    Path password = Files.writeString(folder.resolve("password"), PASSWORD);
    Tasks.await(
        "the first user",
        () ->
            new CommandLine(new InitUsersCommand())
                    .execute(
                        "--if-absent", "--at=" + launcher.health(1), "--password-file=" + password)
                == 0);
  }

  /// Starts the processes that are not running, and ends all other faults.
  void repair() throws IOException {
    links.forEach(link -> link.responseLoss = 0);
    startServers();
    Tasks.each(List.of(0, 1), this::startGateway);
  }

  private void certify(String... arguments) {
    var all = Stream.concat(Stream.of(arguments), Stream.of("--in=" + folder));
    assertEquals(0, new CommandLine(new CertCommand()).execute(all.toArray(String[]::new)));
  }

  private void startServers() throws IOException {
    for (int node = 1; node <= 3; node++) {
      if (!processes.isAlive(ClusterLauncher.name(node))) {
        launcher.start(
            node, processes.thisRelease(Map.of()), "tls: " + folder.resolve("node" + node));
      }
    }
  }

  private void startGateway(int index) throws IOException, InterruptedException {
    String name = "gateway" + index;
    if (processes.isAlive(name)) {
      processes.signal(name, "CONT");
      return;
    }
    int logOffset = processes.said(name).length();
    processes.start(
        name,
        "gateway",
        "--connect=" + String.join(",", launcher.endpoints()),
        "--tls=" + folder.resolve("gateway"),
        "--http=127.0.0.1:0");
    var ready = HTTP_PORT.matcher("");
    launcher
        .processes()
        .get(name)
        .await("listen", Tasks.PATIENCE, () -> ready.reset(processes.said(name)).find(logOffset));
    links.get(index).targetPort = Integer.parseInt(ready.group(1));
  }

  String gateways() {
    return links.stream().map(Link::address).collect(Collectors.joining(","));
  }

  String authority() {
    return folder.resolve("ca.crt").toString();
  }

  Handle connect(Driver driver) {
    return connect(driver, gateways());
  }

  Handle connect(Driver driver, String gateways) {
    return driver.connect(gateways, "ca", authority(), "user", USER, "password", PASSWORD);
  }

  /// Connects the Java client, which needs no gateway.
  Database connect() {
    return Meridian.connect(
        "meridian://%s:%s@%s?ca=%4$s/ca.crt&cert=%4$s/test.crt&key=%4$s/test.key"
            .formatted(USER, PASSWORD, String.join(",", launcher.endpoints()), folder),
        Options.defaults().withConnectTimeout(Tasks.PATIENCE).withTimeout(Duration.ofSeconds(60)));
  }

  ChildProcess startExample(Installation installation) throws IOException {
    ProcessBuilder command = installation.command("example");
    command
        .environment()
        .putAll(
            Map.of(
                "GATEWAYS",
                gateways(),
                "MERIDIAN_USER",
                USER,
                "MERIDIAN_PASSWORD",
                PASSWORD,
                "SSL_CERT_FILE",
                authority(),
                "NODE_EXTRA_CA_CERTS",
                authority()));
    Files.deleteIfExists(processes.log(installation.toString()));
    return launcher.processes().start(installation.toString(), command);
  }

  @Override
  public void close() {
    launcher.close();
    Tasks.each(links, Link::close);
  }
}
