package meridian.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.dev.FederationPlan;
import meridian.net.FreePorts;
import meridian.net.HostPort;

/// The ports, files and server processes of a cluster in one directory.
public final class ClusterLauncher implements AutoCloseable {
  /// A server or coordinator prints this once it accepts connections.
  public static final String LISTENING = "listens on";

  private final ClusterSpec spec;
  private final ProcessGroup processes;
  private final List<Integer> ports;
  private final List<Integer> healthPorts;
  private final Path clusterFile;

  /// Chooses free ports and writes the cluster file. No server starts yet.
  public ClusterLauncher(Path folder, ClusterSpec spec) throws IOException {
    this.spec = spec;
    this.processes = new ProcessGroup(folder);
    this.ports =
        spec.isFederated()
            ? IntStream.iterate(FederationPlan.freePorts(spec.nodes()), port -> port + 1)
                .limit(spec.nodes())
                .boxed()
                .toList()
            : FreePorts.take(spec.nodes());
    this.healthPorts = FreePorts.take(spec.nodes());
    this.clusterFile = spec.write(folder, ports);
  }

  /// The name of a server's process.
  public static String name(int node) {
    return "n" + node;
  }

  /// Starts an initial server with a health port, or starts it again from its files.
  ///
  /// @param meridian the command that runs a release of Meridian, without arguments
  /// @param settings further lines of the server's configuration file
  public void start(int node, ProcessBuilder meridian, String settings) throws IOException {
    Path config =
        Files.writeString(
            processes.folder().resolve(name(node) + ".yaml"),
            "node: %s\ncluster: %s\ndata: %s\nhealth: %s\n%s"
                .formatted(
                    node,
                    clusterFile.getFileName(),
                    data(node).getFileName(),
                    health(node),
                    settings));
    processes.start(name(node), meridian, "server", "--config", config.toAbsolutePath().toString());
  }

  /// Starts an initial or a joining server with command-line options instead of a configuration
  /// file. Paths in the options are relative to the cluster's directory.
  public void startWithOptions(int node, ProcessBuilder meridian, List<String> options)
      throws IOException {
    Stream<String> own =
        Stream.of(
            "server",
            "--node",
            String.valueOf(node),
            "--data",
            data(node).getFileName().toString());
    processes.start(
        name(node),
        meridian.directory(processes.folder().toFile()),
        Stream.concat(own, options.stream()).toArray(String[]::new));
  }

  /// Waits until each initial server accepts connections.
  public void awaitListening(Duration limit) throws IOException, InterruptedException {
    for (ChildProcess server : servers()) {
      server.awaitOutput(LISTENING, limit);
    }
  }

  /// Creates the cluster after the first start of its servers, as `meridian init` does. A
  /// federation needs no such step, because its data directories were created with its keys.
  ///
  /// @param at an address of the first server, as for `--at`
  /// @param tls the certificates for that address, as for `--tls`
  public void createCluster(String at, String tls, Duration limit)
      throws IOException, InterruptedException {
    if (!spec.isFederated()) {
      ClusterCreation.await(servers(), at, tls, limit);
    }
  }

  /// Creates the cluster through the health address that [#start] has given the first server.
  public void createCluster(Duration limit) throws IOException, InterruptedException {
    createCluster(health(1).toString(), "", limit);
  }

  public ClusterSpec spec() {
    return spec;
  }

  public ProcessGroup processes() {
    return processes;
  }

  public ChildProcess server(int node) {
    return processes.get(name(node));
  }

  /// The processes of the initial servers.
  public List<ChildProcess> servers() {
    return IntStream.rangeClosed(1, spec.nodes()).mapToObj(this::server).toList();
  }

  public Path clusterFile() {
    return clusterFile;
  }

  /// A server's data directory. In a federation, [FederationPlan] has created it.
  public Path data(int node) {
    return processes.folder().resolve(spec.isFederated() ? name(node) : "data-" + node);
  }

  /// The client ports of the initial servers.
  public List<Integer> ports() {
    return List.copyOf(ports);
  }

  /// The client addresses of the initial servers, running or not.
  public List<String> endpoints() {
    return ports.stream().map(port -> spec.host() + ":" + port).toList();
  }

  public HostPort health(int node) {
    return new HostPort(ClusterSpec.LOOPBACK, healthPorts.get(node - 1));
  }

  /// Kills all processes, and keeps their files.
  @Override
  public void close() {
    processes.close();
  }
}
