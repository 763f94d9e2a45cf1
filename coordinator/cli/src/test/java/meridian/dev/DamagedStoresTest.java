package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import meridian.client.Meridian;
import meridian.config.ClusterFile;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Value;
import meridian.paxos.FastPathSettings;
import meridian.runtime.Cluster;
import meridian.server.host.NodeView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class DamagedStoresTest {
  private static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final int FIRST_EPHEMERAL_PORT = 32_768;

  /// A node whose store is too damaged to open copies all data from its peers, and then forms a
  /// majority with one of them.
  @Test
  @Timeout(120)
  void aNodeWithDamagedStoresIsRebuiltFromTheOthers(@TempDir Path folder) throws Exception {
    List<Cluster.Member> members =
        NODES.stream()
            .map(id -> new Cluster.Member(id, new RegionId("oregon"), "127.0.0.1", 0))
            .toList();
    ClusterFile file = ClusterFile.create("damaged", members, 1, NODES.size());
    DevPlan plan = new DevPlan(file, folder, Optional.empty(), FastPathSettings.always(0));
    try (DevCluster cluster = DevCluster.start(plan, why -> {})) {
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
      try (var database = Meridian.connect(Banner.endpoints(cluster))) {
        for (int i = 0; i < 50; i++) {
          database.put(Key.utf8("k" + i), Value.number(i));
        }
        // A replica that has not yet joined its group would count as a second lost disk.
        awaitWhole(cluster);
        NodeId victim = NODES.get(0);
        Path data = DevCluster.folder(folder, victim);
        cluster.kill(victim);
        assertTrue(
            cluster.members().getFirst().port() < FIRST_EPHEMERAL_PORT,
            "the kernel may assign the port of the stopped node to another socket");
        Files.write(data.resolve("log/HEAD"), new byte[0], StandardOpenOption.TRUNCATE_EXISTING);
        cluster.restart(victim);
        assertTrue(Files.exists(data.resolve("damaged/WHY")));

        awaitWhole(cluster);
        cluster.kill(NODES.get(1));
        for (int i = 0; i < 50; i++) {
          assertEquals(Optional.of(Value.number(i)), database.get(Key.utf8("k" + i)));
        }
        database.put(Key.utf8("k"), Value.number(1));
      }
    }
  }

  /// Waits until every replica takes part, and has applied what the others have.
  private static void awaitWhole(DevCluster cluster) throws InterruptedException {
    while (!isWhole(cluster)) {
      Thread.sleep(10);
    }
  }

  private static boolean isWhole(DevCluster cluster) {
    List<NodeView.Replica> replicas =
        NODES.stream()
            .flatMap(node -> cluster.node(node).orElseThrow().view().replicas().stream())
            .toList();
    return replicas.stream()
        .allMatch(
            replica ->
                !replica.isNewcomer()
                    && replicas.stream()
                        .filter(other -> other.shard().equals(replica.shard()))
                        .allMatch(other -> other.applied() == replica.applied()));
  }
}
