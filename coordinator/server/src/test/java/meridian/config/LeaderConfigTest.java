package meridian.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import meridian.directory.ClusterMap;
import meridian.directory.OperatorSettings;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.storage.Feature;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the `leaders` section of a cluster file.
class LeaderConfigTest {
  private static final String NODES =
      """
      cluster: shop
      nodes:
        - {id: 1, region: oregon, host: 127.0.0.1, port: 7101}
        - {id: 2, region: belgium, host: 127.0.0.1, port: 7102}
        - {id: 3, region: taiwan, host: 127.0.0.1, port: 7103}
      shards: {count: 2, replicas: 3}
      """;

  @TempDir Path folder;

  private ClusterFile read(String more) throws BadConfig, IOException {
    Path file = folder.resolve("cluster.yaml");
    Files.writeString(file, NODES + more);
    return ClusterFile.read(file);
  }

  @Test
  void newClustersFollowTheLoadUnlessASettingSaysOtherwise() throws Exception {
    ClusterFile file = read("");
    var nodes = new TreeMap<NodeId, ClusterMap.Node>();
    file.nodes()
        .forEach(
            node ->
                nodes.put(
                    node.id(),
                    new ClusterMap.Node(
                        node.id(), node.region(), node.address(), 0, ClusterMap.State.IN)));
    var shards = new TreeMap<ShardId, ClusterMap.Shard>();
    file.layout().shards().forEach(shard -> shards.put(shard.id(), new ClusterMap.Shard(shard, 0)));
    var map = new ClusterMap(0, nodes, shards);
    assertEquals(
        "true", LiveSettings.effectiveSettings(file, map, _ -> true).get("leaders.follow-load"));
    assertFalse(
        LiveSettings.followsLoadByDefault(file, map, used -> used != Feature.LOAD_FOLLOWING));
    assertFalse(
        LiveSettings.followsLoadByDefault(read("leaders: {follow-load: false}\n"), map, _ -> true));
    var off =
        new OperatorSettings(
            map.automation(),
            new TreeMap<>(),
            new TreeMap<>(Map.of("leaders.follow-load", "false")));
    assertFalse(LiveSettings.followsLoadByDefault(file, map.with(off), _ -> true));
  }

  @Test
  void anExplicitFalseReachesJoiningServersAndKeepsTheHashOfEarlierReleases() throws Exception {
    for (String pin : new String[] {"pin: []", "pin: [s1=n2]"}) {
      ClusterFile omitted = read("leaders: {" + pin + "}\n");
      ClusterFile explicit = read("leaders: {follow-load: false, " + pin + "}\n");
      assertEquals(omitted.hash(), explicit.hash());
      assertEquals(omitted, read(omitted.leaders().toYaml()));
      assertEquals(explicit, read(explicit.leaders().toYaml()));
    }
  }

  @Test
  void whatIsSaidIsReadAndWrittenAndComparedBetweenNodesButMayChange() throws Exception {
    ClusterFile cluster = read("leaders: {follow-load: true, pin: [s1=n2, 2=3]}\n");
    var pins = new TreeMap<>(Map.of(new ShardId(1), new NodeId(2), new ShardId(2), new NodeId(3)));
    assertEquals(new LeaderConfig(true, pins), cluster.leaders());
    Files.writeString(folder.resolve("again.yaml"), cluster.toYaml());
    assertEquals(cluster, ClusterFile.read(folder.resolve("again.yaml")));
    assertNotEquals(read("").hash(), cluster.hash());
    assertEquals(read("").identity(), cluster.identity());
  }

  @Test
  void aPinOfWhatIsNotThereIsAnErrorThatSaysWhatIs() {
    for (String wrong : new String[] {"s7=n1", "s1=n9", "s1", "x=y"}) {
      BadConfig bad =
          assertThrows(BadConfig.class, () -> read("leaders: {pin: [" + wrong + "]}\n"));
      assertEquals(1, bad.errors().size());
      String told = bad.errors().getFirst();
      assertTrue(
          told.contains("[s0, s1, s2]")
              || told.contains("replicas are on")
              || told.contains("as s1=n2"),
          told);
    }
  }
}
