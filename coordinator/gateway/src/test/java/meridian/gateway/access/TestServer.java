package meridian.gateway.access;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.Endpoint;
import meridian.client.Options;
import meridian.config.BadConfig;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.tls.TlsFiles;

/// A cluster of one real server in this process. It reads `server.yaml` if its folder has one.
public final class TestServer implements AutoCloseable {
  private final Vertx vertx = NodeServer.vertx(1);
  private final HostedNode node;

  public TestServer(Path folder) throws IOException, BadConfig {
    this(folder, Map.of());
  }

  /// @param settings further keys of the server's configuration
  public TestServer(Path folder, Map<String, String> settings) throws IOException, BadConfig {
    this(folder, settings, "{count: 2}");
  }

  /// @param shards that section of the cluster file
  public TestServer(Path folder, Map<String, String> settings, String shards)
      throws IOException, BadConfig {
    Path cluster =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            """
    cluster: shop
    nodes:
      - {id: 1, region: oregon, host: 127.0.0.1, port: 1}
    shards: %s
    """
                .formatted(shards));
    var flags = new HashMap<>(settings);
    flags.put("cluster", cluster.toString());
    flags.put("node", "1");
    flags.put("data", folder.resolve("data").toString());
    flags.put("listen", "127.0.0.1:0");
    Optional<Path> file = Optional.of(folder.resolve("server.yaml")).filter(Files::exists);
    NodeConfig config = NodeConfig.server(new ConfigSources(file, flags, Map.of()));
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
  }

  public HostedNode node() {
    return node;
  }

  public String uri() {
    return "meridian://127.0.0.1:" + node.server().port();
  }

  /// Returns a new pool of plaintext connections to this server. The test must close it.
  public CallerConnectionPool callers() {
    return callers(Options.defaults());
  }

  public CallerConnectionPool callers(Options options) {
    return new CallerConnectionPool(
        new NetworkConnector(Endpoint.parseAll(uri()), options, TlsFiles.NONE, Optional.empty()));
  }

  @Override
  public void close() {
    node.crash();
    vertx.close().await();
  }
}
