package meridian.bench.cluster;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.cert.Authority;
import meridian.cli.admin.AdminCommand;
import meridian.client.Login;
import meridian.config.ClusterFile;
import meridian.launch.ChildProcess;
import meridian.launch.ClusterLauncher;
import meridian.launch.ClusterSpec;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.net.FreePorts;
import meridian.runtime.Cluster;
import meridian.runtime.Meters;
import meridian.server.GatewaySupervisor;
import meridian.server.auth.Secrets;
import meridian.tls.TlsFiles;
import picocli.CommandLine;

/// A cluster of `meridian server` processes on loopback, with files in a temporary directory.
public final class ServerProcesses implements TargetCluster {
  private static final String MAIN = "meridian.Main";
  private static final long START_SECONDS = 60;
  private static final long POLL_MILLIS = 100;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern ALLOCATED =
      Pattern.compile("(?m)^jvm_memory_allocated_bytes_total (\\S+)");
  private static final int HTTP_OK = 200;
  private static final String CLIENT = "client";
  private static final Authority.Validity FOR_A_DAY = Authority.Validity.ofDays(1);

  private final List<String> meridian;
  private final Path folder;
  private final ClusterFile file;

  private final ClusterLauncher launcher;

  private final ClusterVariant variant;
  private int joined;
  private final List<ChildProcess> clients = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private ServerProcesses(
      List<String> meridian, Path folder, ClusterSpec spec, ClusterVariant variant)
      throws BenchmarkException, IOException {
    this.meridian = meridian;
    this.folder = folder;
    this.launcher = new ClusterLauncher(folder, spec);
    this.file = ClusterSize.read(launcher.clusterFile());
    this.variant = variant;
  }

  /// Returns the command that runs this build of `meridian`.
  public static List<String> thisRelease() {
    List<String> command = new ArrayList<>(ChildProcess.java());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
    return command;
  }

  /// Starts the servers and waits until each reports that it is healthy.
  ///
  /// @param meridian the command that runs Meridian, without arguments
  /// @param parent the parent of the temporary directory
  public static ServerProcesses start(
      List<String> meridian, ClusterSize layout, ClusterVariant variant, Path parent)
      throws BenchmarkException, IOException, InterruptedException {
    Path folder = TempDirectories.create(parent, "meridian-");
    ClusterSpec spec = layout.spec(layout.nodes(), variant.delays(), false);
    return new ServerProcesses(meridian, folder, spec, variant).startAll();
  }

  /// Starts a federation whose shards are given by `layout`.
  public static ServerProcesses startFederation(
      int members, ClusterSize layout, ClusterVariant variant, Path parent)
      throws BenchmarkException, IOException, InterruptedException {
    Path folder = TempDirectories.create(parent, "federation-");
    ClusterSpec spec = layout.spec(members, variant.delays(), true);
    return new ServerProcesses(thisRelease(), folder, spec, variant).startAll();
  }

