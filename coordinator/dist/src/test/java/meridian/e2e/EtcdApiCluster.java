package meridian.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.harness.cluster.ServerCluster;
import meridian.harness.cluster.ServerCluster.Topology;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.net.FreePorts;

/// Server processes with two gateways that serve the etcd API. The keys of each client under test
/// span several shards.
final class EtcdApiCluster implements AutoCloseable {
  private static final List<Key> SPLITS =
      Stream.of("/registry/n", "/service/test/m", "j/b", "n")
          .map(key -> EtcdSpace.stored(EtcdProcess.bytes(key)))
          .toList();

  final ServerCluster servers;
  private final List<Integer> ports = FreePorts.take(2);

  /// Starts the servers, but no gateway.
  EtcdApiCluster(Path folder, int nodes) throws IOException, InterruptedException {
    servers =
        ServerCluster.start(
            Files.createDirectories(folder), nodes, Topology.ONE_REGION, SPLITS, Set.of());
  }

  /// Starts the gateways, and returns their URLs.
  List<String> serve() throws Exception {
    for (int i = 0; i < ports.size(); i++) {
      servers
          .processes()
          .start(
              gateway(i),
              "gateway",
              "--connect=" + servers.addresses(1),
              "--etcd=127.0.0.1:" + ports.get(i));
    }
    for (int i = 0; i < ports.size(); i++) {
      servers.processes().awaitSaid(gateway(i), "gateway listens on", 60);
      int port = ports.get(i);
      Look.await("the gateway is healthy", () -> Look.page(port, "/health").contains("true"));
    }
    return ports.stream().map(port -> "http://127.0.0.1:" + port).toList();
  }

  /// The process name of a gateway; gateways are numbered from 0.
  static String gateway(int number) {
    return "gateway" + number;
  }

  @Override
  public void close() {
    servers.close();
  }
}
