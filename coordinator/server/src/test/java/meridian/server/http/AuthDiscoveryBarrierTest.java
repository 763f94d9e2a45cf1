package meridian.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.identity.Gatekeeper;
import meridian.identity.Greeting;
import meridian.identity.NodeIdentity;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.host.HostedNode;
import meridian.storage.Feature;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests requests that reach a starting coordinator: before it serves the API, or before a peer's
/// greeting reveals that the cluster has users.
@Tag("slow")
@Timeout(60)
class AuthDiscoveryBarrierTest {
  private final Vertx vertx = NodeServer.vertx(1);
  private HostedNode node;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
            {region: oregon, listen: '127.0.0.1:0',
             cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 7101}]}}
            """);
    var config = NodeConfig.coordinator(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    node = HostedNode.start(vertx, config, new Wan(), List.of(), _ -> {});
  }

  @AfterEach
  void stop() {
    node.crash();
    vertx.close().await();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/users", "/roles", "/tokens", "/feeds", "/map/events"})
  void anEarlyReadOfTheDirectoryNeedsALogin(String path) throws Exception {
    ApiRouter router = ApiRouter.ofHealthAddress(vertx, node);
    HttpApi api =
        HttpApi.start(
            vertx,
            new HostPort("127.0.0.1", 0),
            node,
            http -> {
              router.handle(http);
              var _ = node.server().ask(AuthDiscoveryBarrierTest::greet);
              return true;
            });
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + api.port() + path));
    try (var client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertTrue(
          response.headers().firstValue("www-authenticate").isPresent(),
          response + response.body());
    }
  }

  @Test
  void aCommandIsToldToWaitUntilTheClientPortServesTheApi() {
    var address = new HostPort("127.0.0.1", node.server().port());
    try (var admin =
        new AdminClient(address, Optional.empty(), Optional.empty(), Duration.ofSeconds(30))) {
      var init = new ClusterRequest.Init(false, List.of());
      var refusal = assertThrows(AdminException.class, () -> admin.send(Routes.INIT, init));
      assertEquals(ErrorReason.UNAVAILABLE, refusal.reason(), refusal::getMessage);
    }
  }

  private static boolean greet(Gatekeeper gatekeeper) {
    var server = new NodeId(1);
    gatekeeper.onGreeting(
        server,
        Greeting.of(
            EnumSet.of(Feature.OLDEST_VERSION, Feature.USERS),
            false,
            NodeIdentity.member(server, 1, 1)));
    return true;
  }
}
