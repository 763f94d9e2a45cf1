package meridian.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.admin.Routes;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.config.ConfigSources;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.net.FreePorts;
import meridian.net.HostPort;
import meridian.runtime.Authenticator.LoginRejectedException;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeGroup;
import meridian.server.host.NodeIdentitySetup;
import meridian.server.http.ApiRouter;
import meridian.server.http.HttpApi;
import meridian.storage.Feature;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests logins at a starting node, which listens before any peer has told it that the cluster has
/// users.
@Tag("slow")
@Timeout(60)
class StartingNodeLoginTest {
  @TempDir private Path folder;
  private final Vertx vertx = NodeServer.vertx(2);
  private final List<HostedNode> nodes = new ArrayList<>();
  private final NodeGroup group = new NodeGroup(2);
  private int port;

  @BeforeEach
  void startServerWithUsers() throws Exception {
    port = FreePorts.takeOne();
    HostedNode server = start(NodeConfig.server(config("node: 1, data: data")), group);
    server.createCluster().await();
    server.addUser("ada", "first-secret", true, List.of());
  }

  @AfterEach
  void stop() {
    nodes.reversed().stream().filter(node -> !node.isStopped()).forEach(HostedNode::crash);
    vertx.close().await();
  }

  private ConfigSources config(String own) throws Exception {
    String text =
        "{%s, cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: %d}]}}"
            .formatted(own, port);
    return new ConfigSources(
        Optional.of(Files.writeString(folder.resolve("node.yaml"), text)), Map.of(), Map.of());
  }

  private HostedNode start(NodeConfig config, NodeGroup in) throws Exception {
    nodes.add(NodeStarter.start(vertx, config, in, new Wan(), List.of(), _ -> {}));
    return nodes.getLast();
  }

  private HostedNode startCoordinator() throws Exception {
    return start(
        NodeConfig.coordinator(config("region: oregon, listen: '127.0.0.1:0'")), new NodeGroup(1));
  }

  @Test
  void aNewSiblingRequiresALoginAtOnce() throws Exception {
    HostedNode first = group.first();
    Path data = folder.resolve("data/siblings/1");
    NodeIdentitySetup.enrollSibling(data, first);
    first.crash(); // so that no peer greets the sibling
    HostedNode sibling =
        start(first.config().ofSibling(JoinRecord.of(data).orElseThrow().self().id(), data), group);
    assertTrue(
        sibling.directory().logins().caller(Optional.empty(), Optional.empty(), "here").failed());
  }

  @Test
  void anEarlyPasswordIsCheckedOnceTheNodeHasHeardOfTheUsers() throws Exception {
    HostedNode node = startCoordinator();
    var early =
        node.directory()
            .logins()
            .caller(Optional.of("Basic YWRhOmZpcnN0LXNlY3JldA=="), Optional.empty(), "here");
    assertFalse(early.isComplete());
    node.join(node.config().cluster().cluster());
    // The node may know that there are users before it has read them. The client then tries again.
    var outcome = early.transform(Future::succeededFuture).await();
    if (outcome.succeeded()) {
      assertEquals("ada", outcome.result().user().name());
    } else {
      assertFalse(outcome.cause() instanceof LoginRejectedException, outcome::toString);
    }
  }

  @Test
  void aClientThatConnectsEarlyIsToldToRetry() throws Exception {
    HostedNode node = startCoordinator();
    var logins = node.directory().logins();
    var client = new NodeId(-7);
    Authority.create(folder, "shop", Validity.ofDays(1)).signUser("ada", Validity.ofDays(1));
    var certificate =
        Certificates.open(TlsFiles.parse("ada", folder))
            .current()
            .own()
            .orElseThrow()
            .chain()
            .getFirst();
    var login = logins.authenticate(Optional.empty(), Optional.of(certificate), "here").await();
    login.begins(client);
    node.server().forceEnable(Feature.USERS).await();
    assertEquals(
        ErrorReason.UNAVAILABLE,
        logins.refusal(client, new ClientMessage.Hello(1)).orElseThrow().reason());
    assertTrue(login.predatesUsers());
  }

  @Test
  void anEarlyAdminCommandNeedsALogin() throws Exception {
    HostedNode node = startCoordinator();
    ApiRouter router = ApiRouter.ofHealthAddress(vertx, node);
    // The coordinator dials only when the request has arrived.
    HttpApi api =
        HttpApi.start(
            vertx,
            new HostPort("127.0.0.1", 0),
            node,
            http -> {
              router.serve(Routes.STATE, http);
              var _ = node.server().join(node.config().cluster().cluster());
              return true;
            });
    var uri = URI.create("http://127.0.0.1:" + api.port() + "/map/state?node=n1&state=DRAINING");
    try (var client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      var response =
          client.send(
              HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.noBody()).build(),
              HttpResponse.BodyHandlers.ofString());
      assertTrue(
          response.headers().firstValue("www-authenticate").isPresent(),
          response + response.body());
    }
  }
}