  private ServerProcesses startAll() throws BenchmarkException, IOException, InterruptedException {
    try {
      if (variant.ledger()) {
        Files.writeString(launcher.clusterFile(), "ledger: true\n", StandardOpenOption.APPEND);
      }
      if (variant.shape().spread() || (variant.delays() && file.federation().isEmpty())) {
        // Stop leaders from following the load: the computed latency bound assumes fixed leaders.
        Files.writeString(
            launcher.clusterFile(),
            "leaders: {follow-load: false%s}\n"
                .formatted(variant.shape().spread() ? ", gather: false" : ""),
            StandardOpenOption.APPEND);
      }
      if (variant.secure()) {
        makeCertificates();
      }
      for (int node = 1; node <= file.nodes().size(); node++) {
        launcher.start(node, new ProcessBuilder(meridian), settings(node));
      }
      launcher.createCluster(Duration.ofSeconds(START_SECONDS));
      awaitReady();
      if (variant.leaderless()) {
        makeLeaderless();
      }
      if (variant.users()) {
        addUsers();
      }
      return this;
    } catch (BenchmarkException | IOException | InterruptedException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private void makeLeaderless() throws BenchmarkException, IOException, InterruptedException {
    repeat(
        HttpRequest.newBuilder(health(0, "/map/policy?prefix=&commit=leaderless"))
            .timeout(Duration.ofSeconds(START_SECONDS))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build(),
        "the leaderless policy cannot be set");
    List<ChildProcess> children = launcher.servers();
    for (ChildProcess child : children) {
      await(child, () -> isLeaderless(children.indexOf(child)));
    }
  }

  private boolean isLeaderless(int node) {
    return new JsonObject(responseBody(node, "/healthz"))
        .getJsonArray("shards").stream()
            .map(JsonObject.class::cast)
            .allMatch(
                shard -> shard.getInteger("shard") == 0 || shard.getBoolean("leaderless", false));
  }

  private void makeCertificates() throws IOException {
    Authority authority = Authority.create(folder, file.name(), FOR_A_DAY);
    for (Cluster.Member node : file.nodes()) {
      authority.signNode(node, List.of(), FOR_A_DAY);
    }
    if (variant.users()) {
      authority.signUser(CLIENT, FOR_A_DAY);
    } else {
      authority.signClient(CLIENT, FOR_A_DAY);
    }
  }

  /// Adds a non-administrator with rights granted through a role, the slowest case to authorize.
  private void addUsers() throws BenchmarkException, IOException, InterruptedException {
    String password = Secrets.generate();
    Login root = new Login("root", password);
    repeat(
        request(0, "/users/root/init", JsonObject.of("password", password)).build(),
        "root cannot be added");
    post(0, root, "/roles/writer/add", JsonObject.of("write", List.of("")));
    post(
        0,
        root,
        "/users/" + CLIENT + "/add",
        JsonObject.of("password", password, "roles", List.of("writer")));
    for (int node = 1; node < file.nodes().size(); node++) {
      // This no-op update makes the node learn about the user.
      post(node, root, "/users/" + CLIENT + "/allow", new JsonObject());
    }
  }

  private void post(int node, Login who, String path, JsonObject body)
      throws BenchmarkException, IOException, InterruptedException {
    repeat(
        request(node, path, body).header("authorization", who.authorization()).build(),
        "users cannot be added");
  }

  private HttpRequest.Builder request(int node, String path, JsonObject body) {
    return HttpRequest.newBuilder(health(node, path))
        .timeout(Duration.ofSeconds(START_SECONDS))
        .POST(HttpRequest.BodyPublishers.ofString(body.encode()));
  }

  /// Retries a request until it succeeds. A node rejects it until it has reached the other nodes.
  private void repeat(HttpRequest request, String failure)
      throws BenchmarkException, IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (true) {
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() == HTTP_OK) {
        return;
      }
      if (System.nanoTime() > end) {
        throw new BenchmarkException(failure + ": " + answer.body());
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private URI health(int node, String path) {
    return URI.create("http://" + launcher.health(node + 1) + path);
  }

  @Override
  public TlsFiles tls() {
    return variant.secure() ? TlsFiles.parse(CLIENT, folder) : TlsFiles.NONE;
  }

  private String settings(int node) {
    String retention =
        variant
            .shape()
            .retention()
            .map(time -> ", snapshots: %1$ss, outcomes: %1$ss".formatted(time.toSeconds()))
            .orElse("");
    return "delays: %s\ntuning: {electorate: %s%s}\n"
            .formatted(variant.delays(), variant.electorate(), retention)
        + (variant.secure() ? "tls: node" + node + "\n" : "")
        + roundTrips();
  }

  /// A directory for temporary files, which is deleted with the cluster.
  public Path folder() {
    return folder;
  }

  /// Starts a `meridian` command that connects to the first server, and waits until it prints
  /// `ready`.
  public ChildProcess startClient(String ready, String... arguments)
      throws BenchmarkException, IOException, InterruptedException {
    List<String> command = new ArrayList<>(meridian);
    command.addAll(List.of(arguments));
    command.add("--connect=" + endpoints().getFirst());

    ChildProcess child =
        launcher.processes().start("client-" + clients.size(), new ProcessBuilder(command));
    clients.add(child);
    child.awaitOutput(ready, Duration.ofSeconds(START_SECONDS));
    return child;
  }

  /// Starts a gateway that serves etcd's API, and returns its URL.
  public String startEtcdGateway() throws BenchmarkException, IOException, InterruptedException {
    String address = "127.0.0.1:" + FreePorts.takeOne();
    var _ = startClient(GatewaySupervisor.READY, "gateway", "--etcd=" + address);
    return "http://" + address;
  }

  /// Returns the `rtt` line of a node's configuration file, or an empty string.
  private String roundTrips() {
    return variant.roundTrips().isEmpty() ? "" : "rtt: " + variant.roundTrips() + "\n";
  }

  /// Starts one more server, without TLS, and waits until the cluster knows it.
  public void join(String region) throws BenchmarkException, IOException, InterruptedException {
    joined++;
    String name = ClusterLauncher.name(file.nodes().size() + joined);
    Path config =
        Files.writeString(
            folder.resolve(name + ".yaml"),
            "data: %s\nlisten: 127.0.0.1:%d\ndelays: %s\n%s"
                .formatted(name, FreePorts.take(1).getFirst(), variant.delays(), roundTrips()));
    List<String> command = new ArrayList<>(meridian);
    command.addAll(
        List.of(
            "server",
            "--config=" + config,
            "--region=" + region,
            "--join=" + endpoints().getFirst()));
    launcher
        .processes()
        .start(name, new ProcessBuilder(command))
        .awaitOutput(ClusterLauncher.LISTENING, Duration.ofSeconds(START_SECONDS));
  }

  /// Kills an initial server with SIGKILL, and starts it again without waiting for it.
  public void killAndRestart(int node) throws IOException {
    launcher.server(node).kill();
    launcher.start(node, new ProcessBuilder(meridian), settings(node));
  }

  /// Kills an initial server, and starts its replacement with an empty data directory.
  public void replaceDisk(int node) throws IOException {
    launcher.server(node).kill();
    TempDirectories.delete(data(node));
    launcher.start(node, new ProcessBuilder(meridian), settings(node) + "replaces: auto\n");
  }

  /// Returns the data directory of an initial server.
  public Path data(int node) {
    return launcher.data(node);
  }

  /// Returns whether an initial server is healthy.
  ///
  /// @throws BenchmarkException if it has exited
  public boolean isReady(int node) throws BenchmarkException, InterruptedException {
    if (!launcher.server(node).isAlive()) {
      throw new BenchmarkException(ClusterLauncher.name(node) + " has exited");
    }
    return isHealthy(node - 1);
  }

  /// Runs `meridian admin` on this cluster, and returns what it has printed.
  public String admin(String... arguments) throws BenchmarkException {
    var out = new StringWriter();
    var err = new StringWriter();
    if (admin(out, err, arguments) != 0) {
      throw new BenchmarkException(
          "admin %s failed: %s".formatted(String.join(" ", arguments), err));
    }
    return out.toString();
  }

  private int admin(Writer out, Writer err, String... arguments) {
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--at=" + endpoints().getFirst()))
            .toArray(String[]::new);
    return new CommandLine(new AdminCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(all);
  }

  public int adminExitCode(String... arguments) {
    return admin(Writer.nullWriter(), Writer.nullWriter(), arguments);
  }

  @Override
  public void awaitReady() throws BenchmarkException, IOException, InterruptedException {
    List<ChildProcess> children = launcher.servers();
    for (ChildProcess child : children) {
      await(child, () -> isHealthy(children.indexOf(child)));
    }
  }

  public static void await(ChildProcess child, ChildProcess.Condition started)
      throws IOException, InterruptedException {
    child.await("become ready", Duration.ofSeconds(START_SECONDS), started);
  }

  private boolean isHealthy(int node) throws InterruptedException {
    try {
      return httpGet(node, "/healthz").statusCode() == HTTP_OK;
    } catch (IOException notYet) {
      return false;
    }
  }

  private HttpResponse<String> httpGet(int node, String path)
      throws IOException, InterruptedException {

    return http.send(
        HttpRequest.newBuilder(health(node, path)).timeout(REQUEST_TIMEOUT).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /// Returns the body of a server's response, and throws if the server is unreachable.
  private String responseBody(int node, String path) {
    try {
      return httpGet(node, path).body();
    } catch (IOException unreachable) {
      throw new IllegalStateException("cannot read a server's status", unreachable);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  @Override
  public List<String> endpoints() {
    return launcher.endpoints();
  }

  @Override
  public List<Meters.Snapshot> meters() {
    return IntStream.range(0, file.nodes().size())
        .mapToObj(node -> Meters.Snapshot.ofText(responseBody(node, "/metrics")))
        .toList();
  }

  @Override
  public OptionalLong allocatedBytes() {
    return IntStream.range(0, file.nodes().size())
        .mapToObj(node -> ALLOCATED.matcher(responseBody(node, "/metrics")))
        .filter(Matcher::find)
        .mapToLong(found -> (long) Double.parseDouble(found.group(1)))
        .reduce(Long::sum);
  }

  @Override
  public Optional<ClusterPlacement> placement() {
    if (file.federation().isPresent()) {
      return Optional.empty();
    }
    SortedMap<ShardId, NodeId> leaders = new TreeMap<>();
    for (int node = 0; node < file.nodes().size(); node++) {
      JsonObject health = new JsonObject(responseBody(node, "/healthz"));
      for (Object each : health.getJsonArray("shards")) {
        if (each instanceof JsonObject shard && shard.getBoolean("leads")) {
          leaders.put(new ShardId(shard.getInteger("shard")), file.nodes().get(node).id());
        }
      }
    }
    return Optional.of(new ClusterPlacement(file, leaders));
  }

  @Override
  public List<ProcessHandle> processes() {
    return launcher.servers().stream().map(child -> child.process().toHandle()).toList();
  }

  @Override
  public void close() {
    clients.forEach(ChildProcess::close);
    launcher.processes().terminate();
    http.close();
    TempDirectories.delete(folder);
  }
}
