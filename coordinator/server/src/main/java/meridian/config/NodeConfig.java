package meridian.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.config.upgrade.TextSplits;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.paxos.Timing;
import meridian.runtime.Cluster;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.runtime.RegionMatrix;
import meridian.shard.Tuning;
import meridian.storage.lmdb.DataDirectory;
import meridian.storage.lmdb.StorageKeys;

/// The configuration of a server or a stand-alone coordinator.
///
/// ```yaml
/// node: 1                     # this node's id in the cluster file
/// cluster: cluster.yaml       # or the contents of that file, inline
/// data: /var/lib/meridian     # a relative path starts at this file's directory
/// listen: 127.0.0.1:7101      # default: the address in the cluster file
/// health: 127.0.0.1:8101      # serves GET /healthz; disabled by default
/// tls: certs/node1            # certs/ca.crt, node1.crt, node1.key; or {ca: , cert: , key: }
/// health-tls: false           # whether the health address also uses TLS
/// health-token-file: token    # the token that the health address requires
/// insecure: false             # whether other machines may connect without TLS
/// delays: false               # emulate wide-area delays between regions, on loopback
/// rtt: [oregon-taiwan=80ms]   # overrides the measured round-trip times
/// join: 10.0.0.1:7101         # for a new server: any running one, instead of cluster and node
/// region: oregon              # the region of a new server
/// replaces: n3                # the lost server that an empty data directory replaces; or auto
/// clock-fault: offset.txt     # for tests, on loopback: a file with a wall clock offset
/// rights:
///   stale-after: 1m           # refuse access if the user list is not refreshed for this long
///   audit: audit.log          # logs logins, refusals and changes
/// tuning:
///   heartbeat: 100ms
///   closed-lag: 300ms         # how far the closed timestamp trails the clock
///   close-every: 300ms        # how often the closed timestamp advances
///   snapshots: 90s            # the minimum time for which snapshots stay readable
///   electorate: nearest       # the fast path's voters: off, nearest, or a number of replicas
/// ```
///
/// @param node empty for a stand-alone coordinator
/// @param data empty for a stand-alone coordinator
/// @param storageKeys the keys that encrypt the data directory
/// @param tls the TLS settings of its ports
/// @param rights its authentication and audit settings
/// @param delays round-trip times to emulate
/// @param clockFault a file with an offset to add to the wall clock
/// @param effective each effective value with its source, as YAML
public record NodeConfig(
    ClusterFile cluster,
    Optional<NodeId> node,
    RegionId region,
    Optional<Path> data,
    Optional<StorageKeys> storageKeys,
    HostPort listen,
    Optional<HostPort> health,
    TlsConfig tls,
    RightsConfig rights,
    Optional<RegionMatrix> delays,
    Optional<Path> clockFault,
    Tuning tuning,
    CoordinatorLimits patience,
    long headroomBytes,
    TelemetryConfig telemetry,
    Optional<GatewayConfig.Child> gateway,
    Optional<FederationFormat.Settings> federation,
    NodeCount nodeCount,
    EnrollmentConfig enrollment,
    String effective) {
  private static final List<String> SHARED =
      List.of(
          "cluster",
          "listen",
          "health",
          TlsConfig.FILES,
          TlsConfig.HEALTH,
          HealthToken.KEY,
          "insecure",
          "delays",
          "rtt");
  private static final String CLOCK_FAULT = "clock-fault";
  private static final long HEADROOM_BYTES = 64L << 20;
  private static final long CLOSE_MICROS_MIN = 10_000;
  private static final long SNAPSHOT_MILLIS_MAX = 3_600_000;
  private static final long OUTCOME_MILLIS_MIN = 10_000;

  /// Reads a server's configuration.
  ///
  /// @throws BadConfig listing all errors
  public static NodeConfig server(ConfigSources told) throws BadConfig {
    return read(told, true);
  }

  /// Reads a stand-alone coordinator's configuration. It is like a server's, but has a `region`
  /// instead of a `node`, and no `data`.
  ///
  /// @throws BadConfig listing all errors
  public static NodeConfig coordinator(ConfigSources told) throws BadConfig {
    return read(told, false);
  }

  private static NodeConfig read(ConfigSources told, boolean isServer) throws BadConfig {
    List<String> complaints = new ArrayList<>();
    ConfigSection top = top(told, isServer, complaints);
    Optional<NodeConfig> config = new ConfigReader(top, complaints).config(isServer, false);
    top.rejectUnknownKeys();
    if (config.isEmpty() || !complaints.isEmpty()) {
      throw new BadConfig(complaints);
    }
    return config.get();
  }

  private static ConfigSection top(ConfigSources told, boolean isServer, List<String> complaints)
      throws BadConfig {
    List<String> keys = new ArrayList<>(SHARED);
    keys.addAll(TelemetryConfig.KEYS);
    keys.addAll(
        List.of(
            FederationFormat.FIRST_CLUSTER, FederationFormat.PEER_LISTEN, FederationFormat.FAULT));
    keys.addAll(GatewayConfig.NODE_KEYS);
    keys.addAll(
        isServer
            ? List.of(
                "node",
                "data",
                StorageKeys.OPTION,
                CLOCK_FAULT,
                NodeCount.KEY,
                EnrollmentConfig.ADVERTISE,
                EnrollmentConfig.REQUIRE_INIT,
                JoinOptions.JOIN,
                JoinOptions.REGION,
                JoinOptions.REPLACES)
            : List.of("region"));
    return new ConfigSection(told.merged(keys), complaints);
  }

  /// Validates the parts of a server's configuration that do not depend on the cluster that it will
  /// join.
  public static void checkBeforeJoining(ConfigSources told) throws BadConfig {
    List<String> complaints = new ArrayList<>();
    ConfigSection top = top(told, true, complaints);
    var _ = new ConfigReader(top, complaints).config(true, true);
    top.rejectUnknownKeys();
    if (!complaints.isEmpty()) {
      throw new BadConfig(complaints);
    }
  }

  /// Whether a server is configured to start under its id in the cluster file, and to replace
  /// itself if its disk turns out to be lost.
  public static boolean isSelfReplacingFounder(ConfigSources told) throws BadConfig {
    List<String> complaints = new ArrayList<>();
    ConfigSection top = top(told, true, complaints);
    ConfigReader reading = new ConfigReader(top, complaints);
    Optional<Path> data = top.path("data", "a server requires a data directory");
    return top.has("cluster")
        && reading
            .self(reading.configuredCluster(data.flatMap(DataDirectory::cluster)))
            .filter(self -> reading.replacesItself(self.id()))
            .isPresent();
  }

  /// @param protection the configuration key that enables TLS for this address
  static void requireLoopback(ConfigSection top, String key, HostPort address, String protection) {
    if (!address.isLoopback()) {
      top.addError(
          key,
          "%s can be reached from other machines, and has no TLS: use --%s, listen on 127.0.0.1, or use --insecure on a trusted network"
              .formatted(address, protection));
    }
  }

  /// Builds a [NodeConfig] in one pass over the keys, collecting all errors.
  record ConfigReader(ConfigSection top, List<String> complaints) {
    Optional<NodeConfig> config(boolean isServer, boolean isJoining) {
      Optional<Path> data =
          isServer ? top.path("data", "a server requires a data directory") : Optional.empty();
      Optional<StorageKeys> storageKeys = isServer ? storageKeys() : Optional.empty();
      Optional<JoinRecord> joined = data.flatMap(JoinRecord::of);
      if (isJoining) {
        skipJoiningKeys();
        top.raw("cluster");
        top.raw("node");
      }
      Optional<ClusterFile> cluster =
          isJoining
              ? Optional.empty()
              : joined.isPresent()
                  ? cluster(joined.get())
                  : configuredCluster(data.flatMap(DataDirectory::cluster));
      Optional<Cluster.Member> self =
          joined
              .map(JoinRecord::self)
              .or(() -> isServer && !isJoining ? founder(cluster) : Optional.empty());
      Optional<String> region =
          isServer
              ? self.map(member -> member.region().name())
              : top.required("region", "a coordinator requires a region");
      HostPort listen = listen(isServer, self);
      Optional<HostPort> health = top.address("health");
      TlsConfig tls = TlsConfig.read(top, cluster, region, self.map(Cluster.Member::id), data);
      protect(listen, health);
      Optional<RegionMatrix> delays = delays(cluster, region, listen);
      Optional<Path> clockFault = isServer ? clockFault(listen) : Optional.empty();
      Optional<FederationFormat.Settings> federation =
          federation(cluster, self.map(Cluster.Member::id), listen, tls);
      RightsConfig rights = RightsConfig.read(top);
      TelemetryConfig telemetry = TelemetryConfig.read(top);
      Optional<GatewayConfig.Child> gateway = GatewayConfig.ofNode(top);
      new ListenAddresses(top)
          .add("listen", Optional.of(listen))
          .add(FederationFormat.PEER_LISTEN, federation.map(FederationFormat.Settings::peerListen))
          .add("health", health)
          .add(gateway.map(GatewayConfig.Child::ports));
      NodeCount nodeCount = isServer && federation.isEmpty() ? NodeCount.read(top) : NodeCount.ONE;
      EnrollmentConfig enrollment =
          isServer && federation.isEmpty()
              ? EnrollmentConfig.read(
                  top, self.filter(_ -> joined.isEmpty()).map(Cluster.Member::address))
              : EnrollmentConfig.DEFAULT;
      ConfigSection pace = top.subsection("tuning");
      Tuning tuning = tuning(pace);
      CoordinatorLimits patience = patience(pace, tuning);
      long headroom = pace.bytes("disk-headroom", HEADROOM_BYTES);
      pace.rejectUnknownKeys();
      if (cluster.isEmpty() || region.isEmpty()) {
        return Optional.empty();
      }
      StringBuilder effective = new StringBuilder();
      top.print("", effective);
      effective.append(cluster.get().describeShards());
      return Optional.of(
          new NodeConfig(
              cluster.get(),
              self.map(Cluster.Member::id),
              new RegionId(region.get()),
              data,
              storageKeys,
              listen,
              health,
              tls,
              rights,
              delays,
              clockFault,
              tuning,
              patience,
              headroom,
              telemetry,
              gateway,
              federation,
              nodeCount,
              enrollment,
              effective.toString()));
    }

    private Optional<StorageKeys> storageKeys() {
      try {
        return top.has(StorageKeys.OPTION)
            ? top.path(StorageKeys.OPTION, "expected a file").map(StorageKeys::read)
            : Optional.empty();
      } catch (IllegalArgumentException unusable) {
        top.addError(StorageKeys.OPTION, String.valueOf(unusable.getMessage()));
        return Optional.empty();
      }
    }

    private Optional<FederationFormat.Settings> federation(
        Optional<ClusterFile> cluster, Optional<NodeId> node, HostPort listen, TlsConfig tls) {
      Optional<FederationFormat.Membership> seed = cluster.flatMap(ClusterFile::federation);
      if (seed.isPresent()) {
        return FederationFormat.find().orElseThrow().settings(top, seed.get(), node, listen, tls);
      }
      for (String key :
          List.of(
              FederationFormat.FIRST_CLUSTER,
              FederationFormat.CLUSTER_CHECKED,
              FederationFormat.PEER_LISTEN,
              FederationFormat.FAULT)) {
        // Read the key, or it would also be reported as unknown.
        if (top.has(key) && top.raw(key).isPresent() && cluster.isPresent()) {
          top.addError(key, "this key requires a federation: remove it");
        }
      }
      return Optional.empty();
    }

    /// Returns the cluster file of a server that has joined: the configured file if there is one,
    /// since it may have changed, or else the copy received when joining. The join options are
    /// ignored.
    private Optional<ClusterFile> cluster(JoinRecord joined) {
      skipJoiningKeys();
      long number = joined.node().number();
      long told = top.number("node", number, 1, NodeId.SERVER_MAX);
      if (told != number && told != joined.replaces().number()) {
        top.addError(
            "node",
            "this data directory has joined as node " + number + ": use that id or omit it");
      }
      try {
        Yaml.Fields kept = Yaml.parse(joined.clusterFile(), "the cluster file", Path.of(""));
        return top.has("cluster")
            ? configuredCluster(ClusterFile.withTextSplits(kept).map(ClusterFile::identity))
            : ClusterFile.read(kept, TextSplits::convert, complaints);
      } catch (BadConfig bad) {
        complaints.addAll(bad.errors());
        return Optional.empty();
      }
    }

    /// Reads the cluster file in the syntax that the data directory was created with.
    ///
    /// @param stored the cluster's identity in the data directory
    private Optional<ClusterFile> configuredCluster(Optional<String> stored) {
      Optional<Yaml.Fields> fields = clusterFields();
      return new TextSplits<>(ClusterFile::identity, ClusterFile::splitYaml)
          .choose(
              stored,
              fields.flatMap(ClusterFile::withTextSplits),
              () -> fields.flatMap(found -> ClusterFile.read(found, complaints)),
              complaints::add);
    }

    private Optional<Yaml.Fields> clusterFields() {
      Optional<Yaml> found = top.raw("cluster");
      return found.isPresent() && found.get() instanceof Yaml.Fields inline
          ? Optional.of(inline)
          : top.path(
                  "cluster",
                  "expected the cluster file's path or contents; a new server can use --join instead")
              .flatMap(file -> ClusterFile.parse(file, complaints));
    }

    private void skipJoiningKeys() {
      top.text(JoinOptions.JOIN, "");
      top.text(JoinOptions.REGION, "");
      var _ = JoinOptions.replaces(top);
    }

    private boolean replacesItself(NodeId self) {
      Replaces replaces = JoinOptions.replaces(top);
      return replaces instanceof Replaces.AtAddress || replaces.equals(new Replaces.Server(self));
    }

    private Optional<Cluster.Member> founder(Optional<ClusterFile> cluster) {
      Optional<Cluster.Member> self = self(cluster);
      if (top.has(JoinOptions.REPLACES)) {
        var _ = JoinOptions.servers(top);
        top.text(JoinOptions.REGION, "");
        if (self.filter(member -> replacesItself(member.id())).isEmpty()) {
          top.text(JoinOptions.REPLACES, "");
          top.addError(
              JoinOptions.REPLACES,
              "a server of the cluster file can replace only itself: specify its name or auto, or use --join without --node");
        }
      }
      return self;
    }

    private Optional<Cluster.Member> self(Optional<ClusterFile> cluster) {
      var node = top.required("node", 1, NodeId.SERVER_MAX, "a server requires a node id");
      if (node.isEmpty() || cluster.isEmpty()) {
        return Optional.empty();
      }
      Optional<Cluster.Member> self = cluster.get().node(new NodeId(node.getAsLong()));
      if (self.isEmpty()) {
        top.addError(
            "node", "the cluster " + cluster.get().name() + " has no node " + node.getAsLong());
      }
      return self;
    }

    private HostPort listen(boolean isServer, Optional<Cluster.Member> self) {
      if (!isServer && !top.has("listen")) {
        top.addError("listen", "a coordinator requires HOST:PORT to listen on");
      }
      return top.address(
          "listen", self.map(Cluster.Member::address).orElse(new HostPort("localhost", 0)));
    }

    /// Requires each address without TLS to be on loopback, unless `insecure` is set.
    private void protect(HostPort listen, Optional<HostPort> health) {
      boolean insecure = top.flag("insecure", false);
      if (!insecure && !top.has(TlsConfig.FILES)) {
        requireLoopback(top, "listen", listen, TlsConfig.FILES);
      }
      if (!insecure && health.isPresent() && !top.flag(TlsConfig.HEALTH, false)) {
        requireLoopback(top, "health", health.get(), TlsConfig.HEALTH);
      }
    }

    private Optional<RegionMatrix> delays(
        Optional<ClusterFile> cluster, Optional<String> region, HostPort listen) {
      boolean wanted = top.flag("delays", false);
      List<String> overrides = top.texts("rtt");
      if (!wanted || cluster.isEmpty() || region.isEmpty()) {
        return Optional.empty();
      }
      boolean local =
          listen.isLoopback()
              && cluster.get().nodes().stream().allMatch(node -> node.address().isLoopback());
      if (!local) {
        top.addError("delays", "delays are for testing: every node must be on loopback");
      }
      RegionMatrix matrix = RegionMatrix.load();
      try {
        matrix.require(region.get());
        cluster.get().nodes().forEach(node -> matrix.require(node.region().name()));
        return Optional.of(with(matrix, overrides));
      } catch (IllegalArgumentException unknown) {
        top.addError("delays", String.valueOf(unknown.getMessage()) + " whose distances are known");
        return Optional.empty();
      }
    }

    /// Reads the clock fault file's path. Clock faults are allowed only on loopback, so that they
    /// cannot affect a production node.
    private Optional<Path> clockFault(HostPort listen) {
      if (!top.has(CLOCK_FAULT)) {
        return Optional.empty();
      }
      if (!listen.isLoopback()) {
        top.addError(
            CLOCK_FAULT, "clock faults are for testing: listen on loopback, or omit this key");
      }
      return top.path(CLOCK_FAULT, "expected a file");
    }

    private RegionMatrix with(RegionMatrix measured, List<String> overrides) {
      RegionMatrix matrix = measured;
      for (String override : overrides) {
        try {
          matrix = matrix.with(override.strip());
        } catch (IllegalArgumentException wrong) {
          top.addError("rtt", String.valueOf(wrong.getMessage()));
        }
      }
      return matrix;
    }

    private static Tuning tuning(ConfigSection pace) {
      Tuning usual = Tuning.DEFAULT;
      Timing timing =
          new Timing(
              pace.micros("heartbeat", usual.timing().heartbeatMicros()),
              pace.micros("suspect", usual.timing().suspectMicros()),
              pace.micros("resend", usual.timing().resendMicros()));
      if (timing.suspectMicros() < 2 * timing.heartbeatMicros()) {
        pace.addError(
            "suspect", "expected at least twice the heartbeat interval, to keep leaders stable");
      }
      return Tuning.builder()
          .timing(timing)
          .settings(settings(pace, usual.settings()))
          .flushBytes(pace.bytes("flush-bytes", usual.flushBytes()))
          .flushEntries(pace.number("flush-entries", usual.flushEntries(), 1, 10_000_000))
          .flushMicros(pace.micros("flush-after", usual.flushMicros()))
          .retainedEntries(pace.number("retained-entries", usual.retainedEntries(), 0, 10_000_000))
          .clockOffsetMillisMax(
              pace.micros("clock-offset", usual.clockOffsetMillisMax() * 1_000) / 1_000)
          .fastPath(fastPath(pace))
          .build();
    }

    private static FastPathSettings fastPath(ConfigSection pace) {
      Optional<FastPathSettings> told =
          ElectorateOption.parse(pace.text("electorate", ElectorateOption.DEFAULT));
      if (told.isEmpty()) {
        pace.addError("electorate", ElectorateOption.INVALID_MESSAGE);
      }
      return told.orElse(FastPathSettings.OFF);
    }

    private static Settings settings(ConfigSection pace, Settings usual) {
      long lag = pace.micros("closed-lag", usual.closedLagMillis() * 1_000) / 1_000;
      long every = pace.micros("close-every", usual.closeMicros());
      long snapshots = pace.micros("snapshots", usual.snapshotMillis() * 1_000) / 1_000;
      if (every < CLOSE_MICROS_MIN) {
        pace.addError(
            "close-every", "expected 10ms or more: each interval writes one log record per shard");
      }
      if (snapshots > SNAPSHOT_MILLIS_MAX) {
        pace.addError(
            "snapshots", "expected 1h or less: all MVCC versions in this period are retained");
      }
      long outcomes = pace.micros("outcomes", usual.outcomeMillis() * 1_000) / 1_000;
      if (outcomes < OUTCOME_MILLIS_MIN || outcomes > usual.outcomeMillis()) {
        pace.addError("outcomes", "expected 10s to 10m");
      }
      return usual
          .withClosedTimestamps(lag, Math.max(every, CLOSE_MICROS_MIN), snapshots)
          .retainingOutcomes(outcomes);
    }

    private static CoordinatorLimits patience(ConfigSection pace, Tuning tuning) {
      CoordinatorLimits usual = CoordinatorLimits.DEFAULT;
      return new CoordinatorLimits(
          pace.micros("vote-resend", usual.resendMicros()),
          pace.micros("read-resend", usual.readMicros()),
          usual.finishMicros(),
          usual.rememberMicros(),
          (int) pace.number("in-flight", usual.inFlightMax(), 1, 1_000_000),
          (int) pace.number("reads", usual.readsMax(), 1, 1_000_000),
          Math.max(usual.skewMillisMax(), tuning.clockOffsetMillisMax()),
          usual.ageMillisMax());
    }
  }

  /// The configuration of another node in this server's process.
  public NodeConfig ofSibling(NodeId id, Path directory) {
    return new NodeConfig(
        cluster,
        Optional.of(id),
        region,
        Optional.of(directory),
        storageKeys,
        listen,
        health,
        tls,
        rights,
        delays,
        clockFault,
        tuning,
        patience,
        headroomBytes,
        telemetry,
        Optional.empty(),
        federation,
        nodeCount,
        enrollment,
        effective);
  }

  /// Whether this server is listed in the cluster file, rather than having joined later.
  boolean isInClusterFile() {
    return node.flatMap(cluster::node).isPresent();
  }

  /// Whether the cluster file gives this server the only replica of a shard.
  public boolean holdsSoleReplica() {
    return cluster.layout().shards().stream()
        .anyMatch(shard -> shard.replicas().equals(node.stream().toList()));
  }

  /// Returns the number of servers in the cluster file other than this one.
  public int otherFounderCount() {
    return cluster.nodes().size() - (isInClusterFile() ? 1 : 0);
  }

  /// Returns the process's name for messages, such as `node 1 in oregon`.
  public String title() {
    return node.map(id -> "node " + id.number()).orElse("coordinator") + " in " + region;
  }
}
