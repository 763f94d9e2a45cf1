package meridian.federation.http;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.admin.AdminException;
import meridian.admin.FederationStatus;
import meridian.admin.HealthReport;
import meridian.admin.Routes;
import meridian.config.NodeConfig;
import meridian.federation.block.EvidenceFile;
import meridian.federation.courier.ChannelStatus;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.node.MemberLocks;
import meridian.federation.node.MemberQuota;
import meridian.federation.node.ServerHealth;
import meridian.federation.server.FederatedServer;
import meridian.federation.server.FederatedView;
import meridian.federation.server.HeapEstimate;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.runtime.DiskStatus;
import meridian.runtime.PeerStatus;
import meridian.server.http.ApiHost;
import meridian.server.http.ApiRouter;
import meridian.server.http.Handlers;
import meridian.server.http.HealthRoutes;
import meridian.server.http.HttpApi;
import meridian.server.http.HttpAuthenticator;
import meridian.server.http.MetricsRoutes;
import meridian.server.http.SqlRoutes;
import meridian.server.monitor.PollingGateways;
import meridian.server.telemetry.MetricCatalog;
import meridian.server.telemetry.Scrape;
import meridian.tls.Certificates;

/// The HTTP API of a federated server. It refuses the routes of ordinary clusters.
public final class FederationRoutes {
  private final Vertx vertx;
  private final FederatedServer node;

  public FederationRoutes(Vertx vertx, FederatedServer node) {
    this.vertx = vertx;
    this.node = node;
  }

  /// Serves the client port, and the health address if there is one.
  public Optional<HttpApi> serve() throws IOException {
    NodeConfig config = node.config();
    var host =
        new ApiHost(
            config,
            node.users(),
            node.logins(),
            node.audit(),
            () -> config.node().flatMap(config.cluster()::node).map(Cluster.Member::address));
    Handlers handlers = handlers();
    var router = new ApiRouter(handlers, host, HttpAuthenticator.Port.CLIENT);
    node.server()
        .operators(request -> !request.headers().contains("origin") && router.tryHandle(request));
    return config.health().isEmpty()
        ? Optional.empty()
        : Optional.of(
            HttpApi.start(
                vertx,
                config.health().get(),
                new ApiRouter(handlers, host, HttpAuthenticator.Port.HEALTH),
                config.tls(),
                node.server().self(),
                FederationRoutes::refuseConsole));
  }

  private static boolean refuseConsole(HttpServerRequest request) {
    boolean isConsole = String.valueOf(request.path()).matches("/|/console.*");
    if (isConsole) {
      ApiRouter.fail(
          request,
          new AdminException(
              ErrorReason.NOT_FOUND,
              "the console is not supported in a federation: use `meridian federation status`"));
    }
    return isConsole;
  }

  private Handlers handlers() {
    var handlers = new Handlers(vertx);
    handlers.immediate(
        Routes.HEALTH,
        (caller, _) -> caller.user().isAdmin() ? health() : health().withoutDetails());
    handlers.async(Routes.METRICS, (_, _) -> vertx.executeBlocking(this::metrics));
    handlers.immediate(Routes.FEDERATION, (_, _) -> status());
    handlers.immediate(Routes.FEDERATION_EVIDENCE, (_, _) -> evidence());
    handlers.async(
        Routes.FEDERATION_DEPOSE, (_, request) -> node.depose(new ShardId(request.shard())));
    handlers.async(
        Routes.FEDERATION_NOTE, (_, request) -> new NoteRoute(node).submit(request.sha256()));
    var approvals = new ApprovalRoutes(node);
    handlers.async(Routes.FEDERATION_APPROVALS, (_, _) -> approvals.list());
    handlers.async(Routes.FEDERATION_APPROVE, (_, request) -> approvals.submit(request.approval()));
    handlers.async(
        Routes.FEDERATION_BLOCKS, (_, request) -> new LearnerRoute(node).blocks(request));
    new FederatedLedgerRoutes(node).register(handlers);
    new SqlRoutes(node.config(), node.server(), new PollingGateways(), this::ownServers)
        .register(handlers);
    handlers.refuseUnhandled(
        "/", "this operation is not supported in a federation: see `meridian federation --help`");
    return handlers;
  }

  /// No other member may see or cancel this member's sessions.
  private SortedMap<NodeId, HostPort> ownServers() {
    SortedMap<NodeId, HostPort> addresses = new TreeMap<>();
    node.access()
        .view()
        .configuration()
        .memberOf(node.identity().self())
        .orElse(node.identity().member())
        .servers()
        .forEach(own -> addresses.put(own.id(), new HostPort(own.host(), own.port())));
    return addresses;
  }

