package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.harness.cluster.Processes;
import meridian.model.Key;
import meridian.model.Value;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Tests a cluster of three servers in which the pinned leader of one shard is low on disk space.
@Timeout(180)
class ScarceDiskIT {
  private static final int NODES = 3;
  private static final int DISK_BYTES = 96 << 20;
  private static final String FULL = "its disk is full";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Processes processes;
  private List<Integer> ports = List.of();

  @BeforeEach
  void findPorts() throws IOException {
    processes = new Processes(folder);
    ports = Processes.freePorts(NODES + 1);
  }

  @AfterEach
  void end() {
    processes.close();
  }

  private int health() {
    return ports.get(NODES);
  }

  /// @param data the third server's data directory
  /// @param headroom the disk space that the third server must keep free
  private void startServers(String data, String headroom) throws Exception {
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        cluster: scarce
        nodes:
          - {id: 1, region: oregon, host: 127.0.0.1, port: %d}
          - {id: 2, region: belgium, host: 127.0.0.1, port: %d}
          - {id: 3, region: taiwan, host: 127.0.0.1, port: %d}
        shards: {split: [h, p]}
        leaders: {pin: [s3=n3]}
        """
            .formatted(ports.toArray()));
    for (int node = 1; node < NODES; node++) {
      start(node, "data: data-%d\n".formatted(node));
    }
    start(
        NODES,
        "data: %s\nhealth: 127.0.0.1:%d\ntuning: {disk-headroom: %s}\n"
            .formatted(data, health(), headroom));
    processes.awaitSaid("n3", "listens on");
    processes.createCluster("n1", "127.0.0.1:" + ports.getFirst());
  }

  private void start(int node, String config) throws IOException {
    String name = "n" + node;
    Files.writeString(
        folder.resolve(name + ".yaml"), "cluster: cluster.yaml\nnode: " + node + "\n" + config);
    processes.start(name, "server", "--config", name + ".yaml");
  }

  private void putInEveryShard() {
    Options patient = Options.defaults().withTimeout(Duration.ofSeconds(50));
    try (Database db = Meridian.connect("127.0.0.1:" + ports.get(NODES - 1), patient)) {
      for (String key : List.of("a", "i", "q")) {
        db.put(Key.utf8(key), Value.utf8("v"));
      }
    }
  }

  private boolean leads() throws IOException, InterruptedException {
    return Look.page(health(), "/healthz").contains("\"leads\" : true");
  }

  @Test
  void aServerWithoutRoomSaysSoAndLeavesItsShardsToOthers() throws Exception {
    startServers("data-3", "1000000TiB");
    Look.await("it says so", () -> processes.said("n3").contains(FULL));
    putInEveryShard();
    assertEquals(1, Look.count(health(), "meridian_disk_full"));
    assertFalse(leads());
    assertEquals(2, processes.said("n3").split(FULL, -1).length);
  }

  /// Completely fills a dedicated file system. The test is skipped if it cannot mount one.
  @Test
  void aServerLeadsAgainWhenItHasRoomAgain() throws Exception {
    Path disk = Files.createDirectory(folder.resolve("disk"));
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", disk.toString()),
        "only who may mount can try this");
    try {
      startServers("disk/data", "16MiB");
      Look.await("it leads", this::leads);
      fill(disk.resolve("ballast"));
      Look.await("others lead", () -> !leads());
      putInEveryShard();
      assertTrue(Look.page(health(), "/healthz").contains(FULL));

      Files.delete(disk.resolve("ballast"));
      Look.await("it leads again", this::leads);
      putInEveryShard();
      assertTrue(processes.said("n3").contains("its disk has free space again"));
    } finally {
      processes.close();
      run("umount", disk.toString());
    }
  }

  private static void fill(Path ballast) throws IOException {
    try (OutputStream out = Files.newOutputStream(ballast)) {
      for (int written = 0; written <= DISK_BYTES; written += 1024) {
        out.write(new byte[1024]);
      }
      throw new AssertionError("the disk never became full");
    } catch (IOException full) {
      assertTrue(Files.size(ballast) > 0, full::toString);
    }
  }

  private static boolean run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
  }
}
