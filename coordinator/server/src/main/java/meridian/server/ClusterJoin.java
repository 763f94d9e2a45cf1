package meridian.server;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import meridian.config.BadConfig;
import meridian.config.ConfigSection;
import meridian.config.ConfigSources;
import meridian.config.EnrollmentConfig;
import meridian.config.FederationFormat;
import meridian.config.JoinOptions;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.config.TlsConfig;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.runtime.JoinRefusedException;
import meridian.runtime.NodeAdmission;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.runtime.PeerRefusal;
import meridian.runtime.grpc.JoinCall;
import meridian.runtime.grpc.NodeServer;
import meridian.server.host.HostedNode;
import meridian.storage.lmdb.DataDirectory;
import meridian.tls.Certificates;
import meridian.tls.Credentials;
import meridian.tls.TlsFiles;

/// A server's request to join a running cluster. It can be repeated after a crash at any point: the
/// data directory's key is stored first, and the cluster always assigns the same node id to the
/// same key.
///
/// @param servers the running servers to contact
/// @param number the requested node id, or `NodeId.NONE` for the next free one
/// @param address the address at which other servers reach this one
public record ClusterJoin(
    List<HostPort> servers,
    NodeId number,
    RegionId region,
    HostPort address,
    Replaces replaces,
    Path data,
    Optional<Credentials> credentials) {
  private static final List<String> KEYS =
      List.of(
          JoinOptions.JOIN,
          JoinOptions.REGION,
          JoinOptions.REPLACES,
          "cluster",
          "node",
          "data",
          "listen",
          "health",
          EnrollmentConfig.ADVERTISE,
          TlsConfig.FILES);

  /// Joins the cluster if `join` is configured and the server has not joined yet. A founder (a
  /// server in the cluster file) that may replace itself first tries to start under its own id,
  /// unless [#mustBeReplaced] is true.
  ///
  /// @throws BadConfig if the configuration is invalid
  /// @throws IOException if a port is taken, or no server admits it
  public static void joinIfConfigured(ConfigSources told) throws BadConfig, IOException {
    if (!isDue(told)) {
      return;
    }
    if (NodeConfig.isSelfReplacingFounder(told)) {
      replaceUnstartedFounder(told);
      return;
    }
    List<String> complaints = new ArrayList<>();
    ConfigSection top = new ConfigSection(told.merged(KEYS), complaints);
    Optional<Path> data = top.path("data", "a server requires a data directory");
    List<HostPort> servers = JoinOptions.servers(top);
    Replaces replaces = JoinOptions.replaces(top);
    NodeId number =
        top.number("node", 1, NodeId.SERVER_MAX)
            .map(NodeId::new)
            .filter(own -> !replaces.equals(new Replaces.Server(own)))
            .orElse(NodeId.NONE);
    Optional<String> region = top.required(JoinOptions.REGION, "a new server requires a region");
    Optional<HostPort> listen = top.address("listen");
    Optional<HostPort> advertise = top.address(EnrollmentConfig.ADVERTISE);
    if (listen.isEmpty()) {
      top.addError("listen", "a new server requires a HOST:PORT that other servers can reach");
    } else if ((listen.get().isAnyAddress() && advertise.isEmpty()) || listen.get().port() == 0) {
      top.addError(
          "listen",
          "expected the address by which the others reach this server, or add --advertise");
    }
    TlsFiles files = TlsFiles.parse(top.joined(TlsConfig.FILES), top.folder(TlsConfig.FILES));
    if (!complaints.isEmpty()) {
      throw new BadConfig(complaints);
    }
    // Validate before joining: a server that joined and then failed to start would stay in the
    // cluster map.
    NodeConfig.checkBeforeJoining(told);
    checkFree(listen.orElseThrow(), top.address("health"));
    new ClusterJoin(
            servers,
            number,
            new RegionId(region.orElseThrow()),
            advertise.orElseGet(listen::orElseThrow),
            replaces,
            data.orElseThrow(),
            files.isNone() ? Optional.empty() : Optional.of(Certificates.open(files).current()))
        .join();
  }

  /// Whether [#joinIfConfigured] would send a join request.
  public static boolean isDue(ConfigSources told) throws BadConfig {
    ConfigSection top = new ConfigSection(told.merged(KEYS), new ArrayList<>());
    Optional<Path> data = top.path("data", "a server requires a data directory");
    return top.has(JoinOptions.JOIN)
        && data.filter(path -> Files.exists(path.resolve(FederationFormat.DIRECTORY_FILE)))
            .isEmpty()
        && data.flatMap(JoinRecord::of).isEmpty()
        && (!NodeConfig.isSelfReplacingFounder(told)
            || mustBeReplaced(NodeConfig.server(told), top));
  }

  /// Whether a server from the cluster file (a founder) has an empty disk, and is configured to
  /// join a server outside that file. Such a join address shows that the cluster already exists, so
  /// the founder must join as a new node. A normal start relies on the other founders to reject the
  /// empty disk. If none of them is left, it could create a second cluster (rule I3).
  private static boolean mustBeReplaced(NodeConfig founder, ConfigSection top) {
    List<HostPort> founders =
        founder.cluster().nodes().stream().map(Cluster.Member::address).toList();
    // With `--replaces auto`, an unlisted join address does not prove that the cluster exists. It
    // may be a load balancer that all initial servers are given at the first start.
    boolean mayBeFirstStart = JoinOptions.replaces(top) instanceof Replaces.AtAddress;
    return !mayBeFirstStart
        && !founders.containsAll(JoinOptions.servers(top))
        && DataDirectory.isUnused(founder.data().orElseThrow());
  }

  private static void replaceUnstartedFounder(ConfigSources told) throws BadConfig, IOException {
    NodeConfig config = NodeConfig.server(told);
    checkFree(config.listen(), config.health());
    try {
      replaceFounder(told, config);
    } catch (IOException refused) {
      throw new IOException(
          "the data directory is empty, and --join names a server outside the cluster file,"
              + " so this server creates no cluster (omit --join at a cluster's first start): "
              + refused.getMessage(),
          refused);
    }
  }

  /// Joins a server from the cluster file whose disk is empty as a new node, which replaces its old
  /// id. It keeps that id instead if a shard needs it for its first start (rule I7).
  public static void replaceFounder(ConfigSources told, NodeConfig config)
      throws BadConfig, IOException {
    ConfigSection top = new ConfigSection(told.merged(KEYS), new ArrayList<>());
    Cluster.Member self = config.node().flatMap(config.cluster()::node).orElseThrow();
    List<HostPort> others =
        config.cluster().nodes().stream()
            .filter(founder -> !founder.equals(self))
            .map(Cluster.Member::address)
            .toList();
    var request =
        new ClusterJoin(
            Stream.concat(JoinOptions.servers(top).stream(), others.stream()).distinct().toList(),
            NodeId.NONE,
            self.region(),
            self.address(),
            new Replaces.Server(self.id()),
            config.data().orElseThrow(),
            config.tls().certificates().map(Certificates::current));
    try {
      request.join();
    } catch (JoinRefusedException refused) {
      if (refused.reason() != PeerRefusal.Reason.NEEDS_FOUNDER) {
        throw refused;
      }
      JoinRecord.keepNumber(request.data());
    }
  }

  private static void checkFree(HostPort listen, Optional<HostPort> health) throws IOException {
    checkFree(listen);
    if (health.isPresent()) {
      checkFree(health.get());
    }
  }

  private static void checkFree(HostPort address) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(address.host(), address.port()));
    } catch (IOException taken) {
      throw HostedNode.cannotListen(address, taken);
    }
  }

  private void join() throws IOException {
    Logging.toStandardError();
    DataDirectory.clearUnused(data);
    long disk = JoinRecord.prepare(data);
    NodeAdmission.Welcome welcome =
        ask(new NodeAdmission.Request(region, address.host(), address.port(), disk, replaces));
    JoinRecord.complete(data, region, address, replaces, welcome);
  }

  /// Tries each server in turn until one admits this server.
  private NodeAdmission.Welcome ask(NodeAdmission.Request wanted) throws IOException {
    List<String> refusals = new ArrayList<>();
    var reason = PeerRefusal.Reason.OTHER;
    Vertx vertx = NodeServer.vertx(1);
    try {
      for (HostPort server : servers) {
        try {
          return JoinCall.ask(vertx, server, wanted, number, credentials)
              .toCompletionStage()
              .toCompletableFuture()
              .join();
        } catch (CompletionException refused) {
          String why =
              Optional.ofNullable(refused.getCause())
                  .map(Throwable::getMessage)
                  .orElse("no reason given");
          refusals.add("%s does not let this server join: %s".formatted(server, why));
          if (refused.getCause() instanceof JoinRefusedException answer
              && answer.reason() == PeerRefusal.Reason.NEEDS_FOUNDER) {
            reason = answer.reason();
          }
        }
      }
    } finally {
      vertx.close();
    }
    throw new JoinRefusedException(
        new PeerRefusal(
            reason,
            refusals.isEmpty()
                ? "there is no server to ask: name one with --join"
                : String.join("; ", refusals)));
  }
}
