package meridian.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.admin.RecordJson;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.cli.admin.AdminCommand;
import meridian.config.BadConfig;
import meridian.config.ClusterFile;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.net.HostPort;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.http.HealthRoutes;
import meridian.server.http.HttpApi;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests the certificate checks at startup, and access to the health address over TLS.
class TlsConfigTest {
  private static final Validity DAY = Validity.ofDays(1);

  @TempDir private static Path folder;

  @BeforeAll
  static void makeCertificates() throws Exception {
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        cluster: shop
        nodes:
          - {id: 1, region: oregon, host: 127.0.0.1, port: 1}
          - {id: 2, region: oregon, host: 127.0.0.1, port: 2}
        shards: {replicas: 1}
        """);
    Authority shop = Authority.create(folder.resolve("certs"), "shop", DAY);
    for (var node : ClusterFile.read(folder.resolve("cluster.yaml")).nodes()) {
      shop.signNode(node, List.of(), DAY);
    }
    shop.signNode("edge", "oregon", Optional.empty(), List.of("10.0.0.9", "edge.example"), DAY);
    shop.signClient("ana", DAY);
    Authority.create(folder.resolve("other"), "shop", DAY);
  }

  private static NodeConfig server(String more) throws Exception {
    Path file = folder.resolve("node1.yaml");
    Files.writeString(file, "cluster: cluster.yaml\nnode: 1\ndata: data\n" + more);
    return NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
  }

  private static void refused(String more, String... reasons) {
    var refused = assertThrows(BadConfig.class, () -> server(more));
    for (String reason : reasons) {
      assertTrue(refused.errors().toString().contains(reason), refused.errors().toString());
    }
  }

  @Test
  void certificatesAreNamedInOneValueOrThree() throws Exception {
    assertTrue(server("").tls().certificates().isEmpty());
    assertTrue(server("tls: certs/node1\n").tls().certificates().isPresent());
    assertTrue(
        server("tls: {ca: certs/ca.crt, cert: certs/node1.crt, key: certs/node1.key}\n")
            .tls()
            .certificates()
            .isPresent());
  }

  @Test
  void whatCannotBeUsedIsNamed() throws Exception {
    refused("tls: certs/node7\n", "node1.yaml:4: tls:", "there is no file", "node7.crt");
    refused("tls: certs/node2\n", "meridian:shop/node/oregon/2 belongs to another node");
    refused("tls: certs/ana\n", "meridian:shop/client/ana is a client certificate");
    refused("tls: {ca: certs/ca.crt}\n", "requires its own certificate");
    refused("tls: {ca: certs/ca.crt, cert: certs/node1.crt}\n", "specify the key as well");
    refused("tls: {crt: certs/ca.crt}\n", "expected ca=FILE,cert=FILE,key=FILE");
    refused(
        "tls: {ca: certs/ca.crt, cert: certs/node1.crt, key: certs/node2.key}\n",
        "node2.key is not the key of the certificate");
    refused(
        "tls: {ca: certs/ca.crt, cert: certs/node1.crt, key: certs/node1.crt}\n",
        "node1.crt has no private key in PEM");
    refused(
        "tls: {ca: certs/ca.key, cert: certs/node1.crt, key: certs/node1.key}\n",
        "ca.key has no certificate in PEM");
    refused(
        "tls: {ca: other/ca.crt, cert: certs/node1.crt, key: certs/node1.key}\n",
        "O=shop, which is not trusted here");
    refused("health-tls: true\n", "TLS requires certificates");
  }

  @Test
  void aNodesCertificateMustAlsoBeValidForAServer() throws Exception {
    String issue =
        """
        openssl version | grep '^OpenSSL [3-9]' || exit 77
        openssl req -x509 -nodes -newkey ed25519 -subj /CN=half -keyout half.key -out half.crt \\
          -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE \\
          -addext subjectAltName=URI:meridian:shop/node/oregon/1 -addext extendedKeyUsage=clientAuth
        """;
    int exit =
        new ProcessBuilder("sh", "-ec", issue)
            .directory(folder.resolve("certs").toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor();
    assumeTrue(exit != 77, "needs OpenSSL 3");
    assertEquals(0, exit);
    refused("tls: certs/half\n", "does not permit use for TLS server authentication");
  }

  @Test
  void whoListensBeyondLoopbackWantsCertificatesOrAWord() throws Exception {
    refused("listen: 0.0.0.0:0\n", "has no TLS", "--tls", "--insecure");
    server("listen: 0.0.0.0:0\ntls: certs/node1\n");
    server("listen: 0.0.0.0:0\ninsecure: true\n");
    refused("tls: certs/node1\nhealth: 0.0.0.0:0\n", "has no TLS", "--health-tls", "--insecure");
    server("tls: certs/node1\nhealth: 0.0.0.0:0\nhealth-tls: true\n");
  }

  @Test
  void anybodyMayLookAndOnlyMembersMayChangeSomething() throws Exception {
    Map<String, String> told =
        Map.of(
            "cluster", folder.resolve("cluster.yaml").toString(),
            "region", "oregon",
            "listen", "127.0.0.1:0",
            "tls", folder.resolve("certs/edge").toString(),
            "health-tls", "true");
    NodeConfig config = NodeConfig.coordinator(new ConfigSources(Optional.empty(), told, Map.of()));
    Vertx vertx = NodeServer.vertx(1);
    HostedNode node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    try {
      int port = HttpApi.start(vertx, new HostPort("127.0.0.1", 0), node).port();
      TlsFiles stranger =
          new TlsFiles(
              Optional.of(folder.resolve("certs/ca.crt")), Optional.empty(), Optional.empty());
      String metrics = ask(stranger, "GET", port, "/metrics").body();
      for (String whose : List.of("own", "authority")) {
        String name = "meridian_certificate_expires_timestamp_seconds{of=\"" + whose + "\"} ";
        String line =
            metrics.lines().filter(each -> each.startsWith(name)).findFirst().orElseThrow();
        long seconds = Long.parseLong(line.substring(name.length()));
        double hours = (seconds - System.currentTimeMillis() / 1e3) / 3_600;
        assertEquals(23, Math.round(hours)); // validity began an hour ago
      }
      Greetings.fromFirstServer(node);
      assertEquals(403, ask(stranger, "POST", port, "/leaders/s1?pin=none").statusCode());
      TlsFiles ana = TlsFiles.parse("certs/ana", folder);
      assertEquals(200, ask(ana, "POST", port, "/leaders/s1?pin=none").statusCode());
      assertEquals(ExitCode.OK, hotKeys(port));
      everyAdminCommandExplainsAFailedHandshake("127.0.0.1:" + port);
    } finally {
      node.crash();
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  private static void everyAdminCommandExplainsAFailedHandshake(String at) {
    for (String command : List.of("nodes", "status")) {
      StringWriter err = new StringWriter();
      var admin = new CommandLine(new AdminCommand()).setErr(new PrintWriter(err, true));
      assertEquals(ExitCode.UNAVAILABLE, admin.execute(command, "--at", at));
      assertTrue(err.toString().contains(at + ": it closed the connection"), err::toString);
      assertTrue(err.toString().contains("--tls"), err::toString);
    }
  }

  /// Runs `admin hot-keys` with certificates against an address without a scheme, and returns the
  /// exit code.
  private static int hotKeys(int port) {
    return new CommandLine(new AdminCommand())
        .execute("hot-keys", "--at=127.0.0.1:" + port, "--tls=" + folder.resolve("certs/ana"));
  }

  @Test
  void anOperatorWithCertificatesReachesAHealthAddressWithoutTlsOnlyOnRequest() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    try {
      int port =
          vertx
              .createHttpServer()
              .requestHandler(request -> request.response().end("1 key"))
              .listen(0, "127.0.0.1")
              .await()
              .actualPort();
      assertEquals(ExitCode.UNAVAILABLE, hotKeys(port));
      assertEquals(
          ExitCode.OK,
          new CommandLine(new AdminCommand())
              .execute(
                  "hot-keys",
                  "--at=http://127.0.0.1:" + port,
                  "--tls=" + folder.resolve("certs/ana")));
    } finally {
      vertx.close().await();
    }
  }

  @Test
  @Tag("slow")
  void healthWarnsOfExpiryAndFailsAfterItAndStrangersSeeNoKeys(@TempDir Path own) throws Exception {
    Authority authority = Authority.create(own, "shop", DAY);
    authority.signClient("ana", DAY);
    authority.signNode("node1", "oregon", Optional.of(1L), List.of(), DAY);
    NodeConfig config = soleServer(own);
    Vertx vertx = NodeServer.vertx(1);
    HostedNode node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
    try {
      int port = HttpApi.start(vertx, new HostPort("127.0.0.1", 0), node).port();
      assertFalse(await(node, health -> health.getBoolean("fit")).containsKey("warning"));
      TlsFiles stranger = TlsFiles.parse("ca=ca.crt", own);
      assertFalse(ask(stranger, "GET", port, "/shards").body().contains("below"));
      assertTrue(ask(TlsFiles.parse("ana", own), "GET", port, "/shards").body().contains("below"));

      authority.renew("node1", new Validity(DAY.from(), Instant.now().plusSeconds(7)));
      JsonObject soon = await(node, health -> health.containsKey("warning"));
      assertTrue(soon.getString("warning").contains("CN=node1,O=shop expires at"), soon::encode);
      JsonObject late = await(node, health -> health.containsKey("trouble"));
      assertTrue(late.getString("trouble").contains("has expired"), late::encode);
      assertFalse(late.getBoolean("fit"));
    } finally {
      node.crash();
      vertx.close().await();
    }
  }

  @Test
  void aRevokedServerIsUnhealthyAndARestartWithoutTheListKeepsTheRevocation(@TempDir Path own)
      throws Exception {
    Authority authority = Authority.create(own, "shop", DAY);
    authority.signNode("node1", "oregon", Optional.of(1L), List.of(), DAY);
    Vertx vertx = NodeServer.vertx(1);
    HostedNode node =
        NodeStarter.start(vertx, soleServer(own), new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
    try {
      await(node, health -> health.getBoolean("fit"));
      authority.revoke("node1");
      JsonObject revoked =
          await(
              node,
              health ->
                  health.getJsonObject("tls").getInteger("revoked") == 1
                      && !health.getBoolean("fit"));
      assertTrue(revoked.getString("trouble").contains("O=shop is revoked"), revoked::encode);
    } finally {
      node.crash();
      vertx.close().await();
    }

    Files.delete(own.resolve("ca.crl"));
    var refusal = assertThrows(BadConfig.class, () -> soleServer(own));
    assertTrue(refusal.errors().toString().contains("is revoked"), refusal::toString);
    authority.renew("node1");
    assertEquals(1, soleServer(own).tls().certificates().orElseThrow().current().unlistedCount());

    Files.writeString(own.resolve("data/REVOKED"), "1f MA==\n");
    refusal = assertThrows(BadConfig.class, () -> soleServer(own));
    assertTrue(refusal.errors().toString().contains("REVOKED is damaged"), refusal::toString);
  }

  private static NodeConfig soleServer(Path own) throws Exception {
    Path file =
        Files.writeString(
            own.resolve("node.yaml"),
            """
            cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 1}]}
            node: 1
            data: data
            listen: 127.0.0.1:0
            tls: node1
            health-tls: true
            """);
    return NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
  }

  private static JsonObject await(HostedNode node, Predicate<JsonObject> wanted)
      throws InterruptedException {
    Instant end = Instant.now().plusSeconds(30);
    JsonObject health = RecordJson.write(HealthRoutes.report(node));
    while (!wanted.test(health)) {
      assertTrue(Instant.now().isBefore(end), health.encode());
      Thread.sleep(50);
      health = RecordJson.write(HealthRoutes.report(node));
    }
    return health;
  }

  private static HttpResponse<String> ask(TlsFiles files, String method, int port, String path)
      throws IOException, InterruptedException {
    try (var client =
        HttpClient.newBuilder().sslContext(Certificates.open(files).current().context()).build()) {
      URI where = URI.create("https://127.0.0.1:" + port + path);
      return client.send(
          HttpRequest.newBuilder(where).method(method, HttpRequest.BodyPublishers.noBody()).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
