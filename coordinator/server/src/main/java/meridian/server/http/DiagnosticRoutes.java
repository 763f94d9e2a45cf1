package meridian.server.http;

import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiFunction;
import meridian.admin.AdminException;
import meridian.admin.Comparison;
import meridian.admin.DebugRequest;
import meridian.admin.HexKeys;
import meridian.admin.HistoryRequest;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.UpgradeStatus;
import meridian.admin.VerifyRequest;
import meridian.client.Version;
import meridian.config.MapFile;
import meridian.directory.ClusterMap;
import meridian.identity.UpgradeState;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.server.host.HostedNode;
import meridian.server.monitor.Releases;
import meridian.server.verify.LocalReplicaHasher;
import meridian.server.verify.ReplicaComparison;

/// Serves `admin verify`, `admin debug-bundle` and `admin upgrade status`. None needs the
/// directory.
final class DiagnosticRoutes {
  private final HostedNode node;
  private final PeerAdminClients peers;

  DiagnosticRoutes(HostedNode node) {
    this.node = node;
    this.peers = new PeerAdminClients(node);
  }

  void register(Handlers handlers) {
    var local = new LocalReplicaHasher(node);
    handlers.async(
        Routes.REPLICA_POSITION,
        (_, request) -> VirtualThreads.call(() -> local.position(request)));
    handlers.raw(
        Routes.REPLICA_HASHES,
        (_, request, http) -> {
          Optional<String> refusal = DataAccessGuard.refusal(http, ApiHost.of(node));
          return refusal.isPresent()
              ? Future.failedFuture(
                  new AdminException(ErrorReason.PERMISSION_DENIED, refusal.get()))
              : VirtualThreads.call(() -> local.hashes(request));
        });
    handlers.raw(
        Routes.VERIFY, (caller, request, http) -> compare(request, peers.headersFor(caller, http)));
    handlers.raw(
        Routes.DEBUG, (caller, request, http) -> debug(request, peers.headersFor(caller, http)));
    handlers.raw(
        Routes.UPGRADE,
        (caller, _, http) -> {
          Map<String, String> headers = peers.headersFor(caller, http);
          return node.server().upgradeState().compose(state -> upgrade(state, headers));
        });
  }

  private Future<Comparison> compare(VerifyRequest.Compare request, Map<String, String> headers) {
    return VirtualThreads.call(
        () -> new ReplicaComparison(new Servers(headers), shardOf(request)).run(request));
  }

  private ShardMap.Shard shardOf(VerifyRequest.Compare request) {
    Key from = HexKeys.parse(request.from());
    ClusterMap map = node.map().map();
    return request.directory()
        ? map.shard(ShardId.DIRECTORY).orElseThrow().shard()
        : map.shardMap().shards().stream()
            .filter(shard -> shard.range().contains(from))
            .findFirst()
            .orElseThrow();
  }

  private Future<SortedMap<String, String>> debug(
      DebugRequest request, Map<String, String> headers) {
    Optional<String> other =
        request.node().filter(name -> !name.equals(node.server().self().toString()));
    return VirtualThreads.call(
        () ->
            other.isPresent()
                ? new Servers(headers)
                    .call(other.get(), Routes.DEBUG, new DebugRequest(Optional.empty()))
                : DebugFiles.of(node));
  }

  private Future<UpgradeStatus> upgrade(UpgradeState state, Map<String, String> headers) {
    List<Future<UpgradeStatus.Server>> servers =
        node.map().map().nodes().values().stream()
            .filter(server -> server.state() != ClusterMap.State.RETIRED)
            .map(server -> release(server, state, headers))
            .toList();
    List<UpgradeStatus.Change> pending =
        state.pending().stream()
            .map(feature -> new UpgradeStatus.Change(feature.label(), Releases.effectOf(feature)))
            .toList();
    return Future.all(servers).map(all -> new UpgradeStatus(all.list(), pending, state.obstacle()));
  }

  private Future<UpgradeStatus.Server> release(
      ClusterMap.Node server, UpgradeState state, Map<String, String> headers) {
    NodeId id = server.id();
    BiFunction<String, List<String>, UpgradeStatus.Server> row =
        (version, clients) ->
            new UpgradeStatus.Server(
                id.toString(),
                server.region().name(),
                !state.absent().contains(id),
                version,
                clients);
    if (id.equals(node.server().self())) {
      return Future.succeededFuture(row.apply(Version.CURRENT, node.server().clientReleases()));
    }
    String inferred =
        Optional.ofNullable(state.known().get(id)).map(Releases::inferVersion).orElse("unknown");
    return peers
        .report(server, HistoryRequest.NONE, headers)
        .map(report -> row.apply(report.version(), report.clientReleases()))
        .otherwise(row.apply(inferred, List.of()));
  }

  /// Calls servers by name, for one caller.
  private final class Servers implements ReplicaComparison.Servers {
    private final Map<String, String> headers;

    Servers(Map<String, String> headers) {
      this.headers = headers;
    }

    @Override
    public <Q extends Request, A> A call(String name, Route<Q, A> route, Q request)
        throws AdminException, InterruptedException {
      return peers.client(MapFile.node(name)).sendTo(name, route, request, headers);
    }
  }
}
