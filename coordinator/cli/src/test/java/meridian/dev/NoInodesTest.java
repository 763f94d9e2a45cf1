package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.files.FileTrees;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.net.FreePorts;
import meridian.node.DiskSpaceLevel;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server on a volume without free inodes (rule M34). Skipped if none can be mounted.
@Tag("slow")
class NoInodesTest {
  private static final int INODES = 300;
  private static final int KEYS = 20;

  @TempDir private Path folder;

  private final Vertx vertx = NodeServer.vertx(1);
  private Optional<HostedNode> node = Optional.empty();

  @BeforeEach
  void mount() throws Exception {
    assumeTrue(
        run(
            "mount",
            "-t",
            "tmpfs",
            "-o",
            "size=512m,nr_inodes=" + INODES,
            "tmpfs",
            folder.toString()),
        "only who may mount can try this");
  }

  @AfterEach
  void unmount() throws Exception {
    node.ifPresent(HostedNode::crash);
    vertx.close().await();
    run("umount", "--lazy", folder.toString());
  }

  @Test
  @Timeout(120)
  void putsAreRefusedButDeletionsAreStored() throws Exception {
    HostedNode server = start();
    try (Database db = Meridian.connect("127.0.0.1:" + server.server().port())) {
      for (int number = 0; number < KEYS; number++) {
        db.put(Key.utf8("k/" + number), Value.EMPTY);
      }
      Path ballast = Files.createDirectory(folder.resolve("ballast"));
      assertThrows(
          IOException.class,
          () -> {
            for (int number = 0; number < INODES; number++) {
              Files.createFile(ballast.resolve(String.valueOf(number)));
            }
          });
      db.delete(Key.utf8("k/0"));
      awaitLevel(server, DiskSpaceLevel.LAST);
      var refusal =
          assertThrows(MeridianException.class, () -> db.put(Key.utf8("new"), Value.EMPTY));
      assertTrue(
          AbortReason.reportsFullDisk(String.valueOf(refusal.getMessage())), refusal::toString);

      long written = writtenBytes(server);
      for (int number = 1; number < KEYS; number++) {
        db.delete(Key.utf8("k/" + number));
      }
      while (writtenBytes(server) == written) {
        Thread.sleep(100);
      }
      assertEquals(0, db.scan(KeyRange.prefix(Key.utf8("k/"))).count());

      FileTrees.delete(ballast);
      awaitLevel(server, DiskSpaceLevel.ENOUGH);
      db.put(Key.utf8("new"), Value.EMPTY);
    }
  }

  private static long writtenBytes(HostedNode server) {
    return server.telemetry().tables().orElseThrow().writtenBytes();
  }

  private static void awaitLevel(HostedNode server, DiskSpaceLevel level)
      throws InterruptedException {
    while (server.disk().orElseThrow().room() != level) {
      Thread.sleep(100);
    }
  }

  private HostedNode start() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
            cluster: {cluster: shop, nodes: [{id: 1, region: r1, host: 127.0.0.1, port: %d}]}
            node: 1
            data: data
            tuning: {flush-after: 200ms, disk-headroom: 16MiB}
            """
                .formatted(FreePorts.take(1).getFirst()));
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    HostedNode server = NodeStarter.start(vertx, config, new Wan(), List.of(), _ -> {});
    node = Optional.of(server);
    server.join(config.cluster().cluster());
    server.createCluster().await();
    return server;
  }

  private static boolean run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
  }
}