  private Optional<String> trouble() {
    FederatedView view = node.access().view();
    boolean isStalled =
        node.server().clock().now().monotonicMicros() - view.takenMicros()
            > HealthRoutes.STALL_MICROS;
    return node.config()
        .tls()
        .certificates()
        .flatMap(ours -> ours.current().ownWithdrawal(Instant.now()))
        .or(
            () ->
                node.server()
                    .driver()
                    .diskStatus()
                    .map(DiskStatus::trouble)
                    .filter(why -> !why.isEmpty()))
        .or(
            () ->
                isStalled
                    ? Optional.of("it is stalled, possibly by an unresponsive disk")
                    : view.trouble());
  }

  private HealthReport health() {
    Optional<String> trouble = trouble();
    Optional<Certificates> certificates = node.config().tls().certificates();
    return new HealthReport(
        trouble.isEmpty(),
        trouble,
        certificates.map(ours -> HealthRoutes.tls(ours.current())),
        certificates.flatMap(Certificates::warning),
        Optional.empty(),
        Optional.of(node.server().self().toString()),
        Optional.of(node.config().region().name()),
        Optional.of(node.config().cluster().name()),
        Optional.empty(),
        Optional.of(node.access().view().coordinator().inFlight()),
        Optional.empty(),
        Optional.of(node.peers().stream().map(HealthRoutes::peer).toList()),
        node.gateway());
  }

  public FederationStatus status() {
    FederatedView view = node.access().view();
    Map<NodeId, String> states = new HashMap<>(Map.of(node.server().self(), "self"));
    node.peers()
        .forEach(peer -> states.put(peer.node(), peer.connected() ? "connected" : peer.trouble()));
    List<FederationStatus.Server> servers = new ArrayList<>();
    for (Member member : view.configuration().members()) {
      for (Server server : member.servers()) {
        servers.add(
            new FederationStatus.Server(
                server.id().toString(),
                member.name(),
                new HostPort(server.host(), server.port()).toString(),
                states.getOrDefault(server.id(), "not reached yet"),
                view.evidence().stream().anyMatch(one -> one.culprit().equals(server.id())),
                Optional.of(server.key().toString())));
      }
    }
    return new FederationStatus(
        view.configuration().cluster(),
        node.identity().first().hash().toString(),
        view.configuration().number(),
        node.server().self().toString(),
        trouble(),
        servers,
        view.shards(),
        warnings(view),
        view.quotas().stream()
            .map(
                one ->
                    new FederationStatus.Quota(
                        one.member(), one.shard().number(), one.usedBytes(), one.quotaBytes()))
            .toList(),
        Optional.of(view.channels().stream().map(this::peer).toList()));
  }

  private FederationStatus.Peer peer(ChannelStatus channel) {
    List<PeerStatus> links = node.peersIn(channel.id());
    String state =
        "reaches %d of %d"
                .formatted(
                    links.stream().filter(PeerStatus::connected).count(),
                    channel.peer().members().size())
            + links.stream()
                .filter(link -> !link.connected())
                .findFirst()
                .map(link -> "; " + link.node() + ": " + link.trouble())
                .orElse("");
    return new FederationStatus.Peer(
        channel.peer().cluster(),
        channel.id().toString(),
        channel.peer().number(),
        channel.backlog(),
        channel.sent(),
        channel.received(),
        channel.usedBytes(),
        channel.quotaBytes(),
        channel.isCurrent() ? state : "removed",
        channel.hasAnswered());
  }

