package meridian.bench.peer;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.bench.BenchmarkException;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.cluster.Servers;
import meridian.bench.cluster.TempDirectories;
import meridian.launch.ChildProcess;
import meridian.net.FreePorts;

/// Three etcd processes on loopback, with default settings and files in a temporary directory.
public final class EtcdCluster implements Servers {
  private static final int NODES = 3;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  private final Path folder;
  private final List<ChildProcess> children = new ArrayList<>();
  private final List<String> endpoints;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private EtcdCluster(Path folder, List<String> endpoints) {
    this.folder = folder;
    this.endpoints = endpoints;
  }

  /// Starts the cluster and waits until it accepts requests.
  ///
  /// @param parent the parent of the temporary directory
  public static EtcdCluster start(Path program, Path parent)
      throws BenchmarkException, IOException, InterruptedException {
    List<String> urls =
        FreePorts.take(2 * NODES).stream().map(port -> "http://127.0.0.1:" + port).toList();
    List<String> clients = urls.subList(0, NODES);
    List<String> peers = urls.subList(NODES, 2 * NODES);
    EtcdCluster cluster =
        new EtcdCluster(TempDirectories.create(parent, "etcd-"), List.copyOf(clients));
    try {
      for (int node = 0; node < NODES; node++) {
        cluster.start(program.toString(), node, clients.get(node), peers);
      }
      cluster.awaitReady();
      return cluster;
    } catch (BenchmarkException | IOException | InterruptedException | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  private void start(String program, int node, String client, List<String> peers)
      throws IOException {
    String members =
        IntStream.range(0, NODES)
            .mapToObj(i -> "node" + i + "=" + peers.get(i))
            .collect(Collectors.joining(","));
    String name = "node" + node;
    List<String> command = new ArrayList<>(List.of(program, "--name", name, "--data-dir"));
    command.add(folder.resolve(name).toString());
    command.addAll(List.of("--listen-client-urls", client, "--advertise-client-urls", client));
    command.addAll(List.of("--listen-peer-urls", peers.get(node)));
    command.addAll(List.of("--initial-advertise-peer-urls", peers.get(node)));
    command.addAll(List.of("--initial-cluster", members, "--initial-cluster-state", "new"));
    command.addAll(List.of("--logger", "zap", "--log-level", "error"));
    children.add(ChildProcess.start(command, folder.resolve(name + ".log")));
  }

  @Override
  public void awaitReady() throws BenchmarkException, IOException, InterruptedException {
    for (int node = 0; node < NODES; node++) {
      String health = endpoints.get(node) + "/health";
      ServerProcesses.await(children.get(node), () -> answers(health, "\"health\":\"true\""));
    }
  }

  /// Returns only the leader's address, as `http://host:port`, because followers would forward each
  /// request. During an election, returns all members.
  @Override
  public List<String> endpoints() {
    return endpoints.stream().filter(this::leads).findFirst().map(List::of).orElse(endpoints);
  }

  /// All members, as `http://host:port`.
  public List<String> members() {
    return endpoints;
  }

  @Override
  public String leaders() {
    return endpoints.stream()
        .map(member -> leads(member) ? "1" : "0")
        .collect(Collectors.joining("/"));
  }

  private boolean leads(String member) {
    return answers(member + "/metrics", "\netcd_server_is_leader 1");
  }

  private boolean answers(String url, String expected) {
    HttpRequest request = HttpRequest.newBuilder(URI.create(url)).timeout(REQUEST_TIMEOUT).build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> response.body().contains(expected))
        .exceptionally(_ -> false)
        .join();
  }

  @Override
  public List<ProcessHandle> processes() {
    return children.stream().map(child -> child.process().toHandle()).toList();
  }

  @Override
  public void close() {
    http.close();
    children.forEach(ChildProcess::kill);
    TempDirectories.delete(folder);
  }
}
