package meridian.server.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.cert.NodeKey;
import meridian.config.ChecksummedJson;
import meridian.config.ConfigSources;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.model.NodeId;
import meridian.net.FreePorts;
import meridian.runtime.NodeDriver;
import meridian.runtime.PeerStatus;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.ClusterJoin;
import meridian.server.NodeStarter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers join over TLS with certificates that name only their region.
class NodeIdentityVerifierTest {
  private static final Validity DAY = Validity.ofDays(1);
  private static final NodeId FIRST = new NodeId(1);

  @TempDir private Path folder;

  private final Vertx vertx = NodeServer.vertx(2);
  private final List<HostedNode> running = new ArrayList<>();

  @AfterEach
  void stop() {
    running.forEach(HostedNode::crash);
    vertx.close().await();
  }

  private HostedNode start(String name, String more) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve(name + ".yaml"), "{data: %1$s, tls: %1$s, %2$s}".formatted(name, more));
    ConfigSources told = new ConfigSources(Optional.of(file), Map.of(), Map.of());
    ClusterJoin.joinIfConfigured(told);
    NodeConfig config = NodeConfig.server(told);
    running.add(NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT));
    running.getLast().join(config.cluster().cluster());
    if (config.node().equals(Optional.of(FIRST))) {
      running.getLast().createCluster().await();
    }
    return running.getLast();
  }

  private static void awaitFirst(HostedNode node, Predicate<PeerStatus> wanted)
      throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (!wanted.test(node.server().peers().get(FIRST))) {
      assertTrue(System.nanoTime() < end, () -> node.server().peers().toString());
      Thread.sleep(10);
    }
  }

  @Test
  void aNumberStaysWithTheServerThatJoinedWhateverItsCertificate() throws Exception {
    Authority authority = Authority.create(folder, "shop", DAY);
    for (String name : List.of("first", "seventh", "other")) {
      authority.signNode(name, "oregon", Optional.empty(), List.of(), DAY);
    }
    int port = FreePorts.takeOne();
    start(
        "first",
        "node: 1, cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: "
            + port
            + "}]}");
    String joins = "node: 7, region: oregon, join: '127.0.0.1:%d', listen: '127.0.0.1:%d'";
    String seventh = joins.formatted(port, FreePorts.takeOne());
    assertEquals(new NodeId(7), start("seventh", seventh).server().self());
    running.removeLast().crash();
    authority.renew("seventh", DAY);
    awaitFirst(start("seventh", seventh), PeerStatus::connected);

    String other = joins.formatted(port, FreePorts.takeOne());
    String why = assertThrows(IOException.class, () -> start("other", other)).getMessage();
    assertTrue(why.contains("the number of n7 is taken"), why);

    Path joined = folder.resolve("seventh/JOINED");
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(joined)));
    JsonObject withOtherKey =
        ChecksummedJson.read(folder.resolve("seventh"), "JOINED")
            .orElseThrow()
            .put("key", NodeKey.generate().secret());
    Files.writeString(folder.resolve("other/JOINED"), withOtherKey.encode());
    awaitFirst(start("other", other), first -> first.trouble().contains("with another key"));

    NodeKey key = JoinRecord.key(folder.resolve("seventh")).orElseThrow();
    String proof = key.prove(certificateOf(running.get(1)));
    assertFalse(NodeKey.isProven(key.fingerprint(), certificateOf(running.getLast()), proof));
  }

  /// Starts the only founder, and signs certificates with the number 2 for the other servers.
  private String foundWithNumberedCertificates(String... others) throws Exception {
    Authority authority = Authority.create(folder, "shop", DAY);
    authority.signNode("first", "oregon", Optional.of(1L), List.of(), DAY);
    for (String name : others) {
      authority.signNode(name, "oregon", Optional.of(2L), List.of(), DAY);
    }
    int port = FreePorts.takeOne();
    start(
        "first",
        "node: 1, cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: %d}]}"
            .formatted(port));
    return "region: oregon, join: '127.0.0.1:%d', listen: '127.0.0.1:%%d', ".formatted(port);
  }

  private void crashLast() {
    NodeId id = running.getLast().server().self();
    running.removeLast().crash();
    while (running.getFirst().map().isUp(id)) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  @Test
  @Tag("slow")
  void anInheritedCertificateReplacesItsHeirButNoOtherServer() throws Exception {
    String joins = foundWithNumberedCertificates("second", "third", "fourth");
    String same = joins.formatted(FreePorts.takeOne());
    start("second", same + "node: 2");
    crashLast();
    awaitFirst(start("third", same + "replaces: n2"), PeerStatus::connected);
    crashLast();
    String why =
        assertThrows(IOException.class, () -> start("fourth", same + "replaces: n1")).getMessage();
    assertTrue(why.contains("belongs to another node"), why);
    assertEquals(new NodeId(4), start("fourth", same + "replaces: auto").server().self());
  }

  /// The data directory of n9 records a join that the cluster has never granted.
  @Test
  @Tag("slow")
  void aNumberedCertificateIsRefusedForANumberThatNoServerKnows() throws Exception {
    String joins = foundWithNumberedCertificates("second", "ninth");
    awaitFirst(
        start("second", joins.formatted(FreePorts.takeOne()) + "node: 2"), PeerStatus::connected);
    JsonObject joined = ChecksummedJson.read(folder.resolve("second"), "JOINED").orElseThrow();
    Files.createDirectories(folder.resolve("ninth"));
    NodeKey key = NodeKey.generate();
    joined.put("node", "n9").put("key", key.secret()).put("disk", key.fingerprint());
    Files.writeString(folder.resolve("ninth/JOINED"), joined.encode());
    awaitFirst(
        start("ninth", joins.formatted(FreePorts.takeOne()) + "node: 9"),
        first -> first.trouble().contains("belongs to another node"));
  }

  private static X509Certificate certificateOf(HostedNode node) {
    return node.config()
        .tls()
        .certificates()
        .orElseThrow()
        .current()
        .own()
        .orElseThrow()
        .chain()
        .getFirst();
  }
}