  private List<String> warnings(FederatedView view) {
    List<String> warnings = new ArrayList<>(view.slowLeaders());
    view.locks().forEach(locks -> locks.warning().ifPresent(warnings::add));
    view.quotas().forEach(quota -> quota.warning().ifPresent(warnings::add));
    view.channels().stream()
        .filter(channel -> channel.isCurrent() && !channel.hasAnswered())
        .forEach(
            channel ->
                warnings.add(
                    "the peer %s has not answered yet: check that it has approved this federation, and that its status shows the id %s"
                        .formatted(
                            channel.peer().cluster(), channel.id().toString().substring(0, 16))));
    view.channels().stream()
        .filter(ChannelStatus::hasUsedQuota)
        .forEach(
            channel ->
                warnings.add(
                    "the peer %s has used its quota: its messages wait until 00:00 UTC, or until you approve a higher one"
                        .formatted(channel.peer().cluster())));
    if (!view.configuration().schedulesLocks()) {
      warnings.add(
          "one member's locks can stop the others' transactions: once all servers are upgraded, approve a cluster file with `rules: 3`");
    }
    node.rules()
        .forEach(
            (server, version) -> {
              if (version < Configuration.RULES_LATEST) {
                warnings.add(server + " has only version " + version + " of the rules: upgrade it");
              }
            });
    HeapEstimate.refusal(view.configuration(), node)
        .ifPresent(why -> warnings.add("this server cannot restart: " + why));
    ServerHealth.misplacement(node.identity(), view.configuration()).ifPresent(warnings::add);
    return warnings;
  }

  public List<FederationStatus.Evidence> evidence() {
    return node.access().view().evidence().stream()
        .map(
            one ->
                new FederationStatus.Evidence(
                    one.culprit().toString(),
                    one.shard().number(),
                    one.view().toString(),
                    one.first().vote().height(),
                    Base64.getEncoder().encodeToString(EvidenceFile.encode(one))))
        .toList();
  }

  public String metrics() {
    FederatedView view = node.access().view();
    try (Scrape scrape = new Scrape()) {
      view.coordinator()
          .addTo(node.server().counters())
          .counts()
          .forEach((meter, count) -> scrape.add(MetricCatalog.of(meter), count));
      scrape.add(MetricCatalog.HEALTHY, trouble().isEmpty() ? 1 : 0);
      scrape.add(MetricCatalog.QUEUE, view.coordinator().inFlight(), "requests");
      scrape.add(MetricCatalog.FEDERATION_EVIDENCE, view.evidence().size());
      scrape.add(MetricCatalog.FEDERATION_REJECTED, view.rejectedMessages());
      scrape.add(MetricCatalog.FEDERATION_ARCHIVE_BACKLOG, view.archiveBacklog());
      view.wrongShares()
          .forEach(
              (peer, count) ->
                  scrape.add(MetricCatalog.FEDERATION_WRONG_SHARES, count, peer.toString()));
      view.shards().forEach(shard -> addShard(scrape, shard));
      for (ChannelStatus channel : view.channels()) {
        scrape.add(
            MetricCatalog.FEDERATION_OUTBOX_BACKLOG, channel.backlog(), channel.peer().cluster());
      }
      for (MemberQuota quota : view.quotas()) {
        scrape.add(MetricCatalog.FEDERATION_ADDED, quota.usedBytes(), quota.member());
        quota
            .usedRatio()
            .ifPresent(ratio -> scrape.add(MetricCatalog.FEDERATION_QUOTA, ratio, quota.member()));
      }
      for (MemberLocks locks : view.locks()) {
        scrape.add(
            MetricCatalog.FEDERATION_SLOW_LOCK,
            (double) locks.slowLockMillis() / 1_000,
            locks.member());
        scrape.add(
            MetricCatalog.FEDERATION_RESTRICTED, locks.restrictedIn().size(), locks.member());
      }
      // Add only other organizations' servers: the telemetry already reports those of this
      // organization.
      node.peers().stream()
          .filter(peer -> node.identity().member().server(peer.node()).isEmpty())
          .forEach(
              peer ->
                  scrape.add(
                      MetricCatalog.PEER_CONNECTED,
                      peer.connected() ? 1 : 0,
                      peer.node().toString()));
      node.gateway().ifPresent(gateway -> MetricsRoutes.gateway(scrape, gateway));
      node.server().driver().diskStatus().ifPresent(disk -> MetricsRoutes.disk(scrape, disk));
      node.config()
          .tls()
          .certificates()
          .ifPresent(certificates -> MetricsRoutes.expiry(scrape, certificates));
      node.telemetry().addTo(scrape);
      return scrape.finish();
    }
  }

  private void addShard(Scrape scrape, FederationStatus.Shard shard) {
    String label = Integer.toString(shard.shard());
    scrape.add(MetricCatalog.FEDERATION_HEIGHT, shard.height(), label);
    scrape.add(MetricCatalog.FEDERATION_VIEW, shard.view(), label);
    scrape.add(
        MetricCatalog.LEADER,
        shard.leader().equals(node.server().self().toString()) ? 1 : 0,
        label);
    scrape.add(MetricCatalog.REPLICA_LAG, shard.lag(), label);
  }
}
