package meridian.dev;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.config.BadConfig;
import meridian.config.ClusterFile;
import meridian.config.ElectorateOption;
import meridian.config.LeaderConfig;
import meridian.federation.config.FederationKeys;
import meridian.federation.config.FederationSection;
import meridian.federation.membership.Configuration;
import meridian.latency.LatencyPlan;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.FreePorts;
import meridian.paxos.FastPathSettings;
import meridian.runtime.Cluster;
import meridian.runtime.RegionMatrix;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Option;

/// The options that describe the cluster to start. An existing cluster in the data directory takes
/// precedence, and conflicting flags are rejected.
final class DevOptions {
  static final String CLUSTER_FILE = "cluster.yaml";

  private static final String HOST = "127.0.0.1";
  private static final int DEFAULT_PORT = 7101;
  private static final int NODES_MAX = 30;
  private static final List<String> DEFAULT_REGIONS = List.of("oregon", "belgium", "taiwan");
  private static final int DEFAULT_SHARDS = 6;
  private static final int DEFAULT_REPLICAS = 3;

  @Option(
      names = "--regions",
      split = ",",
      paramLabel = "REGION",
      description =
          "The regions (default: oregon,belgium,taiwan; also known: iowa, montreal, sydney).")
  private List<String> regions = List.of();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "The number of nodes in each region (default: 1).")
  private Optional<Integer> nodes = Optional.empty();

  @Option(names = "--shards", paramLabel = "N", description = "The number of shards (default: 6).")
  private Optional<Integer> shards = Optional.empty();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "The number of replicas of each shard (default: 3).")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--electorate",
      paramLabel = "WHO",
      description =
          "Which replicas vote on the fast path: nearest (the default), off, or a number.")
  private String electorate = ElectorateOption.NEAREST;

  @Option(
      names = "--follow-load",
      description = "Move leaders towards their load (the default in new clusters with delays).")
  private boolean followLoad;

  @Option(names = "--ledger", description = "Keep a tamper-evident ledger of all changes.")
  private boolean ledger;

  @Option(
      names = "--clock-bound",
      paramLabel = "MILLIS",
      converter = DurationConverter.Millis.class,
      description =
          "The largest difference between clocks, from 1ms to 250ms (default: no bound)."
              + " With a bound, the shell's `get KEY now` reads current data from a nearby"
              + " replica.")
  private Optional<Duration> clockBound = Optional.empty();

  @Option(
      names = "--rtt",
      split = ",",
      paramLabel = "A-B=80ms",
      description = "Override the round-trip time between two regions; may be repeated.")
  private List<String> rtt = List.of();

  @Option(names = "--no-delay", description = "Do not emulate the latency between regions.")
  private boolean noDelay;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory; an existing cluster in it is restarted.")
  private Optional<Path> data = Optional.empty();

  @Option(names = "--ephemeral", description = "Remove the files at the end.")
  private boolean ephemeral;

  @Option(
      names = "--secure",
      description =
          "Enable TLS and authentication. The shell logs in as the administrator, and the"
              + " other users are printed.")
  private boolean secure;

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "The first node's port, the others follow (default: 7101, or any if that is taken).")
  private Optional<Integer> port = Optional.empty();

  @Option(
      names = "--federation",
      paramLabel = "N",
      description =
          "Start a federation of 4 to 16 organizations, with one server each and two shards by default.")
  private Optional<Integer> federation = Optional.empty();

  @Option(
      names = "--procedure",
      paramLabel = "FILE",
      description = "A procedure that the new federation agrees on; may be repeated.")
  private List<Path> procedures = List.of();

  private Optional<Path> existingFile() {
    return data.map(dir -> dir.resolve(CLUSTER_FILE)).filter(Files::exists);
  }

  boolean isFederation() throws BadConfig {
    return federation.isPresent()
        || (existingFile().isPresent()
            && ClusterFile.read(existingFile().get()).federation().isPresent());
  }

  /// The files of a federation, and the delays between its regions.
  record Federated(Path data, Optional<RegionMatrix> delays) {}

  /// Creates the files of a federation, unless the data directory has one.
  ///
  /// @throws BadConfig with everything that is wrong; nothing has been written then
  Federated federation(boolean anyPort) throws BadConfig, IOException {
    List<String> complaints = new ArrayList<>();
    checkEphemeral(complaints);
    Optional<FederationPlan> plan =
        existingFile().isPresent()
            ? Optional.empty()
            : Optional.of(newFederation(anyPort, complaints));
    Optional<RegionMatrix> delays =
        delays(
            plan.isPresent() ? plan.get().regions() : regionsOf(existingFederation(complaints)),
            complaints);
    if (!complaints.isEmpty()) {
      throw new BadConfig(complaints);
    }
    Path folder = folder();
    if (plan.isPresent()) {
      plan.get().create(folder);
    }
    return new Federated(folder, delays);
  }

  private FederationPlan newFederation(boolean anyPort, List<String> complaints) {
    int members =
        within(
            "--federation",
            federation.orElseThrow(),
            Configuration.MEMBERS_MIN,
            Configuration.MEMBERS_MAX,
            complaints);
    procedures.stream()
        .filter(file -> !Files.isRegularFile(file))
        .forEach(file -> complaints.add("--procedure: there is no file " + file));
    Optional<Integer> first =
        port.map(_ -> checkedPort(members + FederationSection.PEER_PORT_OFFSET, complaints))
            .or(
                () ->
                    Optional.of(DEFAULT_PORT)
                        .filter(usual -> !anyPort && FederationPlan.arePortsFree(usual, members)));
    return new FederationPlan(
        members,
        within("--shards", shards.orElse(2), 1, 100, complaints),
        regions.isEmpty() ? List.of("oregon", "iowa", "belgium", "taiwan") : regions,
        first,
        secure,
        procedures);
  }

  private ClusterFile existingFederation(List<String> complaints) throws BadConfig {
    Path file = existingFile().orElseThrow();
    ClusterFile cluster = existingCluster(file, complaints);
    boolean matches =
        FederationKeys.of(cluster)
            .map(Configuration::members)
            .filter(
                members ->
                    federation.orElse(members.size()) == members.size()
                        && (!secure || members.getFirst().authority().size() > 0))
            .isPresent();
    if (!matches || port.isPresent() || !procedures.isEmpty()) {
      complaints.add(
          file
              + ": --federation, --secure, --port and --procedure cannot change an existing cluster: omit them, or name another directory");
    }
    return cluster;
  }

  private static List<String> regionsOf(ClusterFile cluster) {
    return cluster.nodes().stream().map(node -> node.region().name()).toList();
  }

  /// Returns the regions to measure between; by default, all known regions.
  ///
  /// @throws IllegalArgumentException if a region is unknown, there are too few, or `--rtt` is
  ///   invalid
  LatencyPlan.Regions measured() {
    LatencyPlan.Regions named = LatencyPlan.Regions.of(regions);
    RegionMatrix matrix = named.matrix();
    for (String override : rtt) {
      matrix = matrix.with(override);
    }
    return new LatencyPlan.Regions(matrix, named.names());
  }

  /// @throws IllegalArgumentException if `--electorate` is invalid
  FastPathSettings fastPath() {
    return ElectorateOption.parse(electorate)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "--electorate: " + ElectorateOption.INVALID_MESSAGE + ", not " + electorate));
  }

  /// Whether the data directory is a new temporary one.
  boolean isDataNew() {
    return data.isEmpty();
  }

  /// Whether to make certificates and users if the cluster has none.
  boolean isSecure() {
    return secure;
  }

  /// Whether the files are kept on exit.
  ///
  /// @param script whether the run is non-interactive; each script gets a fresh cluster by default
  boolean keepsData(boolean script) {
    return data.isPresent() || !(ephemeral || script);
  }

  /// Returns the cluster that these options describe.
  ///
  /// @param anyPort whether to use any free ports unless `--port` is given
  /// @throws BadConfig listing all errors, before anything is written
  /// @throws IOException if the temporary directory cannot be created
  DevPlan plan(boolean anyPort) throws BadConfig, IOException {
    return plan(anyPort, List.of());
  }

  /// @param moreSplits further boundaries of a new cluster's shards, above the usual ones
  DevPlan plan(boolean anyPort, List<Key> moreSplits) throws BadConfig, IOException {
    List<String> complaints = new ArrayList<>();
    checkEphemeral(complaints);
    if (!procedures.isEmpty()) {
      complaints.add("--procedure requires --federation: otherwise create procedures in the shell");
    }
    if (isFederation()) {
      complaints.add(
          "the data directory has a federation: start it with `meridian dev`, and connect to that");
    }
    Optional<Path> known = existingFile();
    ClusterFile cluster =
        known.isPresent()
            ? existingCluster(known.get(), complaints)
            : newCluster(anyPort, moreSplits, complaints);
    if (ledger) {
      cluster = cluster.withLedger();
    }
    if (followLoad) {
      cluster = cluster.with(new LeaderConfig(true, cluster.leaders().pins()));
    }
    Optional<RegionMatrix> delays = delays(regionsOf(cluster), complaints);
    if (clockBound.isPresent()) {
      int millis =
          within("--clock-bound", Math.toIntExact(clockBound.get().toMillis()), 1, 250, complaints);
      cluster = cluster.withClockBound(millis, delays.orElse(RegionMatrix.load()));
    }
    Optional<FastPathSettings> fastPath = ElectorateOption.parse(electorate);
    if (fastPath.isEmpty()) {
      complaints.add("--electorate: " + ElectorateOption.INVALID_MESSAGE + ", not " + electorate);
    }
    if (!complaints.isEmpty()) {
      throw new BadConfig(complaints);
    }
    return new DevPlan(cluster, folder(), delays, fastPath.orElse(FastPathSettings.NEAREST));
  }

  private void checkEphemeral(List<String> complaints) {
    if (data.isPresent() && ephemeral) {
      complaints.add("--ephemeral removes the files: omit --data, or keep them");
    }
  }

  private Path folder() throws IOException {
    return data.isPresent() ? data.get() : Files.createTempDirectory("meridian-dev-");
  }

  /// Reads an existing cluster file, and applies `--port` to it.
  private ClusterFile existingCluster(Path file, List<String> complaints) throws BadConfig {
    ClusterFile cluster = ClusterFile.read(file);
    List<String> given = new ArrayList<>();
    regions.stream().findFirst().ifPresent(r -> given.add("--regions"));
    nodes.ifPresent(n -> given.add("--nodes"));
    shards.ifPresent(n -> given.add("--shards"));
    replicas.ifPresent(n -> given.add("--replicas"));
    if (!given.isEmpty()) {
      complaints.add(
          file
              + ": this cluster already exists, and "
              + String.join(", ", given)
              + " are for a new one: omit them, or name another directory");
    }
    return port.isPresent()
        ? at(cluster, checkedPort(cluster.nodes().size(), complaints))
        : cluster;
  }

  private ClusterFile newCluster(boolean anyPort, List<Key> moreSplits, List<String> complaints) {
    List<String> names = regions.isEmpty() ? DEFAULT_REGIONS : regions;
    if (names.stream().distinct().count() < names.size()) {
      complaints.add("--regions: " + names + " has a duplicate; use --nodes for more nodes");
    }
    int each = within("--nodes", nodes.orElse(1), 1, NODES_MAX / names.size(), complaints);
    int count = each * names.size();
    int copies = replicas.orElse(Math.min(DEFAULT_REPLICAS, count - (count + 1) % 2));
    if (copies % 2 == 0 || copies < 1 || copies > count) {
      complaints.add(
          "--replicas: expected an odd number of at most "
              + count
              + " (the node count), not "
              + copies);
      copies = 1;
    }
    int parts = within("--shards", shards.orElse(DEFAULT_SHARDS), 1, 100, complaints);
    List<Cluster.Member> members = new ArrayList<>();
    for (String name : names) {
      for (int i = 0; i < each; i++) {
        members.add(
            new Cluster.Member(new NodeId(members.size() + 1), new RegionId(name), HOST, 0));
      }
    }
    ClusterFile cluster = ClusterFile.create("dev", members, parts, moreSplits, copies);
    if (port.isPresent()) {
      return at(cluster, checkedPort(count, complaints));
    }
    return anyPort || !FreePorts.areFree(DEFAULT_PORT, count) ? cluster : at(cluster, DEFAULT_PORT);
  }

  private int checkedPort(int count, List<String> complaints) {
    return within("--port", port.orElse(DEFAULT_PORT), 1, 65_536 - count, complaints);
  }

  static int within(String name, int value, int least, int most, List<String> complaints) {
    if (value < least || value > most) {
      complaints.add(name + ": expected " + least + " to " + most + ", not " + value);
      return least;
    }
    return value;
  }

  private static ClusterFile at(ClusterFile cluster, int first) {
    List<Cluster.Member> members = new ArrayList<>();
    for (Cluster.Member node : cluster.nodes()) {
      members.add(
          new Cluster.Member(node.id(), node.region(), node.host(), first + members.size()));
    }
    return cluster.at(new Cluster(members));
  }

  private Optional<RegionMatrix> delays(List<String> names, List<String> complaints) {
    if (noDelay && !rtt.isEmpty()) {
      complaints.add("--rtt sets delays, and --no-delay removes them: specify only one");
    }
    if (noDelay) {
      return Optional.empty();
    }
    RegionMatrix matrix = RegionMatrix.load();
    for (String name : names) {
      try {
        matrix.require(name);
      } catch (IllegalArgumentException unknown) {
        String complaint = "--regions: " + unknown.getMessage();
        if (!complaints.contains(complaint)) {
          complaints.add(complaint);
        }
      }
    }
    for (String override : rtt) {
      try {
        matrix = matrix.with(override);
      } catch (IllegalArgumentException wrong) {
        complaints.add("--rtt: " + wrong.getMessage());
      }
    }
    return Optional.of(matrix);
  }
}
