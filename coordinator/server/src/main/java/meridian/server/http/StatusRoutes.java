package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.http.HttpTimeoutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.ClusterStatus;
import meridian.admin.HistoryRequest;
import meridian.admin.MapView;
import meridian.admin.NodeReport;
import meridian.admin.Routes;
import meridian.client.Version;
import meridian.config.MapFile;
import meridian.directory.ClusterMap;
import meridian.directory.MapText;
import meridian.directory.RecoveryState;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;
import meridian.rights.User;
import meridian.server.auth.Caller;
import meridian.server.host.HostedNode;
import meridian.server.monitor.Diagnosis;
import meridian.server.monitor.FeedLag;
import meridian.server.monitor.SampleHistory;
import meridian.server.monitor.ShardSummaries;
import meridian.server.telemetry.ResourceGauge;
import meridian.storage.lmdb.DiskTableStore;

/// Collects the reports of all servers into the status of the cluster.
final class StatusRoutes {
  private final Vertx vertx;
  private final HostedNode node;
  private final PeerAdminClients peers;

  StatusRoutes(Vertx vertx, HostedNode node) {
    this.vertx = vertx;
    this.node = node;
    this.peers = new PeerAdminClients(node);
  }

  void register(Handlers handlers) {
    handlers.raw(Routes.REPORT, this::report);
    handlers.raw(Routes.STATUS, this::status);
  }

  /// Samples the node at the end of each interval, until it stops.
  static void recordHistory(Vertx vertx, HostedNode node) {
    long interval = SampleHistory.INTERVAL_MILLIS;
    vertx.setTimer(
        interval - System.currentTimeMillis() % interval,
        _ -> {
          if (!node.isStopped()) {
            vertx
                .executeBlocking(() -> StatsRoutes.stats(node, User.UNAUTHENTICATED), false)
                .onSuccess(stats -> node.history().add(stats, System.currentTimeMillis()))
                .onComplete(_ -> recordHistory(vertx, node));
          }
        });
  }

  private Future<NodeReport> report(Caller caller, HistoryRequest request, HttpServerRequest http) {
    User user =
        DataAccessGuard.hidesKeys(http, ApiHost.of(node)) ? User.UNAUTHENTICATED : caller.user();
    return vertx.executeBlocking(
        () ->
            new NodeReport(
                Version.CURRENT,
                HealthRoutes.report(node),
                StatsRoutes.stats(node, user, node.sqlSchema()::rewrite),
                node.history().recent(),
                node.history().select(request),
                Optional.of(node.failingTasks()),
                Optional.of(ResourceGauge.OF_PROCESS.read(node.config().data())),
                node.server().clientReleases(),
                node.telemetry().tables().map(this::storage)),
        false);
  }

  private NodeReport.Storage storage(DiskTableStore.Statistics tables) {
    return new NodeReport.Storage(
        tables.fileBytes(),
        tables.usage().runsMax(),
        tables.scrubbedBytes(),
        tables.scrubPasses(),
        tables.usage().damagedRanges(),
        node.config().storageKeys().isPresent(),
        Optional.of(node.damageTotals().repairsStored()));
  }

  private Future<ClusterStatus> status(
      Caller caller, HistoryRequest request, HttpServerRequest http) {
    ClusterMap map = node.map().map();
    NodeId self = node.server().self();
    Map<String, String> headers = new TreeMap<>(peers.headersFor(caller, http));
    if (DataAccessGuard.hidesKeys(http, ApiHost.of(node))) {
      headers.put(DataAccessGuard.HIDE_KEYS_HEADER, "true");
    }
    // The node may be stopped, since the `dev` console keeps running after its last node is killed.
    Future<NodeReport> own =
        node.isStopped()
            ? Future.failedFuture("the node has stopped")
            : report(caller, request, http);
    List<Future<ClusterStatus.Server>> servers = new ArrayList<>();
    for (ClusterMap.Node each : map.nodes().values()) {
      if (each.state() != ClusterMap.State.RETIRED) {
        HostPort address = node.addressOf(each);
        servers.add(
            server(
                each.id(),
                each.region(),
                address,
                each.state().name().toLowerCase(Locale.ROOT),
                each.id().equals(self) ? own : peers.report(each, request, headers)));
      }
    }
    if (!self.isServer()) {
      servers.add(server(self, node.region(), node.config().listen(), "coordinator", own));
    }
    return Future.all(servers)
        .compose(
            all -> vertx.executeBlocking(() -> diagnose(map, all.list(), caller.user()), false));
  }

  private Future<ClusterStatus.Server> server(
      NodeId id, RegionId region, HostPort address, String state, Future<NodeReport> report) {
    return report.transform(
        result -> {
          boolean isUp = result.succeeded() || isAnswerOf(id, result.cause());
          boolean isRefused =
              result.cause() instanceof AdminException refused
                  && refused.reason() != ErrorReason.UNAVAILABLE;
          return Future.succeededFuture(
              new ClusterStatus.Server(
                  id.toString(),
                  region.name(),
                  address.toString(),
                  state,
                  isUp,
                  Optional.ofNullable(result.result()),
                  Optional.ofNullable(result.cause()).map(Throwable::getMessage),
                  result.failed() && !isRefused,
                  Optional.of(true).filter(_ -> !isUp && isSilence(result.cause()))));
        });
  }

  /// A host whose server has ended refuses the connection instead.
  private static boolean isSilence(Throwable error) {
    return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
        .anyMatch(
            cause ->
                cause instanceof HttpTimeoutException || cause instanceof NoRouteToHostException);
  }

  /// Whether the error came from the intended server. Any process at the address can send an HTTP
  /// error, so this requires an open peer stream to the server.
  private boolean isAnswerOf(NodeId id, Throwable error) {
    if (node.isStopped()) {
      return false;
    }
    boolean isConnected =
        Optional.ofNullable(node.server().peers().get(id))
            .filter(peer -> peer.connected())
            .isPresent();
    return id.equals(node.server().self())
        || (isConnected && !(error.getCause() instanceof IOException));
  }

  private ClusterStatus diagnose(ClusterMap map, List<ClusterStatus.Server> servers, User user) {
    var summaries = new ShardSummaries(servers, node.sqlSchema()::rewrite);
    Map<String, MapView.Shard> views =
        new MapRoutes(node.map())
            .view(map, node.map().reachableReports()).shards().stream()
                .collect(Collectors.toMap(MapView.Shard::shard, shard -> shard));
    List<ClusterStatus.Shard> shards =
        map.shards().values().stream()
            .map(ClusterMap.Shard::shard)
            .sorted(
                Comparator.comparing(
                    shard -> isDirectory(shard) ? Key.EMPTY : shard.range().start()))
            .map(
                shard ->
                    summaries.of(
                        Objects.requireNonNull(views.get(shard.id().toString())),
                        isDirectory(shard)
                            ? "directory"
                            : node.sqlSchema()
                                .rewrite(MapText.readable(HealthRoutes.keys(shard.range(), user))),
                        user.isAdmin()))
            .toList();
    return Diagnosis.of(
        node.config().cluster().name(),
        System.currentTimeMillis(),
        servers,
        shards,
        shard -> RecoveryState.wantedReplicas(map, MapFile.shard(shard.shard())),
        FeedLag.of(node.map().feeds()),
        node.backups());
  }

  private static boolean isDirectory(ShardMap.Shard shard) {
    return shard.id().equals(ShardId.DIRECTORY);
  }
}
