package meridian.bench.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.bench.BenchmarkException;
import meridian.bench.cluster.Servers;
import meridian.bench.cluster.TempDirectories;
import meridian.launch.ChildProcess;
import meridian.net.FreePorts;

/// Three Apache Ignite nodes on loopback, with one persistent table of three replicas. They sync
/// their Raft logs, which Ignite does not do by default.
public final class IgniteCluster implements Servers {
  private static final int NODES = 3;
  private static final Duration START_MAX = Duration.ofMinutes(5);
  private static final List<String> OPENED_PACKAGES =
      List.of(
          "java.lang",
          "java.lang.invoke",
          "java.lang.reflect",
          "java.io",
          "java.nio",
          "java.math",
          "java.util",
          "java.time",
          "jdk.internal.misc",
          "jdk.internal.access",
          "sun.nio.ch");

  /// Ignite's JVM options. Meridian's options, especially the small heap, would handicap Ignite.
  private static final List<String> OPTIONS =
      List.of(
          "-Xmx2g",
          "-XX:+UseG1GC",
          "-Dio.netty.tryReflectionSetAccessible=true",
          "-Dmicronaut.server.host=127.0.0.1",
          "-Dmicronaut.env.deduction=false");

  private final Path folder;

  /// The nodes' internal ports, then their client ports, then their REST ports.
  private final List<Integer> ports;

  private final List<ChildProcess> children = new ArrayList<>();

  private IgniteCluster(Path folder, List<Integer> ports) {
    this.folder = folder;
    this.ports = ports;
  }

  /// Starts the nodes, and waits until the table exists.
  public static IgniteCluster start(PeerBuild build, int partitions, Path parent)
      throws BenchmarkException, IOException, InterruptedException {
    var cluster =
        new IgniteCluster(TempDirectories.create(parent, "ignite-"), FreePorts.take(3 * NODES));
    try {
      for (int node = 0; node < NODES; node++) {
        cluster.startNode(build, node, partitions);
      }
      ChildProcess.await(
          cluster.children,
          "become ready",
          START_MAX,
          () -> Files.exists(cluster.folder.resolve("ready")));
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  private void startNode(PeerBuild build, int node, int partitions) throws IOException {
    String name = "node" + node;
    Files.writeString(folder.resolve(name + ".conf"), configuration(node));
    List<String> command = new ArrayList<>(List.of(ChildProcess.java().getFirst()));
    command.addAll(OPTIONS);
    OPENED_PACKAGES.forEach(
        opened -> command.add("--add-opens=java.base/" + opened + "=ALL-UNNAMED"));
    command.add("-Djava.io.tmpdir=" + folder);
    command.addAll(List.of("-cp", build.classPath(), build.className("Node")));
    command.addAll(List.of(folder.toString(), name, Integer.toString(partitions)));
    children.add(ChildProcess.start(command, folder.resolve(name + ".log")));
  }

  private String configuration(int node) {
    return """
        ignite {
          network.port: %d
          network.listenAddresses: ["127.0.0.1"]
          network.nodeFinder: {type: STATIC, netClusterNodes: ["%s"]}
          clientConnector: {port: %d, listenAddresses: ["127.0.0.1"]}
          rest.port: %d
          raft.fsync: true
          storage.profiles.default: {engine: aipersist, sizeBytes: 1073741824}
        }
        """
        .formatted(
            ports.get(node),
            String.join("\", \"", addresses(0)),
            ports.get(NODES + node),
            ports.get(2 * NODES + node));
  }

  private List<String> addresses(int first) {
    return ports.subList(first, first + NODES).stream().map(port -> "127.0.0.1:" + port).toList();
  }

  @Override
  public List<String> endpoints() {
    return addresses(NODES);
  }

  @Override
  public List<ProcessHandle> processes() {
    return children.stream().map(child -> child.process().toHandle()).toList();
  }

  @Override
  public void close() {
    children.forEach(ChildProcess::kill);
    TempDirectories.delete(folder);
  }
}
