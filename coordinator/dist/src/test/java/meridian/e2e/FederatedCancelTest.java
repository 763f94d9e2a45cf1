package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.client.Endpoint;
import meridian.dev.DevFederation;
import meridian.dev.FederationPlan;
import meridian.federation.server.FederatedDataDirectory;
import meridian.federation.server.MemberFiles;
import meridian.gateway.activity.CancelForwarder;
import meridian.gateway.activity.ClusterLink;
import meridian.gateway.activity.GatewayActivity;
import meridian.gateway.activity.SessionActivity;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.runtime.Cluster;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The first member has servers 1 and 5, and each has a gateway. So has the second member's server.
@Tag("slow")
@Timeout(120)
class FederatedCancelTest {
  private static final long KEY = 42;

  @TempDir private Path folder;

  /// A gateway's session, which every gateway here knows by the same key.
  private static final class Session implements SessionActivity.Control {
    final AtomicInteger cancellations = new AtomicInteger();
    final GatewayActivity activity = new GatewayActivity(Long.MAX_VALUE);

    Session() {
      activity.open(new SessionActivity.Owner(1, "ada", "postgres", "here"), this);
      activity.resolveCancelKeysWith(key -> key == KEY ? Optional.of(this) : Optional.empty());
    }

    @Override
    public void cancel() {
      cancellations.incrementAndGet();
    }

    @Override
    public void terminate() {
      throw new AssertionError("a cancel request has ended the session");
    }
  }

  @Test
  void aCancelRequestReachesTheGatewaysOfItsMemberOnly() throws Exception {
    new FederationPlan(4, 1, List.of("local"), Optional.empty(), true, List.of()).create(folder);
    addFifthServer();
    List<Throwable> crashes = new CopyOnWriteArrayList<>();
    var own = new Session();
    var foreign = new Session();
    try (var federation = new DevFederation(folder, crashes::add);
        var near = link(federation, "org1", 1, new GatewayActivity(Long.MAX_VALUE));
        var _ = link(federation, "org1", 5, own.activity);
        var other = link(federation, "org2", 2, foreign.activity)) {
      forwardUntilCancelled(other, foreign);
      int before = foreign.cancellations.get();
      assertEquals(0, own.cancellations.get());
      forwardUntilCancelled(near, own);
      assertEquals(before, foreign.cancellations.get());
    }
    assertEquals(List.of(), crashes);
  }

  /// A request is dropped until the gateways have attached to their servers.
  private static void forwardUntilCancelled(ClusterLink from, Session session) throws Exception {
    var forwarder = new CancelForwarder(from);
    while (session.cancellations.get() == 0) {
      Thread.sleep(100);
      forwarder.forward(KEY);
    }
  }

  private void addFifthServer() throws Exception {
    int port = FederationPlan.freePorts(1);
    var server = new Cluster.Member(new NodeId(5), new RegionId("local"), "127.0.0.1", port);
    MemberFiles files = filesOf("org1");
    files.certify(server);
    String entry =
        files.nodeEntry(
            server,
            FederatedDataDirectory.create(folder.resolve("n5")).publicKey(),
            FederationPlan.freePorts(1));
    Files.writeString(
        folder.resolve("cluster.yaml"), "  - " + entry + "\n", StandardOpenOption.APPEND);
  }

  private MemberFiles filesOf(String member) {
    return new MemberFiles(folder.resolve(member), "dev", member);
  }

  private ClusterLink link(
      DevFederation federation, String member, int server, GatewayActivity activity)
      throws Exception {
    var id = new NodeId(server);
    var tls = TlsFiles.parse(filesOf(member).serverTls(id).toString(), Path.of(""));
    return ClusterLink.start(
        Endpoint.parseAll(federation.cluster().node(id).orElseThrow().address().toString()),
        Optional.of(Certificates.open(tls)),
        activity);
  }
}
