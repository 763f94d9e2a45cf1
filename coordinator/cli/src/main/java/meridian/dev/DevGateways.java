package meridian.dev;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.client.Endpoint;
import meridian.config.BadConfig;
import meridian.config.GatewayConfig;
import meridian.gateway.Gateway;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.runtime.grpc.NodeServer;
import meridian.tls.TlsFiles;

/// A gateway for each initial node of `dev`, in this process. It prefers its own node, and fails
/// over when that is killed.
final class DevGateways implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("meridian.gateway");
  private static final String HOST = "127.0.0.1";
  private static final int POSTGRES_PORT = 5101;
  private static final int HTTP_PORT = 6101;

  interface Listener {
    HostPort listen(HostPort address) throws IOException;
  }

  private final List<Gateway> gateways = new ArrayList<>();
  private final List<Integer> postgresPorts = new ArrayList<>();
  private final List<Integer> httpPorts = new ArrayList<>();
  private final List<Integer> etcdPorts = new ArrayList<>();
  private Optional<Vertx> vertx = Optional.empty();
  private TlsFiles tls = TlsFiles.NONE;
  private boolean isReadCommitted;

  void start(DevCluster cluster, DevGatewayOptions options) throws IOException, BadConfig {
    Optional<DevCredentials> security = DevCredentials.of(cluster.plan().data());
    tls = security.isPresent() ? security.get().gatewayFiles() : TlsFiles.NONE;
    List<Cluster.Member> members = cluster.members();
    for (int i = 0; i < cluster.plan().cluster().nodes().size(); i++) {
      List<Endpoint> endpoints = new ArrayList<>();
      members.forEach(member -> endpoints.add(new Endpoint(member.host(), member.port())));
      Collections.rotate(endpoints, -i);
      add(endpoints, members.get(i).region(), options);
    }
  }

  /// Starts one gateway per federation server. Each acts for one organization, so it cannot fail
  /// over to another server.
  void start(DevFederation federation, DevGatewayOptions options) throws IOException, BadConfig {
    for (Cluster.Member server : federation.cluster().nodes()) {
      add(List.of(new Endpoint(server.host(), server.port())), server.region(), options);
    }
  }

  private void add(List<Endpoint> endpoints, RegionId region, DevGatewayOptions options)
      throws IOException, BadConfig {
    int offset = gateways.size();
    isReadCommitted = options.isReadCommitted;
    vertx = vertx.or(() -> Optional.of(NodeServer.vertx(1)));
    var config =
        GatewayConfig.embedded(tls, options.origins).withReadCommitted(options.isReadCommitted);
    var gateway =
        new Gateway(
            config,
            endpoints,
            region.name(),
            reason -> LOG.log(Level.ERROR, "{0}: restart dev to stop it", reason));
    gateways.add(gateway);
    postgresPorts.add(
        listen(gateway::listenForPostgres, options.postgresPort, POSTGRES_PORT, offset));
    httpPorts.add(
        listen(
            address -> gateway.listenForHttp(vertx.orElseThrow(), address),
            options.httpPort,
            HTTP_PORT,
            offset));
    if (options.etcdPort.isPresent()) {
      var address = new HostPort(HOST, options.etcdPort.get() + offset);
      etcdPorts.add(gateway.listenForEtcd(vertx.orElseThrow(), address).port());
    }
  }

  /// Listens and returns the port. A default port that is in use falls back to any free port; one
  /// that the user chose does not.
  static int listen(Listener listener, Optional<Integer> chosen, int fallback, int offset)
      throws IOException {
    try {
      return listener.listen(new HostPort(HOST, chosen.orElse(fallback) + offset)).port();
    } catch (BindException taken) {
      if (chosen.isPresent()) {
        throw taken;
      }
      return listener.listen(new HostPort(HOST, 0)).port();
    }
  }

  /// How to connect, as lines of the banner.
  String banner() {
    if (gateways.isEmpty()) {
      return "";
    }
    int port = postgresPorts.getFirst();
    String psql =
        tls.ca()
            .map(
                ca ->
                    "'host=%s port=%d dbname=postgres user=root sslmode=verify-full sslrootcert=%s'"
                        .formatted(HOST, port, ca))
            .orElse("-h " + HOST + " -p " + port + " postgres");
    String curl = tls.ca().map(ca -> "--cacert " + ca + " -u root https://").orElse("");
    String advice =
        isReadCommitted
            ? ""
            : "    for applications that do not retry transactions, start with --read-committed%n"
                .formatted();
    return "  PostgreSQL: psql %s%s%n%s  HTTP, gRPC: curl %s%s:%d/v1/scan -d '{}'%s%n"
            .formatted(
                psql,
                others(postgresPorts),
                advice,
                curl,
                HOST,
                httpPorts.getFirst(),
                others(httpPorts))
        + etcdLine();
  }

  private String etcdLine() {
    if (etcdPorts.isEmpty()) {
      return "";
    }
    String security = tls.ca().map(ca -> "--cacert " + ca + " --user root ").orElse("");
    return "  etcd:       etcdctl %s--endpoints %s:%d get --prefix ''%s%n"
        .formatted(security, HOST, etcdPorts.getFirst(), others(etcdPorts));
  }

  private static String others(List<Integer> ports) {
    return ports.size() == 1
        ? ""
        : ports.stream()
            .skip(1)
            .map(String::valueOf)
            .collect(Collectors.joining(", ", "  # or ", ""));
  }

  @Override
  public void close() {
    gateways.forEach(Gateway::close);
    vertx.ifPresent(Vertx::close);
  }
}
