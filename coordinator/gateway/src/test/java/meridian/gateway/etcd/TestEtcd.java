package meridian.gateway.etcd;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.client.Endpoint;
import meridian.config.BadConfig;
import meridian.config.GatewayConfig;
import meridian.gateway.Gateway;
import meridian.gateway.access.TestServer;
import meridian.net.HostPort;
import meridian.runtime.grpc.NodeServer;
import meridian.tls.TlsFiles;

/// One real server, and gateways that serve etcd's API, all in this process. etcd's keys lie in
/// three shards, which meet at `g` and `p`.
public final class TestEtcd implements AutoCloseable {
  private static final String SHARDS = "{split: ['0xff657463642f6b2f67', '0xff657463642f6b2f70']}";

  private final Vertx vertx = NodeServer.vertx(1);
  private final TestServer server;
  private final List<Gateway> gateways = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();

  public TestEtcd(Path folder, int gatewayCount) throws IOException, BadConfig {
    server = new TestServer(folder, Map.of(), SHARDS);
    for (int i = 0; i < gatewayCount; i++) {
      addGateway();
    }
  }

  public void addGateway() throws IOException, BadConfig {
    var config = GatewayConfig.embedded(TlsFiles.NONE, List.of());
    var gateway = new Gateway(config, Endpoint.parseAll(server.uri()), "oregon", _ -> {});
    gateways.add(gateway);
    ports.add(gateway.listenForEtcd(vertx, new HostPort("127.0.0.1", 0)).port());
  }

  public TestServer server() {
    return server;
  }

  public Gateway gateway(int index) {
    return gateways.get(index);
  }

  public int port(int gateway) {
    return ports.get(gateway);
  }

  public String url(int gateway) {
    return "http://127.0.0.1:" + port(gateway);
  }

  /// Returns a new client. It ends with this cluster at the latest.
  public TestClient connect(int gateway) {
    return connectTo(port(gateway));
  }

  /// Like [#connect], for another server on loopback.
  public TestClient connectTo(int port) {
    return new TestClient(vertx, port);
  }

  @Override
  public void close() {
    gateways.forEach(Gateway::close);
    server.close();
    vertx.close().await();
  }
}
