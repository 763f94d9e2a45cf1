package meridian.server.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Logger;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.net.FreePorts;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("observes a logger")
class ClockFaultTest {
  @Test
  void aServerStartsWithItsOffset(@TempDir Path folder) throws Exception {
    int port = FreePorts.takeOne();
    Files.writeString(folder.resolve("offset"), "-7200000");
    Files.writeString(
        folder.resolve("cluster.yaml"),
        "{cluster: past, nodes: [{id: 1, region: a, host: 127.0.0.1, port: %d}], shards: {count: 1, replicas: 1}}"
            .formatted(port));
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            "{cluster: cluster.yaml, node: 1, data: data, clock-fault: offset}");
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    Vertx vertx = NodeServer.vertx(1);
    HostedNode node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
    try {
      assertEquals(-7_200_000_000L, node.server().clock().wallOffsetMicros());
    } finally {
      node.crash();
      vertx.close().await();
    }
  }

  @Test
  void anOffsetIsLoggedOnce(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("offset"), "5");
    List<String> lines = new ArrayList<>();
    Logger log = Logger.getLogger(ClockFault.class.getName());
    log.setFilter(line -> lines.add(line.getMessage()));
    try {
      var _ = ClockFault.newClock(Optional.of(file));
      var fault = new ClockFault(file, ClockFault.newClock(Optional.of(file)));
      fault.poll();
      fault.poll();
    } finally {
      log.setFilter(null);
    }
    assertEquals(List.of("the wall clock is offset by 5 ms, as set in " + file), lines);
  }
}
