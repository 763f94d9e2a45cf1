package meridian.gateway;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import meridian.client.Endpoint;
import meridian.client.Options;
import meridian.config.BadConfig;
import meridian.config.GatewayConfig;
import meridian.config.HealthToken;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.HeapWatchdog;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.access.NetworkConnector;
import meridian.gateway.activity.ClusterLink;
import meridian.gateway.activity.GatewayActivity;
import meridian.gateway.etcd.EtcdServer;
import meridian.gateway.etcd.port.EtcdPort;
import meridian.gateway.http.PortLimits;
import meridian.gateway.kv.KeyValueServer;
import meridian.gateway.pg.PgLimits;
import meridian.gateway.pg.PgServer;
import meridian.net.HostPort;
import meridian.server.host.HostedNode;
import meridian.server.telemetry.MetricCatalog;
import meridian.server.telemetry.ProcessMetrics;
import meridian.server.telemetry.Scrape;
import meridian.tls.Certificates;

/// The PostgreSQL, HTTP and etcd ports of one gateway, with the logins and limits that they share.
public final class Gateway implements AutoCloseable {
  private final CallerConnectionPool callers;
  private final HeapWatchdog heap;
  private final MessageBudget budget = MessageBudget.ofHeap();
  private final GatewayConfig config;
  private final ClusterLink link;
  private final Optional<Certificates> certificates;
  private Optional<PgServer> postgres = Optional.empty();
  private Optional<KeyValueServer> http = Optional.empty();
  private Optional<EtcdServer> etcd = Optional.empty();
  private Optional<HealthPort> health = Optional.empty();
  private volatile boolean isDraining;

  /// Creates a gateway that does not listen yet.
  ///
  /// @param cluster the nodes to connect to, the nearest first
  /// @param restart receives the reason when only a new process can free the gateway's resources
  /// @throws BadConfig if the certificates are unusable
  public Gateway(
      GatewayConfig config, List<Endpoint> cluster, String region, Consumer<String> restart)
      throws BadConfig {
    Options options = Options.defaults().withRegion(region);
    this.config = config;
    this.certificates = config.openCertificates();
    this.callers =
        new CallerConnectionPool(
            new NetworkConnector(cluster, options, config.tls(), certificates));
    this.heap = new HeapWatchdog(restart);
    this.link =
        ClusterLink.start(cluster, certificates, new GatewayActivity(config.slowStatementMicros()));
  }

  /// @return the address with the port that was bound
  public HostPort listenForPostgres(HostPort address) throws IOException {
    var options =
        new PgServer.Options(
            new InetSocketAddress(address.host(), address.port()),
            certificates.map(ours -> () -> currentContext(ours)),
            config.connections(),
            link,
            config.isReadCommitted());
    try {
      postgres = Optional.of(PgServer.start(options, callers, heap, budget, PgLimits.standard()));
    } catch (IOException failure) {
      throw HostedNode.cannotListen(address, failure);
    }
    var bound = new HostPort(address.host(), postgres.orElseThrow().port());
    link.activity().listensOn(bound);
    return bound;
  }

  private static SSLContext currentContext(Certificates certificates) {
    certificates.look();
    return certificates.current().context();
  }

  /// @return the address with the port that was bound
  public HostPort listenForHttp(Vertx vertx, HostPort address) throws IOException {
    http =
        Optional.of(
            KeyValueServer.start(
                vertx,
                new KeyValueServer.Options(
                    address, certificates, config.origins(), link::whyCutOff),
                callers,
                budget));
    return new HostPort(address.host(), http.orElseThrow().port());
  }

  /// @return the address with the port that was bound
  public HostPort listenForEtcd(Vertx vertx, HostPort address) throws IOException {
    var options =
        new EtcdPort.Options(
            address,
            certificates,
            MessageBudget.forEtcd(),
            PortLimits.DEFAULT.forEtcd(),
            link::whyCutOff,
            this::whyNotReady);
    etcd = Optional.of(new EtcdServer(vertx, options, config.etcdAdvertised(), callers));
    return etcd.orElseThrow().address();
  }

  /// Serves probes and metrics. Call it once the other ports listen.
  ///
  /// @return the address with the port that was bound
  public HostPort listenForHealth(Vertx vertx, HostPort address, Optional<HealthToken> token)
      throws IOException {
    health =
        Optional.of(new HealthPort(vertx, address, token, this::whyNotReady, this::addMetrics));
    return new HostPort(address.host(), health.orElseThrow().port());
  }

  /// Why a load balancer should send new connections elsewhere, if it should.
  public Optional<String> whyNotReady() {
    if (isDraining) {
      return Optional.of("the gateway is shutting down");
    }
    return link.whyNotReady();
  }

  private void addMetrics(Scrape scrape) {
    ProcessMetrics.addTo(scrape);
    scrape.add(MetricCatalog.GATEWAY_READY, whyNotReady().isEmpty() ? 1 : 0);
    certificates
        .flatMap(ours -> ours.current().ownEnds())
        .ifPresent(
            end -> scrape.add(MetricCatalog.CERTIFICATE_EXPIRY, end.getEpochSecond(), "own"));
    link.activity().addTo(scrape);
    http.ifPresent(server -> server.addTo(scrape));
    etcd.ifPresent(server -> server.addTo(scrape));
  }

  /// Fails the readiness probe from now on, but keeps serving.
  void announceShutdown() {
    isDraining = true;
  }

  /// Stops listening, and waits for running requests and transactions.
  public void drain(Duration timeout) throws InterruptedException {
    announceShutdown();
    Thread calls =
        Thread.ofPlatform().daemon().start(() -> http.ifPresent(server -> server.drain(timeout)));
    Thread etcdCalls =
        Thread.ofPlatform().daemon().start(() -> etcd.ifPresent(server -> server.drain(timeout)));
    postgres.ifPresent(server -> server.drain(timeout));
    calls.join(timeout);
    etcdCalls.join(timeout);
  }

  @Override
  public void close() {
    postgres.ifPresent(PgServer::close);
    http.ifPresent(KeyValueServer::close);
    etcd.ifPresent(EtcdServer::close);
    health.ifPresent(HealthPort::close);
    link.close();
    heap.close();
    callers.close();
  }
}
