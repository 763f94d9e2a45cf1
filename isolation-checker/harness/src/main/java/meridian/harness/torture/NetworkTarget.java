package meridian.harness.torture;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.harness.cluster.Processes;
import meridian.harness.workload.Findings;
import meridian.launch.ChildProcess;
import meridian.launch.ProcessGroup;
import meridian.model.Key;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.simulate.kernel.Fault;
import meridian.simulate.kernel.NetworkFault;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;

/// Three servers with gateways and a standalone coordinator, with TLS and on hosts of their own,
/// started as in the deployment guide. Each partition is the next [NetworkFault] at the first
/// shard's leader, and is measured.
final class NetworkTarget implements ClusterUnderTest {
  static final int HTTP_PORT = 6101;
  static final int GATEWAY_HEALTH_PORT = 8201;

  private static final List<Integer> SERVERS = List.of(1, 2, 3);

  /// The host of the standalone coordinator.
  private static final int EDGE = 4;

  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration UNREADY_MAX = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(50);

  /// Longer than the lease of a lock.
  private static final Duration FAULT_TIME = Duration.ofSeconds(11);

  /// The time in which clients return to their nearest servers before the next fault.
  private static final Duration REST = Duration.ofSeconds(8);

  private final List<NetworkFault> kinds;
  private final ProcessGroup group;
  private final Processes processes;
  private final Namespaces network;
  private final TlsFiles tls;
  private final List<RegionClients> regions = new ArrayList<>();
  private Optional<Database> edge = Optional.empty();
  private final PauseProbe edgeCommits = new PauseProbe(this::putThroughCoordinator);
  private final PauseTable pauses = new PauseTable();
  private final List<String> troubles = new CopyOnWriteArrayList<>();
  private final AtomicInteger faults = new AtomicInteger();

  private NetworkTarget(Path folder, List<NetworkFault> kinds) {
    this.kinds = List.copyOf(kinds);
    this.group = new ProcessGroup(folder);
    this.processes = new Processes(group);
    this.network = new Namespaces(processes);
    this.tls =
        TlsFiles.of(
            folder.resolve("certs/ca.crt"),
            folder.resolve("certs/ana.crt"),
            folder.resolve("certs/ana.key"));
  }

  static NetworkTarget start(Path folder, List<NetworkFault> kinds)
      throws IOException, InterruptedException {
    var target = new NetworkTarget(Files.createDirectories(folder).toAbsolutePath(), kinds);
    try {
      target.network.create(Stream.concat(SERVERS.stream(), Stream.of(EDGE)).toList());
      target.deploy();
      target.connect();
      return target;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      target.close();
      throw failure;
    }
  }

  private void deploy() throws IOException, InterruptedException {
    Files.writeString(
        group.folder().resolve("cluster.yaml"),
        SERVERS.stream()
            .map(
                n ->
                    "  - {id: %d, region: r%<d, host: %s, port: 7101}\n"
                        .formatted(n, Namespaces.host(n)))
            .collect(
                Collectors.joining(
                    "",
                    "cluster: torture\nnodes:\n",
                    "shards: {split: [g, n, t], replicas: 3}\n")));
    run("cert ca --cluster cluster.yaml");
    run("cert node --cluster cluster.yaml");
    run("cert client ana");
    for (int n : SERVERS) {
      run("cert gateway --host %s gateway%d".formatted(Namespaces.host(n), n));
    }
    for (int n : SERVERS) {
      String command =
          ("server --cluster cluster.yaml --node %1$d --data ./n%1$d --tls certs/node%1$d"
                  + " --health %2$s:8101 --health-tls --replaces auto"
                  + " --http %2$s:%3$d --gateway-tls certs/gateway%1$d --gateway-health %2$s:%4$d")
              .formatted(n, Namespaces.host(n), HTTP_PORT, GATEWAY_HEALTH_PORT);
      group.start(
          "n" + n, Namespaces.on(n, processes.thisRelease(Map.of())), command.split(" ", -1));
    }
    run("init --at %s:7101 --tls certs/ana".formatted(Namespaces.host(1)));
    run("cert node --region r1 --host %s edge".formatted(Namespaces.host(EDGE)));
    group.start(
        "edge",
        Namespaces.on(EDGE, processes.thisRelease(Map.of())),
        "coordinator --cluster cluster.yaml --region r1 --listen %s:7400 --tls certs/edge"
            .formatted(Namespaces.host(EDGE))
            .split(" ", -1));
  }

