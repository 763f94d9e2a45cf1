package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.X509TrustManager;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.model.ChangeFeed;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.auth.PasswordReset;
import meridian.server.auth.UserChanges;
import meridian.server.auth.UserStore;
import meridian.server.host.HostedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a credential or a name still allows after its holder has changed.
@Tag("slow")
@Timeout(60)
class CredentialsTest {
  private static final String PASSWORD = "first-secret";
  private static final List<Grant> READER = List.of(new Grant(Right.READ, Key.EMPTY));

  @TempDir private Path folder;
  private final Vertx vertx = NodeServer.vertx(1);
  private Optional<HostedNode> running = Optional.empty();

  @AfterEach
  void stop() {
    running.ifPresent(HostedNode::crash);
    vertx.close().await();
  }

  /// Rule W20.
  @Test
  void aFeedBelongsToItsFirstReaderAndNotToANamesake() throws Exception {
    HostedNode node = restart("");
    node.addUser("root", PASSWORD, true, List.of());
    node.addUser("ann", PASSWORD, false, READER);
    node.addUser("bob", PASSWORD, false, READER);
    try (Database root = connect(node, "root");
        Database bob = connect(node, "bob")) {
      ChangeFeed feed = root.feeds().create("search", KeyRange.ALL, Duration.ofHours(1));
      try (Database ann = connect(node, "ann")) {
        ann.feeds().confirm(feed, feed.position());
      }
      Timestamp later = root.put(Key.utf8("k"), Value.number(1));
      assertRefused(bob, feed, later);
      assertEquals(feed, bob.feeds().find("search").orElseThrow());
      root.feeds().confirm(feed, later);
      assertRefused(bob, feed, later);

      node.directory().store().change(users -> users.without("ann"));
      node.addUser("ann", PASSWORD, false, READER);
      bob.feeds().confirm(feed, later);
      try (Database namesake = connect(node, "ann")) {
        assertRefused(namesake, feed, later);
      }
    }
  }

  private static void assertRefused(Database reader, ChangeFeed feed, Timestamp position) {
    var refusal =
        assertThrows(MeridianException.class, () -> reader.feeds().confirm(feed, position));
    assertEquals(ErrorReason.PERMISSION_DENIED, refusal.errorReason());
  }

  @Test
  void aNamesakeDoesNotKeepARemovedUsersLock() throws Exception {
    HostedNode node = restart("");
    node.addUser("root", PASSWORD, true, List.of());
    node.addUser("app", PASSWORD, true, List.of());
    Key lock = Key.utf8("leader");
    try (Database app = connect(node, "app")) {
      var _ = app.lock(lock, app.leases().grant(Duration.ofHours(1)));
    }
    UserStore.Change add = UserChanges.add("app", PASSWORD, true, List.of());
    node.directory().store().change(users -> users.without("app"));
    node.directory().store().change(add);

    await(() -> node.server().reaper().get(lock).isEmpty());
  }

  @Test
  void aLaterChangeOfTheUserOverridesAnOfflineReset() throws Exception {
    HostedNode node = restart("");
    node.addUser("root", PASSWORD, true, List.of());
    node.addUser("ann", PASSWORD, true, List.of());
    PasswordReset.request(folder.resolve("data"), "ann", "other-secret");
    Thread.sleep(2); // Changes are compared by their milliseconds.
    node.directory().store().change(users -> users.without("ann"));

    HostedNode restarted = restart("");
    await(() -> Files.notExists(folder.resolve("data/PASSWORD_RESET")));
    assertEquals(Optional.empty(), restarted.directory().store().read().find("ann"));
  }

  @Test
  void theDirectoryOutlastsEveryCopyOfTheRevocationList() throws Exception {
    Validity day = Validity.ofDays(1);
    Authority authority = Authority.create(folder.resolve("certs"), "shop", day);
    authority.signNode("node", "oregon", Optional.empty(), List.of("127.0.0.1"), day);
    authority.signClient("ana", day);
    authority.revoke("ana");
    HostedNode node = restart("tls: certs/node");
    await(() -> node.server().directory().get(Key.tuple("revoked-certificates")).isPresent());
    Files.delete(folder.resolve("certs/ca.crl"));
    Files.delete(folder.resolve("data/REVOKED"));

    var certificates = restart("tls: certs/node").config().tls().certificates().orElseThrow();
    await(() -> certificates.current().revokedCount() == 1);
    var trust = (X509TrustManager) certificates.current().trust();
    X509Certificate[] chain = {authority.certificate("ana")};
    assertThrows(CertificateException.class, () -> trust.checkClientTrusted(chain, "EC"));
  }

  private HostedNode restart(String settings) throws Exception {
    running.ifPresent(HostedNode::crash);
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
            cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 1}]}
            node: 1
            data: data
            listen: 127.0.0.1:0
            """
                + settings);
    var config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    running = Optional.of(NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT));
    running.get().createCluster().await();
    return running.get();
  }

  private static Database connect(HostedNode node, String user) {
    return Meridian.connect(
        "meridian://%s:%s@127.0.0.1:%d".formatted(user, PASSWORD, node.server().port()));
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(20);
    }
  }
}
