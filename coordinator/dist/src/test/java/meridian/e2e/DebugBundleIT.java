package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import meridian.admin.AdminException;
import meridian.admin.DebugRequest;
import meridian.admin.HexKeys;
import meridian.admin.Routes;
import meridian.admin.VerifyRequest;
import meridian.admin.client.AdminClient;
import meridian.cert.Authority;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.config.ConfigSources;
import meridian.config.HealthToken;
import meridian.config.NodeConfig;
import meridian.harness.cluster.Processes;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.auth.Secrets;
import meridian.server.host.HostedNode;
import meridian.server.http.HttpApi;
import meridian.server.http.StatsRoutes;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Plants secrets in a server with TLS and users, and looks for them in its debug bundle.
class DebugBundleIT {
  private static final String SECRET = "planted-secret";
  private static final String PASSWORD = SECRET + "-password";
  private static final String TOKEN = SECRET + "-health-token";

  @TempDir private Path folder;
  private final Vertx vertx = NodeServer.vertx(1);
  private HostedNode node;
  private HostPort address;

  @BeforeEach
  void start() throws Exception {
    List<Integer> ports = Processes.freePorts(2);
    address = new HostPort("127.0.0.1", ports.getFirst());
    var validity = Authority.Validity.ofDays(30);
    Authority authority = Authority.create(folder.resolve("certs"), "shop", validity);
    authority.signNode(
        new Cluster.Member(new NodeId(1), new RegionId("oregon"), address.host(), address.port()),
        List.of(),
        validity);
    authority.signClient("ana", validity);
    Files.writeString(folder.resolve("token"), TOKEN);
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
        cluster:
          cluster: shop
          nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: %s}]
          shards: {count: 1}
        node: 1
        data: data
        tls: certs/node1
        health-token-file: token
        slow-transaction: 1ms
        otlp-endpoint: http://127.0.0.1:%s/%3$s?key=%3$s
        """
                .formatted(address.port(), ports.getLast(), SECRET));
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.join(config.cluster().cluster());
    node.createCluster().await();
  }

  @AfterEach
  void stop() {
    node.crash();
    vertx.close().await();
  }

  @Test
  @Timeout(120)
  void itHasNoSecretsAndIsForAdministrators() throws Exception {
    node.addUser("root", PASSWORD, true, List.of());
    node.addUser("ada", PASSWORD, false, List.of());
    TlsFiles tls = TlsFiles.parse("certs/ana", folder);
    try (Database db =
        Meridian.connect(
            "meridian://root:" + PASSWORD + "@" + address, Options.defaults().withTls(tls))) {
      for (int i = 0; i < 20; i++) {
        db.put(Key.utf8(SECRET + "-key"), Value.utf8(SECRET + "-value"));
      }
    }
    assertTrue(
        StatsRoutes.stats(
                node, node.directory().store().users().orElseThrow().find("root").orElseThrow())
            .toString()
            .contains(SECRET));
    String bundle = bundle();
    for (String part :
        List.of("events.json", "map.json", "health-token-file", "jvm_threads_current", "\tat ")) {
      assertTrue(bundle.contains(part), part);
    }
    String privateKey = Files.readAllLines(folder.resolve("certs/node1.key")).get(1);
    for (String secret :
        List.of(
            SECRET,
            HexKeys.format(Key.utf8(SECRET)),
            new Login("root", PASSWORD).authorization(),
            Secrets.hash(TOKEN),
            privateKey)) {
      assertFalse(bundle.contains(secret), secret);
    }
    try (var ada =
        new AdminClient(
            address,
            Optional.of(Certificates.open(tls).current()),
            Optional.of(new Login("ada", PASSWORD)),
            Duration.ofSeconds(30))) {
      var refused =
          assertThrows(
              AdminException.class,
              () -> ada.send(Routes.DEBUG, new DebugRequest(Optional.empty())));
      assertEquals(ErrorReason.PERMISSION_DENIED, refused.reason());
    }
  }

  @Test
  void theHealthTokenDoesNotReplaceAClientCertificate() throws Exception {
    int port = HttpApi.start(vertx, new HostPort("127.0.0.1", 0), node).port();
    Map<String, String> token = Map.of(HealthToken.HEADER, TOKEN);
    try (var plain =
        new AdminClient(
            new HostPort("127.0.0.1", port),
            Optional.empty(),
            Optional.empty(),
            Duration.ofSeconds(30))) {
      var hashes = new VerifyRequest.Hashes("n1", 1, "", Optional.empty(), 0, 0, true);
      var refused =
          assertThrows(
              AdminException.class, () -> plain.send(Routes.REPLICA_HASHES, hashes, token));
      assertTrue(refused.getMessage().contains("client certificate"), refused.getMessage());
    }
  }

  /// Creates a debug bundle, and returns the names and contents of its files.
  private String bundle() throws Exception {
    try (var processes = new Processes(folder)) {
      processes.start(
          "admin",
          Map.of(
              "MERIDIAN_USER", "root", "MERIDIAN_PASSWORD", PASSWORD, "MERIDIAN_TLS", "certs/ana"),
          "admin",
          "debug-bundle",
          "debug.zip",
          "--at=https://" + address);
      assertEquals(0, processes.exitCode("admin", 90), processes.said("admin"));
    }
    StringBuilder all = new StringBuilder();
    try (var zip = new ZipFile(folder.resolve("debug.zip").toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        all.append(entry.getName())
            .append(new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return all.toString();
  }
}