  private void run(String command) throws IOException, InterruptedException {
    run(command, List.of());
  }

  private void run(String command, List<String> input) throws IOException, InterruptedException {
    processes.startWithInput("operator", input, command.split(" ", -1));
    if (processes.exitCode("operator", START_TIMEOUT.toSeconds()) != 0) {
      throw new IOException("meridian " + command + " failed: see " + processes.log("operator"));
    }
  }

  private void connect() throws IOException, InterruptedException {
    for (int n : SERVERS) {
      HttpClient http =
          AdminClient.httpBuilder(Optional.of(Certificates.open(tls).current())).build();
      await(
          "start its gateway",
          () -> {
            try {
              return RegionClients.isReady(http, n);
            } catch (IOException starting) {
              return false;
            }
          });
      regions.add(
          new RegionClients(
              n, Meridian.connect(endpoints(n - 1), clientOptions(Options.defaults())), http));
    }
    await(
        "commit through every gateway",
        () -> regions.stream().allMatch(region -> region.gatewayCommits.successes() > 0));
    String coordinator = Namespaces.host(EDGE) + ":7400";
    edge = Optional.of(Meridian.connect(coordinator, clientOptions(Options.defaults())));
    edgeCommits.start();
    await("commit through the coordinator", () -> edgeCommits.successes() > 0);
    String shell = "shell --connect %s --tls certs/ana --timeout 50";
    run(shell.formatted(endpoints(0)), List.of("put 0/alice 50"));
    run(shell.formatted(coordinator), List.of("get 0/alice"));
    run("admin status --at %s:8101 --tls certs/ana".formatted(Namespaces.host(1)));
  }

  private boolean putThroughCoordinator() {
    edge.orElseThrow().put(Key.utf8("0/edge"), Value.EMPTY);
    return true;
  }

  private void await(String goal, ChildProcess.Condition condition)
      throws IOException, InterruptedException {
    ChildProcess.await(
        SERVERS.stream().map(n -> group.get("n" + n)).toList(), goal, START_TIMEOUT, condition);
  }

  @Override
  public String description() {
    return "3 server processes in network namespaces";
  }

  @Override
  public String endpoints(int client) {
    return SERVERS.stream()
        .map(n -> Namespaces.host((client + n - 1) % SERVERS.size() + 1) + ":7101")
        .collect(Collectors.joining(","));
  }

  @Override
  public Options clientOptions(Options usual) {
    return usual.withTls(tls).withConnectTimeout(START_TIMEOUT);
  }

  /// Returns once the fault has lasted long enough to be measured.
  @Override
  public Fault injectFault(Nemesis nemesis, Random random)
      throws IOException, InterruptedException {
    NetworkFault fault = kinds.get(faults.get() % kinds.size());
    Thread.sleep(REST);
    await("grant locks", () -> regions.stream().allMatch(RegionClients::ensureLock));
    int victim = leader();
    int other = (victim + random.nextInt(SERVERS.size() - 1)) % SERVERS.size() + 1;
    regions.forEach(region -> region.probes().forEach(PauseProbe::take));
    var _ = edgeCommits.take();
    inject(fault, Namespaces.host(victim), Namespaces.host(other));
    measure(fault, victim);
    faults.incrementAndGet();
    return new Fault(fault.label() + " at n" + victim, network::heal);
  }

  private int leader() throws IOException, InterruptedException {
    try (var admin =
        new AdminClient(
            new HostPort(Namespaces.host(1), 8101),
            Optional.of(Certificates.open(tls).current()),
            Optional.empty(),
            FAULT_TIME)) {
      return Math.toIntExact(admin.send(Routes.SHARDS).shards().getFirst().leader());
    } catch (AdminException failure) {
      throw new IOException("cannot find a leader: " + failure.getMessage(), failure);
    }
  }

