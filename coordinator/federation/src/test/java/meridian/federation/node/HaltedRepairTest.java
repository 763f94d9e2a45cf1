package meridian.federation.node;

import static meridian.federation.membership.TestFederation.member;
import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static meridian.federation.validate.TestParts.S1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import meridian.chain.Encoder;
import meridian.federation.entry.Approval;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.Query;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.Input;
import meridian.node.Stamp;
import meridian.storage.CorruptRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D3 in a shard that has halted before a change of members. Member 4 is faulty, and ignores
/// that shard.
@Tag("slow")
class HaltedRepairTest {
  private static final Configuration FIRST = TestFederation.configuration(4, Key.utf8("m"));

  private final SimulatedFederation federation = new SimulatedFederation(FIRST);
  private boolean isTransferred;

  @Test
  void aDamagedReplicaRecoversWhileAMemberIsReplaced() {
    federation.put(1, "old", "a");
    federation.drop((to, message) -> (to.number() == 3 || to.number() == 4) && isForS1(message));
    replaceByFifth(2);
    federation.drop(
        (to, message) -> {
          isTransferred |=
              to.number() == 3
                  && message instanceof ReplicaMessage.StateReply state
                  && state.reply().query() instanceof Query.IndexRows;
          return to.number() == 4 && isForS1(message);
        });
    FederatedReplica replica = federation.node(3).replica(S1).orElseThrow();
    // The damage stays until a transfer has replaced the state.
    for (int millis = 0; millis < 90_000 && !isTransferred; millis++) {
      replica.damaged(new CorruptRecord(S1, "tables"));
      federation.run(1);
    }
    assertTrue(isTransferred, "no state after 90 s");
    federation.run(20_000);
    federation.put(3, "new", "a");
  }

  private static boolean isForS1(Message message) {
    return message instanceof ReplicaMessage inner && inner.shard().equals(S1);
  }

  private void replaceByFifth(int leaving) {
    federation.add(
        new ServerIdentity(FIRST, SignatureScheme.SIMULATED, member(5), new NodeId(5), signer(5)));
    Configuration next =
        FIRST.successor(
            IntStream.rangeClosed(1, 5)
                .filter(number -> number != leaving)
                .mapToObj(TestFederation::member)
                .toList());
    for (int member = 1; member <= 3; member++) {
      var approval =
          Approval.sign(
              TestFederation.domain(FIRST), next, member, federation.now(), memberSigner(member));
      var submit =
          new ReplicaMessage.Submit(
              ShardId.DIRECTORY, true, List.of(Value.wrap(Encoder.encode(approval::write))));
      federation
          .machine(1)
          .arrive(new Input.Deliver(new NodeId(2), Stamp.NONE, Envelopes.wrap(submit)));
      federation.run(100);
    }
    assertEquals(next, federation.node(3).configuration());
  }
}
