package meridian.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.net.HostPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class ListenAddressesTest {
  private static final String SERVER =
      """
      cluster:
        cluster: one
        nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 7101}]
        shards: {replicas: 1}
      node: 1
      data: data
      insecure: true
      """;

  @TempDir private Path folder;

  private ConfigSources file(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("node.yaml"), text);
    return new ConfigSources(Optional.of(file), Map.of(), Map.of());
  }

  private NodeConfig server(String keys) throws IOException, BadConfig {
    return NodeConfig.server(file(SERVER + keys));
  }

  private static void assertRefused(String complaint, Executable reading) {
    List<String> complaints = assertThrows(BadConfig.class, reading).errors();
    assertEquals(1, complaints.size(), complaints::toString);
    assertTrue(complaints.getFirst().contains(complaint), complaints::toString);
  }

  @Test
  void aServerRefusesTwoKeysWithOnePort() {
    assertRefused(
        "health: port 7101 is already used for listen", () -> server("health: 127.0.0.1:7101"));
    assertRefused(
        "health: port 7101 is already used for listen", () -> server("health: 0.0.0.0:7101"));
    assertRefused(
        "http: port 8101 is already used for health",
        () -> server("health: 127.0.0.1:8101\nhttp: 127.0.0.1:8101"));
  }

  @Test
  void aGatewayRefusesTwoKeysWithOnePort() {
    String keys = "connect: 127.0.0.1:7101\npostgres: 127.0.0.1:5432\nhttp: 127.0.0.1:5432";
    assertRefused(
        "http: port 5432 is already used for postgres", () -> GatewayConfig.standalone(file(keys)));
  }

  @Test
  void otherHostsAndEphemeralPortsAreAccepted() throws Exception {
    assertEquals(
        Optional.of(new HostPort("127.0.0.2", 7101)), server("health: 127.0.0.2:7101").health());
    assertEquals(
        Optional.of(new HostPort("127.0.0.1", 0)),
        server("listen: 127.0.0.1:0\nhealth: 127.0.0.1:0").health());
  }

  @Test
  void aGatewayLeavesAServersHealthAddressAlone() throws BadConfig {
    var flags = Map.of("connect", "127.0.0.1:7101", "postgres", "127.0.0.1:5432");
    for (String variable : List.of("MERIDIAN_HEALTH", "MERIDIAN_GATEWAY_HEALTH")) {
      var sources = new ConfigSources(Optional.empty(), flags, Map.of(variable, "127.0.0.1:8101"));
      assertEquals(
          variable.contains("GATEWAY"),
          GatewayConfig.standalone(sources).ports().health().isPresent());
    }
  }
}