  private void inject(NetworkFault fault, String victim, String other)
      throws IOException, InterruptedException {
    String servers =
        SERVERS.stream().map(Namespaces::host).collect(Collectors.joining(", ", "{ ", " }"));
    String from = "ip saddr %s ip daddr %s";
    List<String> matches =
        switch (fault) {
          case CUT_OFF -> List.of(from.formatted(victim, servers), from.formatted(servers, victim));
          case BLACK_HOLE -> List.of("ip saddr " + victim, "ip daddr " + victim);
          case ONE_WAY -> List.of(from.formatted(victim, servers));
          case FORGOTTEN -> {
            network.forgetConnections();
            yield List.of();
          }
          case PARTIAL -> List.of(from.formatted(victim, other), from.formatted(other, victim));
          case COORDINATOR ->
              List.of(
                  from.formatted(victim, Namespaces.host(EDGE)),
                  from.formatted(Namespaces.host(EDGE), victim));
          case LARGE_PACKETS ->
              List.of(
                  from.formatted(victim, servers) + " meta length > 1400",
                  from.formatted(servers, victim) + " meta length > 1400");
          case LOSS -> List.of(from.formatted(servers, servers) + " numgen random mod 100 < 5");
        };
    for (String match : matches) {
      network.drop(match);
    }
  }

  private void measure(NetworkFault fault, int victim) throws InterruptedException {
    long began = System.nanoTime();
    List<Long> unreadyBefore = unreadyCounts();
    Duration untilUnready = Duration.ZERO;
    for (var past = Duration.ZERO;
        past.compareTo(FAULT_TIME) < 0;
        past = Duration.ofNanos(System.nanoTime() - began)) {
      if (unreadyCounts().get(victim - 1).equals(unreadyBefore.get(victim - 1))) {
        untilUnready = past;
      }
      Thread.sleep(POLL);
    }
    String name = fault.label();
    pauses.add(name, "commits", fault.commitPauseMax(), longest(region -> region.commits));
    pauses.add(name, "watch events", fault.eventPauseMax(), longest(region -> region.events));
    switch (fault) {
      case CUT_OFF, ONE_WAY -> pauses.add(name, "until /readyz fails", UNREADY_MAX, untilUnready);
      case PARTIAL, LOSS -> {
        pauses.add(
            name,
            "commits at one gateway",
            fault.commitPauseMax(),
            longest(region -> region.gatewayCommits));
        if (!unreadyCounts().equals(unreadyBefore)) {
          troubles.add(name + ": a gateway was not ready, although its server reached a majority");
        }
      }
      case COORDINATOR ->
          pauses.add(
              name, "commits at the coordinator", fault.commitPauseMax(), edgeCommits.take());
      case BLACK_HOLE, FORGOTTEN, LARGE_PACKETS -> {}
    }
    regions.stream()
        .filter(region -> !region.holdsLock())
        .forEach(
            region ->
                troubles.add(name + ": the client of n" + region.server() + " lost its lock"));
  }

  private List<Long> unreadyCounts() {
    return regions.stream().map(region -> region.unready.successes()).toList();
  }

  private Duration longest(Function<RegionClients, PauseProbe> probe) {
    return regions.stream().map(probe).map(PauseProbe::take).max(Duration::compareTo).orElseThrow();
  }

  @Override
  public Optional<TortureResult.WorkloadResult> audit() {
    var done =
        new TortureResult.WorkloadResult("pause probes", new OutcomeCounters(), new Findings());
    regions.forEach(region -> done.tally().committed().addAndGet(region.commits.successes()));
    if (faults.get() < kinds.size()) {
      done.findings()
          .unknown(
              "only %d of %d kinds of faults fit into the run"
                  .formatted(faults.get(), kinds.size()));
    }
    troubles.addAll(pauses.excesses());
    return Optional.of(done);
  }

  @Override
  public List<String> measurements() {
    String delays =
        network.hasDelays()
            ? "40 ms between servers, 20 ms to clients"
            : "no delays: install vde-switch and vde-wirefilter for 40 ms";
    return Stream.concat(pauses.lines().stream(), Stream.of(delays, "")).toList();
  }

  @Override
  public List<String> unexpectedFailures() {
    return Stream.concat(
            troubles.stream().distinct(),
            SERVERS.stream()
                .map(n -> "n" + n)
                .filter(name -> !processes.isAlive(name))
                .map(name -> name + " exited unexpectedly: see " + processes.log(name)))
        .toList();
  }

  @Override
  public void close() {
    regions.forEach(RegionClients::close);
    edgeCommits.close();
    edge.ifPresent(Database::close);
    processes.close();
  }
}
