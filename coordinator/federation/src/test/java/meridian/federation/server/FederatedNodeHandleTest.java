package meridian.federation.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.node.FederatedNode;
import meridian.federation.node.ServerIdentity;
import meridian.federation.testbed.FederatedDisk;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Now;
import org.junit.jupiter.api.Test;

class FederatedNodeHandleTest {
  private static final Now NOW = new Now(0, 0);
  private static final Configuration FIRST =
      new Configuration(
          "test",
          0,
          1,
          IntStream.rangeClosed(1, 4).mapToObj(FederatedNodeHandleTest::member).toList(),
          List.of(),
          List.of(),
          List.of(),
          false);

  private static Signer signer(long number) {
    return SignatureScheme.SIMULATED.signer(new Hash(0, 0, 0, number).bytes());
  }

  private static Member member(int number) {
    var server =
        new Server(new NodeId(number), signer(number).publicKey(), "local", "localhost", 0, 0);
    return new Member(
        number,
        "org" + number,
        signer(-number).publicKey(),
        Value.EMPTY,
        List.of(),
        List.of(server));
  }

  @Test
  void theTurnThatRetiresAKeyReportsIt() {
    var identity =
        new ServerIdentity(FIRST, SignatureScheme.SIMULATED, member(1), new NodeId(1), signer(1));
    var disk = new FederatedDisk();
    var node =
        new FederatedNode(
            identity,
            disk.openLog(),
            disk.openState(),
            CoordinatorLimits.DEFAULT,
            new SplittableRandom(1));
    var access = new FederatedNodeHandle(node, node);
    List<Configuration> reported = new ArrayList<>();
    access.onKeyRetired(() -> reported.add(access.view().peerConfigurations().getLast()));
    access.finish(NOW, new Effects());

    Configuration next =
        Rekey.sign(identity.domain(), new NodeId(2), signer(12), Timestamp.ZERO, signer(-2))
            .applyTo(FIRST);
    node.replica(ShardId.DIRECTORY).orElseThrow().transferState(next);
    access.finish(NOW, new Effects());
    assertEquals(List.of(next), reported);
  }
}
