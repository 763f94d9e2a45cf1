package meridian.harness.torture;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.checker.Level;
import meridian.federation.membership.Configuration;
import meridian.harness.cluster.ServerCluster;
import meridian.harness.cluster.ServerCluster.Topology;
import meridian.harness.etcd.EtcdWorkload;
import meridian.harness.jdbc.JdbcOptions;
import meridian.harness.workload.Workloads;
import meridian.model.Key;
import meridian.net.HostPort;
import meridian.simulate.kernel.NetworkFault;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The command-line options of `meridian torture`.
final class TortureOptions {
  private static final int NODES_DEFAULT = 3;
  private static final int SECONDS_DEFAULT = 30;
  private static final int CLIENTS_DEFAULT = 3;
  private static final int RATE_DEFAULT = 400;
  private static final int NETWORK_SECONDS_DEFAULT = 210;
  private static final int NETWORK_RATE_DEFAULT = 30;
  private static final List<Nemesis> DEFAULT_NEMESES = List.of(Nemesis.KILL, Nemesis.PAUSE);
  private static final List<Nemesis> DEFAULT_NEMESES_IN_PROCESS =
      List.of(Nemesis.KILL, Nemesis.PARTITION, Nemesis.CLOCK);
  private static final List<Nemesis> DEFAULT_NEMESES_FEDERATED =
      List.of(Nemesis.KILL, Nemesis.PAUSE, Nemesis.PARTITION);
  private static final Duration ROUND_DEFAULT = Duration.ofMinutes(3);
  private static final int NODES_TO_LOSE_A_DISK = 3;
  private static final List<String> WORKLOADS =
      Stream.concat(Workloads.names().stream(), SelfCheckingClient.NAMES.stream()).toList();
  private static final long SEEDS = 1_000_000;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--connect",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Use a running cluster. Nemeses (default: none) need fault injection commands:"
              + " `meridian dev` has them, servers do not.")
  private List<String> connect = List.of();

  @Option(
      names = "--processes",
      paramLabel = "N",
      description = "Start this many servers as processes on loopback (default: 3).")
  private Optional<Integer> processes = Optional.empty();

  @Option(
      names = "--in-process",
      paramLabel = "N",
      description = "Start this many nodes in this process.")
  private Optional<Integer> inProcess = Optional.empty();

  @Option(
      names = "--federation",
      paramLabel = "N",
      description =
          "Start a federation of N server processes, 4 to 16. n2 lies throughout; clients use the others. Evidence must name n2 only (default nemeses: kill,pause,partition).")
  private Optional<Integer> federation = Optional.empty();

  @Option(
      names = "--peer",
      paramLabel = "N",
      description =
          "With --federation, start a second federation of N server processes, whose n2 lies too. The two exchange messages, and each fault strikes both (nemeses: kill,pause).")
  private Optional<Integer> peer = Optional.empty();

  @Option(
      names = "--one-region",
      description =
          "Put all server processes in one region, so that leaders gather and clients route to them.")
  private boolean isOneRegion;

  @Option(
      names = "--network",
      description =
          "Run three servers with TLS and gateways in private network namespaces, apply each network fault in turn, and check the clients' pauses too. Needs root, iproute2 and nftables (default: 210s at --rate 30).")
  private boolean hasNetwork;

  @Option(
      names = "--network-faults",
      split = ",",
      paramLabel = "FAULT",
      description =
          "With --network, apply only these: cut-off, black-hole, one-way, forgotten, partial, coordinator, large-packets, loss.")
  private List<String> networkFaultLabels = List.of();

  @Option(
      names = "--leaderless",
      description =
          "Give all keys the leaderless policy. Shards with many conflicts return to their leaders, so use a low --rate or few --clients.")
  private boolean isLeaderless;

  @Option(
      names = "--upgrade-from",
      paramLabel = "DIR",
      description =
          "Test a rolling upgrade instead of faults. DIR is the lib directory of the"
              + " release to upgrade from. Three servers with TLS and users are upgraded, rolled"
              + " back and upgraded again. No client operation may fail.")
  private Optional<Path> upgradeFrom = Optional.empty();

  @Option(
      names = "--workload",
      split = ",",
      paramLabel = "NAME",
      completionCandidates = WorkloadNames.class,
      description =
          "Any of ${COMPLETION-CANDIDATES} (default: all that apply except large; with --sql or --connect, watch, lock and etcd run only if named). With --jdbc: list, register, range.")
  private List<String> workloads = List.of();

  @Option(
      names = "--sql",
      description =
          "Run the workloads on tables, through JDBC, while other clients change definitions."
              + " Ends with CHECK TABLE.")
  private boolean isSql;

  @Option(
      names = "--gateways",
      description =
          "Start two gateway processes. Every other client uses them, over HTTP or, with --sql, the"
              + " PostgreSQL protocol. The workload etcd uses their etcd API. kill and kill-all also kill one gateway.")
  private boolean hasGateways;

  @Option(
      names = "--nemesis",
      split = ",",
      paramLabel = "NAME",
      description = {
        "Any of these, or none (default: kill,pause; in one process kill,partition,clock).",
        "kill: SIGKILL to a server, which starts again from its files; in one process, a crash.",
        "kill-all: the same to all at once.",
        "pause: SIGSTOP to a server, later SIGCONT; not --in-process.",
        "partition: a node is isolated from the others; traffic between processes is"
            + " delayed until the partition heals. Processes need Linux for it.",
        "clock: a node's wall clock is skewed by up to half a second.",
        "damage: a running or killed server's tables get flipped bits, zeroed sectors or misdirected"
            + " blocks, or are truncated or deleted. It must repair them. Needs 3 or more processes.",
        "These change a cluster of processes while the others strike:",
        "split, merge: a shard is split at a key of the workloads; two neighbours are merged.",
        "join: a server joins; another is drained and retired.",
        "replace-disk: a server is killed, loses its data, and returns with --replaces."
      })
  private List<String> nemeses = List.of();

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Duration, such as 10s or 5m (default: 30s; with --jdbc, 10s per level).")
  private Optional<Duration> duration = Optional.empty();

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description = "Duration in seconds.")
  private Optional<Duration> seconds = Optional.empty();

  @Option(
      names = "--minutes",
      paramLabel = "MINUTES",
      converter = DurationConverter.Minutes.class,
      description = "Duration in minutes.")
  private Optional<Duration> minutes = Optional.empty();

  @Option(
      names = "--round-seconds",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description =
          "Divide the run into rounds of at most this length. Each has its own keys and history, so"
              + " memory stays bounded (default: 3m if the cluster is changed, otherwise one"
              + " round).")
  private Optional<Duration> roundTime = Optional.empty();

  @Option(
      names = "--clients",
      paramLabel = "N",
      description =
          "Clients per workload (default: 3). With --jdbc, sessions in total (default: 8).")
  private Optional<Integer> clients = Optional.empty();

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Steps per second, across all clients; 0 for unlimited (default: 400). With --jdbc, transactions (default: 1000).")
  private Optional<Integer> rate = Optional.empty();

  @Option(
      names = "--level",
      split = ",",
      paramLabel = "LEVEL",
      description =
          "Levels that must hold, if more than one. All eleven are checked. With --jdbc,"
              + " the levels to request: read-uncommitted, read-committed, repeatable-read, snapshot,"
              + " serializable (default: all that the database offers).")
  private List<String> levels = List.of();

  @Option(
      names = "--expect",
      paramLabel = "LEVEL",
      description =
          "The level that must hold (default: strict-serializable; with --jdbc, the requested level, but read-committed for repeatable-read).")
  private Optional<String> expect = Optional.empty();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Output directory (default: torture-SEED).")
  private Optional<Path> out = Optional.empty();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Seed for clients and nemesis (default: random). Thread and network timing"
              + " varies, so a seed does not reproduce a run.")
  private Optional<Long> seed = Optional.empty();

  /// Lists the workload names for `--help`.
  static final class WorkloadNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return WORKLOADS.iterator();
    }
  }

  /// Returns the validated settings.
  ///
  /// @throws ParameterException if the options are invalid
  Settings settings() {
    JdbcOptions.Shared shared = shared();
    int clients = shared.clients().orElse(CLIENTS_DEFAULT);
    var _ = networkFaults();
    int rate = shared.rate().orElse(hasNetwork ? NETWORK_RATE_DEFAULT : RATE_DEFAULT);
    Duration time =
        shared
            .duration()
            .orElse(Duration.ofSeconds(hasNetwork ? NETWORK_SECONDS_DEFAULT : SECONDS_DEFAULT));
    if (time.isNegative() || time.isZero() || clients < 1 || rate < 0) {
      throw usageError(
          "--duration, --seconds, --minutes and --clients: 1 or more; --rate: 0 or more");
    }
    return new Settings(
        workloads(),
        nemeses(),
        changes(),
        time,
        clients,
        rate,
        shared.seed(),
        levels.isEmpty()
            ? List.of(expect.map(this::level).orElse(Level.STRICT_SERIALIZABLE))
            : Stream.concat(levels.stream(), expect.stream()).map(this::level).distinct().toList(),
        shared.out(),
        isSql);
  }

  /// The options that apply with and without `--jdbc`.
  JdbcOptions.Shared shared() {
    if (seconds.isPresent() && minutes.isPresent()) {
      throw usageError("--seconds or --minutes, not both");
    }
    Optional<Duration> inUnits = minutes.or(() -> seconds);
    if (duration.isPresent() && inUnits.isPresent()) {
      throw usageError("--duration excludes --seconds and --minutes");
    }
    long named = seed.orElse(System.nanoTime() % SEEDS);
    return new JdbcOptions.Shared(
        workloads,
        duration.or(() -> inUnits),
        clients,
        rate,
        levels,
        expect,
        out.orElse(Path.of("torture-" + named)),
        named);
  }

  /// The rounds of a run.
  List<Settings> rounds(Settings run) {
    if (roundTime.filter(longest -> longest.toSeconds() < 1).isPresent()) {
      throw usageError("--round-seconds: 1 or more");
    }
    return run.rounds(roundTime.orElse(run.changes().isEmpty() ? run.time() : ROUND_DEFAULT));
  }

  private List<ReconfigurationKind> changes() {
    List<ReconfigurationKind> changes =
        nemeses.stream()
            .distinct()
            .flatMap(name -> ReconfigurationKind.named(name).stream())
            .toList();
    if (!changes.isEmpty() && (!connect.isEmpty() || inProcess.isPresent())) {
      throw usageError(
          "--nemesis: %s needs servers that torture starts: use --processes"
              .formatted(changes.getFirst().label()));
    }
    if (changes.contains(ReconfigurationKind.REPLACE_DISK)
        && processes.orElse(NODES_DEFAULT) < NODES_TO_LOSE_A_DISK) {
      throw usageError(
          "--nemesis: replace-disk would delete the only replica of a shard: use --processes %d or more"
              .formatted(NODES_TO_LOSE_A_DISK));
    }
    return changes;
  }

  private List<String> workloads() {
    workloads.stream()
        .filter(name -> !WORKLOADS.contains(name))
        .findFirst()
        .ifPresent(name -> refuse("--workload", name, WORKLOADS));
    for (String name : List.of(RequestIdClient.NAME, EtcdWorkload.NAME)) {
      if (workloads.contains(name) && !hasGateways) {
        throw usageError("--workload: %s needs --gateways".formatted(name));
      }
    }
    if (workloads.isEmpty()) {
      return WORKLOADS.stream().filter(this::runsByDefault).toList();
    }
    // The checker needs a history, which the self-checking workloads do not record.
    Stream<String> recorded =
        SelfCheckingClient.NAMES.containsAll(workloads) ? Stream.of("register") : Stream.empty();
    return Stream.concat(workloads.stream().distinct(), recorded).toList();
  }

  private boolean runsByDefault(String workload) {
    return switch (workload) {
      case RequestIdClient.NAME -> hasGateways;
      case LargeTransactionClient.NAME -> false; // It would starve the other workloads.
      case EtcdWorkload.NAME -> hasGateways && !isSql && connect.isEmpty();
      // Skip these with `--connect`, because not every existing cluster supports them: a federation
      // does not.
      case WatchClient.NAME, LockClient.NAME ->
          !isSql && connect.isEmpty() && upgradeFrom.isEmpty() && federation.isEmpty();
      default -> true;
    };
  }

  private void refuse(String option, String name, List<String> known) {
    throw usageError(
        "%s: unknown value %s; expected %s".formatted(option, name, String.join(", ", known)));
  }

  private List<Nemesis> nemeses() {
    if (hasNetwork) {
      return List.of(Nemesis.PARTITION);
    }
    if (upgradeFrom.isPresent()) {
      return List.of();
    }
    List<Nemesis> able = supportedNemeses();
    if (nemeses.isEmpty() && federation.isPresent() && peer.isEmpty()) {
      return DEFAULT_NEMESES_FEDERATED;
    }
    if (nemeses.isEmpty()) {
      return inProcess.isPresent()
          ? DEFAULT_NEMESES_IN_PROCESS
          : connect.isEmpty() ? DEFAULT_NEMESES : List.of();
    }
    if (nemeses.equals(List.of("none"))) {
      return List.of();
    }
    return nemeses.stream()
        .distinct()
        .filter(name -> ReconfigurationKind.named(name).isEmpty())
        .map(name -> nemesis(name, able))
        .toList();
  }

  private Nemesis nemesis(String name, List<Nemesis> able) {
    Nemesis kind = Nemesis.named(name).orElseThrow(() -> noNemesis(name));
    if (!able.contains(kind)) {
      throw usageError(
          "--nemesis: %s is not supported by this cluster; expected %s"
              .formatted(name, String.join(", ", able.stream().map(Nemesis::label).toList())));
    }
    if (kind == Nemesis.DAMAGE && !canLoseAReplica()) {
      throw usageError(
          "--nemesis: damage needs intact replicas to repair from: use --processes %d or more, without replace-disk or --federation"
              .formatted(NODES_TO_LOSE_A_DISK));
    }
    return kind;
  }

  private boolean canLoseAReplica() {
    return federation.isEmpty()
        && processes.orElse(NODES_DEFAULT) >= NODES_TO_LOSE_A_DISK
        && !nemeses.contains(ReconfigurationKind.REPLACE_DISK.label());
  }

  private ParameterException noNemesis(String name) {
    return usageError(
        "--nemesis: unknown value %s; expected none, %s, %s"
            .formatted(
                name,
                String.join(", ", Nemesis.labels()),
                String.join(", ", ReconfigurationKind.labels())));
  }

  /// Returns the faults that the selected kind of cluster supports.
  private List<Nemesis> supportedNemeses() {
    if (!connect.isEmpty()) {
      return ConnectedTarget.NEMESES;
    }
    return List.copyOf(inProcess.isPresent() ? InProcessTarget.NEMESES : ProcessTarget.NEMESES);
  }

  private Level level(String name) {
    return Level.named(name)
        .orElseThrow(
            () ->
                usageError(
                    "unknown level %s; expected %s"
                        .formatted(
                            name,
                            String.join(
                                ", ", Level.weakestFirst().stream().map(Level::label).toList()))));
  }

  /// Starts the cluster, or connects to a running one.
  ///
  /// @param folder the directory for its files
  /// @throws IOException if it does not start
  ClusterUnderTest target(Path folder) throws IOException, InterruptedException {
    ClusterUnderTest cluster = cluster(folder);
    if (isLeaderless) {
      try {
        LeaderlessPolicy.set(cluster.endpoints(0).split(",", -1)[0]);
      } catch (IOException | InterruptedException | RuntimeException failure) {
        cluster.close();
        throw failure;
      }
    }
    return hasGateways ? GatewayTarget.start(cluster, folder, usesEtcd()) : cluster;
  }

  private List<NetworkFault> networkFaults() {
    List<NetworkFault> all = List.of(NetworkFault.values());
    List<String> labels = all.stream().map(NetworkFault::label).toList();
    if (!labels.containsAll(networkFaultLabels) || (!hasNetwork && !networkFaultLabels.isEmpty())) {
      throw usageError("--network-faults needs --network, and takes " + String.join(", ", labels));
    }
    return networkFaultLabels.isEmpty()
        ? all
        : networkFaultLabels.stream().map(label -> all.get(labels.indexOf(label))).toList();
  }

  boolean hasNetwork() {
    return hasNetwork;
  }

  private ClusterUnderTest cluster(Path folder) throws IOException, InterruptedException {
    if (hasNetwork) {
      return NetworkTarget.start(folder, networkFaults());
    }
    if (upgradeFrom.isPresent()) {
      return UpgradeTarget.start(folder, upgradeFrom.get());
    }
    if (!connect.isEmpty()) {
      List<String> addresses =
          connect.stream().map(HostPort::parse).map(HostPort::toString).toList();
      return ConnectedTarget.of(addresses, !nemeses().isEmpty());
    }
    Optional<List<Key>> splits = splits();
    if (inProcess.isPresent()) {
      return InProcessTarget.start(folder, inProcess.get(), splits);
    }
    ProcessTarget servers =
        ProcessTarget.start(
            folder,
            federation.or(() -> processes).orElse(NODES_DEFAULT),
            topology(),
            nemeses(),
            splits.orElse(ServerCluster.DEFAULT_SPLITS),
            changes());
    if (peer.isPresent()) {
      return PeersTarget.start(servers, folder, peer.get(), topology());
    }
    return federation.isPresent() ? FederationTarget.start(servers) : servers;
  }

  private boolean usesEtcd() {
    return workloads().contains(EtcdWorkload.NAME);
  }

  /// Returns boundaries that spread the workloads' keys over shards, if the default ones do not.
  private Optional<List<Key>> splits() {
    Optional<List<Key>> splits = isSql ? Optional.of(SqlTables.splits()) : Optional.empty();
    return usesEtcd()
        ? Optional.of(
            Stream.concat(
                    splits.orElse(ServerCluster.DEFAULT_SPLITS).stream(),
                    EtcdWorkload.splits().stream())
                .toList())
        : splits;
  }

  private Topology topology() {
    if (federation.isPresent()) {
      return isOneRegion ? Topology.FEDERATION_IN_ONE_REGION : Topology.FEDERATION;
    }
    return isOneRegion ? Topology.ONE_REGION : Topology.DISTANT_REGIONS;
  }

  /// Rejects invalid cluster options before any file is written.
  void checkCluster() {
    for (String other :
        List.of(
            "--connect",
            "--processes",
            "--in-process",
            "--federation",
            "--one-region",
            "--leaderless",
            "--upgrade-from",
            "--sql",
            "--gateways",
            "--nemesis")) {
      if (hasNetwork && spec.commandLine().getParseResult().hasMatchedOption(other)) {
        throw usageError("--network has its own cluster and faults: omit " + other);
      }
    }
    long ways =
        Stream.of(!connect.isEmpty(), processes.isPresent(), inProcess.isPresent())
            .filter(given -> given)
            .count();
    upgradeFrom.ifPresent(libraries -> checkUpgrade(libraries, ways > 0));
    federation.ifPresent(members -> checkFederation(members, ways > 0));
    peer.ifPresent(this::checkPeer);
    if (isOneRegion && (!connect.isEmpty() || inProcess.isPresent() || upgradeFrom.isPresent())) {
      throw usageError("--one-region excludes --connect, --in-process and --upgrade-from");
    }
    if (isLeaderless && (!connect.isEmpty() || federation.isPresent() || upgradeFrom.isPresent())) {
      throw usageError("--leaderless excludes --connect, --federation and --upgrade-from");
    }
    if (isLeaderless && processes.or(() -> inProcess).orElse(NODES_DEFAULT) < NODES_DEFAULT) {
      throw usageError("--leaderless requires 3 or more nodes");
    }
    if (ways > 1) {
      throw usageError("use only one of --connect, --processes and --in-process");
    }
    Stream.of(processes, inProcess)
        .flatMap(Optional::stream)
        .filter(nodes -> nodes < 1 || nodes > ServerCluster.NODES_MAX)
        .forEach(
            nodes -> {
              throw usageError("expected 1 to " + ServerCluster.NODES_MAX + " nodes, not " + nodes);
            });
    for (String address : connect) {
      try {
        HostPort.parse(address);
      } catch (IllegalArgumentException bad) {
        throw usageError("--connect " + address + ": " + bad.getMessage());
      }
    }
  }

  private void checkFederation(int members, boolean hasCluster) {
    if (members < Configuration.MEMBERS_MIN || members > Configuration.MEMBERS_MAX) {
      throw usageError("--federation: expected 4 to 16 members, not " + members);
    }
    if (hasCluster || hasGateways || upgradeFrom.isPresent()) {
      throw usageError(
          "--federation excludes --connect, --processes, --in-process, --gateways and --upgrade-from");
    }
    if (!changes().isEmpty() || workloads.stream().anyMatch(SelfCheckingClient.NAMES::contains)) {
      throw usageError(
          "--federation excludes the nemeses %s and the workloads %s"
              .formatted(
                  String.join(", ", ReconfigurationKind.labels()),
                  String.join(", ", SelfCheckingClient.NAMES)));
    }
  }

  private void checkPeer(int members) {
    if (members < Configuration.MEMBERS_MIN || members > Configuration.MEMBERS_MAX) {
      throw usageError("--peer: expected 4 to 16 members, not " + members);
    }
    if (federation.isEmpty() || nemeses.contains(Nemesis.PARTITION.label())) {
      throw usageError("--peer needs --federation, and excludes the nemesis partition");
    }
  }

  private void checkUpgrade(Path libraries, boolean hasCluster) {
    if (hasCluster || isSql || !nemeses.isEmpty() || roundTime.isPresent()) {
      throw usageError(
          "--upgrade-from excludes --connect, --processes, --in-process, --sql, --nemesis and --round-seconds");
    }
    if (hasGateways || workloads.stream().anyMatch(SelfCheckingClient.NAMES::contains)) {
      throw usageError(
          "--upgrade-from excludes --gateways and the workloads "
              + String.join(", ", SelfCheckingClient.NAMES));
    }
    String[] jars = libraries.toFile().list((_, name) -> name.matches(".*meridian.*[.]jar"));
    if (jars == null || jars.length == 0) {
      throw usageError(
          "--upgrade-from: %s has no jars of Meridian; specify the lib directory of a release"
              .formatted(libraries));
    }
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
