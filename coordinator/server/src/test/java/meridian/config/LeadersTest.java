package meridian.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import meridian.model.NodeId;
import meridian.model.ShardId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a cluster file says about leaders.
class LeadersTest {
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
  void leadersStayIfNothingIsSaid() throws Exception {
    assertEquals(Leaders.STAY, read("").leaders());
  }

  @Test
  void whatIsSaidIsReadAndWrittenAndComparedBetweenNodesButMayChange() throws Exception {
    ClusterFile cluster = read("leaders: {follow-load: true, pin: [s1=n2, 2=3]}\n");
    var pins = new TreeMap<>(Map.of(new ShardId(1), new NodeId(2), new ShardId(2), new NodeId(3)));
    assertEquals(new Leaders(true, pins), cluster.leaders());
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
      assertEquals(1, bad.complaints().size());
      String told = bad.complaints().getFirst();
      assertTrue(
          told.contains("[s0, s1, s2]")
              || told.contains("replicas are on")
              || told.contains("as s1=n2"),
          told);
    }
  }
}
